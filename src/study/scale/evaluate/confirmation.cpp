// SPDX-License-Identifier: Apache-2.0
// Lets the judge (judge/judge.hpp) confirm the promises and the advice of `scale`.
#include "stakemine/core/assert.hpp"

#include "study/judge/useful_work.hpp"
#include "study/scale/evaluate/evaluator.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

namespace stakemine::study {
namespace {

// A time limit may lose this share of the work on slower hardware.
constexpr double kLossOnSlowerHardware = 0.01;
// A promise gets this many seeds at most, and only to observe a rare fault.
constexpr std::uint64_t kMaxSeedsOfPromise = 320;
// So many seeds still give a useful interval.
constexpr std::uint64_t kMinSeedsOfPromise = 3;

bool can_be_lengthened(const FieldChange& field) {
  return is_time_limit(field) && field.set.empty();
}

// With a target, the time of the runs that miss it is shared among those that reach it.
std::vector<Observation> promised_times(const Promise& promise, const Scorer& scorer) {
  std::vector<Observation> times_s;
  for (const Probe& run : promise.runs) {
    const double time_s = scorer.has_target() ? run.time_s * static_cast<double>(promise.runs.size()) /
                                                    static_cast<double>(promise.reached)
                                              : run.round_s.value_or(0);
    times_s.push_back({time_s, times_s.size(), run.facts});
  }
  return times_s;
}

bool is_imprecise(const FigureEstimate& time_s) {
  constexpr double kPrecise = 0.05;
  return time_s.interval && time_s.interval->high > (1 + kPrecise) * time_s.value;
}

// A promise has two constraints: its interval is within 25 %, and all its runs reach the target. It asks for more seeds
// until the interval is within 5 %.
Sample sample_of_promise(Promise& promise, const Scorer& scorer) {
  constexpr double kWide = 0.25, kMaxMessages = 4e5;
  const std::uint64_t seeds = promise.runs.size();
  promise.reached = static_cast<std::uint64_t>(
      std::ranges::count_if(promise.runs, [](const Probe& run) { return run.time_to_target_s.has_value(); }));
  const std::vector<Observation> times_s = promised_times(promise, scorer);
  promise.time_s = estimate_figure({FigureKind::plain, {0, INFINITY}}, times_s);
  const double mean_s = promise.time_s.value;
  Constraint is_narrow{true, kWide * mean_s};
  Sample sample;
  for (const Observation& one : times_s) {
    is_narrow.margins.push_back((1 + kWide) * mean_s - one.value);
    sample.runs.push_back(one.run);
  }
  const bool needs_more = is_imprecise(promise.time_s) && seeds < kMaxNewSeeds &&
                          static_cast<double>(seeds) * messages_of(promise.runs.front()) <= kMaxMessages;
  if (needs_more) sample.fewest_seeds = seeds + 1;
  sample.constraints = {is_narrow, {needs_more || !scorer.has_target() || promise.reached == seeds}};
  return sample;
}

}  // namespace

// Presents a change to the judge. It adds one constraint to those of its question: the time limits keep their useful
// work on slower hardware. The safer candidates have longer time limits.
class Evaluator::ChangeTest final : public CandidateSource {
 public:
  /// Measures the present change. It may set `is_tight`.
  using Question = std::function<std::optional<Sample>(SeedRange)>;

  /// \param messages of one run. \param most_seeds unless the budget allows fewer.
  ChangeTest(Evaluator& evaluator, std::uint64_t nodes, Change& change, SeedRange first, double messages,
             std::uint64_t most_seeds)
      : evaluator_(evaluator), nodes_(nodes), change_(change), seeds_(first) {
    const double most_messages = is_large(evaluator.study_) ? evaluator.budget().of_extras() : kMaxAssignments;
    const auto affordable = static_cast<std::uint64_t>(std::min(most_messages, kMaxAssignments) / messages);
    rules_ = {.is_stochastic = !evaluator.is_exact(nodes, change, Fidelity::real),
              .tests_margin = std::ranges::any_of(change, is_time_limit) && can_be_slowed(evaluator.study_.base()),
              .most_seeds = seeds_.count == 1 ? 1 : std::max(seeds_.count, std::min(most_seeds, affordable)),
              .is_at_boundary = false};
  }

  [[nodiscard]] Ruling decide(Question question) {
    question_ = std::move(question);
    return Judge{}.decide(*this, seeds_) ? ruling_ : Ruling::untested;
  }
  JudgeRules rules() override { return rules_; }

  bool is_tight = false;  ///< the time limits lose work even on the config's own hardware

 private:
  void record(Ruling ruling) override { ruling_ = ruling; }

  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    STAKEMINE_ASSERT(!evaluator_.has_chosen_with(seeds), "no seed that confirms a change has chosen it");
    const std::uint64_t missing = evaluator_.probes_.missing();
    std::optional<Sample> sample = question_(seeds);
    const SeedRange of_margin{seeds.first, rules_.is_stochastic ? seeds_.count : 1};
    const double kept = sample && hardware != Hardware::as_described
                            ? evaluator_.share_kept_on(hardware, nodes_, change_, of_margin)
                            : 1;
    if (!sample || evaluator_.probes_.missing() > missing) return std::nullopt;
    const double slack = kept - (1 - kLossOnSlowerHardware);
    sample->constraints.push_back({slack >= 0, slack});
    return sample;
  }

  bool fall_back() override {
    constexpr int kMaxSteps = 4;
    if (std::ranges::none_of(change_, can_be_lengthened) || steps_ == kMaxSteps) return false;
    if (!is_tight && ruling_ != Ruling::no_margin) return false;
    ++steps_;
    for (FieldChange& one : change_)
      if (can_be_lengthened(one))
        one.target = is_tight ? round_number(step_at_most(2 * one.target)) : with_margin(PlanGoal::least, one.target);
    return true;
  }

  Evaluator& evaluator_;
  std::uint64_t nodes_;
  Change& change_;
  SeedRange seeds_;
  JudgeRules rules_;
  Question question_;
  Ruling ruling_ = Ruling::untested;
  int steps_ = 0;
};

Extent Evaluator::extent_of_confirmation(std::uint64_t nodes, const Change& change, Length length) {
  return within_budget(nodes, change, {unused_seeds(nodes), rounds(length)}, kMinSeedsOfPromise);
}

Promise Evaluator::promise(std::uint64_t nodes, Change change) {
  Promise promise{nodes, std::move(change)};
  const std::optional<Probe> first = first_run(nodes, promise.change, Length::screening, Fidelity::miniature);
  if (!first) return promise;
  promise.extent = extent_of_confirmation(nodes, promise.change, Length::whole);
  Probe whole = *first;
  if (!keeps_rounds_) whole.rounds = static_cast<double>(promise.extent.rounds);
  ChangeTest test{*this, nodes, promise.change, promise.extent.seeds, messages_of(whole), kMaxSeedsOfPromise};
  promise.ruling = test.decide([&](SeedRange seeds) -> std::optional<Sample> {
    promise.extent.seeds = seeds;
    promise.runs = run(nodes, promise.change, promise.extent);
    if (std::isinf(scorer_.effective_time(promise.runs))) return std::nullopt;
    return sample_of_promise(promise, scorer_);
  });
  if (promise.ruling == Ruling::untested) return {};
  if (promise.extent.seeds.count == 1 && test.rules().is_stochastic)
    promise.ruling = std::min(promise.ruling, Ruling::by_chance);
  // A few runs may all have escaped the long waits that faults cause. If these vary at all, they confirm nothing.
  const bool has_few_seeds = promise.extent.seeds.count < study_.repetitions(nodes);
  promise.lacks_seeds = has_few_seeds && study_.base().faults.any() && is_imprecise(promise.time_s);
  if (promise.lacks_seeds) promise.ruling = std::min(promise.ruling, Ruling::by_chance);

  // The longer runs have the seeds of the curve, so they count only if they also differ from the promise.
  promise.longer = longer_runs(nodes, promise.change);
  const std::shared_ptr<const LongRun>& longer = promise.longer;
  if (longer == nullptr) return promise;
  promise.long_run_loss = longer->differing_value(longer->path_of_lost_work());
  const FigureEstimate& time_s = promise.time_s;
  const double later_s = longer->differing_value("round_s").value_or(time_s.value);
  if (std::abs(later_s - time_s.value) > kNotableDrift * time_s.value &&
      !(time_s.interval && time_s.interval->contains(later_s))) {
    promise.long_run_s = later_s;
    promise.ruling = std::min(promise.ruling, Ruling::transient);
  }
  return promise;
}

std::vector<Probe> Evaluator::beside(const Promise& promise, const Change& change, std::uint64_t seeds) {
  return run(promise.nodes, change, {{promise.extent.seeds.first, seeds}, promise.extent.rounds});
}

// Returns whether the gain of a change is more than an effect of the warm-up. `remedy` gets the figures that differ in
// longer runs.
bool Evaluator::keeps_gain(std::uint64_t nodes, const Change& change, Remedy& remedy) {
  const auto longer =
      map_together(std::array{Change{}, change}, [&](const Change& one) { return longer_runs(nodes, one); });
  const auto& [before, after] = std::tie(longer[0], longer[1]);
  if (after != nullptr && !lasts_in_longer_runs(*before, *after, remedy)) return false;
  if (has_tested_warm_up(before) && has_tested_warm_up(after)) return true;
  const Probe base = first_run(nodes, {}, Length::own).value_or(Probe{});
  return base.target_figure ||
         (!base.is_decided_by_start && !first_run(nodes, change, Length::own).value_or(base).is_decided_by_start);
}

// The first seed has the config's rounds, because advice.json replays it.
double Evaluator::messages_to_confirm(std::uint64_t nodes, const Change& change) {
  const Extent extent = extent_of_confirmation(nodes, change, Length::own);
  const std::uint64_t of_new_seeds = study_.repetitions(nodes) == 1 ? 0 : extent.seeds.count * extent.rounds;
  return messages_of_round(nodes, change) * static_cast<double>(rounds(Length::own) + of_new_seeds);
}

// An advice has two constraints: it achieves an aim, and it does no harm. A size with one repetition has no new seeds.
std::optional<Remedy> Evaluator::confirm(std::uint64_t nodes, Change& change, Evidence evidence) {
  const std::optional<Probe> base = first_run(nodes, {}, Length::own), first = first_run(nodes, change, Length::own);
  if (!base || !first) return std::nullopt;
  const bool has_one_seed = study_.repetitions(nodes) == 1;
  const Extent extent = has_one_seed ? Extent{unused_seeds(nodes), rounds(Length::own)}
                                     : extent_of_confirmation(nodes, change, Length::own);
  const double messages =
      messages_of(*first) * static_cast<double>(extent.rounds) / static_cast<double>(rounds(Length::own));
  ChangeTest test{*this, nodes, change, extent.seeds, messages, evidence == Evidence::longer_runs ? kMaxNewSeeds : 0};
  std::vector<ProbePair> tested;
  const Ruling ruling = test.decide([&](SeedRange seeds) -> std::optional<Sample> {
    tested = pairs(nodes, change, {has_one_seed ? SeedRange{} : seeds, extent.rounds});
    if (tested.empty()) return std::nullopt;
    // A time limit or a quorum may cut off much work only under a rare seed.
    const auto added_loss = [](const ProbePair& pair) { return pair.second.loss - pair.first.loss; };
    const auto [least, most] = std::ranges::minmax(tested, {}, added_loss);
    test.is_tight = loses_work(tested);
    const bool does_harm =
        changes_design(change) ? test.is_tight || study::learns_less(tested) : gives_up_sooner(tested);
    Sample sample{{best_aim(tested).second, {!does_harm}}};
    for (const ProbePair& pair : tested) sample.runs.push_back(pair.second.facts);
    if (added_loss(most) > std::max(0.0, added_loss(least)) + kNotableLoss / 2) sample.fewest_seeds = kMaxNewSeeds;
    return sample;
  });
  // If the budget has allowed too few seeds to decide, the advice is listed as not confirmed.
  if (ruling < (test.rules().most_seeds < kMaxNewSeeds ? Ruling::by_chance : Ruling::rare_fault)) return std::nullopt;

  Remedy remedy = remedy_of_means(tested, nodes);
  remedy.check->new_seeds = has_one_seed ? 0 : tested.size();
  // An option that the new seeds leave unconfirmed is shown beside the others, so it needs the same longer runs.
  const bool lasts = !has_one_seed && (evidence == Evidence::new_seeds || keeps_gain(nodes, change, remedy));
  remedy.check->is_confirmed = lasts && ruling == Ruling::confirmed;
  remedy.set = overrides_of(change);
  add_first_seed({*base, first_run(nodes, change, Length::own).value_or(*base)}, remedy);
  return remedy;
}

}  // namespace stakemine::study
