// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/changes.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/wording.hpp"

#include "config/value_like.hpp"
#include "experiment/summary/equal_miners.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/long_shard.hpp"
#include "report/answer/scale_advice.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/limit_words.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::Remedy;
using study::SizeLimits;

ScaleSize size_with(const ScaleReport& report, std::uint64_t nodes) {
  const auto& cells = report.network.cells;
  const auto found = std::ranges::find(cells, std::vector{std::to_string(nodes)});
  return {report.network, static_cast<std::size_t>(found - cells.begin())};
}

// "Latency holds this network back", "Faults hold this network back"
std::string holds_back(const std::vector<std::string>& limits) {
  const std::string subject = capitalised(listed_words(limits));
  if (limits.size() > 1) return subject + " together hold this network back";
  return subject + (subject.ends_with('s') ? " hold" : " holds") + " this network back";
}

// Names the values of these limits that the user has not given.
std::string assumed_among(const ScaleReport& report, const std::vector<std::string>& limits) {
  std::vector<std::string> parts;
  for (const std::string& limit : limits)
    if (const auto found = report.assumed_values.find(limit); found != report.assumed_values.end()) {
      if (limits.size() == 1) return at_assumed(found->second);
      parts.push_back(fmt::format("{} at {}", limit, found->second));
    }
  return parts.empty() ? "" : ", with " + listed_words(parts);
}

// The values of a change, or their number if a headline has no room for them.
std::string change_text(const Remedy& remedy) {
  constexpr std::size_t kMostCharacters = 80;
  std::string text;
  for (const config::Override& change : remedy.set)
    text += fmt::format("{}`{}={}`", text.empty() ? "" : " and ", config::pointer_of(change.path),
                        config::label_of(change.value));
  if (text.size() <= kMostCharacters) return text;
  return fmt::format("the advised change of `{}`{}", config::pointer_of(remedy.set.front().path),
                     remedy.set.size() > 1 ? " and " + plural(remedy.set.size() - 1, "other field") : "");
}

std::string effect_sentence(const Remedy& remedy, std::uint64_t nodes) {
  if (!remedy.factor)
    return fmt::format("With {}, {} is {}{}.", change_text(remedy),
                       remedy.metric == "useful_rate" ? "rounds do useful work, and `useful_rate`"
                                                      : "updates arrive, and the speed-up",
                       factor_text(remedy.after), loss_beside(remedy.lost_share));
  return fmt::format("With {}, {} {} {} times as fast{}.", change_text(remedy), plural(nodes, "node"),
                     nodes == 1 ? "is" : "are", factor_text(remedy.factor->value), loss_beside(remedy.lost_share));
}

// The first advice may be a purchase, although a smaller gain needs none.
std::string without_purchase_sentence(const SizeLimits& size) {
  const auto design = std::ranges::find(size.remedies, std::optional{study::AdviceKind::design}, &Remedy::kind);
  if (design == size.remedies.end() || size.remedies.front().kind != study::AdviceKind::purchase) return "";
  return "A change of the design helps too. " + effect_sentence(*design, size.nodes);
}

// A study of an earlier release has these figures only for the first seed.
std::string round_and_cost_sentence(const Remedy& remedy, const std::string& currency) {
  const auto& round_s = remedy.mean_round_s ? remedy.mean_round_s : remedy.round_s;
  const auto& costs = remedy.mean_round_s ? remedy.mean_cost : remedy.cost;
  if (!round_s) return "";
  const auto text = [&](double total) { return with_currency(cost_figure(total), "cost/total", currency); };
  const std::string cost =
      costs ? fmt::format(", and the run costs {} instead of {}", text(costs->after), text(costs->before)) : "";
  const bool is_longer = remedy.factor && round_s->after > round_s->before;
  const std::string after = format_duration(round_s->after), before = format_duration(round_s->before);
  if (after == before) return fmt::format("A round still takes {}{}.", after, cost);
  return fmt::format("A round then takes {} instead of {}{}.{}", after, before, cost,
                     is_longer ? " The longer round does more accepted work." : "");
}

std::string seeds_sentence(const Remedy& remedy) {
  if (!remedy.factor || !remedy.factor->interval) return "This compares two simulations with one seed.";
  const std::string low = factor_text(remedy.factor->interval->low), high = factor_text(remedy.factor->interval->high);
  if (low == high) return "The factor is the same under every seed.";
  return fmt::format("These figures are from seeds that the search did not use; the factor's 95 % interval is {} to {}.", low, high);
}

bool buys_speed(const Remedy& remedy) {
  return remedy.limits == std::vector<std::string>{"computing"};
}

// "With 10 to 1,000 nodes, the limit is unequal stake." for each range of sizes with another limit than the largest.
std::vector<std::string> smaller_sizes_sentences(const ScaleReport& report) {
  const std::vector<SizeLimits>& sizes = report.search.sizes;
  const auto limit_of = [](const SizeLimits& size) {
    return size.remedies.empty() || buys_speed(size.remedies.front()) ? "" : listed_words(size.remedies.front().limits);
  };
  std::vector<std::string> sentences;
  for (auto first = sizes.rbegin(); first != sizes.rend();) {
    const std::string limit = limit_of(*first);
    auto last = first;
    while (last + 1 != sizes.rend() && limit_of(*(last + 1)) == limit) ++last;
    if (!limit.empty() && limit != limit_of(sizes.front()))
      sentences.push_back(fmt::format("With {}{}, the limit{} is {}{}.",
                                      first == last ? "" : format_count(first->nodes) + " to ",
                                      plural(last->nodes, "node"),
                                      size_with(report, last->nodes).runs() > 1 ? " under the first seed" : "", limit,
                                      assumed_among(report, last->remedies.front().limits)));
    first = last + 1;
  }
  return sentences;
}

std::string limit_sentence(const ScaleReport& report, const RankedRemedy& first) {
  if (!limit_by_long_shard(report).empty()) return "";  // The curve names that limit.
  const auto named = [&](const Remedy& one) { return holds_back(one.limits) + assumed_among(report, one.limits); };
  if (!buys_speed(*first.remedy)) return named(*first.remedy) + ".";
  // Faster miners help at every size, so they do not tell why more nodes gain little.
  const SizeLimits& size = *std::ranges::find(report.search.sizes, first.nodes, &SizeLimits::nodes);
  const auto gain = [&](const Remedy& one) { return one.factor && !buys_speed(one) ? one.factor->value : 0; };
  if (const Remedy& other = *std::ranges::max_element(size.remedies, {}, gain); gain(other) > 0)
    return named(other) + (first.remedy->factor && first.remedy->factor->value > gain(other) ? ", but faster computers for all gain more." : ".");
  if (!size.only_faster_miners_help) return named(*first.remedy) + ".";
  return why_efficiency_falls(report).empty() ? "No single limit holds this network back."
                                              : "Of the changes that were tried, only faster miners help.";
}

std::string why_no_advice(const SizeLimits& size) {
  using experiment::Outcome;
  const Outcome outcome = size.outcome.value_or(Outcome::cut_short);
  if (outcome != Outcome::completed && outcome != Outcome::learned && outcome != Outcome::not_learned)
    return "There is no advice for a network that fails; `stakemine run` at that size says why.";
  return fmt::format(
      "No change that was simulated makes {} {:.0f} % faster without losing work. The limit of this network is unknown.",
      plural(size.nodes, "node"), 100 * (study::kLeastGain - 1));
}

// A study of an early release knows only the gains of removing whole limits.
std::string without_search(const ScaleReport& report) {
  if (report.gains.empty() || report.gains.front().factor < study::kLeastGain)
    return "The bottleneck of this network is unknown.";
  const study::Gain& best = report.gains.front();
  return fmt::format("{}. Without this limit, {} would be {} times as fast.",
                     holds_back({std::string{study::name_of(best.limit)}}),
                     plural(std::stoull(report.network.cells.back()[0]), "node"), factor_text(best.factor));
}

void rank_by_target(const ScaleReport& report, const ScaleSize& best, ScaleAdvice& advice) {
  for (const SizeLimits& searched : report.search.sizes) {
    const ScaleSize size = size_with(report, searched.nodes);
    for (const Remedy& remedy : searched.remedies) {
      if (!remedy.factor || !size.always_reaches_target()) continue;
      const double time_s = size.mean("time_to_target_s").value_or(0) / remedy.factor->value;
      if (time_s < best.mean("time_to_target_s")) advice.changes.push_back({searched.nodes, &remedy, time_s});
    }
  }
  std::ranges::stable_sort(advice.changes, {}, [](const RankedRemedy& one) { return one.time_to_target_s.value_or(0); });
  const auto has_more_nodes = [&](const RankedRemedy& one) { return one.nodes > best.nodes(); };
  if (report.search.sizes.front().nodes > best.nodes() && std::ranges::none_of(advice.changes, has_more_nodes)) {
    advice.missed = fmt::format("No change that was tried lets more nodes reach {} sooner.", target_words(report));
  } else if (advice.changes.empty()) {
    advice.missed = fmt::format("No change that was tried reaches {} sooner.", target_words(report));
  }
}

// Names the size that the noise changes most.
std::string noise_sentences(const std::vector<SizeLimits>& sizes) {
  const auto effect = [](const SizeLimits& size) {
    return size.round_s_with_noise ? std::abs(std::log(size.round_s_with_noise->after / size.round_s_with_noise->before)) : 0;
  };
  const SizeLimits& size = *std::ranges::max_element(sizes, {}, effect);
  if (!size.round_s_with_noise) return "";
  return fmt::format("{} With 5 % of noise in their speed, a round of {} takes {} instead of {}. {}",
                     experiment::kEqualMinersInStep, plural(size.nodes, "node"),
                     format_duration(size.round_s_with_noise->after), format_duration(size.round_s_with_noise->before),
                     experiment::kHowToAddNoise);
}

}  // namespace

ScaleAdvice advice_of(const ScaleReport& report) {
  ScaleAdvice advice;
  const std::vector<SizeLimits>& sizes = report.search.sizes;
  if (!report.seeks_advice || report.is_in_real_time) return advice;
  if (sizes.empty()) {
    advice.limit = without_search(report);
    return advice;
  }
  advice.noise = noise_sentences(sizes);
  if (const std::optional<ScaleSize> best = soonest_size(report)) {
    rank_by_target(report, *best, advice);
  } else {
    for (const Remedy& remedy : sizes.front().remedies) advice.changes.push_back({sizes.front().nodes, &remedy});
  }
  if (!advice.changes.empty()) {
    advice.limit = limit_sentence(report, advice.changes.front());
  } else if (!report.search.is_complete()) {
    advice.limit = "The search for the limit was interrupted, so the bottleneck is unknown.";
  } else if (!report.target && limit_by_long_shard(report).empty()) {
    advice.limit = why_no_advice(sizes.front());
  }
  if (!report.search.is_complete()) advice.missed.clear();
  return advice;
}

Findings findings_of(const ScaleReport& report) {
  using enum FindingRank;
  Findings findings = curve_findings(report);
  const ScaleAdvice advice = advice_of(report);
  const std::vector<SizeLimits>& sizes = report.search.sizes;
  findings.add("noise", warning, advice.noise);
  const RankedRemedy first = advice.changes.empty() ? RankedRemedy{} : advice.changes.front();
  findings.add("limit", answer,
               join_clauses({advice.limit, first.remedy == nullptr ? "" : effect_sentence(*first.remedy, first.nodes)}, " "));
  findings.add("sizes", answer, advice.missed);
  if (sizes.empty() && report.seeks_advice && !report.is_in_real_time)
    findings.add("limit", basis, "The release that stored this study simulated no advice. Run scale again to get one.");
  if (first.remedy == nullptr) return findings;
  findings.add("limit", basis,
               join_clauses({round_and_cost_sentence(*first.remedy, report.currency), first.remedy->caution,
                             seeds_sentence(*first.remedy)},
                            " "));
  if (!report.search.is_complete())
    findings.add("outcome", basis, "The search was interrupted, so there may be a better change.");
  if (report.target) return findings;
  findings.add("design", basis, without_purchase_sentence(sizes.front()));
  for (std::string& sentence : smaller_sizes_sentences(report)) findings.add("sizes", basis, std::move(sentence));
  return findings;
}

Answer answer_of(const ScaleReport& report) {
  return findings_of(report).answer();
}

}  // namespace stakemine::report
