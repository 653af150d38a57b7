// SPDX-License-Identifier: Apache-2.0
#include "report/answer/scale_decision.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/report/advice.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/change_names.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/scale_curve.hpp"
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

// The promise is the first time in the sentence.
Clause promise_of_design(const ScaleReport& report, const DecidedDesign& design, std::optional<double> long_run_s) {
  Clause text =
      say("{}, {} {}", plural(design.nodes, "node"), number_cell("round_s", design.time_s, design.interval).text,
          report.target ? "to " + target_words(report) : "a round");
  if (long_run_s) text += say(" ({} in longer runs)", format_result("round_s", *long_run_s));
  return text +=
         design.set.empty() ? ", as written" : ", with " + listed_words(names_in_change(design.set, naming_of(report)));
}

Clause promise_of_line(const ScaleReport& report, const DecisionLine& line) {
  return promise_of_design(report, line.design, line.long_run_s);
}

Clause time_as_written(const DecisionLine& line) {
  if (!line.as_written) return {};
  const double lost = line.as_written->lost_work;
  return say(" (as written: {}{})", format_result("round_s", line.as_written->time_s),
             lost > 0 ? ", losing " + format_percent(lost) : "");
}

Clause effect_of_tcp(const DecisionLine& line) {
  if (!line.with_tcp) return {};
  const study::CurvePoint& tcp = *line.with_tcp;
  const bool loses_more = tcp.lost_work > line.design.lost_work_share + study::kLeastDifference;
  return say("With TCP, it takes {}{}.", format_result("round_s", tcp.time_s),
             loses_more ? " and loses " + format_percent(tcp.lost_work) + " of the work" : "");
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
  if (line.wrong_share > kLeastShown)
    notes.push_back(say("{} of the delivered work is wrong or unused.", format_percent(line.wrong_share)));
  if (line.idle_share >= kManyIdle) notes.push_back(say("{} of the miners are idle.", format_percent(line.idle_share)));
  if (line.pay_moved.after > std::max(kMuchPay, line.pay_moved.before + study::kLeastDifference))
    notes.push_back(say("{} of the pay does not follow stake.", format_percent(line.pay_moved.after)));
  notes.push_back(effect_of_tcp(line));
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

void add_run_command(const std::string& folder, const std::string& file, const std::vector<config::Override>& set,
                     Findings& findings) {
  const std::string program =
      folder.empty() ? std::filesystem::path{program_name()}.filename().string() : program_name();
  const std::string command = shell_command({program, "run", (std::filesystem::path{folder} / file).string()});
  findings.add(kCommandTopic, FindingRank::basis, join_clauses({command, set_arguments(set)}, " "));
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

void add_best_so_far(const ScaleReport& report, const DecidedDesign& design, const std::string& folder,
                     Findings& findings) {
  findings.add({.topic = "best so far",
                .rank = FindingRank::answer,
                .clause = say("Best so far, not confirmed: {}.", promise_of_design(report, design, std::nullopt)),
                .values = values_of_design(design, kBestSoFarName)},
               Verbosity::brief);
  if (design.lost_work_share > 0)
    findings.add("best so far", FindingRank::basis,
                 say("{} of the work is lost.", format_percent(design.lost_work_share)));
  add_run_command(folder, kBestSoFarName, {}, findings);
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

void add_decision(const ScaleReport& report, const std::string& folder, Findings& findings) {
  if (report.search.best_so_far) add_best_so_far(report, *report.search.best_so_far, folder, findings);
  if (report.search.decision == nullptr) return;
  const study::Decision& decision = *report.search.decision;
  if (!decision.own) {
    findings.add("decision", FindingRank::answer,
                 report.target ? say("No decision: no size or setting that was tried reaches {} in {}.",
                                     target_words(report), plural(decision.most_rounds, "round"))
                               : "No decision: no size or setting that was tried does useful work.");
    return;
  }
  const DecisionLine& line = *decision.own;
  findings.add({.topic = "decision",
                .rank = FindingRank::answer,
                .clause = say("Decision: {}{}.", promise_of_line(report, line), time_as_written(line)),
                .values = values_of_design(line.design, kDecisionName)},
               Verbosity::brief);
  std::vector<Clause> notes = notes_on_line(report, line);
  notes.insert(notes.begin(), quality_of_decision(report, decision));
  if (decision.has_quorum) notes.emplace_back("Work that your quorum drops does not count against a design.");
  if (!decision.undecided.empty())
    notes.push_back(say("Undecided against {}, whose {} ended sooner (use more `--rounds`).",
                        listed_sizes(decision.undecided), plural(decision.most_rounds, "round")));
  findings.add("decision", FindingRank::basis, join_clauses(notes, " "));
  add_run_command(folder, kDecisionName, {}, findings);
}

void add_further_lines(const ScaleReport& report, const std::string& folder, Findings& findings) {
  if (report.search.decision == nullptr) return;
  const study::Decision& decision = *report.search.decision;
  if (const std::optional<DecisionLine>& line = decision.trade_off) {
    findings.add("trade-off", FindingRank::answer, say("With a trade-off: {}.", promise_of_line(report, *line)));
    findings.add("trade-off", FindingRank::basis, join_clauses(notes_on_line(report, *line), " "));
    std::vector<config::Override> set = line->design.set;
    if (line->design.rounds != report.rounds) set.push_back({{"rounds"}, line->design.rounds});
    add_run_command(folder, advice_base_name(line->design.nodes), set, findings);
  }
  if (const std::optional<DecisionLine>& line = decision.hardware) {
    findings.add({.topic = "hardware",
                  .rank = FindingRank::answer,
                  .clause = say("With more hardware: {}.", promise_of_line(report, *line)),
                  .values = values_of_design(line->design, kHardwareDecisionName)},
                 Verbosity::brief);
    findings.add("hardware", FindingRank::basis, join_clauses(notes_on_line(report, *line), " "));
    add_run_command(folder, kHardwareDecisionName, {}, findings);
  }
  add_untried(decision, naming_of(report), findings);
}

}  // namespace stakemine::report
