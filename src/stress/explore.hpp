// SPDX-License-Identifier: Apache-2.0
/// Runs a load under many thread schedules, one after the other on one thread (stakemine/engine/explore.hpp), and
/// checks the invariants in each. If a schedule violates one, the load is reduced to fewer actors and messages, and the
/// steps of the schedule are reported.
#pragma once

#include "stakemine/engine/explore.hpp"
#include "stakemine/stress/config.hpp"
#include "stakemine/stress/verdicts.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::stress {

struct Exploration {
  StressConfig config;  ///< uses its load, actors, messages, seed and threads; mailboxes are unbounded
  std::uint64_t schedules = 1000;
  /// The number of the first schedule. A number identifies a schedule: even ones are random walks, odd ones have depths
  /// 1 to 4 in turn.
  std::uint64_t first = 0;
  std::optional<std::uint64_t> depth;  ///< if given, the depth of all schedules
  /// Reducing a failure may take this many times as many schedules as finding it. 0: failures are not reduced.
  std::uint64_t shrinking = 10;
};

/// A failure, after it was reduced.
struct ExploredFailure {
  std::uint64_t after = 0;  ///< number of schedules until it was found
  Invariant invariant{};
  std::string example;
  std::uint64_t schedule = 0, actors = 0, messages = 0;  ///< arguments that reproduce it
  std::uint64_t shrinking = 0;                           ///< number of schedules used to reduce it
  std::vector<std::string> trace;                        ///< the steps of the schedule
};

struct ExploreReport {
  std::uint64_t schedules = 0, different = 0;  ///< number of schedules run, and of different ones among them
  std::uint64_t steps = 0, longest = 0;        ///< steps of all schedules, and of the longest
  double elapsed_s = 0;
  std::vector<Outcome> outcomes;
  std::optional<ExploredFailure> failure;
  bool interrupted = false;
};

/// Runs a program under a schedule. Usually engine::explore; tests use versions with deliberate bugs.
using Play = std::function<engine::Explored(const engine::Program&, const engine::ExploreOptions&)>;

/// Stops at the first failure. \throws UserError if the load does not support this number of actors.
[[nodiscard]] ExploreReport explore_load(const Exploration& exploration, const std::stop_token& stop = {},
                                         const Play& play = engine::explore);

}  // namespace stakemine::stress
