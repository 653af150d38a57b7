// SPDX-License-Identifier: Apache-2.0
#include "report/answer/decision_notes.hpp"

#include "report/answer/choice.hpp"
#include "report/answer/decision_effects.hpp"
#include "report/answer/long_run_words.hpp"
#include "report/answer/missed_faults.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/figure_estimate.hpp"
#include "study/judge/score.hpp"

#include <algorithm>
#include <iterator>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::DecidedDesign;
using study::DecisionLine;

Clause missed_fault_of(const ScaleReport& report, const DecisionLine& line) {
  if (!line.missed_fault) return {};
  return say("Its runs end after {}, {}.", decided_time(report, line.run_s), before_fault(report, *line.missed_fault));
}

Clause untested_outages(const ScaleReport& report, const DecisionLine& line) {
  if (!line.untested_horizon_s || report.target) return {};
  return say(
      "Only the first {} were tested, because your own code gets no longer runs; the outages need {} to show their "
      "full effect (use more `--rounds`).",
      format_duration(line.run_s), format_duration(*line.untested_horizon_s));
}

Clause doubt_about_seeds(const ScaleReport& report, const DecisionLine& line) {
  const DecidedDesign& design = line.design;
  const study::Ruling ruling = line.doubts.ruling;
  if (ruling == study::Ruling::confirmed) return {};
  if (ruling == study::Ruling::no_margin) return "its time limits lose work on slightly slower machines";
  if (design.seeds == 1) return "it rests on one seed";
  if (report.target && line.reached < design.seeds)
    return fmt::format("only {} of {} seeds reach the target; the time includes the other runs", line.reached,
                       design.seeds);
  if (ruling == study::Ruling::rare_fault)
    return fmt::format("a fault that strikes by chance is too rare for {} seeds", design.seeds);
  if (line.lacks_seeds)
    return fmt::format("the time varies by seed, and `--budget` allows only {} seeds", design.seeds);
  return "the time varies much by seed";
}

Clause doubt_about_line(const ScaleReport& report, const DecisionLine& line) {
  Clause later;
  if (line.doubts.is_transient) later = line.long_run_s ? "the time differs in longer runs" : "a longer run has failed";
  const Clause doubts = join_clauses({later, doubt_about_seeds(report, line)}, "; ");
  return doubts.empty() ? doubts : say("Not confirmed: {}.", doubts);
}

Clause loss_of_line(const DecisionLine& line) {
  const std::string work = format_percent(line.design.lost_work_share), shards = format_percent(line.design.lost_share);
  return say("{} of the work is lost{}{}.", work,
             line.long_run_loss ? " (" + format_percent(*line.long_run_loss) + " in longer runs)" : "",
             shards == work ? "" : ", in " + shards + " of the shards");
}

// A group without results may also have lost its work, so a small one is named only if nothing is lost.
Clause idle_miners_of(const DecisionLine& line) {
  constexpr double kManyIdle = 0.25;
  if (line.idle_share >= kManyIdle)
    return say("{} of the miners are idle{}.", format_percent(line.idle_share),
               line.idle_group.empty() ? "" : ", among them the whole group `" + line.idle_group + "`");
  const bool is_left_out = line.idle_share > 0 && !line.idle_group.empty() && line.design.lost_share == 0;
  return is_left_out ? say("The group `{}` gets no work.", line.idle_group) : Clause{};
}

// These facts qualify the promise, so they stand also where the config as written is no better.
std::vector<Clause> facts_of_line(const ScaleReport& report, const DecisionLine& line) {
  constexpr double kMuchPay = 0.05, kMinShown = 1e-9;
  std::vector<Clause> notes;
  if (line.design.lost_share > 0 || line.long_run_loss) notes.push_back(loss_of_line(line));
  if (line.missed_ratings > 0)
    notes.push_back(say("{} of the ratings do not arrive in time.", format_percent(line.missed_ratings)));
  if (line.error_rate > kMinShown) notes.push_back(say("The error rate is {}.", format_percent(line.error_rate)));
  // A wrong shard may be partly right, so the wrong share adds to the error rate only if it is larger.
  if (line.wrong_share > (line.error_rate > kMinShown ? line.error_rate + study::kLeastDifference : kMinShown))
    notes.push_back(say("{} of the delivered work is wrong or unused.", format_percent(line.wrong_share)));
  notes.push_back(idle_miners_of(line));
  if (line.pay_moved.after > std::max(kMuchPay, line.pay_moved.before + study::kLeastDifference))
    notes.push_back(say("{} of the pay does not follow stake.", format_percent(line.pay_moved.after)));
  if (line.noisy_s)
    notes.push_back(say("Its equal miners stay in step; with 5 % of noise in their speed, it takes {}.",
                        decided_time(report, *line.noisy_s)));
  if (line.may_lack_margin)
    notes.emplace_back("Its time limits may be too short, because lost packets make real rounds longer.");
  notes.push_back(missed_fault_of(report, line));
  // The curve has this note for the config as written.
  if (line.longer != nullptr && !line.design.set.empty()) notes.push_back(unsettled_outages(*line.longer));
  if (line.cost)
    notes.push_back(
        say("A run costs {}.", join_clauses({format_result("cost/total", *line.cost), report.currency}, " ")));
  return notes;
}

// A model may need more of the shorter rounds.
Clause quality_of_decision(const ScaleReport& report, const study::Decision& decision) {
  if (report.target || !decision.own->quality) return {};
  const std::string path = path_of_scale_column(report.quality);
  Clause text = say("{} {}", capitalised(quality_label(report)), format_result(path, *decision.own->quality));
  for (std::size_t index = 0; index < report.network.cells.size(); ++index)
    if (const ScaleSize size{report.network, index}; size.nodes() == decision.learns_more)
      text += say(", but {} with {}; to decide by the time to a quality, use `{}`",
                  format_result(path, size.mean(report.quality).value_or(0)), plural(size.nodes(), "node"),
                  report.quality == "test_accuracy" ? "--target" : "/stop_when");
  return text += ".";
}

bool is_largest_of_several(const ScaleReport& report, std::uint64_t nodes) {
  const std::size_t sizes = report.network.cells.size();
  return sizes > 1 && nodes == ScaleSize{report.network, sizes - 1}.nodes();
}

// No round is shorter than its longest shard, and no coordinator is busy for more than all of the time. Returns nothing
// unless one of these bounds leaves more nodes less to gain than a further line of the answer would need.
Clause bound_on_more_nodes(const ScaleReport& report, const DecisionLine& line) {
  if (report.target) return {};
  if (study::kGainOfFurtherLine * line.hub_utilisation > 1)
    return say("More nodes can gain little, because the coordinator or its link is busy {} of the time.",
               format_percent(line.hub_utilisation));
  // The longest shard is a mean over the seeds of the curve, so the time must have these seeds too.
  const std::vector<study::CurvePoint>& curve =
      line.design.set.empty() ? report.search.decision->as_written : line.curve;
  if (!report.longest_shard_s || report.fits.kind != study::ScalingKind::strong || curve.empty()) return {};
  if (curve.back().time_s > study::kGainOfFurtherLine * *report.longest_shard_s) return {};
  return "More nodes can gain little, because the longest shard takes most of a round.";
}

Clause end_of_range(const ScaleReport& report, const DecisionLine& line) {
  if (!is_largest_of_several(report, line.design.nodes)) return {};
  const Clause bound = bound_on_more_nodes(report, line);
  return bound.empty() ? "This is the largest size that you listed; a larger one may be better." : bound;
}

// These fields belong to the study and not to one design, so only the decision names them.
Clause fields_of_target(const ScaleReport& report, const study::Decision& decision) {
  std::vector<std::string> fields;
  if (const std::uint64_t rounds = decision.own->design.rounds; rounds != report.rounds)
    fields.push_back(fmt::format("`/rounds={}`", rounds));
  if (decision.stop_when) fields.push_back(fmt::format("`/stop_when={}`", *decision.stop_when));
  return fields.empty() ? Clause{} : say("For the target, the file also has {}.", listed_words(fields));
}

}  // namespace

// A further line does not repeat the cautions of the decision.
std::vector<Clause> notes_on_line(const ScaleReport& report, const DecisionLine& line) {
  std::vector<Clause> notes{doubt_about_line(report, line)};
  std::ranges::copy(facts_of_line(report, line), std::back_inserter(notes));
  std::ranges::copy(side_effects_of_line(report, line), std::back_inserter(notes));
  const std::optional<DecisionLine>& own = report.search.decision->own;
  for (const std::string& caution : line.design.cautions)
    if (!own || &line == &*own || std::ranges::count(own->design.cautions, caution) == 0) notes.emplace_back(caution);
  return notes;
}

std::vector<Clause> notes_on_decision(const ScaleReport& report, const study::Decision& decision) {
  std::vector<Clause> notes = notes_on_line(report, *decision.own);
  notes.insert(notes.begin(), quality_of_decision(report, decision));
  notes.push_back(untested_outages(report, *decision.own));
  notes.push_back(reason_without_gain(report, *decision.own));
  if (decision.has_quorum) notes.emplace_back("Work that your quorum drops does not count against a design.");
  if (!decision.undecided.empty())
    notes.push_back(say("Undecided against {}, whose {} ended sooner (use more `--rounds`).",
                        listed_sizes(decision.undecided), plural(decision.max_rounds, "round")));
  notes.push_back(end_of_range(report, *decision.own));
  notes.push_back(fields_of_target(report, decision));
  return notes;
}

}  // namespace stakemine::report
