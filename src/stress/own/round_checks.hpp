// SPDX-License-Identifier: Apache-2.0
/// The checks of a user's own work. They run in whichever process calls them; work_checks.hpp chooses that.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/stress/verdicts.hpp"

#include "stress/own/tolerance.hpp"

#include <array>
#include <atomic>
#include <span>
#include <stop_token>

namespace stakemine::stress {

/// What a check is doing and has done. Another process may read it, also after a crash. Thread-safe.
struct CheckNotes {
  std::atomic<std::uint64_t> steps{0};                ///< rises with each call of `compute`
  std::atomic<bool> overlaps{false};                  ///< whether calls run, or have just run, at the same time
  std::atomic<double> serial_s{0};                    ///< the time that these calls took one after another
  std::atomic<Round> repeated{0}, divided{0};         ///< the last rounds that have passed these checks
  std::atomic<std::uint64_t> repeats{0}, divides{0};  ///< the numbers of such rounds
  std::atomic<bool> sends_signals{true};              ///< whether signals make the first calls take turns
  std::atomic<bool> has_disturbed{false};             ///< whether such a signal has made a system call fail
  std::uint64_t most_held_bytes = 0;                  ///< of serialised results; set before the check begins

  void begin_call(Round round, const protocol::MinerShards& part);
  [[nodiscard]] Round round() const { return round_; }
  /// Of the latest call, such as "round 2, miner 3, shards 10 to 19".
  [[nodiscard]] std::string location() const;

  /// Keeps the first difference of this kind. \param function such as "compute".
  void note_rounding(std::string_view function, const ValueDifference& difference);
  /// A clause; empty if there was none.
  [[nodiscard]] std::string rounding() const { return has_rounding_ ? rounding_.data() : ""; }

 private:
  std::atomic<std::uint64_t> round_{1}, miner_{0}, first_{0}, count_{1};
  std::atomic<bool> is_location_taken_{false}, is_rounding_taken_{false}, has_rounding_{false};
  std::array<char, 256> rounding_{};
};

/// The work with the state at the beginning of a round, and ranges of its shards.
struct DividedRound {
  Round number = 0;
  const tasks::ShardCode* code = nullptr;
  std::span<const protocol::MinerShards> parts;
};

/// The sentence about a data race. \param what such as "crashed".
[[nodiscard]] std::string race_at(const std::string& location, std::string_view what);
[[nodiscard]] std::string second_result_at(const std::string& location);

/// Both return a sentence on the first mistake, without its full stop; empty if there is none. \throws WorkFault
[[nodiscard]] std::string find_race(const DividedRound& round, double least_s, CheckNotes& notes);
/// Requires parts that cover all shards.
[[nodiscard]] std::string find_dependence_on_division(const DividedRound& round, CheckNotes& notes);

struct WorkVerdict {
  Invariant broken = Invariant::work_repeats;
  std::string mistake{};     ///< empty if there is none
  bool is_complete = false;  ///< whether the run has reached its end
  Round rounds = 0;
  bool lacks_memory = false;  ///< `mistake` then says where the memory ran out

  void serialize(Archive& archive) { archive(broken, mistake, is_complete, rounds, lacks_memory); }
};

/// Simulates the config on one thread, and checks each round. \param has_enough is asked after each round.
[[nodiscard]] WorkVerdict check_rounds_of_work(experiment::ExperimentConfig config, const std::stop_token& stop,
                                               const std::function<bool()>& has_enough, CheckNotes& notes);

}  // namespace stakemine::stress
