// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/evaluator.hpp"

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/config/changes.hpp"

#include "study/runs/random_draws.hpp"
#include "study/scale/changes/setting_values.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// A run of the climb and of the race should have at most so many messages.
constexpr double kMessagesOfScreening = 2e4;
constexpr double kMessagesOfRace = 1e5;
// The seeds of races and of the veto lie so far behind those of the curve that no promise reaches them.
constexpr std::uint64_t kDistantSeeds = 10'000;

// Returns how many rounds or seeds, each with `messages`, fit into `max_messages`. The result is raised to `min_count`,
// and then lowered to `max_count`.
std::uint64_t count_within(double max_messages, double messages, std::uint64_t min_count, std::uint64_t max_count) {
  const double fitting = std::min(static_cast<double>(max_count), max_messages / std::max(1.0, messages));
  const std::uint64_t count = std::max(min_count, static_cast<std::uint64_t>(fitting));
  return std::min(max_count, count);
}

// Whether the first rounds of a run can stand for all of them.
bool is_like_whole_run(const std::optional<Probe>& start, const Probe& whole) {
  constexpr double kMaxRatioOfRounds = 1.25;
  constexpr double kMaxDifferenceOfUsefulShares = 0.02;
  if (!start || !start->round_s || !whole.round_s || start->work <= 0) return false;
  const auto [shorter, longer] = std::minmax(*start->round_s, *whole.round_s);
  const bool has_similar_rounds = longer <= kMaxRatioOfRounds * shorter;
  const bool has_similar_loss = std::abs(start->useful_share - whole.useful_share) <= kMaxDifferenceOfUsefulShares;
  return has_similar_rounds && has_similar_loss;
}

bool has_cheats(const experiment::ExperimentConfig& config) {
  return std::ranges::any_of(config.miners, [](const auto& group) { return !group.behavior.make()->is_honest(); });
}

// Returns the stand-in for a run without a result, which has lost all its work.
Probe failed_run() {
  Probe failed;
  failed.lost_share = 1;
  failed.loss = 1;
  failed.useful_share = 0;
  return failed;
}

}  // namespace

Evaluator::Evaluator(const ScaleStudy& study, Probes& probes, std::uint64_t largest)
    : study_(study),
      probes_(probes),
      scorer_(study),
      largest_(largest),
      whole_rounds_(study.base().rounds),
      timing_rounds_(whole_rounds_),
      keeps_rounds_(depends_on_rounds(study.base())),
      has_alike_rounds_(has_alike_rounds(base_of_size(study, largest))),
      has_cheats_(has_cheats(study.base())) {
  constexpr std::uint64_t kRoundsFactorForTarget = 16;
  const std::optional<Probe> base = probes.run({.nodes = largest});
  if (!base) return;

  // Allow more rounds to reach a target, if a run with so many has a result.
  if (scorer_.has_target() && !keeps_rounds_) {
    const std::uint64_t more_rounds = kRoundsFactorForTarget * whole_rounds_;
    const bool has_result = probes.run({.nodes = largest, .set = with_rounds({}, more_rounds)}).has_value();
    if (has_result) whole_rounds_ = more_rounds;
  }
  trains_model_ = base->measure != experiment::Measure::time;
  const std::optional<Probe> miniature = first_run(largest, {}, Length::written, Fidelity::miniature);
  choose_short_runs(miniature.value_or(*base));

  // A run with a target or `stop_when` stops by itself, so screen and race it with all rounds. This must follow
  // choose_short_runs(), which does not lower `timing_rounds_` once the flag is set.
  if (scorer_.has_target() || study.base().stop_when) keeps_rounds_ = true;
}

// Sets `has_slow_runs_`, and lowers `timing_rounds_` to as few rounds as can stand for the whole run `base`.
void Evaluator::choose_short_runs(const Probe& base) {
  constexpr double kMessagesOfGuidedMiner = 24;  // of one miner in a round with the queue `guided`
  constexpr std::uint64_t kMinUnlikeRounds = 5;  // if the rounds may differ from each other
  // Estimate the messages of a round. The search may add a queue, so count those of a queue if they are more.
  const double messages_of_single_shards = 2 * base.shards;  // a request and a response for each shard
  const double messages_of_guided_queue = kMessagesOfGuidedMiner * static_cast<double>(largest_);
  const double messages_of_queue = std::min(messages_of_single_shards, messages_of_guided_queue);
  const double messages = std::max(base.messages, messages_of_queue);
  has_slow_runs_ = trains_model_ || messages * base.rounds.value_or(1) > kMessagesOfScreening;

  // Never shorten an asynchronous run, because its first updates are those of the fastest miners.
  if (keeps_rounds_ || study_.base().protocol.is_asynchronous()) return;

  // Allow a single round if all rounds are alike, or if the network is so large that one round is a fair sample.
  const bool may_use_one_round = has_alike_rounds_ || is_large(study_);
  const std::uint64_t min_rounds = may_use_one_round ? 1 : kMinUnlikeRounds;
  // Begin with the affordable rounds. Training is slow whatever its messages, so it begins with the fewest.
  const double max_messages = trains_model_ ? 0 : kMessagesOfScreening;
  std::uint64_t rounds = count_within(max_messages, messages, min_rounds, timing_rounds_);

  // Add rounds until they are like the whole run. The first round may differ, because it sends a model uncompressed.
  while (rounds < timing_rounds_) {
    const std::optional<Probe> start =
        probes_.run({.nodes = largest_, .set = with_rounds({}, rounds), .fidelity = Fidelity::miniature});
    if (is_like_whole_run(start, base)) break;
    rounds *= 4;
  }
  // A large network without a miniature cannot afford that. Its race has whole runs.
  if (is_large(study_) && !has_miniature(largest_))
    rounds = count_within(budget().of_sample(), kSearchSeeds * messages, 1, rounds);
  timing_rounds_ = std::min(timing_rounds_, rounds);
}

std::uint64_t Evaluator::miners_of_miniature(std::uint64_t nodes) {
  return probes_.simulated_miners({.nodes = nodes, .fidelity = Fidelity::miniature});
}

// Estimates the messages of a round at the real size from the miniature. Returns 0 if that has no result.
double Evaluator::messages_of_round(std::uint64_t nodes, const Change& change) {
  const std::optional<Probe> first = first_run(nodes, change, Length::screening, Fidelity::miniature);
  return first ? first->messages : 0;
}

// Returns the fewest rounds that can stand for a whole run, but no fewer than `affordable`.
std::uint64_t Evaluator::fewest_rounds(std::uint64_t nodes, const Change& change, std::uint64_t affordable) {
  constexpr double kMaxRatioOfTimes = 1.05;
  // Keep all rounds if the config has prices, because a cost is that of a whole run. Keep them under faults too, which
  // build up in a run and may not strike the miniature at all. Without a miniature, nothing shows that fewer suffice.
  if (study_.base().prices || study_.base().faults.any() || !has_miniature(nodes))
    return std::max(affordable, whole_rounds_);

  // Double the rounds until the miniature has about the same effective time as in a whole run.
  const auto effective_time_in = [&](std::uint64_t rounds) {
    const Extent extent{{0, kSearchSeeds}, rounds, Fidelity::miniature};
    return scorer_.effective_time(run(nodes, change, extent));
  };
  std::uint64_t rounds = affordable;
  while (rounds < whole_rounds_) {
    const double ratio = effective_time_in(rounds) / effective_time_in(whole_rounds_);
    const bool has_similar_time = std::abs(std::log(ratio)) <= std::log(kMaxRatioOfTimes);
    if (has_similar_time) break;
    rounds = std::min(2 * rounds, whole_rounds_);
  }
  return rounds;
}

Extent Evaluator::within_budget(std::uint64_t nodes, const Change& change, Extent wanted, std::uint64_t min_seeds) {
  if (!is_large(study_, nodes)) return wanted;
  const double round_messages = messages_of_round(nodes, change);
  const double max_messages = budget().of_sample();  // for the seeds of one design

  // Lower the rounds to what the budget allows, but only as far as they still stand for a whole run.
  const auto seeds = static_cast<double>(std::min(wanted.seeds.count, study_.repetitions(nodes)));
  const std::uint64_t affordable_rounds = count_within(max_messages, seeds * round_messages, 1, wanted.rounds);
  wanted.rounds = fewest_rounds(nodes, change, affordable_rounds);

  // Lower the seeds to what the budget allows with these rounds.
  const double run_messages = static_cast<double>(wanted.rounds) * round_messages;
  wanted.seeds.count = count_within(max_messages, run_messages, min_seeds, wanted.seeds.count);
  return wanted;
}

Extent Evaluator::extent_of_confirmation(std::uint64_t nodes, const Change& change, Length length) {
  constexpr std::uint64_t kMinSeeds = 3;  // So many still give a useful interval.
  return within_budget(nodes, change, {unused_seeds(nodes), rounds(length)}, kMinSeeds);
}

std::uint64_t Evaluator::rounds(Length length) const {
  if (length == Length::written) return study_.base().rounds;
  const bool needs_whole_run = length == Length::whole || (length == Length::screening && keeps_rounds_);
  return needs_whole_run ? whole_rounds_ : timing_rounds_;
}

// Returns seeds that lie far behind those of the curve and of all confirmations, for any number of repetitions.
SeedRange Evaluator::seeds_of_race(std::uint64_t count) const {
  constexpr std::uint64_t kSkippedPerRepetition = 8;
  const std::uint64_t skipped_seeds = kSkippedPerRepetition * study_.options().repetitions.value_or(0);
  return {.first = skipped_seeds + kDistantSeeds, .count = count};
}

SeedRange Evaluator::seeds_of_veto(std::uint64_t count) const {
  return {.first = seeds_of_race(0).first + kDistantSeeds, .count = count};
}

// Returns the seeds that confirm a change. They follow those with which the search has chosen it.
SeedRange Evaluator::unused_seeds(std::uint64_t nodes) const {
  return {.first = kSearchSeeds, .count = study_.repetitions(nodes)};
}

// Whether the range has a seed with which the climb, a race or a veto may have chosen a change.
bool Evaluator::has_chosen_with(SeedRange seeds) const {
  const std::uint64_t first_seed_of_races = seeds_of_race(0).first;  // Those of the vetoes come after it.
  return seeds.first < kSearchSeeds || seeds.end() > first_seed_of_races;
}

// Returns the overrides of a change, with one for the rounds if these differ from the config's.
std::vector<config::Override> Evaluator::with_rounds(const Change& change, std::uint64_t rounds) const {
  std::vector<config::Override> set = overrides_of(change);
  // Round up to whole epochs, if the change lengthens these.
  const auto epoch = std::ranges::find(set, config::pointer_tokens(kEpochPointer), &config::Override::path);
  if (epoch != set.end()) {
    const auto rounds_of_epoch = static_cast<std::uint64_t>(epoch->value.number());
    rounds = (rounds + rounds_of_epoch - 1) / rounds_of_epoch * rounds_of_epoch;
  }
  if (rounds != study_.base().rounds) set.push_back({{"rounds"}, rounds});
  return set;
}

std::vector<config::Override> Evaluator::without_faults(std::vector<config::Override> set) {
  std::erase_if(set, [](const config::Override& change) { return change.path.front() == "faults"; });
  set.push_back({{"faults"}, config::Value::make_object()});
  return set;
}

std::optional<Probe> Evaluator::first_run(std::uint64_t nodes, const Change& change, Length length, Fidelity fidelity) {
  const Extent first_seed{SeedRange{}, rounds(length), fidelity};
  return try_seeds(nodes, change, first_seed).front();
}

// Whether all seeds give the same result. Only a run can tell, because it may draw lots that the config does not show,
// for example among miners that are free at once. The miniature is asked first, because it is cheap.
bool Evaluator::is_exact(std::uint64_t nodes, const Change& change, Fidelity fidelity) {
  const auto has_no_draws = [&](Fidelity network) {
    const std::optional<Probe> first = first_run(nodes, change, Length::screening, network);
    return first && !first->facts.has_random_draws;
  };
  return !trains_model_ && has_no_draws(Fidelity::miniature) && has_no_draws(fidelity);
}

// Returns an entry for each seed, which is absent if its run has no result.
std::vector<std::optional<Probe>> Evaluator::try_seeds(std::uint64_t nodes, const Change& change, Extent extent) {
  // Simulate only the first seed if the seed does not matter.
  const bool asks_for_later_seeds = extent.seeds.end() > 1;
  const bool first_seed_suffices = asks_for_later_seeds && is_exact(nodes, change, extent.fidelity);
  const SeedRange seeds = first_seed_suffices ? SeedRange{.first = 0, .count = 1} : extent.seeds;
  const std::vector<config::Override> set = with_rounds(change, extent.rounds);
  std::vector<ProbeRequest> batch;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed)
    batch.push_back({nodes, seed, set, Hardware::as_described, extent.fidelity, extent.order});
  probes_.prepare(batch);

  // Collect the results, and note a design that does not fit into the memory.
  std::vector<std::optional<Probe>> runs;
  for (const ProbeRequest& request : batch) {
    runs.push_back(probes_.run(request));
    if (!probes_.has_lacked_memory(request)) continue;
    std::vector<config::Override> overrides = overrides_of(change);
    Untried& untried = too_large_[{nodes, text_of_changes(overrides)}];
    untried = {nodes, std::move(overrides)};
  }
  // Let the first run stand for the seeds that were not simulated.
  runs.resize(extent.seeds.count, std::optional{runs.front()});
  return runs;
}

// Returns a run for each seed, or none if one fails.
std::vector<Probe> Evaluator::run(std::uint64_t nodes, const Change& change, Extent extent) {
  const std::uint64_t wanted_seeds = extent.seeds.count;
  // The study gives larger networks fewer seeds. If it gives a network of the simulated size only one, keep to that.
  const std::uint64_t miners = probes_.simulated_miners({.nodes = nodes, .fidelity = extent.fidelity});
  if (study_.repetitions(miners) == 1) extent.seeds.count = 1;
  std::vector<Probe> runs;
  for (std::optional<Probe>& result : try_seeds(nodes, change, extent)) {
    if (!result || !result->round_s) return {};
    runs.push_back(std::move(*result));
  }
  // Let the first run stand for the seeds that were not simulated.
  runs.resize(wanted_seeds, Probe{runs.front()});
  return runs;
}

// Runs each seed without and with the change. It leaves out the seeds under which the unchanged network has no result.
std::vector<ProbePair> Evaluator::pairs(std::uint64_t nodes, const Change& change, Extent extent) {
  const auto runs_with = [&](const Change& variant) { return try_seeds(nodes, variant, extent); };
  const auto runs = map_together(std::array{Change{}, change}, runs_with);
  std::vector<ProbePair> found;
  for (std::size_t seed = 0; seed < extent.seeds.count; ++seed) {
    const std::optional<Probe>& before = runs[0][seed];
    const std::optional<Probe>& after = runs[1][seed];
    if (before) found.emplace_back(*before, after.value_or(failed_run()));
  }
  return found;
}

std::vector<Probe> Evaluator::screen(std::uint64_t nodes, const Change& change) {
  return run(nodes, change, {{0, kSearchSeeds}, rounds(Length::screening), Fidelity::miniature});
}

std::vector<Probe> Evaluator::on_curve(std::uint64_t nodes, const Change& change) {
  const Extent of_curve{{0, study_.repetitions(nodes)}, whole_rounds_};
  // Apply the budget only to a network that is not on the curve itself.
  const bool is_on_curve = change.empty() && std::ranges::count(study_.sizes(), nodes) > 0;
  if (is_on_curve) return run(nodes, change, of_curve);
  const Extent affordable = within_budget(nodes, change, of_curve, 1);
  return run(nodes, change, affordable);
}

std::vector<ProbePair> Evaluator::pairs_on_curve(std::uint64_t nodes, const Change& change) {
  return pairs(nodes, change, {{0, study_.repetitions(nodes)}, rounds(Length::written)});
}

std::vector<ProbePair> Evaluator::pairs_in_miniature(std::uint64_t nodes, const Change& change) {
  return pairs(nodes, change, {{0, kSearchSeeds}, rounds(Length::written), Fidelity::miniature});
}

std::shared_ptr<const LongRun> Evaluator::longer_runs(std::uint64_t nodes, const Change& change) {
  const std::uint64_t seeds = is_exact(nodes, change, Fidelity::real) ? 1 : study_.repetitions(nodes);
  return probes_.long_run(nodes, seeds, overrides_of(change));
}

// Returns the share of its useful work that a changed network keeps on other hardware.
double Evaluator::share_kept_on(Hardware hardware, std::uint64_t nodes, const Change& change, SeedRange seeds) {
  const Extent extent = within_budget(nodes, change, {seeds, rounds(Length::screening)}, 1);
  // Remove the faults. They would strike other updates on the other hardware, and hide the effect of the time limits.
  const std::vector<config::Override> set = without_faults(with_rounds(change, extent.rounds));
  const auto run_on = [&](Hardware variant) {
    std::vector<ProbeRequest> batch;
    for (std::uint64_t seed = seeds.first; seed < extent.seeds.end(); ++seed)
      batch.push_back({nodes, seed, set, variant});
    probes_.prepare(batch);
    std::vector<Probe> runs;
    for (const ProbeRequest& request : batch) runs.push_back(probes_.run(request).value_or(failed_run()));
    return runs;
  };
  const auto runs = map_together(std::array{Hardware::as_described, hardware}, run_on);
  return kept_share(runs[0], runs[1]);
}

std::uint64_t Evaluator::rounds_of_race(std::span<const SizedChange> field) {
  constexpr std::uint64_t kMaxRoundsFactor = 8;
  constexpr std::uint64_t kMinRounds = 3;
  // Find the most messages that any entrant has in a round. They decide how many rounds are affordable.
  double messages = 0;
  for (const auto& [nodes, change] : field) messages = std::max(messages, messages_of_round(nodes, change));

  // Fit the rounds to these messages, if the config allows other rounds.
  std::uint64_t wanted = whole_rounds_;
  if (!keeps_rounds_ && !has_users_code(study_.base())) {
    // Go beyond a whole run only if rounds differ from each other, and are cheap.
    const bool may_add_rounds = !has_alike_rounds_ && !trains_model_;
    const std::uint64_t max_rounds = may_add_rounds ? kMaxRoundsFactor * whole_rounds_ : whole_rounds_;
    const std::uint64_t min_rounds = std::max(kMinRounds, timing_rounds_);
    const double max_messages = trains_model_ ? 0 : kMessagesOfRace;  // Training gets the fewest rounds.
    wanted = count_within(max_messages, messages, min_rounds, max_rounds);
  }

  // An entrant with a miniature is slow to simulate. If there is one, lower the rounds to the budget, but only as far
  // as they still stand for a whole run of each such entrant.
  const std::uint64_t affordable = count_within(budget().of_sample(), kSeedsOfLap * messages, 1, wanted);
  std::uint64_t needed_by_miniatures = 0;
  for (const auto& [nodes, change] : field) {
    if (!has_miniature(nodes)) continue;
    needed_by_miniatures = std::max(needed_by_miniatures, fewest_rounds(nodes, change, affordable));
  }
  const bool has_any_miniature = needed_by_miniatures > 0;
  return has_any_miniature ? needed_by_miniatures : wanted;
}

std::uint64_t Evaluator::seeds_of_lap(double messages) const {
  if (!is_large(study_)) return kSeedsOfLap;
  return count_within(budget().of_sample(), messages, 1, kSeedsOfLap);
}

std::vector<Probe> Evaluator::race_runs(std::uint64_t nodes, const Change& change, std::uint64_t rounds,
                                        std::uint64_t seeds) {
  return run(nodes, change, {seeds_of_race(seeds), rounds});
}

std::vector<Untried> Evaluator::too_large() const {
  std::vector<Untried> all;
  for (const auto& [key, untried] : too_large_) all.push_back(untried);
  return all;
}

}  // namespace stakemine::study
