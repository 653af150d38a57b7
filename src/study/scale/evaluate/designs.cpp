// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/designs.hpp"

#include "study/runs/random_draws.hpp"
#include "study/scale/changes/graph_changes.hpp"
#include "study/scale/explain/relief_search.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// A run of the climb and of the race should have at most so many messages.
constexpr double kMessagesOfScreening = 2e4, kMessagesOfRace = 1e5;

std::uint64_t rounds_within(double most_messages, double messages, std::uint64_t fewest, std::uint64_t most) {
  return std::min(most, std::max(fewest, static_cast<std::uint64_t>(most_messages / std::max(1.0, messages))));
}

bool has_heartbeats(const experiment::ExperimentConfig& config, const Change& change) {
  const std::vector<std::string> path{"protocol", "dispatch", "heartbeat"};
  return (config.protocol.dispatch && config.protocol.dispatch->heartbeat) ||
         std::ranges::count(change, path, &FieldChange::path) > 0;
}

std::vector<config::Override> without_faults(std::vector<config::Override> set) {
  std::erase_if(set, [](const config::Override& one) { return one.path.front() == "faults"; });
  set.push_back({{"faults"}, config::Value::make_object()});
  return set;
}

// Returns the designs that do not merely add moves to another one of the same size.
std::vector<Untried> simplest_untried(const std::map<ScaleDesign, Untried>& all) {
  std::vector<Untried> simplest;
  for (const auto& entry : all) {
    const auto is_within = [&](const auto& other) {
      return other.first.nodes == entry.first.nodes && other.first.moves.size() < entry.first.moves.size() &&
             std::ranges::includes(entry.first.moves, other.first.moves);
    };
    if (std::ranges::none_of(all, is_within)) simplest.push_back(entry.second);
  }
  return simplest;
}

}  // namespace

Designs::Designs(const ScaleStudy& study, Probes& probes, std::uint64_t largest)
    : study_(study),
      probes_(probes),
      scorer_(study),
      largest_(largest),
      whole_rounds_(study.base().rounds),
      screening_rounds_(whole_rounds_),
      keeps_rounds_(depends_on_rounds(study.base())),
      rounds_differ_(!has_alike_rounds(base_of_size(study, largest))) {
  constexpr std::uint64_t kPatience = 16;
  const std::optional<Probe> base = probes.run({.nodes = largest});
  if (!base) return;
  if (scorer_.has_target() && !keeps_rounds_ && probes.run({largest, 0, with_rounds({}, kPatience * whole_rounds_)}))
    screening_rounds_ = whole_rounds_ *= kPatience;
  // The quality of a model, which the veto reads, depends on the rounds too.
  keeps_rounds_ = keeps_rounds_ || study.base().stop_when || base->measure != experiment::Measure::time;
  choose_screening(*base);
  Comparison judge{probes, largest, *base, study.repetitions(largest)};
  const experiment::ExperimentConfig config = base_of_size(study, largest);
  const Change reliefs = reliefs_of(config);
  if (const Change links = shared_links_among(reliefs); !links.empty() && judge.gain(links) >= kLeastGain)
    tuned_ = ReliefSearch{config, judge}.smallest(links, kLargestPurchase).complete;
  for (const FieldChange& limit : of_limit(reliefs, "time limits"))
    if (std::optional<FieldChange> tuned = judge.tuned(limit)) tuned_.push_back(std::move(*tuned));
}

// The first round sends a model uncompressed, and the first updates of an asynchronous run are those of the fastest.
void Designs::choose_screening(const Probe& base) {
  constexpr double kMessagesOfGuidedMiner = 24;
  constexpr std::uint64_t kFewestUnlikeRounds = 5;
  const experiment::ExperimentConfig& config = study_.base();
  const double messages =
      std::max(base.messages, std::min(2 * base.shards, kMessagesOfGuidedMiner * static_cast<double>(largest_)));
  is_dear_ = base.measure != experiment::Measure::time || messages * base.rounds.value_or(1) > kMessagesOfScreening;
  if (keeps_rounds_ || config.protocol.is_asynchronous()) return;
  const std::uint64_t rounds =
      rounds_within(kMessagesOfScreening, messages, rounds_differ_ ? kFewestUnlikeRounds : 1, whole_rounds_);
  if (is_like_whole_run(probes_.run({largest_, 0, with_rounds({}, rounds)}), base)) screening_rounds_ = rounds;
}

std::uint64_t Designs::race_rounds(double messages) const {
  constexpr std::uint64_t kMostTimes = 8, kFewestAlikeRounds = 3;
  if (keeps_rounds_ || has_users_code(study_.base())) return whole_rounds_;
  if (!rounds_differ_)
    return rounds_within(kMessagesOfRace, messages, std::max(kFewestAlikeRounds, screening_rounds_), whole_rounds_);
  return rounds_within(kMessagesOfRace, messages, whole_rounds_, kMostTimes * whole_rounds_);
}

std::vector<config::Override> Designs::with_rounds(const Change& change, std::uint64_t rounds) const {
  std::vector<config::Override> set = overrides_of(change);
  if (rounds != study_.base().rounds) set.push_back({{"rounds"}, rounds});
  return set;
}

std::optional<Probe> Designs::run_one(const ScaleDesign& design, const Change& change, const ProbeRequest& request) {
  std::optional<Probe> result = probes_.run(request);
  if (!result && probes_.has_lacked_memory(request)) too_large_[design] = {design.nodes, overrides_of(change)};
  return result;
}

const MoveMenu& Designs::menu(std::uint64_t nodes) {
  if (menus_.contains(nodes)) return menus_[nodes];
  const std::optional<Probe> base = run_one({nodes}, {}, {nodes, 0, with_rounds({}, screening_rounds_)});
  if (!base) return menus_[nodes];
  const experiment::ExperimentConfig config = base_of_size(study_, nodes);
  const Change reliefs = reliefs_of(config);
  return menus_.try_emplace(nodes, MoveContext{config, *base, reliefs, tuned_, scorer_.has_target()}).first->second;
}

ScaleDesign Designs::resized(ScaleDesign design, std::uint64_t nodes) {
  design.nodes = nodes;
  return menu(nodes).applicable(std::move(design));
}

// A single round is illegal if an epoch has several.
std::optional<double> Designs::round_without_faults(const ScaleDesign& design, const Change& change) {
  constexpr double kNoDeadlineS = 1e7;
  Change unlimited = change;
  std::erase_if(unlimited, is_time_limit);
  for (const std::uint64_t rounds : {std::uint64_t{1}, study_.base().rounds}) {
    std::vector<config::Override> set = without_faults(with_rounds(unlimited, rounds));
    set.push_back({{"protocol", "deadline"}, kNoDeadlineS});
    if (const std::optional<Probe> calm = run_one(design, unlimited, {design.nodes, 0, set}))
      return calm->round_s < kNoDeadlineS ? calm->round_s : std::nullopt;
  }
  return std::nullopt;
}

std::optional<Change> Designs::change_of(const ScaleDesign& design) {
  constexpr double kSilencesOfRound = 6;  // With heartbeats, a deadline limits only a silence.
  Change change;
  std::vector<std::size_t> fitted;
  for (const Move* const move : menu(design.nodes).of(design)) {
    if (move->is_too_slow) {
      too_slow_[{design.nodes, {{move->name, 0}}}] = {design.nodes, overrides_of(move->variants.front())};
      return std::nullopt;
    }
    const std::size_t first = change.size();
    change = change + move->variants[design.moves.at(move->name)];
    if (move->is_fitted && first < change.size()) fitted.push_back(first);
  }
  const std::optional<double> round_s = fitted.empty() ? 1 : round_without_faults(design, change);
  if (!round_s) return std::nullopt;
  const double unit_s = has_heartbeats(study_.base(), change) ? *round_s / kSilencesOfRound : *round_s;
  for (const std::size_t place : fitted) change[place].target = with_digits(change[place].target * unit_s, 2);
  for (FieldChange& field : change)
    for (int margin = 0; margin < design.margins && is_time_limit(field); ++margin)
      field.target = with_margin(PlanGoal::least, field.target);
  return change;
}

// Only the first seed tells it. A move may add draws, such as the lots among miners that are free at once.
bool Designs::has_random_draws(const ScaleDesign& design) {
  const auto draws = [&](const ScaleDesign& one) {
    const std::vector<Probe> first = run(one, {0, 1}, screening_rounds_);
    return !first.empty() && first.front().facts.has_random_draws;
  };
  return draws({design.nodes}) || draws(design);
}

std::vector<Probe> Designs::run(const ScaleDesign& design, SeedRange seeds, std::uint64_t rounds,
                                const std::vector<config::Override>& further) {
  const std::optional<Change> change = change_of(design);
  if (!change) return {};
  const bool is_exact = seeds.end() > 1 && !has_random_draws(design);
  const bool has_one_seed = is_exact || study_.repetitions(design.nodes) == 1;
  std::vector<config::Override> set = with_rounds(*change, rounds);
  set.insert(set.end(), further.begin(), further.end());
  std::vector<ProbeRequest> batch;
  for (std::uint64_t seed = 0; seed < (has_one_seed ? 1 : seeds.count); ++seed)
    batch.push_back({design.nodes, is_exact ? 0 : seeds.first + seed, set});
  probes_.prepare(batch);
  std::vector<Probe> runs;
  for (const ProbeRequest& request : batch) {
    std::optional<Probe> result = run_one(design, *change, request);
    if (!result || !result->round_s) return {};
    runs.push_back(std::move(*result));
  }
  runs.resize(seeds.count, Probe{runs.front()});
  return runs;
}

std::vector<Probe> Designs::run_unless_vetoed(const ScaleDesign& design, SeedRange seeds, std::uint64_t rounds) {
  std::vector<Probe> runs = run(design, seeds, rounds);
  if (scorer_.may_veto(runs) && scorer_.vetoes(paired_runs(run({design.nodes}, seeds, rounds), runs))) runs.clear();
  return runs;
}

// Short runs have few checks, so their wrong work is noisy. A design that would gain gets the rounds of a race.
std::vector<Probe> Designs::run_despite_early_veto(const ScaleDesign& design, SeedRange seeds) {
  std::vector<Probe> runs = run(design, seeds, screening_rounds_);
  if (runs.empty() || kMovePrice * scorer_.cost(runs) > scorer_.cost(run({design.nodes}, seeds, screening_rounds_)))
    return {};
  const std::uint64_t rounds = race_rounds(runs.front().messages);
  if (rounds <= whole_rounds_ || run_unless_vetoed(design, seeds, rounds).empty()) return {};
  return runs;
}

Screened Designs::screen(const ScaleDesign& design) {
  Screened result{design, run_unless_vetoed(design, {0, kSearchSeeds}, screening_rounds_)};
  if (result.runs.empty()) result.runs = run_despite_early_veto(design, {0, kSearchSeeds});
  result.cost = scorer_.cost(result.runs);
  result.score = result.cost * menu(design.nodes).price(design);
  return result;
}

// The first seed must show a gain. In a small network, one crash or straggler can hide that gain.
bool Designs::deserves_second_seed(const ScaleDesign& from, const ScaleDesign& changed) {
  if (rounds_differ_ && !is_dear_) return true;
  const std::vector<Probe> before = run(from, {0, 1}, screening_rounds_),
                           after = run(changed, {0, 1}, screening_rounds_);
  if (after.empty() || std::isinf(scorer_.cost(before))) return !after.empty();
  const MoveMenu& moves = menu(from.nodes);
  return moves.price(changed) * scorer_.cost(after) < moves.price(from) * scorer_.cost(before) ||
         compare(before.front(), after.front()).gain >= kLeastGain;
}

Screened Designs::try_move(const Screened& from, const Move& move, double least_gain) {
  const bool keeps_machines = move.role != MoveRole::levelling;
  const bool loses_work = mean_of_runs(from.runs, [](const Probe& run) { return 1 - run.useful_share; }) > 0;
  if (move.needs_loss && !loses_work) return {};
  if (move.steps > 0 && keeps_machines && scorer_.most_gain(from.runs) < least_gain) return {};
  const auto try_variant = [&](const Change& variant) {
    const auto place = static_cast<std::size_t>(&variant - move.variants.data());
    const ScaleDesign design = menu(from.design.nodes).with(from.design, move, place);
    if (!design.moves.contains(move.name) || !deserves_second_seed(from.design, design)) return Screened{};
    return screen(design);
  };
  Screened best;
  for (Screened& one : map_together(move.variants, try_variant))
    if (best.runs.empty() || one.score < best.score) best = std::move(one);
  return best;
}

// Faults would strike other updates on the slower hardware, and hide the effect of the time limits.
bool Designs::has_margin(const ScaleDesign& design) {
  const Change change = change_of(design).value_or(Change{});
  if (std::ranges::none_of(change, is_time_limit) || !can_be_slowed(study_.base())) return true;
  const std::vector<config::Override> set = without_faults(with_rounds(change, screening_rounds_));
  const auto run_on = [&](Hardware hardware) {
    const Probe result = probes_.run({design.nodes, 0, set, hardware}).value_or(Probe{});
    return std::vector<ProbePair>{{result, result}};
  };
  const auto runs = map_together(std::array{Hardware::as_described, Hardware::slower}, run_on);
  return kept_share(runs[0], runs[1]) >= 1 - kLossOnSlowerHardware;
}

void Designs::name_untried(Decision& decision) const {
  decision.too_slow = simplest_untried(too_slow_);
  decision.too_large = simplest_untried(too_large_);
  decision.runs_without_memory = probes_.runs_without_memory();
}

}  // namespace stakemine::study
