// SPDX-License-Identifier: Apache-2.0
#include "study/scale/explain/size_search.hpp"

#include "experiment/summary/equal_miners.hpp"
#include "study/scale/changes/graph_changes.hpp"
#include "study/scale/changes/levelling.hpp"
#include "study/scale/explain/remedies.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>
#include <tuple>

namespace stakemine::study {
namespace {

// Whether a change asks for all fields of an earlier one, and gains little more.
bool adds_nothing_to(const ProposedChange& change, const ProposedChange& earlier) {
  return change.gain < kLeastGain * earlier.gain &&
         std::ranges::all_of(earlier.moderate, [&](const FieldChange& field) {
           return std::ranges::count(change.moderate, field.path, &FieldChange::path) > 0;
         });
}

// Removes the fields that contribute nothing to the gain. The search for few fields may have left some, and others lose
// their effect when the values become moderate.
void drop_idle_fields(ProposedChange& change, const Comparison& comparison) {
  constexpr std::size_t kMaxFields = 6;
  constexpr double kKept = 0.99;
  if (change.gain < kLeastGain) return;
  const double wanted = std::max(kLeastGain, kKept * change.gain);
  const auto try_without = [&](const auto& is_dropped) {
    Change fewer = change.moderate;
    if (std::erase_if(fewer, is_dropped) == 0 || fewer.empty() || comparison.gain(fewer) < wanted) return;
    std::erase_if(change.complete, is_dropped);
    if (change.complete.empty()) change = {.complete = fewer, .moderate = {}, .kind = change.kind};
    if (change.kind == AdviceKind::purchase) change.kind = advice_kind_of(fewer);
    change.gain = comparison.gain(fewer);
    change.moderate = std::move(fewer);
  };
  const Change all = change.moderate;
  std::set<std::string_view> limits;
  for (const FieldChange& field : all) limits.insert(field.limit());
  for (const std::string_view limit : limits) try_without([&](const FieldChange& one) { return one.limit() == limit; });
  if (change.moderate.size() > kMaxFields) return;
  for (const FieldChange& field : all) try_without([&](const FieldChange& one) { return one.path == field.path; });
}

std::optional<ProposedChange> best_levelling(const experiment::ExperimentConfig& config, const Comparison& comparison,
                                             ReliefSearch& reliefs) {
  const Levellings levellings = levellings_of(config, kLargestPurchase);
  const auto gain_of = [&](const Change& change) { return change.empty() ? 0 : comparison.gain(change); };
  const double typical = gain_of(levellings.to_typical);
  const bool needs_best = typical < kClearGain && gain_of(levellings.to_best) > kLeastGain * typical;
  const Change& all = needs_best ? levellings.to_best : levellings.to_typical;
  if (gain_of(all) < kLeastGain) return std::nullopt;
  ProposedChange change = reliefs.smallest(all, std::numeric_limits<double>::infinity());
  change.kind = AdviceKind::level;
  return change;
}

// Searches the fields that have a relief, in short runs if that is possible.
std::vector<ProposedChange> levellings_and_purchases(const experiment::ExperimentConfig& config,
                                                     const Comparison& whole) {
  const Comparison comparison = whole.in_short_runs();
  ReliefSearch reliefs{config, comparison};
  std::optional<ProposedChange> levelling;
  std::vector<ProposedChange> changes, kept;
  together({[&] { levelling = best_levelling(config, comparison, reliefs); }, [&] { changes = reliefs.search(); }});
  if (levelling) changes.insert(changes.begin(), *levelling);
  for_each_together(changes, [&](ProposedChange& change) { drop_idle_fields(change, comparison); });
  for (const ProposedChange& change : changes)
    if (change.gain >= kLeastGain && std::ranges::none_of(kept, std::bind_front(adds_nothing_to, change)))
      kept.push_back(change);
  return kept;
}

// The values of one setting, such as two sizes of chunks, are alternatives. Only the best of each role is listed, and a
// trade-off only if it is the best of all.
std::vector<ProposedChange> single_settings(Designs& designs, std::uint64_t nodes) {
  std::vector<ProposedChange> changes;
  std::map<AdviceGroup, std::set<DesignRole>> roles_by_group;
  for (const auto& [neighbour, result] :
       designs.screen_neighbours(designs.screen({nodes}), {}, {DesignRole::setting, DesignRole::trade_off})) {
    const DesignRole role = designs.applied(result.design).role;
    std::set<DesignRole>& better = roles_by_group[neighbour.group];
    if (better.contains(role) || (role == DesignRole::trade_off && !better.empty())) continue;
    if (std::optional<ProposedChange> change = proposal_of(designs, result.design)) {
      better.insert(role);
      changes.push_back(std::move(*change));
    }
  }
  return changes;
}

// A limit that lies in only some groups, links or regions gets their names.
void name_slow_parts(const ProposedChange& change, const experiment::ExperimentConfig& config, SizeAdvice& advice) {
  std::map<std::string, std::vector<std::string>> parts;
  for (const FieldChange& field : change.moderate) {
    const bool is_link = field.limit() == name_of(Limit::links);
    std::vector<std::string>& names = parts[std::string{is_link ? name_of(limit_of_link(field)) : field.limit()}];
    if (std::string name = name_of_part(field, config); !name.empty() && std::ranges::count(names, name) == 0)
      names.push_back(std::move(name));
  }
  advice.slow_parts.merge(parts);
}

// Keeps the best change, and the next ones as far as the budget can confirm them. Returns how many it has removed.
std::size_t keep_affordable(std::vector<ProposedChange>& changes, Evaluator& evaluator, std::uint64_t nodes) {
  std::ranges::stable_sort(changes, std::greater{}, [](const ProposedChange& one) {
    return std::pair{!grows_job(one.moderate), one.gain};
  });
  std::vector<ProposedChange> kept;
  double left = evaluator.budget().of_extras();
  for (const ProposedChange& change : changes) {
    const double messages = evaluator.messages_to_confirm(nodes, change.moderate);
    if (!kept.empty() && messages > left) continue;
    left -= messages;
    kept.push_back(change);
  }
  std::swap(changes, kept);
  return kept.size() - changes.size();
}

}  // namespace

LimitingFields limiting_fields(Evaluator& evaluator) {
  const std::optional<Comparison> comparison = Comparison::of(evaluator, evaluator.largest());
  if (!comparison) return {};
  const experiment::ExperimentConfig config = base_of_size(evaluator.study(), evaluator.largest());
  const Change reliefs = reliefs_of(config);
  LimitingFields limiting;
  const Comparison small = comparison->in_miniature();
  if (const Change links = shared_links_among(reliefs); !links.empty() && small.gain(links) >= kLeastGain)
    limiting.shared_links = ReliefSearch{config, small}.smallest(links, kLargestPurchase).complete;
  for (const FieldChange& limit : of_limit(reliefs, "time limits"))
    if (std::optional<FieldChange> longer = comparison->lengthened(limit))
      limiting.time_limits.push_back(std::move(*longer));
  return limiting;
}

SizeAdvice advise_size(Designs& designs, std::uint64_t nodes) {
  Evaluator& evaluator = designs.evaluator();
  const std::optional<Comparison> with_written = Comparison::of(evaluator, nodes);
  if (!with_written) return {};
  const Comparison& comparison = *with_written;
  const experiment::ExperimentConfig config = base_of_size(evaluator.study(), nodes);
  std::vector<ProposedChange> changes, settings;
  together({[&] { changes = levellings_and_purchases(config, comparison); },
            [&] { settings = single_settings(designs, nodes); }});
  SizeAdvice advice;
  for (const ProposedChange& change : changes) name_slow_parts(change, config, advice);
  for (const ProposedChange& change : settings)
    if (const FieldChange& limit = change.moderate.front();
        limit.kind() == config::Relief::Kind::shortens && limit.target > limit.current)
      if (const std::optional<SpeedFactor> factor = comparison.factor(change.moderate))
        advice.gains.push_back({std::string{limit.limit()}, *factor, overrides_of(change.moderate)});
  changes.insert(changes.end(), settings.begin(), settings.end());
  if (is_large(evaluator.study())) advice.unlisted_changes = keep_affordable(changes, evaluator, nodes);

  using Rank = std::tuple<bool, bool, double>;
  auto ranked = map_together(changes, [&](const ProposedChange& change) {
    std::optional<Remedy> remedy = remedy_of_change(change, config, comparison, Evidence::longer_runs);
    if (!remedy) return std::pair{Rank{}, remedy};
    const std::optional<Probe> first = evaluator.first_run(nodes, change_of_overrides(remedy->set), Length::own);
    const double cost = first ? evaluator.scorer().effective_time({&*first, 1}) : INFINITY;
    return std::pair{Rank{!remedy->check->is_confirmed, grows_job(change.moderate), cost}, remedy};
  });
  std::ranges::stable_sort(ranked, {}, [](const auto& one) { return one.first; });
  for (auto& [rank, remedy] : ranked)
    if (remedy) advice.remedies.push_back(std::move(*remedy));
  advice.only_faster_miners_help = advice.remedies.empty() && advice.unlisted_changes == 0 &&
                                   comparison.in_miniature().gain(faster_miners(config)) >= kLeastGain;
  return advice;
}

std::optional<BeforeAndAfter> effect_of_noise(Evaluator& evaluator, std::uint64_t nodes) {
  const std::optional<Probe> base = evaluator.first_run(nodes, {}, Length::own);
  if (!base || !base->shares_a_link || !base->round_s) return std::nullopt;
  const experiment::ExperimentConfig config = base_of_size(evaluator.study(), nodes);
  if (!experiment::may_stay_in_step(config)) return std::nullopt;
  const std::optional<Probe> noisy =
      evaluator.first_run(nodes, change_of_overrides(experiment::speed_noise(config)), Length::own);
  if (!noisy || !noisy->round_s || std::abs(*noisy->round_s / *base->round_s - 1) <= experiment::kToleratedNoiseEffect)
    return std::nullopt;
  return BeforeAndAfter{*base->round_s, *noisy->round_s};
}

}  // namespace stakemine::study
