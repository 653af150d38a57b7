// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/designs.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// Returns the changes that do not merely add fields to another one of the same size.
std::vector<Untried> simplest_untried(const std::vector<Untried>& all) {
  std::vector<Untried> simplest;
  for (const Untried& one : all) {
    const auto is_part = [&](const config::Override& field) {
      return std::ranges::count(one.set, field.path, &config::Override::path) > 0;
    };
    const auto is_within = [&](const Untried& other) {
      return other.nodes == one.nodes && other.set.size() < one.set.size() && std::ranges::all_of(other.set, is_part);
    };
    if (std::ranges::none_of(all, is_within)) simplest.push_back(one);
  }
  return simplest;
}

// Returns the part of a change that decides how many messages a round has.
Change cause_of_messages(const AppliedDesign& applied) {
  Change cause;
  for (const auto& [setting, value] : applied.entries)
    if (setting == "queue" || setting == "chunk" || value.name == "all to all") cause = cause + value.change;
  return cause.empty() ? applied.change : cause;
}

}  // namespace

SettingMenu* Designs::menu(std::uint64_t nodes) {
  if (!menus_.contains(nodes)) {
    const bool has_run = evaluator_.has_miniature(nodes) && std::ranges::count(evaluator_.study().sizes(), nodes) > 0;
    const std::optional<Probe> base = evaluator_.first_run(nodes, {}, has_run ? Length::own : Length::screening);
    if (!base) return nullptr;
    experiment::ExperimentConfig config = base_of_size(evaluator_.study(), nodes);
    Change reliefs = reliefs_of(config);
    menus_.try_emplace(
        nodes, WrittenSize{std::move(config), *base, std::move(reliefs), limiting_, evaluator_.scorer().has_target()});
  }
  return &menus_.at(nodes);
}

const AppliedDesign& Designs::applied(const ScaleDesign& design) {
  STAKEMINE_ASSERT(menu(design.nodes) != nullptr, "only a size with a result has designs");
  return menu(design.nodes)->apply(design);
}

std::optional<double> Designs::time_to_fit_s(const ScaleDesign& design, FittedTo fitted_to, Fidelity fidelity) {
  constexpr double kSilencesOfRound = 6;  // With heartbeats, a deadline limits only a silence.
  const AppliedDesign& values = applied(design);
  if (fitted_to == FittedTo::validators) return evaluator_.time_of_validators_s(design.nodes, values.change);
  const bool limits_silence = fitted_to == FittedTo::silence || values.has_heartbeats;
  const double share_of_round = limits_silence ? 1 / kSilencesOfRound : 1;
  return evaluator_.time_of_work_s(design.nodes, values.change, share_of_round, fidelity);
}

std::optional<Change> Designs::change_of(const ScaleDesign& design, Fidelity fidelity) {
  if (menu(design.nodes) == nullptr || !menu(design.nodes)->is_legal(design)) return std::nullopt;
  const AppliedDesign& values = applied(design);
  if (values.needed_budget > evaluator_.budget().total()) {
    const std::vector<config::Override> cause = overrides_of(cause_of_messages(values));
    Untried& untried = too_slow_[{design.nodes, text_of_changes(cause)}];
    untried = {design.nodes, cause, std::max(untried.needed_budget, values.needed_budget)};
    return std::nullopt;
  }
  Change change = values.change;
  for (const auto& [setting, value] : values.entries) {
    if (value.fitted_to == FittedTo::nothing) continue;
    const std::optional<double> time_s = time_to_fit_s(design, value.fitted_to, fidelity);
    if (!time_s) return std::nullopt;
    FieldChange& limit = *std::ranges::find(change, value.change.front().path, &FieldChange::path);
    limit.target = with_digits(limit.target * *time_s, 2);
  }
  return change;
}

Screened Designs::screen(const ScaleDesign& design, const ScaleDesign& start) {
  const std::optional<Change> change = change_of(design, Fidelity::miniature);
  if (!change) return {design};
  std::vector<Probe> runs = evaluator_.screen(design.nodes, *change);
  if (!evaluator_.has_miniature(design.nodes)) offer(design, runs);
  const double cost = evaluator_.scorer().cost(runs);
  return {design, std::move(runs), cost, cost * menu(design.nodes)->price(design, start)};
}

void Designs::offer(const ScaleDesign& design, std::span<const Probe> runs) {
  if (runs.empty() || menu(design.nodes) == nullptr || applied(design).role != DesignRole::setting) return;
  const Change& fields = applied(design).change;
  const bool may_be_vetoed = evaluator_.may_veto(fields) || mean_of_runs(runs, wrong_share_of) > kToleratedWrongShare;
  if (may_be_vetoed && !fields.empty()) return;
  if (const std::optional<Change> change = change_of(design))
    evaluator_.progress().offer(evaluator_.scorer().cost(runs) * menu(design.nodes)->price(design, {}),
                                design_of_runs(evaluator_, design.nodes, *change, runs));
}

Screened Designs::under_first_seed(const ScaleDesign& design, const ScaleDesign& start) {
  const std::optional<Change> change = change_of(design, Fidelity::miniature);
  const std::optional<Probe> run =
      change ? evaluator_.first_run(design.nodes, *change, Length::screening, Fidelity::miniature) : std::nullopt;
  if (!run) return {design};
  const double cost = evaluator_.scorer().cost({&*run, 1});
  return {design, {*run}, cost, cost * menu(design.nodes)->price(design, start)};
}

// A design that gains without its price stays, because one crash or straggler can hide a part of its gain.
std::vector<Neighbour> Designs::worth_second_seed(const ScaleDesign& from, const ScaleDesign& start,
                                                  const std::vector<Neighbour>& neighbours) {
  const Screened before = under_first_seed(from, start);
  const std::vector<Screened> after =
      map_together(neighbours, [&](const Neighbour& one) { return under_first_seed(one.design, start); });
  std::vector<Neighbour> kept;
  for (std::size_t place = 0; place < after.size(); ++place) {
    const Screened& one = after[place];
    if (one.runs.empty()) continue;
    if (std::isinf(before.score) || one.score < before.score ||
        compare(before.runs.front(), one.runs.front()).gain >= kLeastGain)
      kept.push_back(neighbours[place]);
  }
  return kept;
}

std::vector<ScreenedNeighbour> Designs::screen_neighbours(const Screened& from, const ScaleDesign& start,
                                                          std::pair<DesignRole, DesignRole> roles, double least_gain) {
  SettingMenu* const all = menu(from.design.nodes);
  if (all == nullptr) return {};
  const double longest_round_s = evaluator_.scorer().time_without_loss(from.runs) / least_gain;
  const double miners = mean_of_runs(from.runs, &Probe::participants);
  std::vector<Neighbour> neighbours = all->neighbours(from.design);
  std::erase_if(neighbours, [&](const Neighbour& neighbour) {
    const DesignRole role = all->apply(neighbour.design).role;
    const bool is_slow_ring = neighbour.least_s_of_miner * (miners - 1) > longest_round_s;
    return role < roles.first || role > roles.second || is_slow_ring;
  });
  if (evaluator_.has_dear_runs() && !from.runs.empty()) neighbours = worth_second_seed(from.design, start, neighbours);
  std::vector<ScreenedNeighbour> tried = map_together(neighbours, [&](const Neighbour& one) {
    return ScreenedNeighbour{one, screen(one.design, start)};
  });
  std::erase_if(tried, [](const ScreenedNeighbour& one) { return one.result.runs.empty(); });
  std::ranges::stable_sort(tried, {}, [](const ScreenedNeighbour& one) { return one.result.score; });
  return tried;
}

// Settings may also change the number of rounds to a target.
double Designs::least_cost(std::uint64_t nodes) {
  const Scorer& scorer = evaluator_.scorer();
  const Screened written = scorer.has_target() ? Screened{} : screen({nodes});
  return std::isinf(written.cost) ? 0 : written.cost / scorer.most_gain(written.runs);
}

bool Designs::is_vetoed(const ScaleDesign& design) {
  const std::optional<Change> change = change_of(design, Fidelity::miniature);
  return change && evaluator_.is_vetoed(design.nodes, *change);
}

bool Designs::depends_on_order(const ScaleDesign& design) {
  const std::optional<Change> change = change_of(design, Fidelity::miniature);
  return change && evaluator_.depends_on_order(design.nodes, *change);
}

void Designs::name_untried(Decision& decision) const {
  for (const auto& one : too_slow_) decision.too_slow.push_back(one.second);
  decision.too_slow = simplest_untried(decision.too_slow);
  decision.too_large = simplest_untried(evaluator_.too_large());
}

DecidedDesign design_of_runs(const Evaluator& evaluator, std::uint64_t nodes, const Change& change,
                             std::span<const Probe> runs) {
  const Scorer& scorer = evaluator.scorer();
  return {.nodes = nodes,
          .set = overrides_of(change),
          .rounds = evaluator.rounds(Length::whole),
          .time_s = scorer.time_s(runs),
          .seeds = runs.size(),
          .lost_share = mean_of_runs(runs, &Probe::lost_share),
          .lost_work_share = mean_of_runs(runs, &Probe::lost_work)};
}

}  // namespace stakemine::study
