// SPDX-License-Identifier: Apache-2.0
#include "study/scale/explain/size_search.hpp"

#include "experiment/summary/equal_miners.hpp"
#include "study/judge/noise.hpp"
#include "study/scale/changes/graph_changes.hpp"
#include "study/scale/changes/levelling.hpp"
#include "study/scale/explain/remedies.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <map>
#include <set>
#include <tuple>

namespace stakemine::study {
namespace {

// Whether a change asks for all fields of an earlier one, and gains little more.
bool adds_nothing_to(const ProposedChange& change, const ProposedChange& earlier) {
  const bool gains_little_more = change.gain < kLeastGain * earlier.gain;
  const auto is_in_change = [&](const FieldChange& field) {
    return std::ranges::count(change.moderate, field.path, &FieldChange::path) > 0;
  };
  return gains_little_more && std::ranges::all_of(earlier.moderate, is_in_change);
}

// Removes the fields that contribute nothing to the gain. The search for few fields may have left some, and others lose
// their effect when the values become moderate.
void drop_idle_fields(ProposedChange& change, const Comparison& comparison) {
  constexpr std::size_t kMaxFields = 6;
  constexpr double kKeptShareOfGain = 0.99;
  if (change.gain < kLeastGain) return;
  const double wanted_gain = std::max(kLeastGain, kKeptShareOfGain * change.gain);
  // Drops the selected fields, if the others still reach the gain.
  const auto try_without = [&](const auto& is_dropped) {
    Change fewer = change.moderate;
    const std::size_t dropped = std::erase_if(fewer, is_dropped);
    if (dropped == 0 || fewer.empty()) return;
    if (comparison.gain(fewer) < wanted_gain) return;
    std::erase_if(change.complete, is_dropped);
    // `complete` may have had only dropped fields. Then start a new change of the same kind from the remaining ones.
    if (change.complete.empty()) change = {.complete = fewer, .moderate = {}, .kind = change.kind};
    // A purchase may become another kind of advice without the dropped fields.
    if (change.kind == AdviceKind::purchase) change.kind = advice_kind_of(fewer);
    change.gain = comparison.gain(fewer);
    change.moderate = std::move(fewer);
  };

  // Try without the fields of each limit.
  const Change all = change.moderate;
  std::set<std::string_view> limits;
  for (const FieldChange& field : all) limits.insert(field.limit());
  for (const std::string_view limit : limits)
    try_without([&](const FieldChange& field) { return field.limit() == limit; });

  // If few fields are left, try without each of them.
  if (change.moderate.size() > kMaxFields) return;
  for (const FieldChange& tested : all)
    try_without([&](const FieldChange& field) { return field.path == tested.path; });
}

// Returns the smallest change that brings the worst elements to the level of the others; nothing if it gains too
// little.
std::optional<ProposedChange> best_levelling(const experiment::ExperimentConfig& config, const Comparison& comparison,
                                             ReliefSearch& reliefs) {
  const Levellings levellings = levellings_of(config, kLargestPurchase);
  const auto gain_of = [&](const Change& change) { return change.empty() ? 0 : comparison.gain(change); };
  // Level to the best values only if the typical ones bring no clear gain, and the best ones bring notably more.
  const double typical_gain = gain_of(levellings.to_typical);
  const bool needs_best = typical_gain < kClearGain && gain_of(levellings.to_best) > kLeastGain * typical_gain;
  const Change& all = needs_best ? levellings.to_best : levellings.to_typical;
  if (gain_of(all) < kLeastGain) return std::nullopt;
  constexpr double kAnyFactor = std::numeric_limits<double>::infinity();
  ProposedChange change = reliefs.smallest(all, kAnyFactor);
  change.kind = AdviceKind::level;
  return change;
}

// Returns the best levelling and the reliefs that gain enough. It searches in short runs if that is possible.
std::vector<ProposedChange> levellings_and_purchases(const experiment::ExperimentConfig& config,
                                                     const Comparison& whole) {
  const Comparison comparison = whole.in_short_runs();
  ReliefSearch reliefs{config, comparison};
  std::optional<ProposedChange> levelling;
  std::vector<ProposedChange> changes;
  together({
      [&] { levelling = best_levelling(config, comparison, reliefs); },
      [&] { changes = reliefs.search(); },
  });
  if (levelling) changes.insert(changes.begin(), *levelling);
  for_each_together(changes, [&](ProposedChange& change) { drop_idle_fields(change, comparison); });

  // Keep the changes that gain enough, unless they only extend an earlier one.
  std::vector<ProposedChange> kept;
  for (const ProposedChange& change : changes) {
    const auto makes_it_needless = [&](const ProposedChange& earlier) { return adds_nothing_to(change, earlier); };
    if (change.gain >= kLeastGain && std::ranges::none_of(kept, makes_it_needless)) kept.push_back(change);
  }
  return kept;
}

// Lists the settings that gain alone.
std::vector<ProposedChange> single_settings(Designs& designs, std::uint64_t nodes) {
  const Screened written = designs.screen({nodes});
  const RoleRange roles{DesignRole::setting, DesignRole::trade_off};
  std::vector<ProposedChange> changes;
  std::map<AdviceGroup, std::set<DesignRole>> listed_roles_by_group;
  // The neighbours come with the best first. Those of one group, such as two sizes of chunks, are alternatives.
  Account account{designs.budget().of_side_search()};
  for (const auto& [neighbour, result] : designs.screen_neighbours(written, /*start=*/{}, roles, account)) {
    const DesignRole role = result.role;
    std::set<DesignRole>& listed_roles = listed_roles_by_group[neighbour.group];
    // List only the best alternative of each role.
    if (listed_roles.contains(role)) continue;
    // A trade-off changes the job, so list it only if no better alternative of any role is listed.
    if (role == DesignRole::trade_off && !listed_roles.empty()) continue;
    std::optional<ProposedChange> change = proposal_of(designs, result.design);
    if (!change) continue;
    listed_roles.insert(role);
    changes.push_back(std::move(*change));
  }
  return changes;
}

// Notes for each limit of a change the names of the groups, links or regions in which it lies. A limit that an earlier
// change has noted stays as it is.
void name_slow_parts(const ProposedChange& change, const experiment::ExperimentConfig& config, SizeAdvice& advice) {
  std::map<std::string, std::vector<std::string>> names_by_limit;
  for (const FieldChange& field : change.moderate) {
    const bool is_link = field.limit() == name_of(Limit::links);
    const std::string_view limit = is_link ? name_of(limit_of_link(field)) : field.limit();
    std::vector<std::string>& names = names_by_limit[std::string{limit}];
    std::string name = name_of_part(field, config);
    const bool is_new = !name.empty() && std::ranges::count(names, name) == 0;
    if (is_new) names.push_back(std::move(name));
  }
  advice.slow_parts.merge(names_by_limit);
}

// Keeps the best change, and the next ones as far as the budget can confirm them. Returns how many it has removed.
std::size_t keep_affordable(std::vector<ProposedChange>& changes, Evaluator& evaluator, std::uint64_t nodes) {
  // Rank the changes by their gains, but put those that make the job larger last.
  const auto merit = [](const ProposedChange& change) { return std::pair{!grows_job(change.moderate), change.gain}; };
  std::ranges::stable_sort(changes, std::greater{}, merit);

  std::vector<ProposedChange> kept;
  double messages_left = evaluator.budget().of_extras();
  for (const ProposedChange& change : changes) {
    const double messages = evaluator.messages_to_confirm(nodes, change.moderate);
    if (!kept.empty() && messages > messages_left) continue;
    messages_left -= messages;
    kept.push_back(change);
  }
  const std::size_t removed = changes.size() - kept.size();
  changes = std::move(kept);
  return removed;
}

// Returns the gains of those settings that lengthen a time limit.
std::vector<LimitGain> gains_of_longer_limits(const std::vector<ProposedChange>& settings,
                                              const Comparison& comparison) {
  std::vector<LimitGain> gains;
  for (const ProposedChange& change : settings) {
    const FieldChange& field = change.moderate.front();
    // The kind `shortens` only marks a time limit. The change may still make it longer.
    const bool lengthens_limit = field.kind() == config::Relief::Kind::shortens && field.target > field.current;
    if (!lengthens_limit) continue;
    const std::optional<SpeedFactor> factor = comparison.factor(change.moderate);
    if (factor) gains.push_back({std::string{field.limit()}, *factor, overrides_of(change.moderate)});
  }
  return gains;
}

// Tests the changes on new seeds, and returns the remedies that pass. The confirmed ones come first, then those that
// keep the size of the job, and then those with the shorter effective time.
std::vector<Remedy> tested_remedies(const std::vector<ProposedChange>& changes,
                                    const experiment::ExperimentConfig& config, const Comparison& comparison) {
  struct RankedRemedy {
    std::optional<Remedy> remedy;
    std::tuple<bool, bool, double> rank;
  };
  Evaluator& evaluator = comparison.evaluator();
  const auto test = [&](const ProposedChange& change) -> RankedRemedy {
    std::optional<Remedy> remedy = remedy_of_change(change, config, comparison, Evidence::longer_runs);
    if (!remedy) return {};
    const std::optional<Probe> first =
        evaluator.first_run(comparison.nodes(), change_of_overrides(remedy->set), Length::written);
    const double effective_time = first ? evaluator.scorer().effective_time({&*first, 1}) : INFINITY;
    const bool is_unconfirmed = !remedy->check->is_confirmed;
    return {std::move(remedy), {is_unconfirmed, grows_job(change.moderate), effective_time}};
  };
  std::vector<RankedRemedy> results = map_together(changes, test);
  std::ranges::stable_sort(results, {}, &RankedRemedy::rank);

  std::vector<Remedy> remedies;
  for (RankedRemedy& result : results)
    if (result.remedy) remedies.push_back(std::move(*result.remedy));
  return remedies;
}

}  // namespace

LimitingFields limiting_fields(Evaluator& evaluator) {
  const std::optional<Comparison> comparison = Comparison::of(evaluator, evaluator.largest());
  if (!comparison) return {};
  const experiment::ExperimentConfig config = base_of_size(evaluator.study(), evaluator.largest());
  const Change reliefs = reliefs_of(config);
  LimitingFields limiting;

  // If faster shared links gain, find the few that bring this gain.
  const Comparison miniature = comparison->in_miniature();
  const Change links = shared_links_among(reliefs);
  if (!links.empty() && miniature.gain(links) >= kLeastGain) {
    ReliefSearch search{config, miniature};
    limiting.shared_links = search.smallest(links, kLargestPurchase).complete;
  }

  // Find longer values for the time limits within which no update arrives.
  for (const FieldChange& limit : of_limit(reliefs, "time limits")) {
    std::optional<FieldChange> longer = comparison->lengthened(limit);
    if (longer) limiting.time_limits.push_back(std::move(*longer));
  }
  return limiting;
}

SizeAdvice advise_size(Designs& designs, std::uint64_t nodes) {
  Evaluator& evaluator = designs.evaluator();
  const std::optional<Comparison> with_written = Comparison::of(evaluator, nodes);
  if (!with_written) return {};
  const Comparison& comparison = *with_written;
  const experiment::ExperimentConfig config = base_of_size(evaluator.study(), nodes);

  // Search the fields with a relief and the settings side by side.
  std::vector<ProposedChange> changes;
  std::vector<ProposedChange> settings;
  together({
      [&] { changes = levellings_and_purchases(config, comparison); },
      [&] { settings = single_settings(designs, nodes); },
  });
  SizeAdvice advice;
  for (const ProposedChange& change : changes) name_slow_parts(change, config, advice);
  advice.gains = gains_of_longer_limits(settings, comparison);

  // Test both kinds of changes, in a large study only as many as the budget allows.
  changes.insert(changes.end(), settings.begin(), settings.end());
  if (is_large(evaluator.study())) advice.unlisted_changes = keep_affordable(changes, evaluator, nodes);
  advice.remedies = tested_remedies(changes, config, comparison);

  // If nothing else helps, test whether faster miners would.
  if (advice.remedies.empty() && advice.unlisted_changes == 0) {
    const double gain_of_faster_miners = comparison.in_miniature().gain(faster_miners(config));
    advice.only_faster_miners_help = gain_of_faster_miners >= kLeastGain;
  }
  return advice;
}

std::optional<BeforeAndAfter> effect_of_noise(Evaluator& evaluator, std::uint64_t nodes) {
  // Noise matters only if miners share a link, and have such equal speeds that they always use it at the same time.
  const std::optional<Probe> base = evaluator.first_run(nodes, {}, Length::written);
  if (!base || !base->shares_a_link || !base->round_s) return std::nullopt;
  const experiment::ExperimentConfig config = base_of_size(evaluator.study(), nodes);
  if (!experiment::may_stay_in_step(config)) return std::nullopt;

  // Run the network with noise in the speeds, and report it if the time of a round changes notably.
  const Change noise = change_of_overrides(experiment::speed_noise(config));
  const std::optional<Probe> noisy = evaluator.first_run(nodes, noise, Length::written);
  if (!noisy || !noisy->round_s) return std::nullopt;
  if (!is_moved_by_noise(*base->round_s, *noisy->round_s)) return std::nullopt;
  return BeforeAndAfter{*base->round_s, *noisy->round_s};
}

}  // namespace stakemine::study
