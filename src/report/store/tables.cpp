// SPDX-License-Identifier: Apache-2.0
#include "report/store/tables.hpp"

#include "stakemine/core/assert.hpp"

#include "report/store/csv_writer.hpp"
#include "report/store/optional_miner_columns.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace stakemine::report {
namespace {

using experiment::MinerTable;
using experiment::RoundRecord;

experiment::RoundSource source_of(std::span<const RoundRecord> rounds) {
  return [rounds](const auto& see) { std::ranges::for_each(rounds, see); };
}

// \param own is empty, or has some of the rounds, ascending, in its first column.
void write_rounds(std::ostream& out, const experiment::RoundSource& rounds, const protocol::ResultTable& own) {
  protocol::RoundTotals totals;
  rounds([&](const RoundRecord& round) { totals.add(round.metrics); });
  const std::vector<bool> shown = totals.shown();
  CsvWriter csv{out};
  csv.cell("round");
  std::vector<std::size_t> metric_of_column;
  for (std::size_t i = 0; i < shown.size(); ++i) {
    if (!shown[i]) continue;
    csv.cell(protocol::round_metrics()[i].name);
    metric_of_column.push_back(i);
  }
  for (std::size_t column = 1; column < own.columns.size(); ++column) csv.cell(own.columns[column]);
  csv.header({"digest"});
  std::size_t row = 0;
  rounds([&](const RoundRecord& round) {
    csv.cell(round.round);
    for (const std::size_t metric : metric_of_column) csv.cell(round.metrics.at(metric));
    const auto number = static_cast<double>(round.round);
    while (row < own.rows.rows && own.rows.row(row).front() < number) ++row;
    const bool has_row = row < own.rows.rows && own.rows.row(row).front() == number;
    for (std::size_t column = 1; column < own.columns.size(); ++column)
      has_row ? csv.cell(own.rows.row(row)[column]) : csv.cell("");
    csv.cell(round.digest);
    csv.end_row();
  });
}

}  // namespace

void write_rounds_csv(std::ostream& out, std::span<const RoundRecord> rounds) {
  write_rounds(out, source_of(rounds), {});
}

void write_rounds_csv(std::ostream& out, const experiment::RoundSource& rounds) {
  write_rounds(out, rounds, {});
}

void write_rounds_csv(std::ostream& out, const experiment::RunResult& result) {
  const protocol::ResultTable none;
  const bool has_rounds =
      !result.results.columns.empty() && result.results.columns.front() == "round" && !result.results.rows.data.empty();
  write_rounds(out, result.all_rounds ? result.all_rounds : source_of(result.rounds),
               has_rounds ? result.results : none);
}

std::vector<MinerColumn> miner_columns(const MinerTable& miners) {
  const bool is_lazy = !std::ranges::equal(miners.shards, miners.shards_done, [](std::uint64_t assigned, double done) {
    return static_cast<double>(assigned) == done;
  });
  std::vector<MinerColumn> columns{{"stake", miners.stake},         {"speed_flops", miners.speed_flops},
                                   {"latency_s", miners.latency_s}, {"bandwidth_bps", miners.bandwidth_bps},
                                   {"shards", miners.shards},       {"quota", miners.quota},
                                   {"results", miners.results},     {"compute_s", miners.compute_s},
                                   {"reward", miners.reward}};
  if (is_lazy) columns.push_back({"shards_done", miners.shards_done});
  for_each_optional_column(miners, [&](const char* name, const auto& values) {
    if (!values.empty()) columns.push_back({name, values});
  });
  return columns;
}

void write_validators_csv(std::ostream& out, std::span<const experiment::ValidatorRow> validators) {
  CsvWriter csv{out};
  const bool is_named = std::ranges::any_of(validators, [](const auto& row) { return !row.name.empty(); });
  const bool is_placed = !validators.empty() && !validators.front().place.empty();
  for (const char* column : {"validator", "group", "behavior", "stake", "reward"}) csv.cell(column);
  if (is_named) csv.cell("name");
  if (is_placed) csv.cell("place");
  csv.end_row();
  for (std::size_t index = 0; index < validators.size(); ++index) {
    csv.cell(index);
    csv.cell(validators[index].group);
    csv.cell(validators[index].behavior);
    csv.cell(validators[index].stake);
    csv.cell(validators[index].reward);
    if (is_named) csv.cell(validators[index].name);
    if (is_placed) csv.cell(validators[index].place);
    csv.end_row();
  }
}

void write_baselines_csv(std::ostream& out, const experiment::AttackReport& attack) {
  CsvWriter csv{out};
  csv.header({"baseline", "round", "train_loss", "test_accuracy"});
  for (std::size_t i = 1; i < attack.baselines.size(); ++i) {
    const experiment::Baseline& baseline = attack.baselines[i];
    const auto entry = [](const std::vector<double>& by_round, std::size_t round) {
      return round < by_round.size() ? std::optional{by_round[round]} : std::nullopt;
    };
    for (std::size_t round = 0; round < baseline.rounds.size(); ++round) {
      csv.cell(baseline.name);
      csv.cell(baseline.rounds[round]);
      csv.cell(entry(baseline.loss_by_round, round));
      csv.cell(entry(baseline.accuracy_by_round, round));
      csv.end_row();
    }
  }
}

void write_results_csv(std::ostream& out, const protocol::ResultTable& results) {
  STAKEMINE_ASSERT(results.rows.columns == results.columns.size(), "every column has a name");
  CsvWriter csv{out};
  for (const std::string& column : results.columns) csv.cell(column);
  csv.end_row();
  for (std::size_t row = 0; row < results.rows.rows; ++row) {
    for (const double number : results.rows.row(row)) csv.cell(number);
    csv.end_row();
  }
}

}  // namespace stakemine::report
