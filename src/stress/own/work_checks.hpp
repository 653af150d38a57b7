// SPDX-License-Identifier: Apache-2.0
/// Looks for mistakes in a user's own work, before its network is stressed.
#pragma once

#include "stakemine/stress/stress.hpp"
#include "stakemine/tasks/shard_code.hpp"

#include "protocol/result_merger.hpp"

#include <span>
#include <string>

namespace stakemine::stress {

/// The work with the state at the beginning of a round, and a division of all its shards.
struct DividedRound {
  Round number = 0;
  const tasks::ShardCode* code = nullptr;
  std::span<const protocol::MinerShards> parts;
};

/// Where calls run at the same time. find_race() changes it if the code cannot run in a child.
enum class RacePlace : std::uint8_t { child_process, this_process };

/// Both return a sentence on the first mistake, without its full stop; empty if there is none. \throws WorkFault
[[nodiscard]] std::string find_race(const DividedRound& round, double least_s, RacePlace& where);
[[nodiscard]] std::string find_dependence_on_division(const DividedRound& round);

/// run_network(), after the checks of the user's code if the task is "own". If they fail, it is left out.
[[nodiscard]] StressCell check_work_and_network(const NetworkStress& network, const StressOptions& options);

}  // namespace stakemine::stress
