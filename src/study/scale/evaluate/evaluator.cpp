// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/evaluator.hpp"

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/consensus/consensus_rule.hpp"

#include "study/runs/random_draws.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// A run of the climb and of the race should have at most so many messages.
constexpr double kMessagesOfScreening = 2e4, kMessagesOfRace = 1e5;
// The seeds of races and of the veto lie so far behind those of the curve that no promise reaches them.
constexpr std::uint64_t kDistantSeeds = 10'000;
constexpr double kNoDeadlineS = 1e7;

std::optional<consensus::RatingOptions> ratings_of(const experiment::ExperimentConfig& config) {
  return config.consensus ? config.consensus.make()->ratings() : std::nullopt;
}

// Returns how many rounds or seeds of so many messages fit.
std::uint64_t count_within(double most_messages, double messages, std::uint64_t fewest, std::uint64_t most) {
  const double fitting = std::min(static_cast<double>(most), most_messages / std::max(1.0, messages));
  return std::min(most, std::max(fewest, static_cast<std::uint64_t>(fitting)));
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
      has_alike_rounds_(has_alike_rounds(base_of_size(study, largest))),
      has_cheats_(has_cheats(study.base())) {
  constexpr std::uint64_t kPatience = 16;
  const std::optional<Probe> base = probes.run({.nodes = largest});
  if (!base) return;
  if (scorer_.has_target() && !keeps_rounds_ && probes.run({largest, 0, with_rounds({}, kPatience * whole_rounds_)}))
    whole_rounds_ *= kPatience;
  trains_model_ = base->measure != experiment::Measure::time;
  choose_short_runs(first_run(largest, {}, Length::own, Fidelity::miniature).value_or(*base));
  keeps_rounds_ = keeps_rounds_ || scorer_.has_target() || study.base().stop_when;
}

// The first round sends a model uncompressed, and the first updates of an asynchronous run are those of the fastest.
// The hundreds of miners of a miniature meet in one round what a small network meets in several.
void Evaluator::choose_short_runs(const Probe& base) {
  constexpr double kMessagesOfGuidedMiner = 24;
  constexpr std::uint64_t kMinUnlikeRounds = 5;
  const double messages =
      std::max(base.messages, std::min(2 * base.shards, kMessagesOfGuidedMiner * static_cast<double>(largest_)));
  has_dear_runs_ = trains_model_ || messages * base.rounds.value_or(1) > kMessagesOfScreening;
  if (keeps_rounds_ || study_.base().protocol.is_asynchronous()) return;
  const std::uint64_t fewest = has_alike_rounds_ || has_miniature(largest_) ? 1 : kMinUnlikeRounds;
  std::uint64_t rounds = count_within(trains_model_ ? 0 : kMessagesOfScreening, messages, fewest, timing_rounds_);
  const auto start = [&] {
    return probes_.run({largest_, 0, with_rounds({}, rounds), Hardware::as_described, Fidelity::miniature});
  };
  while (rounds < timing_rounds_ && !is_like_whole_run(start(), base)) rounds *= 4;
  timing_rounds_ = std::min(timing_rounds_, rounds);
}

std::uint64_t Evaluator::miners_of_miniature(std::uint64_t nodes) {
  return probes_.simulated_miners({.nodes = nodes, .fidelity = Fidelity::miniature});
}

double Evaluator::messages_of_round(std::uint64_t nodes, const Change& change) {
  return first_run(nodes, change, Length::screening, Fidelity::miniature).value_or(Probe{}).messages;
}

// The miniature shows how many of the first rounds stand for all. It cannot do so under faults, which build up in a run
// and may not strike it at all. A price is that of a whole run.
std::uint64_t Evaluator::fewest_rounds(std::uint64_t nodes, const Change& change, std::uint64_t affordable) {
  constexpr double kSameCost = 1.05;
  const auto cost = [&](std::uint64_t rounds) {
    return scorer_.effective_time(run(nodes, change, {{0, kSearchSeeds}, rounds, Fidelity::miniature}));
  };
  if (study_.base().prices || study_.base().faults.any()) return std::max(affordable, whole_rounds_);
  std::uint64_t rounds = affordable;
  for (; rounds < whole_rounds_; rounds = std::min(2 * rounds, whole_rounds_))
    if (std::abs(std::log(cost(rounds) / cost(whole_rounds_))) <= std::log(kSameCost)) break;
  return rounds;
}

Extent Evaluator::within_budget(std::uint64_t nodes, const Change& change, Extent wanted, std::uint64_t fewest_seeds) {
  if (!has_miniature(nodes)) return wanted;
  const double messages = messages_of_round(nodes, change), most = budget().of_sample();
  const auto seeds = static_cast<double>(std::min(wanted.seeds.count, study_.repetitions(nodes)));
  wanted.rounds = fewest_rounds(nodes, change, count_within(most, seeds * messages, 1, wanted.rounds));
  wanted.seeds.count =
      count_within(most, static_cast<double>(wanted.rounds) * messages, fewest_seeds, wanted.seeds.count);
  return wanted;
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

SeedRange Evaluator::unused_seeds(std::uint64_t nodes) const {
  return {kSearchSeeds, study_.repetitions(nodes)};
}

bool Evaluator::has_chosen_with(SeedRange seeds) const {
  return seeds.first < kSearchSeeds || seeds.end() > seeds_of_race(0).first;
}

std::vector<config::Override> Evaluator::with_rounds(const Change& change, std::uint64_t rounds) const {
  std::vector<config::Override> set = overrides_of(change);
  if (rounds != study_.base().rounds) set.push_back({{"rounds"}, rounds});
  return set;
}

std::optional<Probe> Evaluator::first_run(std::uint64_t nodes, const Change& change, Length length, Fidelity fidelity) {
  return try_seeds(nodes, change, {{}, rounds(length), fidelity}).front();
}

// Only the first seed tells it. A change may add draws, such as the lots among miners that are free at once.
bool Evaluator::is_exact(std::uint64_t nodes, const Change& change, Fidelity fidelity) {
  const auto has_no_draws = [&](Fidelity one) {
    const std::optional<Probe> first = first_run(nodes, change, Length::screening, one);
    return first && !first->facts.has_random_draws;
  };
  return !trains_model_ && has_no_draws(Fidelity::miniature) && has_no_draws(fidelity);
}

std::vector<std::optional<Probe>> Evaluator::try_seeds(std::uint64_t nodes, const Change& change, Extent extent) {
  const bool needs_one = extent.seeds.end() > 1 && is_exact(nodes, change, extent.fidelity);
  const SeedRange seeds = needs_one ? SeedRange{} : extent.seeds;
  std::vector<ProbeRequest> batch;
  const std::vector<config::Override> set = with_rounds(change, extent.rounds);
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed)
    batch.push_back({nodes, seed, set, Hardware::as_described, extent.fidelity, extent.order});
  probes_.prepare(batch);
  std::vector<std::optional<Probe>> runs;
  for (const ProbeRequest& request : batch) {
    runs.push_back(probes_.run(request));
    if (probes_.has_lacked_memory(request))
      too_large_[{nodes, text_of_changes(overrides_of(change))}] = {nodes, overrides_of(change)};
  }
  runs.resize(extent.seeds.count, std::optional{runs.front()});
  return runs;
}

std::vector<Probe> Evaluator::run(std::uint64_t nodes, const Change& change, Extent extent) {
  const std::uint64_t count = extent.seeds.count;
  if (study_.repetitions(probes_.simulated_miners({.nodes = nodes, .fidelity = extent.fidelity})) == 1)
    extent.seeds.count = 1;
  std::vector<Probe> runs;
  for (std::optional<Probe>& one : try_seeds(nodes, change, extent)) {
    if (!one || !one->round_s) return {};
    runs.push_back(std::move(*one));
  }
  runs.resize(count, Probe{runs.front()});
  return runs;
}

std::vector<ProbePair> Evaluator::pairs(std::uint64_t nodes, const Change& change, Extent extent) {
  const auto runs =
      map_together(std::array{Change{}, change}, [&](const Change& one) { return try_seeds(nodes, one, extent); });
  std::vector<ProbePair> found;
  for (std::size_t seed = 0; seed < extent.seeds.count; ++seed)
    if (const std::optional<Probe>& before = runs[0][seed])
      found.emplace_back(*before, runs[1][seed].value_or(failed_run()));
  return found;
}

std::vector<Probe> Evaluator::screen(std::uint64_t nodes, const Change& change) {
  return run(nodes, change, {{0, kSearchSeeds}, rounds(Length::screening), Fidelity::miniature});
}

std::vector<Probe> Evaluator::on_curve(std::uint64_t nodes, const Change& change) {
  const Extent of_curve{{0, study_.repetitions(nodes)}, whole_rounds_};
  const bool is_known = change.empty() && std::ranges::count(study_.sizes(), nodes) > 0;
  return run(nodes, change, is_known ? of_curve : within_budget(nodes, change, of_curve, 1));
}

std::vector<ProbePair> Evaluator::pairs_on_curve(std::uint64_t nodes, const Change& change) {
  return pairs(nodes, change, {{0, study_.repetitions(nodes)}, rounds(Length::own)});
}

std::vector<ProbePair> Evaluator::pairs_in_miniature(std::uint64_t nodes, const Change& change) {
  return pairs(nodes, change, {{0, kSearchSeeds}, rounds(Length::own), Fidelity::miniature});
}

std::vector<config::Override> Evaluator::made_calm(Change change, std::uint64_t rounds) const {
  std::erase_if(change, is_time_limit);
  std::vector<config::Override> set = without_faults(with_rounds(change, rounds));
  set.push_back({{"protocol", "deadline"}, kNoDeadlineS});
  const std::vector<experiment::MinerGroup>& groups = study_.base().miners;
  for (std::size_t group = 0; group < groups.size(); ++group)
    if (!groups[group].slowdown.make()->keeps_speed())
      set.push_back({{"miners", std::to_string(group), "slowdown"}, "none"});
  // A lazy validator answers at once, but only one that rates can be lazy.
  const char* const answering = ratings_of(study_.base()) ? "lazy" : "honest";
  const auto& validators = study_.base().validators;
  for (std::size_t group = 0; group < validators.size(); ++group)
    if (validators[group].behavior.make()->voting() == consensus::VotingBehavior::silent)
      set.push_back({{"validators", std::to_string(group), "behavior"}, answering});
  return set;
}

// With two round trips, a limit of 1.5 times the result still holds if all latencies double.
double Evaluator::shortest_wait_s(std::uint64_t nodes, const Probe& calm) const {
  const double all_messages_s = static_cast<double>(nodes) * study_.base().protocol.message_time_s.value_or(0);
  return std::max(2 * calm.round_trip_s, all_messages_s);
}

// A single round is illegal if an epoch has several. Only a synchronous round tells how long the slowest miner works.
std::optional<double> Evaluator::time_of_work_s(std::uint64_t nodes, const Change& change, double share_of_round,
                                                Fidelity fidelity) {
  for (const std::uint64_t rounds : {std::uint64_t{1}, study_.base().rounds}) {
    std::vector<config::Override> set = made_calm(change, rounds);
    if (study_.base().protocol.is_asynchronous())
      set.insert(set.end(), {{{"protocol", "mode"}, "synchronous"}, {{"protocol", "asynchronous"}, config::Value{}}});
    const std::optional<Probe> calm = probes_.run({nodes, 0, set, Hardware::as_described, fidelity});
    if (!calm) continue;
    const double round_s = calm->round_s.value_or(kNoDeadlineS);
    if (round_s >= kNoDeadlineS) return std::nullopt;
    return std::max(share_of_round * round_s, shortest_wait_s(nodes, *calm));
  }
  return std::nullopt;
}

std::optional<double> Evaluator::time_of_validators_s(std::uint64_t nodes, const Change& change) {
  const std::optional<consensus::RatingOptions> ratings = ratings_of(study_.base());
  std::vector<config::Override> set = made_calm(change, ratings ? ratings->rounds_per_epoch : 1);
  if (ratings) set.push_back({{"consensus", "rating_deadline"}, kNoDeadlineS});
  const std::optional<Probe> calm = probes_.run({nodes, 0, set});
  if (!calm || calm->missed_ratings > 0) return std::nullopt;
  const double epoch_s = calm->wait_s("wait_votes_s") * calm->rounds.value_or(1);
  if (epoch_s <= 0) return std::nullopt;  // Asynchronous miners do not wait for ratings.
  return std::max(epoch_s, shortest_wait_s(nodes, *calm));
}

std::shared_ptr<const LongRun> Evaluator::longer_runs(std::uint64_t nodes, const Change& change) {
  const std::uint64_t seeds = is_exact(nodes, change, Fidelity::real) ? 1 : study_.repetitions(nodes);
  return probes_.long_run(nodes, seeds, overrides_of(change));
}

// Faults would strike other updates on the other hardware, and hide the effect of the time limits.
double Evaluator::share_kept_on(Hardware hardware, std::uint64_t nodes, const Change& change, SeedRange seeds) {
  const Extent extent = within_budget(nodes, change, {seeds, rounds(Length::screening)}, 1);
  const std::vector<config::Override> set = without_faults(with_rounds(change, extent.rounds));
  const auto run_on = [&](Hardware one) {
    std::vector<ProbeRequest> batch;
    for (std::uint64_t seed = seeds.first; seed < extent.seeds.end(); ++seed) batch.push_back({nodes, seed, set, one});
    probes_.prepare(batch);
    std::vector<Probe> runs;
    for (const ProbeRequest& request : batch) runs.push_back(probes_.run(request).value_or(failed_run()));
    return runs;
  };
  const auto runs = map_together(std::array{Hardware::as_described, hardware}, run_on);
  return kept_share(runs[0], runs[1]);
}

// The entrant with the most messages decides how many rounds are affordable. Each miniature may then ask for more.
std::uint64_t Evaluator::rounds_of_race(std::span<const SizedChange> field) {
  constexpr std::uint64_t kMaxTimes = 8, kMinRounds = 3;
  double messages = 0;
  for (const auto& [nodes, change] : field) messages = std::max(messages, messages_of_round(nodes, change));
  std::uint64_t wanted = whole_rounds_;
  if (!keeps_rounds_ && !has_users_code(study_.base())) {
    const std::uint64_t max_rounds = has_alike_rounds_ || trains_model_ ? whole_rounds_ : kMaxTimes * whole_rounds_;
    const std::uint64_t min_rounds = std::max(kMinRounds, timing_rounds_);
    wanted = count_within(trains_model_ ? 0 : kMessagesOfRace, messages, min_rounds, max_rounds);
  }
  const std::uint64_t affordable = count_within(budget().of_sample(), kSeedsOfLap * messages, 1, wanted);
  std::uint64_t needed = 0;
  for (const auto& [nodes, change] : field)
    if (has_miniature(nodes)) needed = std::max(needed, fewest_rounds(nodes, change, affordable));
  return needed > 0 ? needed : wanted;
}

std::uint64_t Evaluator::seeds_of_lap(double messages) const {
  return is_large(study_) ? count_within(budget().of_sample(), messages, 1, kSeedsOfLap) : kSeedsOfLap;
}

std::vector<Probe> Evaluator::race_runs(std::uint64_t nodes, const Change& change, std::uint64_t rounds,
                                        std::uint64_t seeds) {
  return run(nodes, change, {seeds_of_race(seeds), rounds});
}

std::vector<Untried> Evaluator::too_large() const {
  std::vector<Untried> all;
  for (const auto& one : too_large_) all.push_back(one.second);
  return all;
}

}  // namespace stakemine::study
