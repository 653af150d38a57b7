// SPDX-License-Identifier: Apache-2.0
/// The invariants that must hold under any load, and a collector for the results of their checks. The checkers are
/// independent of the engine: they only use records of what was sent and received.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::stress {

enum class Invariant : std::uint8_t {
  not_lost,             ///< every message that was sent and not reported as dropped is received
  not_duplicated,       ///< no message is received twice
  not_invented,         ///< every received message was sent, and to this receiver
  not_torn,             ///< messages are received unchanged
  in_order,             ///< messages from one sender to one receiver keep their order
  one_at_a_time,        ///< no actor handles two messages at once
  bounds_held,          ///< no more messages wait than the capacity and one handler per thread allow
  books_agree,          ///< the engine and the checkers count the same number of messages
  shards_counted_once,  ///< every shard is counted exactly once in every round
  timers_once,          ///< each timer fires or is cancelled exactly once, and not too early
  stake_conserved,      ///< the sum of all stakes does not change, nor that of the rewards
  quiescent,            ///< the run ends by itself
  equals_virtual,       ///< the result under the wall clock is the same as in virtual time
  equals_replay,        ///< one thread that replays the events of a run gets the same results in every round
  round_laws,           ///< the history of a network keeps the laws of a round

  // These are about a user's own work. Verdicts has no rows for them, and kInvariants does not count them.
  work_repeats = 128,  ///< `compute` gives the same result in every call, also beside other calls
  work_divides,        ///< merged results equal one `compute` of all shards
  work_returns,        ///< no function throws an exception
  work_ends,           ///< no function crashes or hangs; it has a row only if it is broken
  policy_resumes,      ///< checkpoints keep the memory of a user's members; it has a row only if it is broken
};
inline constexpr std::size_t kInvariants = 15;

/// The name of an invariant, such as "no message lost".
[[nodiscard]] std::string_view invariant_name(Invariant invariant);

struct Outcome {
  Invariant invariant{};
  std::uint64_t checks = 0;           ///< number of checks; 0 if the load does not test this invariant
  std::uint64_t broken = 0;           ///< number of violations
  std::vector<std::string> examples;  ///< descriptions of the first violations
};

/// Collects the results of all checkers. Thread-safe.
class Verdicts {
 public:
  /// Adds to the number of checks of an invariant.
  void checked(Invariant invariant, std::uint64_t times = 1) noexcept {
    row(invariant).checks.fetch_add(times, std::memory_order_relaxed);
  }
  void broken(Invariant invariant, const std::string& example, std::uint64_t times = 1);
  /// Adds one check, and a violation unless `holds`. `example()` describes the violation.
  template <class Example>
  void expect(Invariant invariant, bool holds, const Example& example) {
    checked(invariant);
    if (!holds) broken(invariant, example());
  }

  [[nodiscard]] std::vector<Outcome> outcomes() const;
  [[nodiscard]] bool clean() const noexcept;

 private:
  struct Row {
    std::atomic<std::uint64_t> checks{0}, broken{0};
    std::vector<std::string> examples;
  };
  Row& row(Invariant invariant) noexcept { return rows_[static_cast<std::size_t>(invariant)]; }

  std::array<Row, kInvariants> rows_;
  mutable std::mutex mutex_;  ///< guards the examples
};

}  // namespace stakemine::stress
