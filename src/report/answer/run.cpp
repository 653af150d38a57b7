// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/service_paths.hpp"
#include "incentive/token.hpp"
#include "report/answer/choice.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/key_columns.hpp"
#include "report/answer/run_topics.hpp"
#include "report/store/result_figures.hpp"
#include "report/store/summary_pointer.hpp"
#include "report/text/judgement_words.hpp"
#include "report/text/wording.hpp"
#include "study/judge/figure_estimate.hpp"

#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Names the model that gives every row the same answer.
const char* name_of_guess(experiment::Measure measure) {
  if (measure == experiment::Measure::auc) return "chance level";
  return path_of(measure) == std::string_view{"test_accuracy"} ? "majority-class baseline" : "mean-predictor baseline";
}

// Where the epsilon of a group is not known, the note says that it is larger.
Clause note_of_epsilon(const JudgedRun& run) {
  const experiment::PrivacyReport& privacy = *run.summary.privacy;
  Clause note = say("for a {}, delta {}", privacy.unit, run.at("privacy/delta"));
  if (privacy.unit != "record" || privacy.group_epsilon) return note;
  if (privacy.group_rows) return say("{}; more for a group of up to {} rows", note, run.at("privacy/group_rows"));
  const auto& tested = run.summary.test_rows;
  const bool has_groups = tested && tested->groups && *tested->groups < static_cast<double>(tested->count);
  return has_groups ? say("{}; more for a group of rows", note) : note;
}

// Attackers may take far more of the job than their stake or their pay suggests, for example from a queue.
Clause note_of_attackers_pay(const JudgedRun& run) {
  Clause note = say("for {} of the stake", run.at("attack/stake_share"));
  const double stake_share = run.number("attack/stake_share").value_or(0);
  const double work_share = run.number("attack/work_share").value_or(0);
  if (work_share <= stake_share + study::kLeastDifference) return note;
  return say("{} and {} of the shards", note, run.at("attack/work_share"));
}

// The copies for checks arrive too, but they fill no buffer.
std::string updates_of_round(const JudgedRun& run) {
  const auto& accepted = run.result.totals["accepted_results"];
  if (accepted.rounds > 0) return plural(static_cast<std::uint64_t>(accepted.maximum), "accepted update");
  return plural(static_cast<std::uint64_t>(run.result.totals["results"].maximum), "update");
}

// Says what a key figure must be read with.
Clause note_of_key_figure(const JudgedRun& run, const std::string& path) {
  const experiment::Judgement& judgement = run.judgement;
  if (path == "attack/reward_share") return note_of_attackers_pay(run);
  if (path == "verification/error_rate") return "of the accepted work is wrong";
  if (path == "destroyed_work" && run.number("lost_share") == 0.0) return "but no shard was lost";
  if (path == "cost/total") return say("{} a round", run.at("cost/per_round"));
  if (path == "privacy/group_epsilon") return say("for up to {} rows", run.at("privacy/group_rows"));
  if (path == "privacy/epsilon") return note_of_epsilon(run);
  if (path == experiment::kMedianResponsePath && run.number("response_time/mean_s"))
    return say("mean {}", run.at("response_time/mean_s"));
  if (path == experiment::kUtilisationPath) return say("busiest miner {}", run.at("response_time/max_utilisation"));
  if (path == "round_s") {
    if (run.is_asynchronous()) return "asynchronous, " + updates_of_round(run);
    const Clause longest = run.at("longest_round_s");
    return longest.empty() || longest.text == run.at(path).text ? "" : say("longest {}", longest);
  }
  if (path != path_of(judgement.measure)) return {};
  if (judgement.measure == experiment::Measure::train_loss) return run.labelled("", {"first_train_loss"});
  std::vector<Clause> notes;
  if (const auto& interval = judgement.interval)
    notes.push_back(say("95 % CI {} to {}", run.at("judgement/low", format_result(path, interval->low)),
                        run.at("judgement/high", format_result(path, interval->high))));
  notes.push_back(run.labelled("test_rows/", {"count", "groups"}));
  if (judgement.guess) notes.push_back(say("{} {}", name_of_guess(judgement.measure), run.at("judgement/guess", format_result(path, *judgement.guess))));
  return join_clauses(notes, ", ");
}

// Returns the key figures in one line.
Clause add_key_rows(const JudgedRun& run, const RowRuns& row, Findings& findings) {
  std::vector<Clause> figures;
  const std::vector<std::string> paths = key_paths({&row, 1});
  for (const std::string& path : paths) {
    if (path == "round_s" && run.summary.response_time) continue;  // The traffic decides it.
    const bool counts_shards = path == "lost_share" && std::ranges::count(paths, "lost_work_share") > 0;
    const std::string label = counts_shards ? kLostShardsLabel : figure_of(path).label;
    const std::string_view topic = experiment::topic_of_key_figure(path);
    Clause value = run.at(path);
    if (value.empty()) value = path.starts_with("response_time/") ? "no answer" : "not finite";
    value.text = with_currency(value.text, path, run.summary.currency);
    findings.add_card(topic, label, value, note_of_key_figure(run, path));
    figures.push_back(say("{} {}", figures.empty() ? capitalised(label) : label, value));
  }
  return join_clauses(figures, ", ");
}

Clause rounds_row(const JudgedRun& run) {
  const experiment::Summary& summary = run.summary;
  const bool has_stopped = summary.stop_when && summary.stop_when->reached;
  Clause line = run.at("rounds");
  if (summary.interrupted) {
    line += say(" of {}, then interrupted", run.at("rounds_configured"));
  } else if (summary.rounds < summary.rounds_configured) {
    line += say(" of {}{}", run.at("rounds_configured"),
                summary.failure.empty() && !has_stopped ? "; the privacy budget is spent" : "");
  }
  if (summary.stop_when) line += say("; {} {}", has_stopped ? "stopped at" : "never met", summary.stop_when->condition);
  if (summary.clock != "wall") line += say("; {} of simulated time", run.at("virtual_time_s"));
  return line;
}

void add_captions_of_page(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  if (run.summary.interrupted)
    findings.add("outcome", story, "The run was interrupted. Comparisons with other runs may be missing.");
  if (run.summary.test_rows)
    findings.add("basis", story, "One run. Intervals follow from the test rows; another seed may differ by more.");
  if (run.judgement.attack_success)
    findings.add("basis", story, "The success of the attack includes the model's ordinary errors.");
  if (run.summary.rounds_kept)
    findings.add("basis", story,
                 say("Curves show {} evenly spaced rounds. Sums and medians use all rounds, which are in rounds.csv.",
                     run.at("rounds_kept")));
}

}  // namespace

JudgedRun::JudgedRun(const experiment::RunResult& run)
    : result(run),
      summary(run.summary),
      judgement(experiment::judge(run.summary)),
      document_(summary_document(run.summary)) {}

std::optional<double> JudgedRun::number(std::string_view path) const {
  return find_number(document_, path).value;
}

Clause JudgedRun::at(std::string_view path) const {
  const std::optional<double> value = number(path);
  if (!value) return {};
  if (figure_of(path).unit == FigureUnit::money)
    return say("{} tokens", at(path, format_result(path, *value / incentive::kUnitsPerToken)));
  Clause cell = number_cell(path, *value);
  cell.figures = at(path, cell.text).figures;
  return cell;
}

Clause JudgedRun::at(std::string_view path, std::string text) const {
  const std::optional<double> value = number(path);
  if (!value || !std::isfinite(*value)) return text;
  return figure_in_summary(path, *value, std::move(text));
}

Clause JudgedRun::labelled(const std::string& prefix, Paths paths, Paths unless_zero) const {
  std::vector<Clause> parts;
  for (const Paths* names : {&paths, &unless_zero})
    for (const std::string_view name : *names)
      if (const std::string path = prefix + std::string{name}; number(path) && (names == &paths || number(path) != 0.0))
        parts.push_back(say("{} {}", figure_of(path).label, at(path)));
  return join_clauses(parts, ", ");
}

ResultTable JudgedRun::list(std::string topic, const std::string& path,
                            std::initializer_list<std::pair<const char*, const char*>> columns) const {
  ResultTable table{.topic = std::move(topic)};
  const config::Value* found = &document_;
  for (const std::string& token : config::pointer_tokens("/" + path))
    if (found = found->find(token); found == nullptr) return table;
  const std::span shown = std::span{found->array()}.first(std::min(found->array().size(), kMostListed));
  if (shown.size() < found->array().size())
    table.caption = fmt::format("the first {} of {}; summary.json has all", shown.size(), found->array().size());
  for (const auto& column : columns)
    table.add_column(column.first, shown, [&](const config::Value& element) -> Clause {
      const std::string place = fmt::format("{}/{}/{}", path, &element - shown.data(), column.second);
      const config::Value* const text = element.find(column.second);
      if (find_figure(place) != nullptr || text == nullptr || !text->is_string()) return at(place);
      table.words.emplace_back(column.first);
      return text->string();
    });
  return table;
}

bool JudgedRun::is_about_pay() const {
  if (summary.consensus || summary.delegation) return true;
  return !has_model() && (summary.attack || !summary.splitting.empty() || summary.money.stakes_moved ||
                          summary.money.ledger.vesting > 0);
}

Findings findings_of(const experiment::RunResult& result, const std::string& real_time) {
  const JudgedRun run{result};
  const experiment::Summary& summary = result.summary;
  Findings findings{fmt::format("{}, seed {}{}", plural(summary.miners, "miner"), summary.seed,
                                summary.clock == "wall" ? ", in real time" : "")};
  study::TrialRecord record = record_of(result);
  // The table of a run counts these forgeries. Only a study warns of them, because they may spoil its answer.
  std::erase_if(record.notes, [](const experiment::RunNote& note) { return note.kind == "forging_leader"; });
  const RowRuns row{"", {&record}};
  // The warning of a run that has failed is its verdict.
  std::erase_if(record.notes, [](const experiment::RunNote& note) { return note.kind == "unusable_run"; });
  findings.add("outcome", FindingRank::answer, problem_sentence(summary, run.judgement));
  if (summary.rounds > 0) {
    const Clause key_figures = add_key_rows(run, row, findings);
    add_feature_rows(run, findings);
    add_pay_tables(run, findings);
    add_model_tables(run, findings);
    findings.answer_without_verdict(run.is_about_pay() ? "pay" : run.has_model() ? "model" : "time", key_figures);
    const bool time_matters = !(run.has_model() || run.is_about_pay()) || experiment::lost_share(summary) > 0;
    add_notes(findings, {&row, 1}, time_matters ? ResultSubject::time : ResultSubject::other);
  }
  add_captions_of_page(run, findings);
  findings.add(kRoundsTopic, FindingRank::line, rounds_row(run) += real_time);
  return findings;
}

}  // namespace stakemine::report
