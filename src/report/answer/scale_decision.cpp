// SPDX-License-Identifier: Apache-2.0
#include "report/answer/scale_decision.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/report/manifest.hpp"

#include "core/shell_command.hpp"
#include "report/answer/change_names.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/decision_effects.hpp"
#include "report/answer/decision_notes.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/answer/untried_designs.hpp"
#include "report/store/assignment.hpp"
#include "report/store/decision_names.hpp"
#include "report/store/program_name.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/decision.hpp"

#include <cmath>
#include <filesystem>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::DecidedDesign;
using study::DecisionLine;

// The promise is the first time in the sentence.
Clause promise_of_design(const ScaleReport& report, const DecidedDesign& design, std::optional<double> long_run_s) {
  Clause text =
      say("{}, {} {}", plural(design.nodes, "node"), decisive_time_cell(report, design.time_s, design.interval).text,
          report.target ? "to " + target_words(report) : "a round");
  if (long_run_s) text += say(" ({} in longer runs)", decided_time(report, *long_run_s));
  return text += design.set.empty() ? ", as written" : ", with " + plural(design.set.size(), "change");
}

Clause promise_of_line(const ScaleReport& report, const DecisionLine& line) {
  return promise_of_design(report, line.design, line.long_run_s);
}

Clause faster_design(const ScaleReport& report, const DecisionLine& line) {
  if (!line.faster) return {};
  const study::FasterDesign& faster = *line.faster;
  std::string settings = faster.has_same_settings ? "with these settings" : "with other settings";
  if (faster.set.empty()) settings = "as written";
  const std::string design = plural(faster.nodes, "node") + " " + settings;
  const std::string gain = format_percent(faster.gain - 1);
  if (is_ranked_by_throughput(report)) return say("{} have only {} more throughput.", design, gain);
  return say("{} are only {} faster.", design, gain);
}

std::string time_as_written(const ScaleReport& report, const study::CurvePoint& written) {
  return fmt::format("as written: {}{}", decided_time(report, written.time_s),
                     written.lost_work > 0 ? ", losing " + format_percent(written.lost_work) : "");
}

Clause why_undecided(const ScaleReport& report, const study::Decision& decision) {
  if (decision.misses_all_ratings)
    return "at no size does a rating arrive, even with a longer `rating_deadline`, so the consensus pays no miner";
  if (!report.target) return "no size or setting that was tried does useful work under every seed";
  return say("no size or setting that was tried reaches {} in {}", target_words(report),
             plural(decision.max_rounds, "round"));
}

config::Value values_by_pointer(const std::vector<config::Override>& changes) {
  config::Value set = config::Value::make_object();
  for (const config::Override& change : changes) set.set(config::pointer_of(change.path), change.value);
  return set;
}

config::Value values_of_faster(const std::optional<study::FasterDesign>& faster) {
  if (!faster) return {};
  return config::Value::make_object(
      {{"nodes", faster->nodes}, {"set", values_by_pointer(faster->set)}, {"times_as_fast", faster->gain}});
}

config::Value values_of_design(const DecidedDesign& design, const char* file) {
  return config::Value::make_object({{"config", file},
                                     {"nodes", design.nodes},
                                     {"set", values_by_pointer(design.set)},
                                     {"rounds", design.rounds},
                                     {"time_s", design.time_s},
                                     {"low", design.interval ? config::Value{design.interval->low} : config::Value{}},
                                     {"high", design.interval ? config::Value{design.interval->high} : config::Value{}},
                                     {"seeds", design.seeds},
                                     {"confirmed", design.is_confirmed},
                                     {"lost_share", design.lost_share},
                                     {"lost_work_share", design.lost_work_share}});
}

ResultTable table_of_settings(const std::vector<config::Override>& set, Naming naming) {
  ResultTable table{.topic = std::string{kSettingsTopic}};
  table.add_words("setting", set, [](const config::Override& change) { return config::pointer_of(change.path); });
  table.add_words("value", set, value_for_set);
  table.add_words("meaning", set, [&](const config::Override& change) { return meaning_of_change(change, naming); });
  return table;
}

struct LineNames {
  std::string_view topic, title;
  const char* file;
  std::string_view python_key;  // in `Scale.designs`
};
constexpr LineNames kOwnLine{kDecisionTopic, "Decision", kDecisionName, "decision"};
constexpr LineNames kTradeOffLine{"trade-off", "With a trade-off", kTradeOffDecisionName, "trade_off"};
constexpr LineNames kHardwareLine{"hardware", "With more hardware", kHardwareDecisionName, "hardware"};
constexpr LineNames kBestSoFarLine{"best so far", "Best so far, not confirmed", kBestSoFarName, "best_so_far"};

// Each line has a verdict, its changed settings, its notes, and the command that runs its file.
class LineWriter {
 public:
  LineWriter(const ScaleReport& report, std::string folder, Findings& findings)
      : report_(report), folder_(std::move(folder)), findings_(findings) {}

  void add(const LineNames& names, const Clause& sentence, const DecidedDesign& design,
           const std::vector<Clause>& notes, const DecisionLine* line = nullptr) const {
    config::Value values = values_of_design(design, names.file);
    values.set("faster", line != nullptr ? values_of_faster(line->faster) : config::Value{});
    const std::shared_ptr<const study::Decision>& decision = report_.search.decision;
    values.set("lacked_memory", decision != nullptr && decision->runs_without_memory > 0);
    findings_.add_titled_answer(
        std::string{names.title},
        {.topic = std::string{names.topic}, .rank = FindingRank::answer, .clause = sentence, .values = values});
    findings_.add(table_of_settings(design.set, naming_of(report_)), FindingRank::basis);
    if (line != nullptr) findings_.add(names.topic, FindingRank::basis, faster_design(report_, *line));
    findings_.add(names.topic, FindingRank::basis, join_clauses(notes, " "));
    const std::string program =
        folder_.empty() ? std::filesystem::path{program_name()}.filename().string() : program_name();
    findings_.add_command(shell_command({program, "run", (std::filesystem::path{folder_} / names.file).string()}),
                          fmt::format(R"(sm.run(study.designs["{}"]))", names.python_key));
  }

  void add_best_so_far(const DecidedDesign& design) const {
    std::vector<Clause> notes;
    if (design.lost_work_share > 0)
      notes.push_back(say("{} of the work is lost.", format_percent(design.lost_work_share)));
    add(kBestSoFarLine, say("{}.", promise_of_design(report_, design, std::nullopt)), design, notes);
  }

  void add_decision(const study::Decision& decision) const {
    if (!decision.own) {
      findings_.add(kDecisionTopic, FindingRank::answer, say("No decision: {}.", why_undecided(report_, decision)));
      return;
    }
    const DecisionLine& line = *decision.own;
    const std::string before = line.as_written ? " (" + time_as_written(report_, *line.as_written) + ")" : "";
    const Clause promise = say("{}{}.", promise_of_line(report_, line), before);
    add(kOwnLine, join_clauses({promise, throughput_of_line(report_, line)}, " "), line.design,
        notes_on_decision(report_, decision), &line);
  }

  void add_further(const LineNames& names, const std::optional<DecisionLine>& line) const {
    if (!line) return;
    const Clause promise = say("{}.", promise_of_line(report_, *line));
    add(names, join_clauses({promise, throughput_of_line(report_, *line)}, " "), line->design,
        notes_on_line(report_, *line), &*line);
  }

 private:
  const ScaleReport& report_;
  std::string folder_;
  Findings& findings_;
};

DecisionCard gain_card(const ScaleReport& report, const DecisionLine& line) {
  if (line.as_written && line.design.time_s > 0) {
    const study::CurvePoint& written = *line.as_written;
    const std::string note = time_as_written(report, written);
    if (report.target) return {"Gain", factor_text(written.time_s / line.design.time_s), note};
    if (written.throughput <= 0) return {"Gain", "no comparison", "as written, this size does no useful work"};
    return {"Gain", factor_text(line.throughput / written.throughput), "in useful work a second; " + note};
  }
  if (!line.design.set.empty()) return {"Gain", "no comparison", "as written, this size does not always finish"};
  if (report.search.peak && std::isfinite(report.search.peak->gain) && report.search.peak->gain > 1)
    return {"Gain", factor_text(report.search.peak->gain), "over the best size that you listed"};
  return {"Gain by other settings", "none", "yours stay as written"};
}

}  // namespace

Naming naming_of(const ScaleReport& report) {
  return {.has_regions = report.search.decision != nullptr && report.search.decision->has_regions};
}

void add_decided_lines(const ScaleReport& report, const std::string& folder, Findings& findings) {
  const LineWriter lines{report, folder, findings};
  if (report.search.best_so_far) lines.add_best_so_far(*report.search.best_so_far);
  if (report.search.decision == nullptr) return;
  const study::Decision& decision = *report.search.decision;
  lines.add_decision(decision);
  lines.add_further(kTradeOffLine, decision.trade_off);
  lines.add_further(kHardwareLine, decision.hardware);
  add_untried(decision, naming_of(report), findings);
  findings.lead_answer_with(kDecisionTopic);
}

std::vector<DecisionCard> cards_of_decision(const ScaleReport& report) {
  const DecisionLine& line = *report.search.decision->own;
  const DecidedDesign& design = line.design;
  std::string basis = design.seeds > 1 ? "mean of " + plural(design.seeds, "new seed") : "1 seed";
  if (line.long_run_s) basis += fmt::format("; {} in longer runs", decided_time(report, *line.long_run_s));
  std::vector<DecisionCard> cards;
  cards.push_back({"Decided size", plural(design.nodes, "node"),
                   design.set.empty() ? "with your settings" : "with " + plural(design.set.size(), "changed setting")});
  if (is_ranked_by_throughput(report))
    cards.push_back({"Throughput", throughput_words(report, line.throughput), "the job grows with the nodes"});
  cards.push_back({report.target ? "Time to the target" : "Round time",
                   decisive_time_cell(report, design.time_s, design.interval).text, basis});
  cards.push_back(gain_card(report, line));
  return cards;
}

}  // namespace stakemine::report
