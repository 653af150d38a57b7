// SPDX-License-Identifier: Apache-2.0
// Confirms (judge/confirm.hpp) that an advised change achieves its aim, and does no harm.
#include "study/scale/evaluate/evaluator.hpp"
#include "study/scale/evaluate/judged_change.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {
namespace {

double added_loss(const ProbePair& pair) {
  return pair.second.loss - pair.first.loss;
}

// Whether a change loses too much work. A time limit that can be lengthened is tested more strictly: twice its added
// loss must be tolerable under each seed, because an untested seed may lose twice as much.
bool may_lose_work(const std::vector<ProbePair>& pairs, const Change& change) {
  if (loses_work(pairs)) return true;
  if (std::ranges::none_of(change, can_be_lengthened)) return false;
  return std::ranges::any_of(pairs,
                             [](const ProbePair& pair) { return experiment::is_excessive_loss(2 * added_loss(pair)); });
}

// Whether the work that a change loses differs much between the seeds. \param pairs at least one.
bool has_uneven_added_loss(const std::vector<ProbePair>& pairs) {
  const auto [best, worst] = std::ranges::minmax(pairs, {}, added_loss);
  const double least_added_loss = std::max(0.0, added_loss(best));  // A seed that loses less counts as 0.
  return !experiment::is_negligible_loss(added_loss(worst) - least_added_loss);
}

// Returns the judge's sample of an advice, which has two constraints: it achieves an aim, such as more speed or
// less lost work, and it does no harm. Each pair has the run without the change first.
Sample sample_of_advice(const std::vector<ProbePair>& pairs, const Change& change) {
  // A new design must keep the work and the model. Faster hardware does harm only if the network gives up more work.
  bool does_harm = false;
  if (changes_design(change)) {
    does_harm = may_lose_work(pairs, change) || learns_less(pairs);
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

// The answer changes if the gain of a change is only an effect of the warm-up. `remedy` gets the figures that differ in
// longer runs.
LongerRuns Evaluator::test_gain_for_longer(std::uint64_t nodes, const Change& change, Remedy& remedy) {
  // Test the gain in longer runs, if there are any. The changed network has some only if the unchanged one has.
  const auto longer_runs_with = [&](const Change& variant) { return longer_runs(nodes, variant); };
  const auto longer = map_together(std::array{Change{}, change}, longer_runs_with);
  const std::shared_ptr<const LongRun>& before = longer[0];
  const std::shared_ptr<const LongRun>& after = longer[1];
  LongerRuns result{.of_answer = {after}};
  if (after != nullptr && (after->lacks_runs || after->fails())) return result;
  if (after != nullptr) result.changes_answer = !lasts_in_longer_runs(*before, *after, remedy);
  if (result.changes_answer || (has_tested_warm_up(before) && has_tested_warm_up(after))) return result;

  // The longer runs are missing or too short. Accept the gain if the study has a target.
  const Probe unchanged = first_run(nodes, {}, Length::written).value_or(Probe{});
  const bool has_target = unchanged.target_figure.has_value();
  if (has_target) return result;

  // Reject it if the start of a run decides its figures, with or without the change. More rounds would alter them.
  result.changes_answer = unchanged.is_decided_by_start ||
                          first_run(nodes, change, Length::written).value_or(unchanged).is_decided_by_start;
  return result;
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
  JudgedChange test{*this, nodes, change, extent.seeds, messages, max_seeds};
  std::vector<ProbePair> tested;
  const auto measure = [&](SeedRange seeds) -> std::optional<Sample> {
    tested = pairs(nodes, change, {has_one_seed ? SeedRange{} : seeds, extent.rounds});
    if (tested.empty()) return std::nullopt;
    test.is_tight = may_lose_work(tested, change);
    return sample_of_advice(tested, change);
  };
  // Accept `by_chance` only if the test was allowed too few seeds to decide. The rulings are ordered.
  const bool has_few_seeds = test.rules().max_seeds < kMaxNewSeeds;
  const Ruling min_ruling = has_few_seeds ? Ruling::by_chance : Ruling::rare_fault;
  Remedy remedy;
  const auto repeat_for_longer = [&](Ruling ruling) {
    if (ruling < min_ruling) return LongerRuns{};
    remedy = remedy_of_means(tested, nodes);
    if (has_one_seed || evidence != Evidence::longer_runs) return LongerRuns{};
    return test_gain_for_longer(nodes, change, remedy);
  };
  const Doubts doubts = test.decide({measure, repeat_for_longer});
  if (doubts.ruling < min_ruling) return std::nullopt;

  remedy.check->new_seeds = has_one_seed ? 0 : tested.size();
  remedy.check->is_confirmed = !has_one_seed && doubts.is_confirmed();
  remedy.set = overrides_of(change);
  // Ask for the first seed again, because the test may have lengthened the time limits of the change.
  add_first_seed({*base, first_run(nodes, change, Length::written).value_or(*base)}, remedy);
  return remedy;
}

}  // namespace stakemine::study
