// SPDX-License-Identifier: Apache-2.0
// A race often crashes or hangs, so the checks run in child processes. A child lacks the threads that the program had
// started, such as those of its own pool. So a failure there counts only while calls overlap, after the same calls have
// passed alone. After any other failure, the checks run in this process.
#include "stress/own/work_checks.hpp"

#include "core/out_of_memory.hpp"
#include "core/platform/child_process.hpp"
#include "core/platform/interleaving.hpp"
#include "core/platform/now_ns.hpp"
#include "engine/ticker.hpp"
#include "engine/workers.hpp"
#include "stress/own/first_calls.hpp"
#include "stress/own/work_guard.hpp"
#include "stress/time_limit.hpp"
#include "tasks/own/held_bytes.hpp"
#include "tasks/own/started_work.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>

namespace stakemine::stress {
namespace {

constexpr Round kMaxCheckedRounds = 100;

// What a process that has computed nothing else gets for the first round, one call after another.
struct SerialRound {
  std::vector<std::array<std::uint64_t, 3>> parts;  // miner, first shard, count
  std::vector<std::string> results;                 // empty if a call has thrown an exception
  double parts_s = 0, all_shards_s = 0;

  void serialize(Archive& archive) { archive(parts, results, parts_s, all_shards_s); }
  [[nodiscard]] std::vector<protocol::MinerShards> ranges() const {
    std::vector<protocol::MinerShards> made;
    for (const auto& [miner, first, count] : parts) made.push_back({static_cast<MinerIndex>(miner), {first, count}});
    return made;
  }
};

template <class Answer>
std::string bytes_for_parent(Answer answer) {
  Archive archive;
  archive(answer);
  return std::move(archive).bytes();
}

template <class Answer>
Answer answer_of_child(const platform::ChildEnd& end) {
  Answer answer;
  Archive{std::string_view{end.answer}}(answer);
  return answer;
}

class WorkChecker {
 public:
  WorkChecker(const NetworkStress& network, const StressOptions& options)
      : config_(network.config), all_rounds_(config_.rounds), duration_s_(network.duration_s), options_(options) {
    config_.rounds = std::min(config_.rounds, kMaxCheckedRounds);
    config_.runtime.clock = experiment::Clock::simulated;
    config_.runtime.threads = 1;
    config_.report.attack_baselines = false;
    config_.report.fault_baselines = false;
    config_.report.split_pairs = 0;
    notes_->most_held_bytes = tasks::held_bytes_here(config_.runtime.memory_limit_bytes);
  }

  WorkCheck check() {
    const auto& code = tasks::own_work_of(config_.task)->code;
    const bool can_race = code != nullptr && code->can_race();
    std::optional<WorkVerdict> verdict = can_race ? check_in_children() : std::nullopt;
    // Correct code need not expect EINTR, so a mistake then counts only if it also shows without signals.
    const bool is_doubtful = verdict && !verdict->mistake.empty() && notes_->has_disturbed;
    notes_->sends_signals = false;  // In this process, a check could not be repeated.
    if (is_doubtful) {
      repeats_at_failure_ = notes_->repeats.exchange(0);
      notes_->divides = 0;
      verdict = check_in_children();
    }
    if (!verdict && !must_stop())
      verdict = check_in_this_process(can_race && !all_shards_s_ ? Calls::all : Calls::later);
    // The test holds results of its own, so a lack of memory is no verdict on the user's code.
    if (verdict && verdict->lacks_memory) throw OutOfMemory<RunError>(verdict->mistake);
    WorkCheck made = report(verdict.value_or(WorkVerdict{}));
    if (code != nullptr && !can_race)
      made.unchecked.emplace_back("data races in your `compute`, since its calls run one at a time");
    if (is_doubtful && !made.has_mistake())
      made.unchecked.emplace_back(
          "forced thread switches in your `compute`, since their signal made a system call fail");
    return made;
  }

 private:
  using Kind = platform::ChildEnd::Kind;
  enum class Calls : std::uint8_t { all, later };

  [[nodiscard]] double elapsed_s() const { return 1e-9 * static_cast<double>(now_ns() - began_ns_); }
  // The first round's check for races always finishes, and so does the round in which a child has failed.
  [[nodiscard]] bool must_stop() const {
    return options_.stop.stop_requested() ||
           (duration_s_ && notes_->repeats > repeats_at_failure_ && elapsed_s() > TimeLimit::longest_s(*duration_s_));
  }
  // The network needs time too.
  [[nodiscard]] bool has_enough() const {
    return duration_s_ && notes_->repeats > repeats_at_failure_ && elapsed_s() > TimeLimit::longest_s(*duration_s_) / 2;
  }

  void show_progress() {
    constexpr double kInterval_s = 0.1;
    if (!options_.show_check || elapsed_s() < shown_s_ + kInterval_s) return;
    shown_s_ = elapsed_s();
    options_.show_check(fmt::format("checking your code: round {} of {}, {} calls", notes_->round(), config_.rounds,
                                    notes_->steps.load()));
  }

  // The child is stopped if it makes no step for a long time, or for a short one without using the processor. The
  // duration stops it only at a step, since it would otherwise hide a call that hangs.
  platform::ChildEnd in_child(const std::function<std::string()>& act) {
    constexpr double kHung_s = 5, kSlow_s = 10, kIdle_s = 2, kMinWork_s = 0.01, kSlowerFactor = 50, kSleepFactor = 3;
    notes_->overlaps = false;
    std::uint64_t steps = notes_->steps;
    platform::ChildTimes at_step, at_work;
    // The first child lives until a WorkGuard has named its long call.
    const double slow_s = all_shards_s_ ? kSlow_s : seconds(options_.patience) + 1;
    return run_in_watched_child(config_.task, act, [&](const platform::ChildTimes& now) {
      show_progress();
      const std::uint64_t latest = notes_->steps;
      const bool has_stepped = std::exchange(steps, latest) != latest;
      if (has_stepped) at_step = at_work = now;
      if (now.cpu_s > at_work.cpu_s + kMinWork_s) at_work = now;
      is_cut_short_ = has_stepped ? must_stop() : options_.stop.stop_requested();
      if (is_cut_short_) return false;
      if (notes_->overlaps) return now.waited_s < at_step.waited_s + kHung_s + kSlowerFactor * notes_->serial_s;
      const double pass_s = std::max(all_shards_s_.value_or(0), notes_->serial_s.load());
      return now.waited_s < at_step.waited_s + slow_s + kSlowerFactor * pass_s &&
             now.waited_s < at_work.waited_s + kIdle_s + kSleepFactor * pass_s;
    });
  }

  // Absent unless the child has crashed or hung while calls overlapped.
  [[nodiscard]] std::optional<WorkVerdict> race_in(const platform::ChildEnd& end) const {
    if (!notes_->overlaps || (end.kind != Kind::crashed && (end.kind != Kind::stopped || is_cut_short_))) return {};
    if (end.kind == Kind::crashed) return WorkVerdict{.mistake = race_at(notes_->location(), "crashed")};
    return WorkVerdict{
        .mistake = fmt::format(
            "In round {}, your `compute` did not return while other miners computed, but it did alone. That is a "
            "deadlock or a data race: look at the order of its locks, and at what its calls share",
            notes_->round())};
  }

  // Absent if the code does not run in a child, or if the time is over.
  std::optional<WorkVerdict> check_in_children() {
    const std::optional<SerialRound> serial = serial_round_in_child();
    if (!serial) return std::nullopt;
    all_shards_s_ = serial->all_shards_s;
    if (serial->results.empty()) {
      if (notes_->sends_signals.exchange(false)) return check_in_children();  // A signal may have caused the exception.
    } else if (auto verdict = first_calls_in_children(*serial)) {
      return verdict;
    }
    return must_stop() ? std::nullopt : rounds_in_child();
  }

  // It meets the same timers as the overlapping calls. Absent if the code does not run in a child.
  std::optional<SerialRound> serial_round_in_child() {
    const platform::ChildEnd end = in_child([this] {
      constexpr std::int64_t kFirstTurn_ns = 50'000;
      (void)engine::run_jobs(2, 2, {}, [](std::uint64_t) { return [] {}; });  // ThreadSanitizer ends a child here.
      SerialRound serial;
      try {
        const FirstRound first{config_};
        double shards = 0;
        for (const protocol::MinerShards& part : first.parts) {
          serial.parts.push_back({part.miner, part.shards.first, part.shards.count});
          shards += static_cast<double>(part.shards.count);
        }
        std::optional<platform::Interleaving> turns;
        if (notes_->sends_signals) turns.emplace(kFirstTurn_ns, notes_->has_disturbed);
        const double began_s = elapsed_s();
        serial.results = serial_results({1, first.code.get(), first.parts}, *notes_);
        serial.parts_s = elapsed_s() - began_s;
        serial.all_shards_s = serial.parts_s * static_cast<double>(first.code->shards()) / shards;
      } catch (const tasks::WorkFault&) {  // The check of the rounds reports it.
        serial.results.clear();
      }
      return bytes_for_parent(serial);
    });
    return end.kind == Kind::returned ? std::optional{answer_of_child<SerialRound>(end)} : std::nullopt;
  }

  // \param results makes those that are compared with the serial ones. The answer is first_wrong_result().
  platform::ChildEnd compare_in_child(const SerialRound& serial,
                                      const std::function<OverlappedResults(const DividedRound&)>& results,
                                      decltype(&wrong_result_at) sentence_at = wrong_result_at) {
    return in_child([&] {
      const auto code = tasks::start_work(*tasks::own_work_of(config_.task), config_.seed, config_.file).code;
      const std::vector<protocol::MinerShards> parts = serial.ranges();
      const DividedRound round{1, code.get(), parts};
      return first_wrong_result(round, results(round), serial.results, *notes_, sentence_at);
    });
  }

  // Each attempt needs a new process, because a static variable is filled only once. Absent if they find nothing.
  std::optional<WorkVerdict> first_calls_in_children(const SerialRound& serial) {
    constexpr unsigned kMinAttempts = 2, kMaxAttempts = 16;
    constexpr double kUsualTime_s = 1.5;
    notes_->serial_s = serial.parts_s;
    const double share_s = duration_s_ ? TimeLimit::longest_s(*duration_s_) / 4 : kUsualTime_s;
    const double end_s = elapsed_s() + std::min(kUsualTime_s, share_s);
    for (unsigned attempt = 0; attempt < kMinAttempts || (attempt < kMaxAttempts && elapsed_s() < end_s); ++attempt) {
      const platform::ChildEnd end = compare_in_child(
          serial, [&](const DividedRound& round) { return overlap_first_calls(round, attempt, *notes_); });
      if (end.kind != Kind::returned) return race_in(end);
      if (!end.answer.empty()) return WorkVerdict{.mistake = cause_of_wrong_result(serial, end.answer)};
    }
    return std::nullopt;
  }

  // A result may also depend on the time, on a seed from the system, or on earlier calls, as with rand().
  std::string cause_of_wrong_result(const SerialRound& serial, const std::string& race) {
    const platform::ChildEnd again = compare_in_child(
        serial,
        [this](const DividedRound& round) {
          OverlappedResults results;
          for (int pass = 0; pass < 2; ++pass)
            for (std::string& bytes : serial_results(round, *notes_))
              results.emplace_back(results.size() % round.parts.size(), std::move(bytes), "");
          return results;
        },
        second_result_at);
    return again.answer.empty() ? race : again.answer;
  }

  std::optional<WorkVerdict> rounds_in_child() {
    const platform::ChildEnd end = in_child([this] {
      return bytes_for_parent(check_rounds_of_work(
          config_, {}, [this] { return has_enough(); }, *notes_));
    });
    if (end.kind == Kind::returned) return answer_of_child<WorkVerdict>(end);
    if (!is_cut_short_) repeats_at_failure_ = notes_->repeats;
    return race_in(end);
  }

  WorkVerdict check_in_this_process(Calls calls) {
    const std::stop_callback forward{options_.stop, [this] { stop_.request_stop(); }};
    notes_->repeats = notes_->divides = 0;
    const engine::Ticker ticker{std::chrono::milliseconds{20}, [&] {
                                  show_progress();
                                  if (must_stop()) stop_.request_stop();
                                }};
    if (const std::string race = calls == Calls::all ? wrong_first_call() : ""; !race.empty()) return {.mistake = race};
    return check_rounds_of_work(
        config_, stop_.get_token(), [this] { return has_enough(); }, *notes_);
  }

  // The check of the rounds reports an exception.
  std::string wrong_first_call() try {
    const FirstRound first{config_};
    const auto unused = first.code->copy();
    const OverlappedResults results = overlap_first_calls({1, first.code.get(), first.parts}, 0, *notes_);
    const DividedRound alone{1, unused.get(), first.parts};
    return first_wrong_result(alone, results, serial_results(alone, *notes_), *notes_);
  } catch (const tasks::WorkFault&) {
    return {};
  }

  [[nodiscard]] WorkCheck report(const WorkVerdict& verdict) const {
    WorkCheck made{.outcomes = {{Invariant::work_repeats, notes_->repeats, 0, {}},
                                {Invariant::work_divides, notes_->divides, 0, {}},
                                {Invariant::work_returns, notes_->divides, 0, {}}},
                   .rounding = notes_->rounding(),
                   .elapsed_s = elapsed_s()};
    if (!verdict.mistake.empty()) {
      Outcome& broken = *std::ranges::find(made.outcomes, verdict.broken, &Outcome::invariant);
      broken = {verdict.broken, broken.checks + 1, 1, {verdict.mistake}};
    } else if (!verdict.is_complete) {
      made.is_interrupted = options_.stop.stop_requested();
      made.is_out_of_time = !made.is_interrupted;
      const Round repeated = notes_->repeated, divided = notes_->divided;
      if (repeated == divided && divided < all_rounds_)
        made.unchecked.push_back("your code in " + rounds_after(divided, all_rounds_));
      if (repeated != divided && repeated < all_rounds_)
        made.unchecked.push_back("your `compute` in " + rounds_after(repeated, all_rounds_));
      if (repeated != divided)
        made.unchecked.push_back("your `merge` and `apply` in " + rounds_after(divided, all_rounds_));
    } else if (verdict.rounds == kMaxCheckedRounds && all_rounds_ > verdict.rounds) {
      made.unchecked.push_back("your code in " + rounds_after(verdict.rounds, all_rounds_));
    }
    return made;
  }

  experiment::ExperimentConfig config_;
  Round all_rounds_;
  std::optional<double> duration_s_;
  const StressOptions& options_;
  std::stop_source stop_;  // of the checks in this process
  std::shared_ptr<CheckNotes> notes_ = platform::share_with_children<CheckNotes>();
  std::int64_t began_ns_ = now_ns();
  double shown_s_ = 0;
  std::optional<double> all_shards_s_;  // absent until a child has run the code
  std::uint64_t repeats_at_failure_ = 0;
  bool is_cut_short_ = false;  // whether the latest child was stopped through no fault of its own
};

}  // namespace

bool WorkCheck::has_mistake() const {
  return std::ranges::any_of(outcomes, [](const Outcome& outcome) { return outcome.broken > 0; });
}

WorkCheck check_work(const NetworkStress& network, const StressOptions& options) {
  return WorkChecker{network, options}.check();
}

}  // namespace stakemine::stress
