// SPDX-License-Identifier: Apache-2.0
// Compares the results of calls one after another with those of calls at the same time. A race in a container often
// crashes or hangs, so the second kind runs in a child process.
#include "stakemine/core/digest.hpp"
#include "stakemine/core/now_ns.hpp"
#include "stakemine/engine/workers.hpp"

#include "core/platform/child_process.hpp"
#include "stress/own/work_checks.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>
#include <thread>

namespace stakemine::stress {
namespace {

class RaceSearch {
 public:
  RaceSearch(const DividedRound& round, double least_s) : round_(round), least_s_(least_s) {}

  std::string find(RacePlace& where) {
    using Kind = platform::ChildEnd::Kind;
    const std::int64_t began_ns = now_ns();
    for (std::size_t index = 0; index < round_.parts.size(); ++index) hashes_.push_back(hash_of(*alone_, index));
    const double patience_s = 5 + 50e-9 * static_cast<double>(now_ns() - began_ns);
    for (std::size_t index = 0; index < hashes_.size(); ++index)
      if (hash_of(*alone_, index) != hashes_[index])
        return fmt::format(
            "In {}, a second call of your `compute` gave another result. It must depend only on the range and the "
            "state; anything that calls share is also a data race",
            place(index));
    if (!round_.code->can_race()) return {};
    platform::ChildEnd end;
    if (where == RacePlace::child_process)
      end = platform::test_in_child([&](auto& notes) { return passes(notes); }, patience_s);
    if (end.steps == 0) {  // Some code cannot run in a child, such as one with a pool of threads.
      where = RacePlace::this_process;
      platform::ChildNotes notes;
      end.kind = passes(notes) ? Kind::passed : Kind::failed;
      end.place = notes.place;
    }
    if (end.kind == Kind::passed) return {};
    return fmt::format(
        "In {}, your `compute` {} while other miners computed, but not alone. That is a data race: look for a "
        "`mutable`, static or global variable that it changes",
        place(end.place),
        end.kind == Kind::failed  ? "gave a wrong result"
        : end.kind == Kind::stuck ? "did not return"
                                  : "crashed");
  }

 private:
  static constexpr std::uint64_t kNone = ~std::uint64_t{0};

  [[nodiscard]] std::string place(std::size_t index) const {
    return tasks::place_of_work(round_.number, round_.parts[index]);
  }
  [[nodiscard]] std::uint64_t hash_of(const tasks::ShardCode& code, std::size_t index) const {
    interruption_point();
    const protocol::MinerShards& part = round_.parts[index];
    return tasks::call_users("compute", round_.number, &part,
                             [&] { return hash_text(code.result_bytes(code.compute(part.shards))); });
  }
  [[nodiscard]] bool is_right(const tasks::ShardCode& code, std::size_t index) const {
    try {
      return hash_of(code, index) == hashes_[index];
    } catch (const tasks::WorkFault&) {
      return false;
    }
  }

  [[nodiscard]] bool is_enough(std::int64_t elapsed_ns, std::uint64_t pauses) const {
    constexpr double kPausesPerSecond = 10'000, kMostExtension = 4;
    const bool has_pauses = static_cast<double>(pauses) >= kPausesPerSecond * least_s_;
    return 1e-9 * static_cast<double>(elapsed_ns) >= (has_pauses ? 1 : kMostExtension) * least_s_;
  }

  // Half of the threads pause before each call. When they wake up, they interrupt another call at a random point, so
  // calls overlap even on a single core. On a busy machine, the search goes on until there were enough pauses.
  bool passes(platform::ChildNotes& notes) const {
    const unsigned threads = 2 * std::clamp(engine::worker_count(0), 2U, 8U);
    if (!is_right(*alone_, 0)) return false;
    (void)engine::run_jobs(2, 2, {}, [](std::uint64_t) { return [] {}; });  // ThreadSanitizer ends a child here.
    const auto shared = round_.code->copy();
    const std::int64_t began_ns = now_ns();
    std::atomic<std::uint64_t> pauses = 0;
    const std::uint64_t least_calls = 2 * std::max<std::uint64_t>(hashes_.size(), threads);
    std::atomic<bool> has_failed = false;
    std::uint64_t first_wrong = kNone;
    (void)engine::run_jobs(threads, threads, {}, [&](std::uint64_t thread) {
      std::uint64_t wrong = kNone;
      while (!has_failed && (notes.steps < least_calls || !is_enough(now_ns() - began_ns, pauses))) {
        if (thread % 2 == 1) {
          std::this_thread::sleep_for(std::chrono::microseconds{1});
          ++pauses;
        }
        const std::uint64_t call = notes.steps++;
        notes.place = call % hashes_.size();
        if (is_right(*shared, call % hashes_.size())) continue;
        wrong = call;
        has_failed = true;
      }
      return [&first_wrong, wrong] { first_wrong = std::min(first_wrong, wrong); };
    });
    notes.place = first_wrong % hashes_.size();
    return !has_failed;
  }

  const DividedRound& round_;
  double least_s_;
  std::shared_ptr<const tasks::ShardCode> alone_ = round_.code->copy();
  std::vector<std::uint64_t> hashes_;  // [parts]
};

}  // namespace

std::string find_race(const DividedRound& round, double least_s, RacePlace& where) {
  return RaceSearch{round, least_s}.find(where);
}

}  // namespace stakemine::stress
