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

// Whether the field is a time limit whose `target` decides its value. A field with a `set` has fixed values instead.
bool can_be_lengthened(const FieldChange& field) {
  return is_time_limit(field) && field.set.empty();
}

// Returns one time for each run. Their mean is the promised time: that of a round, or that to the target.
std::vector<Observation> promised_times(const Promise& promise, const Scorer& scorer) {
  const auto runs = static_cast<double>(promise.runs.size());
  const auto successes = static_cast<double>(promise.reached);
  std::vector<Observation> times_s;
  for (const Probe& run : promise.runs) {
    double time_s = run.round_s.value_or(0);
    // With a target, scale the times, so that their mean is the total time divided by the successes.
    if (scorer.has_target()) time_s = run.time_s * runs / successes;
    const std::size_t seed = times_s.size();
    times_s.push_back({time_s, seed, run.facts});
  }
  return times_s;
}

bool is_imprecise(const FigureEstimate& time_s) {
  constexpr double kMaxRelativeError = 0.05;
  return time_s.interval && time_s.interval->high > (1 + kMaxRelativeError) * time_s.value;
}

// Sets the figures `reached` and `time_s` of a promise from its runs.
// Returns the judge's sample, which has two constraints: the interval is within 25 %, and all runs reach the target.
Sample sample_of_promise(Promise& promise, const Scorer& scorer) {
  constexpr double kMaxRelativeWidth = 0.25;
  constexpr double kMaxMessages = 4e5;
  const auto reaches_target = [](const Probe& run) { return run.time_to_target_s.has_value(); };
  promise.reached = static_cast<std::uint64_t>(std::ranges::count_if(promise.runs, reaches_target));
  const std::vector<Observation> times_s = promised_times(promise, scorer);
  const Estimator of_positive_mean{FigureKind::plain, {0, INFINITY}};
  promise.time_s = estimate_figure(of_positive_mean, times_s);

  // Let the judge test that the interval of the time ends below 125 % of the mean. It tests whether the interval of
  // the *margins* is above 0, so the margin of a run is that bound minus its time.
  Sample sample;
  const double mean_s = promise.time_s.value;
  Constraint is_narrow{.holds = true, .slack = kMaxRelativeWidth * mean_s};
  for (const Observation& time_s : times_s) {
    is_narrow.margins.push_back((1 + kMaxRelativeWidth) * mean_s - time_s.value);
    sample.runs.push_back(time_s.run);  // the facts of that run
  }

  // Ask for more seeds until the interval is within 5 %, as long as they are affordable.
  const std::uint64_t seeds = promise.runs.size();
  const double messages = static_cast<double>(seeds) * messages_of(promise.runs.front());
  const bool can_afford_more = seeds < kMaxNewSeeds && messages <= kMaxMessages;
  const bool needs_more = is_imprecise(promise.time_s) && can_afford_more;
  if (needs_more) sample.min_seeds = seeds + 1;

  // Require that all runs reach the target, but only in the last sample, which asks for no more seeds.
  const bool misses_target = scorer.has_target() && promise.reached != seeds;
  sample.constraints = {is_narrow, Constraint{.holds = needs_more || !misses_target}};
  return sample;
}

// Gives a promise the figures that differ in its longer runs, and lowers its ruling if the time is among them.
void note_drift_of_promise(const LongRun& longer, Promise& promise) {
  promise.long_run_loss = longer.differing_value(longer.path_of_lost_work());

  // The longer runs have a differing time if they differ from their own short runs. These have other seeds than the
  // promise, so compare that time with the promise too.
  const FigureEstimate& time_s = promise.time_s;
  const double later_s = longer.differing_value("round_s").value_or(time_s.value);
  const bool differs_notably = std::abs(later_s - time_s.value) > kNotableDrift * time_s.value;
  const bool is_within_interval = time_s.interval && time_s.interval->contains(later_s);
  if (!differs_notably || is_within_interval) return;
  promise.long_run_s = later_s;
  promise.ruling = std::min(promise.ruling, Ruling::transient);  // It holds only for short runs.
}

double added_loss(const ProbePair& pair) {
  return pair.second.loss - pair.first.loss;
}

// Whether a change loses too much work. A time limit that can be lengthened is tested more strictly: it must add no
// notable loss under any seed, because an untested seed may lose twice as much.
bool loses_too_much(const std::vector<ProbePair>& pairs, const Change& change) {
  if (loses_work(pairs)) return true;
  if (std::ranges::none_of(change, can_be_lengthened)) return false;
  return std::ranges::any_of(pairs, [](const ProbePair& pair) { return added_loss(pair) > kNotableLoss; });
}

// Whether the work that a change loses differs much between the seeds. \param pairs at least one.
bool has_uneven_added_loss(const std::vector<ProbePair>& pairs) {
  const auto [best, worst] = std::ranges::minmax(pairs, {}, added_loss);
  const double least_added_loss = std::max(0.0, added_loss(best));  // A seed that loses less counts as 0.
  return added_loss(worst) > least_added_loss + kNotableLoss / 2;
}

// Returns the judge's sample of an advice, which has two constraints: it achieves an aim, such as more speed or
// less lost work, and it does no harm. Each pair has the run without the change first.
Sample sample_of_advice(const std::vector<ProbePair>& pairs, const Change& change) {
  // A new design must keep the work and the model. Faster hardware does harm only if the network gives up more work.
  bool does_harm = false;
  if (changes_design(change)) {
    does_harm = loses_too_much(pairs, change) || learns_less(pairs);
  } else {
    does_harm = gives_up_sooner(pairs);
  }
  // best_aim() returns an aim, and the constraint that the change achieves it.
  Sample sample{.constraints = {best_aim(pairs).second, Constraint{.holds = !does_harm}}};
  for (const ProbePair& pair : pairs) sample.runs.push_back(pair.second.facts);
  // Ask for all seeds if the loss varies. A time limit or a quorum may cut off much work only under a rare seed.
  if (has_uneven_added_loss(pairs)) sample.min_seeds = kMaxNewSeeds;
  return sample;
}

}  // namespace

// Presents a change to the judge. It adds one constraint to those of its question: the time limits keep their useful
// work on slower hardware. The safer candidates have longer time limits.
class Evaluator::ChangeTest final : public CandidateSource {
 public:
  /// Measures the present change. It may set `is_tight`.
  using Question = std::function<std::optional<Sample>(SeedRange)>;

  /// \param messages of one run. \param max_seeds unless the budget allows fewer.
  ChangeTest(Evaluator& evaluator, std::uint64_t nodes, Change& change, SeedRange first, double messages,
             std::uint64_t max_seeds)
      : evaluator_(evaluator), nodes_(nodes), change_(change), seeds_(first) {
    rules_.is_stochastic = !evaluator.is_exact(nodes, change, Fidelity::real);
    // Test a change of a time limit on slower hardware too, if the network model allows that.
    rules_.tests_margin = std::ranges::any_of(change, is_time_limit) && can_be_slowed(evaluator.study_.base());
    rules_.is_at_boundary = false;  // No search has pushed the change to the limit of a condition.

    // Let the judge add seeds within the budget, unless the test begins with a single one.
    double max_messages = kMaxAssignments;  // the judge's budget for one candidate
    if (is_large(evaluator.study_)) max_messages = std::min(evaluator.budget().of_extras(), kMaxAssignments);
    const auto affordable_seeds = static_cast<std::uint64_t>(max_messages / messages);
    const std::uint64_t allowed_seeds = std::min(max_seeds, affordable_seeds);
    rules_.max_seeds = seeds_.count == 1 ? 1 : std::max(seeds_.count, allowed_seeds);
  }

  [[nodiscard]] Ruling decide(Question question) {
    question_ = std::move(question);
    const bool has_all_runs = Judge{}.decide(*this, seeds_);
    return has_all_runs ? ruling_ : Ruling::untested;
  }
  JudgeRules rules() override { return rules_; }

  bool is_tight = false;  ///< the time limits lose work even on the config's own hardware

 private:
  void record(Ruling ruling) override { ruling_ = ruling; }

  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    STAKEMINE_ASSERT(!evaluator_.has_chosen_with(seeds), "no seed that confirms a change has chosen it");
    const std::uint64_t missing_before = evaluator_.probes_.missing();
    std::optional<Sample> sample = question_(seeds);
    if (!sample) return std::nullopt;

    // Add the constraint that slower hardware keeps nearly all work. Use as many seeds as the test began with.
    double kept_work = 1;
    if (hardware != Hardware::as_described) {
      const SeedRange seeds_of_margin{seeds.first, rules_.is_stochastic ? seeds_.count : 1};
      kept_work = evaluator_.share_kept_on(hardware, nodes_, change_, seeds_of_margin);
    }
    const bool lacks_runs = evaluator_.probes_.missing() > missing_before;
    if (lacks_runs) return std::nullopt;
    const double slack = kept_work - (1 - kLossOnSlowerHardware);
    sample->constraints.push_back({.holds = slack >= 0, .slack = slack});
    return sample;
  }

  // Lengthens the time limits, if they are the reason why the change has failed.
  bool fall_back() override {
    constexpr int kMaxSteps = 4;
    if (std::ranges::none_of(change_, can_be_lengthened) || steps_ == kMaxSteps) return false;
    // `is_tight`: they lose work on the written hardware. `no_margin`: they lose work on slower hardware.
    const bool has_short_limits = is_tight || ruling_ == Ruling::no_margin;
    if (!has_short_limits) return false;
    ++steps_;
    for (FieldChange& field : change_) {
      if (!can_be_lengthened(field)) continue;
      if (is_tight) {
        // Double the limit, and round it down to a round number.
        field.target = round_number(step_at_most(2 * field.target));
      } else {
        // Lengthen the limit by as much as the slower hardware lengthens all times.
        constexpr PlanGoal kLengthening = PlanGoal::least;
        field.target = with_margin(kLengthening, field.target);
      }
    }
    return true;
  }

  Evaluator& evaluator_;
  std::uint64_t nodes_;
  Change& change_;
  SeedRange seeds_;
  JudgeRules rules_;
  Question question_;
  Ruling ruling_ = Ruling::untested;
  int steps_ = 0;  // how often the time limits were lengthened
};

Extent Evaluator::extent_of_confirmation(std::uint64_t nodes, const Change& change, Length length) {
  return within_budget(nodes, change, {unused_seeds(nodes), rounds(length)}, kMinSeedsOfPromise);
}

Promise Evaluator::promise(std::uint64_t nodes, Change change) {
  // Choose the seeds and the rounds.
  Promise promise{nodes, std::move(change)};
  const std::optional<Probe> first = first_run(nodes, promise.change, Length::screening, Fidelity::miniature);
  if (!first) return promise;
  promise.extent = extent_of_confirmation(nodes, promise.change, Length::whole);

  // To count the messages of a whole run, give the first run all rounds. With `keeps_rounds_`, it was not shortened.
  Probe whole_run = *first;
  if (!keeps_rounds_) whole_run.rounds = static_cast<double>(promise.extent.rounds);

  // Let the judge rule. The promise keeps the runs of its last sample.
  const auto measure = [&](SeedRange seeds) -> std::optional<Sample> {
    promise.extent.seeds = seeds;
    promise.runs = run(nodes, promise.change, promise.extent);
    if (std::isinf(scorer_.effective_time(promise.runs))) return std::nullopt;
    return sample_of_promise(promise, scorer_);
  };
  ChangeTest test{*this, nodes, promise.change, promise.extent.seeds, messages_of(whole_run), kMaxSeedsOfPromise};
  promise.ruling = test.decide(measure);
  if (promise.ruling == Ruling::untested) return {};

  // Call the promise inconclusive if it rests on one random run, or on a few imprecise runs under faults. These may all
  // have escaped the long waits that faults cause.
  const bool has_one_random_run = promise.extent.seeds.count == 1 && test.rules().is_stochastic;
  const bool has_few_seeds = promise.extent.seeds.count < study_.repetitions(nodes);
  promise.lacks_seeds = has_few_seeds && study_.base().faults.any() && is_imprecise(promise.time_s);
  if (has_one_random_run || promise.lacks_seeds) promise.ruling = std::min(promise.ruling, Ruling::by_chance);

  promise.longer = longer_runs(nodes, promise.change);
  if (promise.longer != nullptr) note_drift_of_promise(*promise.longer, promise);
  return promise;
}

std::vector<Probe> Evaluator::beside(const Promise& promise, const Change& change, std::uint64_t seeds) {
  const Extent extent{{promise.extent.seeds.first, seeds}, promise.extent.rounds};
  return run(promise.nodes, change, extent);
}

// Returns whether the gain of a change is more than an effect of the warm-up. `remedy` gets the figures that differ in
// longer runs.
bool Evaluator::keeps_gain(std::uint64_t nodes, const Change& change, Remedy& remedy) {
  // Test the gain in longer runs, if there are any. The changed network has some only if the unchanged one has.
  const auto longer_runs_with = [&](const Change& variant) { return longer_runs(nodes, variant); };
  const auto longer = map_together(std::array{Change{}, change}, longer_runs_with);
  const std::shared_ptr<const LongRun>& before = longer[0];
  const std::shared_ptr<const LongRun>& after = longer[1];
  if (after != nullptr) {
    const bool lasts = lasts_in_longer_runs(*before, *after, remedy);
    if (!lasts) return false;
  }
  if (has_tested_warm_up(before) && has_tested_warm_up(after)) return true;

  // The longer runs are missing or too short. Accept the gain if the study has a target.
  const Probe unchanged = first_run(nodes, {}, Length::written).value_or(Probe{});
  const bool has_target = unchanged.target_figure.has_value();
  if (has_target) return true;

  // Reject it if the start of a run decides its figures, with or without the change. More rounds would alter them.
  if (unchanged.is_decided_by_start) return false;
  const Probe changed = first_run(nodes, change, Length::written).value_or(unchanged);
  return !changed.is_decided_by_start;
}

double Evaluator::messages_to_confirm(std::uint64_t nodes, const Change& change) {
  const Extent extent = extent_of_confirmation(nodes, change, Length::written);
  // Count the rounds under new seeds. A size with one repetition has none.
  const bool has_one_seed = study_.repetitions(nodes) == 1;
  const std::uint64_t rounds_of_new_seeds = has_one_seed ? 0 : extent.seeds.count * extent.rounds;
  // Add the first seed with all the config's rounds, because advice.json replays it.
  const std::uint64_t all_rounds = rounds(Length::written) + rounds_of_new_seeds;
  return messages_of_round(nodes, change) * static_cast<double>(all_rounds);
}

std::optional<Remedy> Evaluator::confirm(std::uint64_t nodes, Change& change, Evidence evidence) {
  const std::optional<Probe> base = first_run(nodes, {}, Length::written);
  const std::optional<Probe> first = first_run(nodes, change, Length::written);
  if (!base || !first) return std::nullopt;

  // Choose the seeds and the rounds. A size with one repetition has no new seeds, so its first seed is tested.
  const bool has_one_seed = study_.repetitions(nodes) == 1;
  Extent extent{unused_seeds(nodes), rounds(Length::written)};
  if (!has_one_seed) extent = extent_of_confirmation(nodes, change, Length::written);
  // Scale the messages of the first run to these rounds.
  const double messages =
      messages_of(*first) * static_cast<double>(extent.rounds) / static_cast<double>(rounds(Length::written));
  // Let the judge add seeds to those of `extent` only in the thorough test, which also has longer runs.
  constexpr std::uint64_t kNoAddedSeeds = 0;
  const std::uint64_t max_seeds = evidence == Evidence::longer_runs ? kMaxNewSeeds : kNoAddedSeeds;

  // Let the judge rule. `tested` keeps the runs of its last sample.
  ChangeTest test{*this, nodes, change, extent.seeds, messages, max_seeds};
  std::vector<ProbePair> tested;
  const auto measure = [&](SeedRange seeds) -> std::optional<Sample> {
    tested = pairs(nodes, change, {has_one_seed ? SeedRange{} : seeds, extent.rounds});
    if (tested.empty()) return std::nullopt;
    test.is_tight = loses_too_much(tested, change);
    return sample_of_advice(tested, change);
  };
  const Ruling ruling = test.decide(measure);

  // Reject a ruling that is too weak. The rulings are ordered, and `by_chance` is weaker than `rare_fault`.
  // Accept `by_chance` only if the test was allowed too few seeds to decide.
  const bool has_few_seeds = test.rules().max_seeds < kMaxNewSeeds;
  const Ruling min_ruling = has_few_seeds ? Ruling::by_chance : Ruling::rare_fault;
  if (ruling < min_ruling) return std::nullopt;

  Remedy remedy = remedy_of_means(tested, nodes);
  remedy.check->new_seeds = has_one_seed ? 0 : tested.size();
  // An advice is confirmed only under new seeds, and only if its gain lasts in the longer runs that are asked for.
  // Make these whatever the ruling, because `remedy` shows their figures.
  bool may_be_confirmed = !has_one_seed;
  if (may_be_confirmed && evidence == Evidence::longer_runs) may_be_confirmed = keeps_gain(nodes, change, remedy);
  remedy.check->is_confirmed = may_be_confirmed && ruling == Ruling::confirmed;
  remedy.set = overrides_of(change);
  // Ask for the first seed again, because the test may have lengthened the time limits of the change.
  add_first_seed({*base, first_run(nodes, change, Length::written).value_or(*base)}, remedy);
  return remedy;
}

}  // namespace stakemine::study
