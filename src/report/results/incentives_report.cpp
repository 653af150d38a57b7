// SPDX-License-Identifier: Apache-2.0
#include "report/results/incentives_report.hpp"

#include "stakemine/input/json_writer.hpp"

#include "config/value_like.hpp"
#include "game/play.hpp"
#include "report/answer/findings_of.hpp"
#include "report/page_data/incentives_json.hpp"
#include "report/results/conclusions.hpp"
#include "report/store/advice.hpp"
#include "report/store/csv_writer.hpp"
#include "report/text/incentives_words.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::report {
namespace {

using game::GainRow;
using game::StrategyReport;

std::string parameters_text(const StrategyReport& strategy) {
  std::string text;
  for (const auto& [pointer, value] : strategy.parameters)
    text += (text.empty() ? "" : "; ") + pointer + " = " + config::label_of(value);
  return text;
}

void gain_cells(CsvWriter& csv, const statistics::PairedGain& gain, std::uint64_t pairs) {
  csv.cell(pairs);
  csv.cell(gain.gain);
  csv.cell(gain.interval.low);
  csv.cell(gain.interval.high);
  csv.cell(name_of(gain.verdict));
}

config::Value gain_value(const GainRow& row) {
  return config::Value::make_object({{"group", row.group},
                                     {"strategy", row.strategy.text()},
                                     {"gain", row.gain.gain},
                                     {"low", row.gain.interval.low},
                                     {"high", row.gain.interval.high}});
}

config::Value names_value(const std::vector<game::DeviationName>& names) {
  config::Value::Array values;
  for (const auto& [group, name] : names)
    values.push_back(config::Value::make_object({{"group", group}, {"name", name}}));
  return values;
}

// The largest gain among the deviations that a repair stops.
const GainRow& largest_stopped(const game::RepairReport& repair, const game::Report& report) {
  return *std::ranges::max_element(report.deviations, {}, [&](const GainRow& row) {
    const game::DeviationName name{row.group, row.strategy.name};
    return std::pair{repair.against.empty() || std::ranges::count(repair.against, name) > 0, row.gain.gain};
  });
}

}  // namespace

void write_incentives_advice(const StudyDirectory& directory, const game::Report& report,
                             const experiment::ExperimentConfig& config, Manifest& manifest) {
  const std::string base = advice_base_name(config.miner_count());
  std::vector<Advice> advice;
  for (const game::RepairReport* repair : advised_repairs(report)) {
    advice.push_back({.base = base,
                      .set = repair->changes(),
                      .metric = repair->price->metric,
                      .before = repair->price->before,
                      .after = repair->price->after,
                      .details = {{"largest_gain_before", gain_value(largest_stopped(*repair, report))}}});
    if (repair->largest_gain)
      advice.back().details.push_back({"largest_gain_after", gain_value(*repair->largest_gain)});
    if (repair->undecided) advice.back().details.push_back({"undecided", config::Value{repair->undecided->text()}});
    if (repair->long_run) advice.back().details.push_back({"long_run_gain", gain_value(repair->long_run->row)});
    // The metric is that of one run, in which few checks may be drawn.
    if (const double mean = repair->costs_after.extra_work; mean > 0)
      advice.back().details.push_back({"mean_extra_work_after", config::Value{mean}});
    if (!repair->coalitions.empty())
      advice.back().details.push_back(
          {"coalition_gains", config::Value{smallest_coalition(repair->coalitions) != nullptr}});
    if (repair->against.empty()) continue;
    advice.back().details.push_back({"stops", names_value(repair->against)});
    advice.back().details.push_back({"not_for", names_value(not_stopped_by(*repair, report))});
  }
  const StudyFiles files{directory, manifest};
  if (advice.empty()) {
    directory.remove(base);
  } else {
    files.write(base, [&](std::ostream& out) { out << experiment::resolved_text(game::played_config(config)); });
  }
  files.write(kAdviceName, write_advice_json, advice);
}

void write_deviations_csv(std::ostream& out, const game::Report& report) {
  CsvWriter csv{out};
  csv.header({"group", "name", "parameters", "member", "pairs", "gain", "low", "high", "verdict", "network", "step",
              "share_of"});
  for (const GainRow& row : report.tried) {
    csv.cell(row.group);
    csv.cell(row.strategy.name);
    csv.cell(parameters_text(row.strategy));
    csv.cell(row.member);
    gain_cells(csv, row.gain, row.pairs);
    csv.cell(row.network);
    csv.cell(std::string_view{row.is_certified ? "certification" : "search"});
    csv.cell(std::string_view{row.is_of_mean_pay ? "mean_pay" : "pay"});
    csv.end_row();
  }
}

void write_pairs_csv(std::ostream& out, const game::Report& report) {
  CsvWriter csv{out};
  csv.header({"network", "seed", "group", "name", "parameters", "member", "members", "weight", "stake", "honest",
              "deviating", "pay", "mean_pay", "deviating_pay"});
  for (const game::PairRow& row : report.pairs) {
    csv.cell(row.network);
    csv.cell(row.seed);
    csv.cell(row.group);
    csv.cell(row.strategy.name);
    csv.cell(parameters_text(row.strategy));
    csv.cell(row.member);
    csv.cell(row.members);
    csv.cell(row.weight);
    csv.cell(row.stake);
    csv.cell(row.honest);
    csv.cell(row.deviating);
    csv.cell(row.pay);
    csv.cell(row.mean_pay);
    csv.cell(row.deviating_pay);
    csv.end_row();
  }
}

void write_coalitions_csv(std::ostream& out, const game::Report& report) {
  CsvWriter csv{out};
  csv.header({"group", "name", "order", "members", "stake_share", "pairs", "gain", "low", "high", "verdict"});
  for (const game::CoalitionReport& coalition : report.coalitions)
    for (const game::CoalitionTest& test : coalition.tests) {
      csv.cell(coalition.group);
      csv.cell(coalition.strategy.name);
      csv.cell(coalition.order);
      csv.cell(test.members);
      csv.cell(test.stake_share);
      gain_cells(csv, test.gain, test.pairs);
      csv.end_row();
    }
}

void write_path_csv(std::ostream& out, const game::Report& report) {
  CsvWriter csv{out};
  csv.header({"state", "group", "name", "parameters", "test_accuracy", "score", "member"});
  if (!report.dynamics) return;
  for (std::size_t step = 0; step < report.dynamics->path.size(); ++step) {
    const game::State& state = report.dynamics->path[step];
    const auto write_row = [&](const std::string& group, const StrategyReport& strategy, const std::string& member) {
      csv.cell(step);
      csv.cell(group);
      csv.cell(strategy.name);
      csv.cell(parameters_text(strategy));
      csv.cell(state.test_accuracy);
      csv.cell(state.score);
      csv.cell(member);
      csv.end_row();
    };
    for (const auto& [group, strategy] : state.strategies) write_row(group, strategy, "");
    for (const game::MemberStrategy& single : state.members)
      write_row(single.group, single.strategy, std::to_string(single.member));
  }
}

void write_repairs_csv(std::ostream& out, const game::Report& report) {
  CsvWriter csv{out};
  csv.header(
      {"pointer", "present", "low", "high", "extra_work_before", "extra_work_after", "profit_before", "profit_after"});
  for (const game::RepairReport& repair : report.repairs) {
    csv.cell(repair.pointer);
    csv.cell(config::label_of(repair.present));
    csv.cell(config::label_of(repair.low));
    csv.cell(repair.high ? config::label_of(*repair.high) : std::string{});
    for (const double cost : {repair.costs_before.extra_work, repair.costs_after.extra_work, repair.costs_before.profit,
                              repair.costs_after.profit})
      csv.cell(repair.high ? std::optional{cost} : std::nullopt);
    csv.end_row();
  }
}

void write_incentives_json(std::ostream& out, const game::Report& report) {
  config::JsonTextWriter json{out, config::Layout::indented};
  json.begin_object();
  write_incentives_members(json, report);
  json.end_object();
  out << '\n';
}

void write_incentives_files(const StudyDirectory& directory, const game::Report& report,
                            std::string_view resolved_config, const Manifest& manifest) {
  Manifest whole = manifest;
  whole.digest = report.digest;
  const StudyFiles files{directory, whole};
  files.write("config.json", [&](std::ostream& out) { out << resolved_config; });
  files.write("summary.json", write_incentives_json, report);
  files.write(kFindingsName, [&](std::ostream& out) { findings_of(report).write_file(out); });
  files.write("deviations.csv", write_deviations_csv, report);
  files.write("pairs.csv", write_pairs_csv, report);
  files.write("coalitions.csv", write_coalitions_csv, report);
  files.write("path.csv", write_path_csv, report);
  files.write("repairs.csv", write_repairs_csv, report);
  files.conclude([&](std::ostream& out) { render_incentives_page(out, report, resolved_config, whole); });
}

}  // namespace stakemine::report
