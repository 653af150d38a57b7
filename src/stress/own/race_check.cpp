// SPDX-License-Identifier: Apache-2.0
// Compares the results of calls one after another with those of many calls at the same time.
#include "core/platform/now_ns.hpp"
#include "engine/workers.hpp"
#include "stress/own/first_calls.hpp"
#include "stress/own/round_checks.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <thread>

namespace stakemine::stress {
namespace {

class RaceSearch {
 public:
  RaceSearch(const DividedRound& round, double least_s, CheckNotes& notes)
      : round_(round), least_s_(least_s), notes_(notes) {}

  std::string find() {
    const auto alone = round_.code->copy();
    const std::int64_t began_ns = now_ns();
    for (std::size_t held = 0; expected_.size() < round_.parts.size() && held <= notes_.most_held_bytes;) {
      const tasks::ShardResult result = compute(*alone, expected_.size());
      held += expected_.emplace_back(result, alone->result_bytes(result)).second.size();
    }
    notes_.serial_s = 1e-9 * static_cast<double>(now_ns() - began_ns);
    for (std::size_t index = 0; index < expected_.size(); ++index)
      if (!is_right(*alone, index)) return second_result_at(location(index));
    if (!round_.code->can_race()) return {};
    std::string mistake = first_wrong_call();
    notes_.overlaps = false;
    return mistake;
  }

 private:
  static constexpr std::uint64_t kNone = ~std::uint64_t{0};

  [[nodiscard]] std::string location(std::size_t index) const {
    return tasks::location_of_work(round_.number, round_.parts[index]);
  }
  [[nodiscard]] tasks::ShardResult compute(const tasks::ShardCode& code, std::size_t index) const {
    notes_.begin_call(round_.number, round_.parts[index]);
    return compute_part(code, round_.number, round_.parts[index]);
  }
  [[nodiscard]] bool is_right(const tasks::ShardCode& code, std::size_t index) const {
    const tasks::ShardResult result = compute(code, index);
    if (code.result_bytes(result) == expected_[index].second) return true;
    const ValueDifference difference =
        ResultComparison{code, round_.number, {round_.parts[index]}}.compare(result, expected_[index].first);
    notes_.note_rounding("compute", difference);
    return !difference.is_real();
  }
  [[nodiscard]] std::string mistake_beside_others(const tasks::ShardCode& code, std::size_t index) const {
    try {
      return is_right(code, index) ? "" : wrong_result_at(location(index));
    } catch (const tasks::WorkFault& fault) {
      return exception_beside_others(fault.what());
    }
  }

  [[nodiscard]] bool is_enough(std::int64_t elapsed_ns, std::uint64_t pauses) const {
    constexpr double kPausesPerSecond = 10'000, kMaxExtension = 4;
    const bool has_pauses = static_cast<double>(pauses) >= kPausesPerSecond * least_s_;
    return 1e-9 * static_cast<double>(elapsed_ns) >= (has_pauses ? 1 : kMaxExtension) * least_s_;
  }

  // Half of the threads pause before each call. When they wake up, they interrupt another call at a random point, so
  // calls overlap even on a single core. On a busy machine, the search goes on until there were enough pauses.
  [[nodiscard]] std::string first_wrong_call() const {
    const unsigned threads = 2 * std::clamp(engine::worker_count(0), 2U, 8U);
    const auto shared = round_.code->copy();
    const std::int64_t began_ns = now_ns();
    std::atomic<std::uint64_t> pauses = 0, calls = 0;
    const std::uint64_t least_calls = 2 * std::max<std::uint64_t>(expected_.size(), threads);
    std::atomic<bool> has_failed = false;
    std::pair first_wrong{kNone, std::string{}};
    const std::atomic<bool>* const is_abandoned = Interruptible::flag();
    (void)engine::run_jobs(threads, threads, {}, [&](std::uint64_t thread) {
      const Interruptible scope{is_abandoned};
      notes_.overlaps = true;
      std::pair wrong{kNone, std::string{}};
      while (!has_failed && (calls < least_calls || !is_enough(now_ns() - began_ns, pauses))) {
        if (thread % 2 == 1) {
          std::this_thread::sleep_for(std::chrono::microseconds{1});
          ++pauses;
        }
        const std::uint64_t call = calls++;
        wrong.second = mistake_beside_others(*shared, call % expected_.size());
        if (wrong.second.empty()) continue;
        wrong.first = call;
        has_failed = true;
      }
      return [&first_wrong, wrong] { first_wrong = std::min(first_wrong, wrong); };
    });
    return first_wrong.second;
  }

  const DividedRound& round_;
  double least_s_;
  CheckNotes& notes_;
  std::vector<std::pair<tasks::ShardResult, std::string>> expected_;  // of the first parts, with their bytes
};

}  // namespace

std::string find_race(const DividedRound& round, double least_s, CheckNotes& notes) {
  return RaceSearch{round, least_s, notes}.find();
}

}  // namespace stakemine::stress
