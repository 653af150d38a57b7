// SPDX-License-Identifier: Apache-2.0
/// Calls a user's code, and says where it has thrown an exception.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/core/interruption.hpp"

#include "core/printable.hpp"
#include "protocol/work/result_merger.hpp"

#include <string>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::tasks {

/// The user's code has thrown an exception, or has broken its contract.
class WorkFault final : public RunError {
 public:
  using RunError::RunError;
};

/// Such as "round 2, miner 3, shards 10 to 19".
[[nodiscard]] inline std::string place_of_work(Round round, const protocol::MinerShards& part) {
  return fmt::format("round {}, miner {}, shards {} to {}", round, part.miner, part.shards.first,
                     part.shards.first + part.shards.count - 1);
}

/// \param round 0 outside the rounds. \param part null on the coordinator. \throws WorkFault, Interrupted
auto call_users(std::string_view function, Round round, const protocol::MinerShards* part, const auto& call) {
  const auto fault = [&](const char* what) {
    const std::string place = part != nullptr ? place_of_work(round, *part) : fmt::format("round {}", round);
    return WorkFault{
        fmt::format("your `{}` threw an exception{}: {}", function, round > 0 ? " in " + place : "", printable(what))};
  };
  try {
    return call();
  } catch (const Interrupted&) {
    throw;
  } catch (const std::exception& error) {
    throw fault(error.what());
  } catch (const char* text) {
    throw fault(text);
  } catch (...) {
    throw fault("it is no std::exception");
  }
}

}  // namespace stakemine::tasks
