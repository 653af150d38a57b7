// SPDX-License-Identifier: Apache-2.0
/// A group of the config section "validators".
#pragma once

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/config/quantity.hpp"
#include "stakemine/consensus/rater.hpp"
#include "stakemine/experiment/taken_rows.hpp"
#include "stakemine/protocol/validator_population.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// What dishonest validators do when they lead a round. They check no aggregate, and approve all.
struct AsLeaderConfig {
  config::Choice<adversary::Behavior> forges{};  ///< the attack on the aggregate; may be empty
  std::vector<std::string> censors{};            ///< groups of miners whose updates they drop
  static const config::ObjectDescription& description();
};

/// A group of validators with a common description.
struct ValidatorGroupConfig {
  std::string name;  ///< default: "validators<index>"
  std::uint64_t count = 1;  ///< if the document has none: the length of the group's lists, or 1
  config::Quantity stake = 1000.0;                       ///< tokens
  std::optional<config::Quantity> latency;               ///< seconds; absent: as the network model defines
  std::optional<config::Quantity> bandwidth;             ///< bit/s; absent: as the network model defines
  std::optional<protocol::EvaluationMethod> evaluation;  ///< absent: the first method that the task supports
  std::optional<std::uint64_t> evaluation_rows;          ///< absent: kDefaultRows
  double evaluation_noise = 0;
  double evaluation_time_s = 0;
  double evaluation_cost = 0;           ///< units of money
  std::optional<std::uint64_t> sample;  ///< updates that each rates in an epoch; absent: all
  config::Choice<consensus::Rater> behavior = consensus::Rater::family().choose("honest");
  std::uint64_t first_member = 0;  ///< as in MinerGroup (config.hpp)
  TakenRows rows;                  ///< as in MinerGroup
  bool count_is_assumed = false;   ///< not a field of the document: whether it had no "count"
  std::shared_ptr<const NodeTable> table{};  ///< as in MinerGroup
  std::optional<AsLeaderConfig> as_leader{};  ///< absent: they lead and check honestly
  std::optional<bool> shuffle{};              ///< as in MinerGroup

  static constexpr std::uint64_t kDefaultRows = 256;
  static const config::ObjectDescription& description();
};

}  // namespace stakemine::experiment
