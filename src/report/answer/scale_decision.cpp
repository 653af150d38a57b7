// SPDX-License-Identifier: Apache-2.0
#include "report/answer/scale_decision.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/change_names.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/store/assignment.hpp"
#include "report/store/decision_names.hpp"
#include "report/store/program_name.hpp"
#include "report/text/judgement_words.hpp"
#include "study/judge/decision.hpp"
#include "study/judge/figure_estimate.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

using study::DecidedDesign;
using study::DecisionLine;

std::string decided_time(const ScaleReport& report, double time_s) {
  return decisive_time_cell(report, time_s).text;
}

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

std::string time_as_written(const ScaleReport& report, const study::CurvePoint& written) {
  return fmt::format("as written: {}{}", decided_time(report, written.time_s),
                     written.lost_work > 0 ? ", losing " + format_percent(written.lost_work) : "");
}

Clause effect_of_tcp(const ScaleReport& report, const DecisionLine& line) {
  if (!line.with_tcp) return {};
  const study::CurvePoint& tcp = *line.with_tcp;
  const bool loses_more = tcp.lost_work > line.design.lost_work_share + study::kLeastDifference;
  return say("With TCP, it takes {}{}.", decided_time(report, tcp.time_s),
             loses_more ? " and loses " + format_percent(tcp.lost_work) + " of the work" : "");
}

// More rounds do not lengthen a run that stops at its target.
Clause missed_fault_of(const ScaleReport& report, const DecisionLine& line) {
  if (!line.missed_fault) return {};
  const study::FaultEvent& fault = *line.missed_fault;
  return say("Its runs end after {}, before `{}` {} at {}{}.", decided_time(report, line.run_s), fault.pointer,
             fault.is_end ? "ends" : "begins", decided_time(report, fault.time_s),
             report.target ? "" : "; use more `--rounds`");
}

Clause doubt_about_line(const ScaleReport& report, const DecisionLine& line) {
  const DecidedDesign& design = line.design;
  if (design.is_confirmed) return {};
  if (line.ruling == study::Ruling::no_margin)
    return "Not confirmed: its time limits lose work on slightly slower machines.";
  if (design.seeds == 1) return "Not confirmed: it rests on one seed.";
  if (report.target && line.reached < design.seeds)
    return fmt::format("Not confirmed: only {} of {} seeds reach the target; the time includes the other runs.",
                       line.reached, design.seeds);
  if (line.ruling == study::Ruling::transient) return "Not confirmed: the time differs in longer runs.";
  if (line.ruling == study::Ruling::rare_fault)
    return fmt::format("Not confirmed: a fault that strikes by chance is too rare for {} seeds.", design.seeds);
  return "Not confirmed: the time varies much by seed.";
}

Clause loss_of_line(const DecisionLine& line) {
  const std::string work = format_percent(line.design.lost_work_share), shards = format_percent(line.design.lost_share);
  return say("{} of the work is lost{}{}.", work,
             line.long_run_loss ? " (" + format_percent(*line.long_run_loss) + " in longer runs)" : "",
             shards == work ? "" : ", in " + shards + " of the shards");
}

std::vector<Clause> side_effects_of(const ScaleReport& report, const DecisionLine& line) {
  constexpr double kManyIdle = 0.25, kMuchPay = 0.05, kLeastShown = 1e-9;
  std::vector<Clause> notes;
  if (line.design.lost_share > 0 || line.long_run_loss) notes.push_back(loss_of_line(line));
  if (line.error_rate > kLeastShown) notes.push_back(say("The error rate is {}.", format_percent(line.error_rate)));
  // A wrong shard may be partly right, so the wrong share adds to the error rate only if it is larger.
  if (line.wrong_share > (line.error_rate > kLeastShown ? line.error_rate + study::kLeastDifference : kLeastShown))
    notes.push_back(say("{} of the delivered work is wrong or unused.", format_percent(line.wrong_share)));
  if (line.idle_share >= kManyIdle) notes.push_back(say("{} of the miners are idle.", format_percent(line.idle_share)));
  if (line.pay_moved.after > std::max(kMuchPay, line.pay_moved.before + study::kLeastDifference))
    notes.push_back(say("{} of the pay does not follow stake.", format_percent(line.pay_moved.after)));
  notes.push_back(effect_of_tcp(report, line));
  notes.push_back(missed_fault_of(report, line));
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

// A further line does not repeat the cautions of the decision.
std::vector<Clause> notes_on_line(const ScaleReport& report, const DecisionLine& line) {
  std::vector<Clause> notes = side_effects_of(report, line);
  notes.insert(notes.begin(), doubt_about_line(report, line));
  const std::optional<DecisionLine>& own = report.search.decision->own;
  for (const std::string& caution : line.design.cautions)
    if (!own || &line == &*own || std::ranges::count(own->design.cautions, caution) == 0) notes.emplace_back(caution);
  return notes;
}

bool is_largest_of_several(const ScaleReport& report, std::uint64_t nodes) {
  const std::size_t sizes = report.network.cells.size();
  return sizes > 1 && nodes == ScaleSize{report.network, sizes - 1}.nodes();
}

// These fields belong to the study and not to one design, so only the decision names them.
Clause fields_of_target(const ScaleReport& report, const study::Decision& decision) {
  std::vector<std::string> fields;
  if (const std::uint64_t rounds = decision.own->design.rounds; rounds != report.rounds)
    fields.push_back(fmt::format("`/rounds={}`", rounds));
  if (decision.stop_when) fields.push_back(fmt::format("`/stop_when={}`", *decision.stop_when));
  return fields.empty() ? Clause{} : say("For the target, the file also has {}.", listed_words(fields));
}

std::vector<Clause> notes_on_decision(const ScaleReport& report, const study::Decision& decision) {
  std::vector<Clause> notes = notes_on_line(report, *decision.own);
  notes.insert(notes.begin(), quality_of_decision(report, decision));
  if (decision.has_quorum) notes.emplace_back("Work that your quorum drops does not count against a design.");
  if (!decision.undecided.empty())
    notes.push_back(say("Undecided against {}, whose {} ended sooner (use more `--rounds`).",
                        listed_sizes(decision.undecided), plural(decision.most_rounds, "round")));
  if (is_largest_of_several(report, decision.own->design.nodes))
    notes.emplace_back("This is the largest size that you listed; a larger one may be better.");
  notes.push_back(fields_of_target(report, decision));
  return notes;
}

config::Value values_of_design(const DecidedDesign& design, const char* file) {
  config::Value set = config::Value::make_object();
  for (const config::Override& one : design.set) set.set(config::pointer_of(one.path), one.value);
  return config::Value::make_object({{"config", file},
                                     {"nodes", design.nodes},
                                     {"set", set},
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
  table.add_words("setting", set, [](const config::Override& one) { return config::pointer_of(one.path); });
  table.add_words("value", set, value_for_set);
  table.add_words("meaning", set, [&](const config::Override& one) { return meaning_of_change(one, naming); });
  return table;
}

// Each line has a verdict, its changed settings, its notes, and the command that runs its file.
class LineWriter {
 public:
  LineWriter(const ScaleReport& report, std::string folder, Findings& findings)
      : report_(report), folder_(std::move(folder)), findings_(findings) {}

  void add(std::string_view topic, const Clause& verdict, const DecidedDesign& design, const char* file,
           const std::vector<Clause>& notes) const {
    config::Value values = values_of_design(design, file);
    const std::shared_ptr<const study::Decision>& decision = report_.search.decision;
    values.set("lacked_memory", decision != nullptr && decision->runs_without_memory > 0);
    findings_.add({.topic = std::string{topic}, .rank = FindingRank::answer, .clause = verdict, .values = values},
                  Verbosity::brief);
    findings_.add(table_of_settings(design.set, naming_of(report_)), FindingRank::basis);
    findings_.add(topic, FindingRank::basis, join_clauses(notes, " "));
    const std::string program =
        folder_.empty() ? std::filesystem::path{program_name()}.filename().string() : program_name();
    findings_.add(kCommandTopic, FindingRank::basis,
                  shell_command({program, "run", (std::filesystem::path{folder_} / file).string()}));
  }

  void add_best_so_far(const DecidedDesign& design) const {
    std::vector<Clause> notes;
    if (design.lost_work_share > 0)
      notes.push_back(say("{} of the work is lost.", format_percent(design.lost_work_share)));
    add("best so far", say("Best so far, not confirmed: {}.", promise_of_design(report_, design, std::nullopt)), design,
        kBestSoFarName, notes);
  }

  void add_decision(const study::Decision& decision) const {
    if (!decision.own) {
      findings_.add(kDecisionTopic, FindingRank::answer,
                    report_.target ? say("No decision: no size or setting that was tried reaches {} in {}.",
                                         target_words(report_), plural(decision.most_rounds, "round"))
                                   : "No decision: no size or setting that was tried does useful work.");
      return;
    }
    const DecisionLine& line = *decision.own;
    const std::string before = line.as_written ? " (" + time_as_written(report_, *line.as_written) + ")" : "";
    add(kDecisionTopic, say("Decision: {}{}.", promise_of_line(report_, line), before), line.design, kDecisionName,
        notes_on_decision(report_, decision));
  }

  void add_further(const char* topic, const char* name, const std::optional<DecisionLine>& line,
                   const char* file) const {
    if (line)
      add(topic, say("{}: {}.", name, promise_of_line(report_, *line)), line->design, file,
          notes_on_line(report_, *line));
  }

 private:
  const ScaleReport& report_;
  std::string folder_;
  Findings& findings_;
};

DecisionCard gain_card(const ScaleReport& report, const DecisionLine& line) {
  if (line.as_written && line.design.time_s > 0)
    return {"Gain", factor_text(line.as_written->time_s / line.design.time_s),
            time_as_written(report, *line.as_written)};
  if (!line.design.set.empty()) return {"Gain", "no comparison", "as written, this size does not always finish"};
  if (report.search.peak && std::isfinite(report.search.peak->gain))
    return {"Gain", factor_text(report.search.peak->gain), "over the best size that you listed"};
  return {"Gain by other settings", "none", "yours stay as written"};
}

// Names the first few, the largest size first.
std::string untried_words(std::vector<study::Untried> all, Naming naming) {
  constexpr std::size_t kMostNamed = 3;
  std::vector<std::string> names;
  std::ranges::reverse(all);
  for (const study::Untried& one : all) {
    const std::string name =
        (one.set.empty() ? "" : name_of_change(one.set, naming) + " at ") + plural(one.nodes, "node");
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  if (names.size() > kMostNamed) {
    names[kMostNamed] = plural(names.size() - kMostNamed, "other design");
    names.resize(kMostNamed + 1);
  }
  return listed_words(names);
}

// Rounds up to one digit, as in "3e7".
std::string budget_word(double messages) {
  const double power = std::floor(std::log10(messages));
  return fmt::format("{}e{}", std::ceil(messages / std::pow(10, power)), power);
}

void add_untried(const study::Decision& decision, Naming naming, Findings& findings) {
  if (!decision.too_slow.empty())
    findings.add(
        "limit", FindingRank::line,
        say("{} (too slow to simulate without `--budget {}`)", untried_words(decision.too_slow, naming),
            budget_word(std::ranges::min(decision.too_slow, {}, &study::Untried::needed_budget).needed_budget)),
        "untried");
  if (decision.unlisted_changes > 0)
    findings.add("limit", FindingRank::detail,
                 say("{} that may gain; a larger `--budget` confirms and lists more",
                     plural(decision.unlisted_changes, "single change")),
                 "not listed");
  if (decision.runs_without_memory > 0)
    findings.add_warning(
        "unfinished_study",
        say("untried for lack of memory: {}. There may be a better answer; use `--resume` with more memory",
            decision.too_large.empty() ? plural(decision.runs_without_memory, "run") + " of the advice"
                                       : untried_words(decision.too_large, naming)));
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
  lines.add_further("trade-off", "With a trade-off", decision.trade_off, kTradeOffDecisionName);
  lines.add_further("hardware", "With more hardware", decision.hardware, kHardwareDecisionName);
  add_untried(decision, naming_of(report), findings);
  findings.lead_answer_with(kDecisionTopic);
}

std::vector<DecisionCard> cards_of_decision(const ScaleReport& report) {
  const DecisionLine& line = *report.search.decision->own;
  const DecidedDesign& design = line.design;
  std::string basis = design.seeds > 1 ? "mean of " + plural(design.seeds, "new seed") : "1 seed";
  if (line.long_run_s) basis += fmt::format("; {} in longer runs", decided_time(report, *line.long_run_s));
  return {{"Decided size", plural(design.nodes, "node"),
           design.set.empty() ? "with your settings" : "with " + plural(design.set.size(), "changed setting")},
          {report.target ? "Time to the target" : "Round time",
           decisive_time_cell(report, design.time_s, design.interval).text, basis},
          gain_card(report, line)};
}

}  // namespace stakemine::report
