// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/changes.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/wording.hpp"

#include "config/value_like.hpp"
#include "experiment/summary/coordinator_load.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/long_shard.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/limit_words.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::Remedy;
using study::ScaleMeasure;
using study::SizeLimits;

// Mean of a measure in the largest network.
double largest(const ScaleReport& report, ScaleMeasure measure) {
  return report.network.summary(report.network.cells.size() - 1, static_cast<std::size_t>(measure)).mean;
}

std::string nodes_text(const ScaleReport& report) {
  return plural(std::stoull(report.network.cells.back()[0]), "node");
}

// "Latency holds this network back", "Faults hold this network back"
std::string holds_back(const std::vector<std::string>& limits) {
  const std::string subject = capitalised(listed_words(limits));
  if (limits.size() > 1) return subject + " together hold this network back";
  return subject + (subject.ends_with('s') ? " hold" : " holds") + " this network back";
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

// Describes the judgement of the unchanged network if it has failed.
std::string failure_sentence(const SizeLimits& size) {
  using experiment::Outcome;
  const Outcome outcome = size.outcome.value_or(Outcome::cut_short);
  if (outcome == Outcome::learned || outcome == Outcome::completed) return "";
  return fmt::format("With {}, the run {}.", plural(size.nodes, "node"), outcome_words(outcome));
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

// Ends with a space, unless it is empty.
std::string round_and_cost_sentence(const Remedy& remedy, const std::string& currency) {
  if (!remedy.round_s) return "";
  const auto text = [&](double total) { return with_currency(cost_figure(total), "cost/total", currency); };
  const std::string cost =
      remedy.cost ? fmt::format(", and the run costs {} instead of {}", text(remedy.cost->after), text(remedy.cost->before))
                  : "";
  const bool is_longer = remedy.factor && remedy.round_s->after > remedy.round_s->before;
  return fmt::format("Under the first seed, a round then takes {} instead of {}{}. {}",
                     format_duration(remedy.round_s->after), format_duration(remedy.round_s->before), cost,
                     is_longer ? "The longer round does more accepted work. " : "");
}

std::string seeds_sentence(const Remedy& remedy) {
  if (!remedy.factor || !remedy.factor->interval) return "This compares two simulations with one seed.";
  const std::string low = factor_text(remedy.factor->interval->low), high = factor_text(remedy.factor->interval->high);
  if (low == high) return "The factor is the same under every seed.";
  return fmt::format("The factor is from seeds that the search did not use; its 95 % interval is {} to {}.", low, high);
}

// "With 10 to 1,000 nodes, the limit is unequal stake." for each range of sizes with another limit than the largest.
std::vector<std::string> smaller_sizes_sentences(const std::vector<SizeLimits>& sizes) {
  const auto limit_of = [](const SizeLimits& size) {
    return size.remedies.empty() || size.only_faster_miners_help ? "" : listed_words(size.remedies.front().limits);
  };
  std::vector<std::string> sentences;
  for (auto first = sizes.rbegin(); first != sizes.rend();) {
    const std::string limit = limit_of(*first);
    auto last = first;
    while (last + 1 != sizes.rend() && limit_of(*(last + 1)) == limit) ++last;
    if (!limit.empty() && limit != limit_of(sizes.front()))
      sentences.push_back(fmt::format("With {}{}, the limit is {}.",
                                      first == last ? "" : format_count(first->nodes) + " to ",
                                      plural(last->nodes, "node"), limit));
    first = last + 1;
  }
  return sentences;
}

Answer name_bottleneck(const ScaleReport& report, const SizeLimits& size) {
  const Remedy& best = size.remedies.front();
  return {
      fmt::format("{}. {}", holds_back(best.limits), effect_sentence(best, size.nodes)),
      fmt::format("{}{}{}{} After the change, run scale again: another limit may take its place.",
                  round_and_cost_sentence(best, report.currency), best.caution, best.caution.empty() ? "" : " ", seeds_sentence(best))};
}

Answer without_bottleneck(const ScaleReport& report, const SizeLimits& size) {
  if (!limit_by_long_shard(report).empty()) return {};  // That finding names the limit.
  const double round_s = largest(report, ScaleMeasure::round_time_s);
  const double computing = round_s > 0 ? std::min(1.0, largest(report, ScaleMeasure::compute_s) / round_s) : 0;
  if (!size.only_faster_miners_help)
    return {fmt::format("No change that was simulated makes {} {:.0f} % faster without losing work. The limit of this "
                        "network is unknown.",
                        plural(size.nodes, "node"), 100 * (study::kLeastGain - 1)),
            ""};
  const Remedy& faster = size.remedies.front();
  return {fmt::format("No single limit holds this network back: with {}, computing takes {:.0f} % of each round's "
                      "time. Only faster miners help.",
                      plural(size.nodes, "node"), 100 * computing),
          fmt::format("{} {}{}", effect_sentence(faster, size.nodes), round_and_cost_sentence(faster, report.currency),
                      seeds_sentence(faster))};
}

Answer of_largest_size(const ScaleReport& report, const SizeLimits& size) {
  using experiment::Outcome;
  if (!size.remedies.empty() && !size.only_faster_miners_help) return name_bottleneck(report, size);
  if (!size.is_complete) return {"The search for the limit was interrupted, so the bottleneck is unknown.", ""};
  const Outcome outcome = size.outcome.value_or(Outcome::cut_short);
  if (size.remedies.empty() && outcome != Outcome::completed && outcome != Outcome::learned &&
      outcome != Outcome::not_learned)
    return {"There is no advice for a network that fails.", "`stakemine run` at this size says why it fails."};
  return without_bottleneck(report, size);
}

// A study without a search knows only the gains of removing whole limits.
Answer without_search(const ScaleReport& report) {
  if (report.is_in_real_time)
    return {"These are real times of this machine.", "To find the network's limit, run scale with the virtual clock."};
  const std::string basis = "The release that stored this study simulated no advice. Run scale again to get one.";
  if (report.gains.empty() || report.gains.front().factor < study::kLeastGain)
    return {"The bottleneck of this network is unknown.", basis};
  const study::Gain& best = report.gains.front();
  return {
      fmt::format("{}. Without this limit, {} would be {} times as fast.",
                  holds_back({std::string{study::name_of(best.limit)}}), nodes_text(report), factor_text(best.factor)),
      basis};
}

const study::MeasureSummary& round_at(const StudyResult& sizes, std::size_t size) {
  return sizes.summary(size, static_cast<std::size_t>(ScaleMeasure::round_time_s));
}

Clause shown_round(const StudyResult& sizes, std::size_t size) {
  const config::Value rows = config::Value::make_object({{"nodes", sizes.cells[size][0]}});
  const double round_s = round_at(sizes, size).mean;
  return figure_in_table("scale.csv", "round_time_s", rows, round_s, format_duration(round_s));
}

Clause round_of_largest(const ScaleReport& report) {
  return say("Without a change, a round of {} takes {}{}.", nodes_text(report),
             shown_round(report.network, report.network.cells.size() - 1),
             loss_beside(report.search.lost_share_with(std::stoull(report.network.cells.back()[0]))));
}

Clause fastest_size(const StudyResult& sizes) {
  const std::size_t last = sizes.cells.size() - 1;
  std::size_t best = last;
  for (std::size_t size = 0; size < last; ++size)
    if (round_at(sizes, size).count > 0 && round_at(sizes, size).mean < round_at(sizes, best).mean) best = size;
  if (best == last) return {};
  return say("The fastest size tried is {}, with {}.", plural(std::stoull(sizes.cells[best][0]), "node"),
             shown_round(sizes, best));
}

}  // namespace

Findings findings_of(const ScaleReport& report) {
  using enum FindingRank;
  Findings findings;
  if (round_at(report.network, report.network.cells.size() - 1).count == 0) {
    findings.add("outcome", answer, "The largest network was not simulated, so its bottleneck is unknown.");
    return findings;
  }
  const std::vector<SizeLimits>& sizes = report.search.sizes;
  if (!sizes.empty()) findings.add("outcome", answer, failure_sentence(sizes.front()));
  if (!sizes.empty() && sizes.front().is_decided_by_start)
    findings.add("start", warning, "This answer describes only the start of the run; set more `/rounds`.");
  findings.add("long shard", answer, limit_by_long_shard(report));
  const Answer limit = sizes.empty() ? without_search(report) : of_largest_size(report, sizes.front());
  findings.add("limit", answer, limit.text);
  if (report.outgrows_trace)
    findings.add("trace", warning, "But added miners never fail unless the trace of outages lists them.");
  findings.add("time", answer, round_of_largest(report));
  if (report.fits.kind == study::ScalingKind::strong &&
      std::ranges::count(report.gains, study::Limit::messages, &study::Gain::limit) > 0)
    findings.add("sizes", answer, fastest_size(report.network));
  if (std::ranges::any_of(sizes, &SizeLimits::has_untimed_messages))
    findings.add("coordinator", warning, experiment::kUntimedMessages);
  findings.add("limit", basis, limit.basis);
  if (sizes.empty()) return findings;
  findings.add("design", basis, without_purchase_sentence(sizes.front()));
  if (!sizes.front().is_complete && !sizes.front().remedies.empty())
    findings.add("outcome", basis, "The search was interrupted, so there may be a better change.");
  for (std::string& sentence : smaller_sizes_sentences(sizes)) findings.add("sizes", basis, std::move(sentence));
  return findings;
}

Answer answer_of(const ScaleReport& report) {
  return findings_of(report).answer();
}

}  // namespace stakemine::report
