// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/evaluator.hpp"

#include "stakemine/adversary/behavior.hpp"

#include "study/runs/random_draws.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// A run of the climb and of the race should have at most so many messages.
constexpr double kMessagesOfScreening = 2e4, kMessagesOfRace = 1e5;
// The seeds of races and of the veto lie so far behind those of the curve that no promise reaches them.
constexpr std::uint64_t kDistantSeeds = 10'000;

std::uint64_t rounds_within(double most_messages, double messages, std::uint64_t fewest, std::uint64_t most) {
  return std::min(most, std::max(fewest, static_cast<std::uint64_t>(most_messages / std::max(1.0, messages))));
}

// Whether the first rounds of a run can stand for all of them.
bool is_like_whole_run(const std::optional<Probe>& start, const Probe& whole) {
  constexpr double kSameRound = 1.25, kSameUsefulShare = 0.02;
  if (!start || !start->round_s || !whole.round_s || start->work <= 0) return false;
  const auto [shorter, longer] = std::minmax(*start->round_s, *whole.round_s);
  return longer <= kSameRound * shorter && std::abs(start->useful_share - whole.useful_share) <= kSameUsefulShare;
}

std::vector<config::Override> without_faults(std::vector<config::Override> set) {
  std::erase_if(set, [](const config::Override& one) { return one.path.front() == "faults"; });
  set.push_back({{"faults"}, config::Value::make_object()});
  return set;
}

bool has_cheats(const experiment::ExperimentConfig& config) {
  return std::ranges::any_of(config.miners, [](const auto& group) { return !group.behavior.make()->is_honest(); });
}

// A run without a result has lost all its work.
Probe failed_run() {
  Probe failed;
  failed.lost_share = failed.loss = 1;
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
      has_alike_rounds_(has_alike_rounds(base_of_size(study, largest))) {
  constexpr std::uint64_t kPatience = 16;
  const std::optional<Probe> base = probes.run({.nodes = largest});
  if (!base) return;
  if (scorer_.has_target() && !keeps_rounds_ && probes.run({largest, 0, with_rounds({}, kPatience * whole_rounds_)}))
    whole_rounds_ *= kPatience;
  trains_model_ = base->measure != experiment::Measure::time;
  choose_short_runs(*base);
  // The quality of a model, which the veto reads, depends on the rounds too.
  keeps_rounds_ = keeps_rounds_ || scorer_.has_target() || study.base().stop_when || trains_model_;
}

// The first round sends a model uncompressed, and the first updates of an asynchronous run are those of the fastest.
void Evaluator::choose_short_runs(const Probe& base) {
  constexpr double kMessagesOfGuidedMiner = 24;
  constexpr std::uint64_t kFewestUnlikeRounds = 5;
  const double messages =
      std::max(base.messages, std::min(2 * base.shards, kMessagesOfGuidedMiner * static_cast<double>(largest_)));
  has_dear_runs_ = trains_model_ || messages * base.rounds.value_or(1) > kMessagesOfScreening;
  if (keeps_rounds_ || study_.base().protocol.is_asynchronous()) return;
  const std::uint64_t rounds = rounds_within(trains_model_ ? 0 : kMessagesOfScreening, messages,
                                             has_alike_rounds_ ? 1 : kFewestUnlikeRounds, timing_rounds_);
  if (is_like_whole_run(probes_.run({largest_, 0, with_rounds({}, rounds)}), base)) timing_rounds_ = rounds;
}

std::uint64_t Evaluator::rounds(Length length) const {
  if (length == Length::own) return study_.base().rounds;
  return length == Length::whole || (length == Length::screening && keeps_rounds_) ? whole_rounds_ : timing_rounds_;
}

SeedRange Evaluator::seeds_of_race(std::uint64_t count) const {
  return {8 * study_.options().repetitions.value_or(0) + kDistantSeeds, count};
}

SeedRange Evaluator::seeds_of_veto(std::uint64_t count) const {
  return {seeds_of_race(0).first + kDistantSeeds, count};
}

// A time limit may be tuned to all seeds of the curve.
SeedRange Evaluator::unused_seeds(std::uint64_t nodes, const Change& change) const {
  const std::uint64_t tuning = study_.repetitions(std::min(nodes, largest_));
  return {std::max(kSearchSeeds, std::ranges::any_of(change, is_time_limit) ? tuning : 0), study_.repetitions(nodes)};
}

bool Evaluator::has_chosen_with(std::uint64_t nodes, const Change& change, SeedRange seeds) const {
  const bool is_tuned = std::ranges::count(change, config::Relief::Kind::shortens, &FieldChange::kind) > 0;
  return seeds.first < kSearchSeeds || (is_tuned && seeds.first < study_.repetitions(std::max(nodes, largest_))) ||
         seeds.end() > seeds_of_race(0).first;
}

std::vector<config::Override> Evaluator::with_rounds(const Change& change, std::uint64_t rounds) const {
  std::vector<config::Override> set = overrides_of(change);
  if (rounds != study_.base().rounds) set.push_back({{"rounds"}, rounds});
  return set;
}

std::optional<Probe> Evaluator::first_run(std::uint64_t nodes, const Change& change, Length length) {
  return probes_.run({nodes, 0, with_rounds(change, rounds(length))});
}

// Only the first seed tells it. A change may add draws, such as the lots among miners that are free at once.
bool Evaluator::is_exact(std::uint64_t nodes, const Change& change) {
  if (trains_model_) return false;
  const std::optional<Probe> first = first_run(nodes, change, Length::screening);
  return first && !first->facts.has_random_draws;
}

std::vector<std::optional<Probe>> Evaluator::try_seeds(std::uint64_t nodes, const Change& change, SeedRange seeds,
                                                       std::uint64_t rounds) {
  const std::uint64_t count = seeds.count;
  if (seeds.end() > 1 && is_exact(nodes, change)) seeds = {0, 1};
  std::vector<ProbeRequest> batch;
  const std::vector<config::Override> set = with_rounds(change, rounds);
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) batch.push_back({nodes, seed, set});
  probes_.prepare(batch);
  std::vector<std::optional<Probe>> runs;
  for (const ProbeRequest& request : batch) runs.push_back(probes_.run(request));
  runs.resize(count, std::optional{runs.front()});
  return runs;
}

std::vector<Probe> Evaluator::run(std::uint64_t nodes, const Change& change, SeedRange seeds, std::uint64_t rounds) {
  const std::uint64_t count = seeds.count;
  if (study_.repetitions(nodes) == 1) seeds.count = 1;
  std::vector<Probe> runs;
  for (std::optional<Probe>& one : try_seeds(nodes, change, seeds, rounds)) {
    if (!one && probes_.has_lacked_memory({nodes, seeds.first + runs.size(), with_rounds(change, rounds)}))
      too_large_[{nodes, text_of_changes(overrides_of(change))}] = {nodes, overrides_of(change)};
    if (!one || !one->round_s) return {};
    runs.push_back(std::move(*one));
  }
  runs.resize(count, Probe{runs.front()});
  return runs;
}

std::vector<ProbePair> Evaluator::pairs(std::uint64_t nodes, const Change& change, SeedRange seeds,
                                        std::uint64_t rounds) {
  const auto runs = map_together(std::array{Change{}, change},
                                 [&](const Change& one) { return try_seeds(nodes, one, seeds, rounds); });
  std::vector<ProbePair> found;
  for (std::size_t seed = 0; seed < seeds.count; ++seed)
    if (const std::optional<Probe>& before = runs[0][seed])
      found.emplace_back(*before, runs[1][seed].value_or(failed_run()));
  return found;
}

std::vector<Probe> Evaluator::screen(std::uint64_t nodes, const Change& change) {
  return run(nodes, change, {0, kSearchSeeds}, rounds(Length::screening));
}

std::vector<Probe> Evaluator::on_curve(std::uint64_t nodes, const Change& change) {
  return run(nodes, change, {0, study_.repetitions(nodes)}, whole_rounds_);
}

std::vector<ProbePair> Evaluator::pairs_on_curve(std::uint64_t nodes, const Change& change) {
  return pairs(nodes, change, {0, study_.repetitions(nodes)}, rounds(Length::own));
}

// A single round is illegal if an epoch has several.
std::optional<double> Evaluator::calm_round_s(std::uint64_t nodes, Change change) {
  constexpr double kNoDeadlineS = 1e7;
  std::erase_if(change, is_time_limit);
  for (const std::uint64_t rounds : {std::uint64_t{1}, study_.base().rounds}) {
    std::vector<config::Override> set = without_faults(with_rounds(change, rounds));
    set.push_back({{"protocol", "deadline"}, kNoDeadlineS});
    const std::vector<experiment::MinerGroup>& groups = study_.base().miners;
    for (std::size_t group = 0; group < groups.size(); ++group)
      if (!groups[group].slowdown.make()->keeps_speed())
        set.push_back({{"miners", std::to_string(group), "slowdown"}, "none"});
    if (const std::optional<Probe> calm = probes_.run({nodes, 0, set}))
      return calm->round_s < kNoDeadlineS ? calm->round_s : std::nullopt;
  }
  return std::nullopt;
}

std::shared_ptr<const LongRun> Evaluator::longer_runs(std::uint64_t nodes, const Change& change) {
  return probes_.long_run(nodes, study_.repetitions(nodes), overrides_of(change));
}

// Faults would strike other updates on the other hardware, and hide the effect of the time limits.
double Evaluator::share_kept_on(Hardware hardware, std::uint64_t nodes, const Change& change, SeedRange seeds) {
  const std::vector<config::Override> set = without_faults(with_rounds(change, rounds(Length::screening)));
  const auto run_on = [&](Hardware one) {
    std::vector<ProbeRequest> batch;
    for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) batch.push_back({nodes, seed, set, one});
    probes_.prepare(batch);
    std::vector<Probe> runs;
    for (const ProbeRequest& request : batch) runs.push_back(probes_.run(request).value_or(failed_run()));
    return runs;
  };
  const auto runs = map_together(std::array{Hardware::as_described, hardware}, run_on);
  return kept_share(runs[0], runs[1]);
}

SeedRuns Evaluator::entrant(std::uint64_t nodes, const Change& change, double messages) {
  constexpr std::uint64_t kMostTimes = 8, kFewestRounds = 3;
  const std::uint64_t rounds = keeps_rounds_ || has_users_code(study_.base())
                                   ? whole_rounds_
                                   : rounds_within(kMessagesOfRace, messages, std::max(kFewestRounds, timing_rounds_),
                                                   has_alike_rounds_ ? whole_rounds_ : kMostTimes * whole_rounds_);
  return [this, nodes, change, rounds](std::uint64_t count) {
    std::vector<Probe> runs = run(nodes, change, seeds_of_race(count), rounds);
    if (trains_model_ && scorer_.learns_less(run(nodes, {}, seeds_of_race(count), rounds), runs)) runs.clear();
    return runs;
  };
}

bool Evaluator::learns_less(std::uint64_t nodes, std::span<const Probe> runs) {
  return trains_model_ && scorer_.learns_less(screen(nodes, {}), runs);
}

// Without cheats, work can still be of no use if validators or a rule of aggregation reject it.
bool Evaluator::adds_wrong_work(std::uint64_t nodes, const Change& change) {
  constexpr std::uint64_t kFirstLook = 4;
  if (scorer_.has_target() || change.empty()) return false;
  if (!has_cheats(study_.base()) && mean_of_runs(screen(nodes, change), wrong_share_of) <= kToleratedWrongShare)
    return false;
  const auto tested = [&](std::uint64_t seeds) {
    return pairs(nodes, change, seeds_of_veto(seeds), rounds(Length::screening));
  };
  // A large run has so many checks that a few seeds often leave no doubt.
  if (has_dear_runs_)
    if (const std::optional<statistics::Interval> added =
            statistics::student_interval(added_wrong_shares(tested(kFirstLook)));
        added && !added->contains(kToleratedWrongShare))
      return added->low > kToleratedWrongShare;
  return has_more_wrong_work(tested(kSeedsOfVeto));
}

std::vector<Untried> Evaluator::too_large() const {
  std::vector<Untried> all;
  for (const auto& one : too_large_) all.push_back(one.second);
  return all;
}

}  // namespace stakemine::study
