// SPDX-License-Identifier: Apache-2.0
#include "stress/own/round_checks.hpp"

#include "stakemine/experiment/simulate.hpp"

#include "core/out_of_memory.hpp"
#include "experiment/run/simulate_as_is.hpp"
#include "stress/own/first_calls.hpp"
#include "stress/own/work_guard.hpp"
#include "tasks/own/own_work_task.hpp"
#include "tasks/own/started_work.hpp"
#include "tasks/own/users_call.hpp"

#include <algorithm>

namespace stakemine::stress {
namespace {

// Least time for which calls overlap: in the first round, and in all others together.
constexpr double kOverlap_s = 0.3;

// Gives missing shards to a neighbour.
std::vector<protocol::MinerShards> without_gaps(std::span<const protocol::MinerShards> accepted, std::uint64_t shards) {
  std::vector<protocol::MinerShards> parts(accepted.begin(), accepted.end());
  parts.front().shards.first = 0;
  for (std::size_t index = 0; index < parts.size(); ++index)
    parts[index].shards.count =
        (index + 1 < parts.size() ? parts[index + 1].shards.first : shards) - parts[index].shards.first;
  return parts;
}

// A run in one process never reads a result back from its bytes, but ranks do, and audits compare only these.
std::string find_loss_in_result(const DividedRound& round, CheckNotes& notes) {
  const protocol::MinerShards all{round.parts.front().miner, {0, round.code->shards()}};
  notes.begin_call(round.number, all);
  const tasks::ShardResult result = compute_part(*round.code, round.number, all);
  const std::string bytes = round.code->result_bytes(result);
  const auto direct = round.code->copy(), sent = round.code->copy();
  tasks::call_users("apply", round.number, nullptr, [&] {
    direct->apply(result, {});
    sent->apply(sent->read_result(bytes), {});
  });
  const ValueDifference difference = compare_states(*sent, *direct);
  if (!difference.is_real()) return {};
  return fmt::format(
      "In round {}, your `apply` gave different states for a result that was serialised and for the original: {}. The "
      "result's `serialize` must list all its members",
      round.number, difference.text());
}

std::string loss_in_state_at(const std::string& location) {
  return fmt::format(
      "In {}, your `compute` gave another result on a new copy of your work with the same `state`, as after "
      "`--resume`. `apply` must change only `state`, and the state's `serialize` must list all its members",
      location);
}

std::string find_loss_in_state(const DividedRound& round, const experiment::ExperimentConfig& config,
                               CheckNotes& notes) {
  const std::vector<protocol::MinerShards> parts = few_parts(round.parts);
  const DividedRound original{round.number, round.code, parts};
  const std::vector<std::string> expected = serial_results(original, notes);
  const auto resumed = tasks::start_work(*tasks::own_work_of(config.task), config.seed, config.file).code->copy();
  resumed->load_state(round.code->save_state().value_or(round.code->state_bytes()));
  OverlappedResults results;
  try {
    for (std::string& bytes : serial_results({round.number, resumed.get(), parts}, notes))
      results.emplace_back(results.size(), std::move(bytes), "");
  } catch (const tasks::WorkFault& fault) {
    return fmt::format("{}. On that copy, {}", loss_in_state_at(notes.location()), fault.what());
  }
  return first_wrong_result(original, results, expected, notes, loss_in_state_at);
}

class RoundInspector {
 public:
  RoundInspector(experiment::ExperimentConfig config, CheckNotes& notes) : config_(std::move(config)), notes_(notes) {}

  // A mistake ends the run with Interrupted.
  void inspect(Round number, const tasks::ShardCode& code, std::span<const protocol::MinerShards> accepted,
               const tasks::ShardResult& merged) {
    const std::vector<protocol::MinerShards> parts = without_gaps(accepted, code.shards());
    const DividedRound round{.number = number, .code = &code, .parts = parts};
    const double overlap_s = kOverlap_s / static_cast<double>(notes_.repeats == 0 ? 1 : config_.rounds);
    expect(Invariant::work_repeats, find_race(round, overlap_s, notes_));
    if (applied_ && notes_.repeats == 1) expect(Invariant::work_repeats, find_race_after_apply(round));
    if (code.can_race() && notes_.repeats == 1)
      expect(Invariant::work_repeats, find_loss_in_state(round, config_, notes_));
    notes_.repeated = number;
    ++notes_.repeats;
    expect(Invariant::work_divides, find_dependence_on_division(round, notes_));
    std::uint64_t shards = 0;
    for (const protocol::MinerShards& part : accepted) shards += part.shards.count;
    if (code.can_race() && shards == code.shards()) {
      const bool is_first = !applied_;
      expect(Invariant::work_repeats, apply_twice(round, merged));
      if (is_first) expect(Invariant::work_repeats, find_loss_in_result(round, notes_));
    }
    notes_.divided = number;
    ++notes_.divides;
  }

  WorkVerdict verdict;

 private:
  void expect(Invariant invariant, const std::string& mistake) {
    if (mistake.empty()) return;
    verdict = {.broken = invariant, .mistake = mistake};
    throw Interrupted{};
  }

  std::string apply_twice(const DividedRound& round, const tasks::ShardResult& merged) {
    const std::string bytes = round.code->result_bytes(merged);
    applied_ = {round.code->copy(), round.code->copy()};
    for (const auto& copy : *applied_)
      tasks::call_users("apply", round.number, nullptr, [&] { copy->apply(copy->read_result(bytes), {}); });
    const ValueDifference difference = compare_states(*applied_->front(), *applied_->back());
    notes_.note_rounding("apply", difference);
    if (!difference.is_real()) return {};
    return fmt::format(
        "In round {}, two calls of your `apply` with the same result gave different states: {}. It must depend only on "
        "the result and the state, and change only the state",
        round.number, difference.text());
  }

  // `apply` may have emptied a cache. The run has filled it again, but these copies have computed nothing since.
  std::string find_race_after_apply(const DividedRound& round) {
    const std::vector<protocol::MinerShards> parts = few_parts(round.parts);
    const OverlappedResults results = overlap_first_calls({round.number, applied_->front().get(), parts}, 0, notes_);
    const DividedRound alone{round.number, applied_->back().get(), parts};
    std::string mistake = first_wrong_result(alone, results, serial_results(alone, notes_), notes_);
    notes_.overlaps = false;
    return mistake;
  }

  experiment::ExperimentConfig config_;
  CheckNotes& notes_;
  std::optional<std::array<std::shared_ptr<tasks::ShardCode>, 2>> applied_;  // with the state after the last round
};

}  // namespace

void CheckNotes::begin_call(Round round, const protocol::MinerShards& part) {
  ++steps;
  // The numbers of one call must stay together, and no lock may be held at a crash.
  if (is_location_taken_.exchange(true)) return;
  round_ = round;
  miner_ = part.miner;
  first_ = part.shards.first;
  count_ = part.shards.count;
  is_location_taken_ = false;
}

std::string CheckNotes::location() const {
  return tasks::location_of_work(round_, {static_cast<MinerIndex>(miner_), {first_, count_}});
}

void CheckNotes::note_rounding(std::string_view function, const ValueDifference& difference) {
  if (difference.kind != ValueDifference::Kind::rounding || is_rounding_taken_.exchange(true)) return;
  std::string text = fmt::format("two calls of your `{}` gave {}", function, difference.text());
  if (text.size() >= rounding_.size()) text.resize(text.size() - difference.location.size());
  text.copy(rounding_.data(), rounding_.size() - 1);
  has_rounding_ = true;
}

std::string race_at(const std::string& location, std::string_view what) {
  return fmt::format(
      "In {}, your `compute` {} while other miners computed, but not alone. That is a data race: look for a "
      "`mutable`, static or global variable that it changes",
      location, what);
}

std::string second_result_at(const std::string& location) {
  return fmt::format(
      "In {}, a second call of your `compute` gave another result. It must depend only on the range and the state, not "
      "on `rand`, the time or earlier calls; or it has a data race, between calls or between the threads of one call",
      location);
}

WorkVerdict check_rounds_of_work(experiment::ExperimentConfig config, const std::stop_token& stop,
                                 const std::function<bool()>& has_enough, CheckNotes& notes) {
  RoundInspector inspector{config, notes};
  WorkVerdict& verdict = inspector.verdict;
  tasks::OwnWorkTask::Options task = *tasks::own_work_of(config.task);
  task.inspect = [&](Round number, const tasks::ShardCode& code, std::span<const protocol::MinerShards> accepted,
                     const tasks::ShardResult& merged) {
    inspector.inspect(number, code, accepted, merged);
    if (number < config.rounds && has_enough()) throw Interrupted{};
  };
  task.notice_fault = [&](const std::exception& fault) {
    verdict = {.broken = Invariant::work_returns,
               .mistake = fmt::format("The run ended, because {}{}", fault.what(), note_on_exception(config.task))};
    if (is_lack_of_memory(fault)) verdict = {.mistake = fault.what(), .lacks_memory = true};
  };
  config.task = tasks::OwnWorkTask::choose(task);
  try {
    const experiment::Summary summary = experiment::simulate_as_is(config, {.stop = stop}).summary;
    verdict.is_complete = !summary.interrupted;
    verdict.rounds = summary.rounds;
  } catch (const RunError&) {
    if (verdict.mistake.empty()) throw;
  }
  return verdict;
}

}  // namespace stakemine::stress
