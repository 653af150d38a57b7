// SPDX-License-Identifier: Apache-2.0
/// Calls a user's code, and says where it has thrown an exception.
#pragma once

#include "stakemine/core/error.hpp"

#include "core/interruption.hpp"
#include "core/out_of_memory.hpp"
#include "core/printable.hpp"
#include "protocol/books/result_merger.hpp"

#include <new>
#include <string>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::tasks {

/// The user's code has thrown an exception, or has broken its contract.
class WorkFault : public RunError {
 public:
  using RunError::RunError;
};

/// Such as "round 2, miner 3, shards 10 to 19".
[[nodiscard]] inline std::string location_of_work(Round round, const protocol::MinerShards& part) {
  return fmt::format("round {}, miner {}, shards {} to {}", round, part.miner, part.shards.first,
                     part.shards.first + part.shards.count - 1);
}

/// \param round 0 outside the rounds. \param part null on the coordinator. \throws WorkFault, Interrupted
auto call_users(std::string_view function, Round round, const protocol::MinerShards* part, const auto& call) {
  const auto location = [&] {
    if (round == 0) return std::string{};
    return " in " + (part != nullptr ? location_of_work(round, *part) : fmt::format("round {}", round));
  };
  const auto fault = [&](const char* what) {
    return WorkFault{fmt::format("your `{}` threw an exception{}: {}", function, location(), printable(what))};
  };
  try {
    return call();
  } catch (const Interrupted&) {
    throw;
  } catch (const std::bad_alloc& error) {
    throw OutOfMemory<WorkFault>{fmt::format(
        "the memory ran out during `{}`{} (with a lower /runtime/memory_limit, stakemine holds fewer results): {}",
        function, location(), printable(error.what()))};
  } catch (const std::exception& error) {
    throw fault(error.what());
  } catch (const char* text) {
    throw fault(text);
  } catch (...) {
    throw fault("it is no std::exception");
  }
}

}  // namespace stakemine::tasks
