// SPDX-License-Identifier: Apache-2.0
#include "report/store/joining_columns.hpp"

#include "input/table/csv.hpp"

#include <cmath>
#include <cstddef>
#include <optional>
#include <string>

namespace stakemine::report {

void write_joining_header(CsvWriter& csv) {
  for (const char* model : {"_alone", "_pooled"})
    for (const char* figure : {"test_accuracy", "test_rmse", "test_loss", "test_auc"})
      csv.cell(std::string{figure} + model);
  for (const char* column : {"test_events", "gain", "gain_low", "gain_high"}) csv.cell(column);
}

void write_joining_cells(CsvWriter& csv, const experiment::MinerJoining& miner) {
  for (const experiment::TestScores& scores : {miner.alone, miner.pooled})
    for (const std::optional<double>& figure : {scores.accuracy, scores.rmse, scores.loss, scores.auc})
      csv.cell(figure);
  const experiment::ModelGain& gain = miner.figures.joining;
  for (const std::optional<double>& figure : {miner.figures.events, gain.value, gain.low, gain.high}) csv.cell(figure);
}

void read_joining_columns(const std::filesystem::path& file, experiment::RunResult& result) {
  if (!result.summary.joining) return;
  config::CsvReader reader{file};
  const std::string name = "test_" + result.summary.joining->measure;
  const std::size_t rows = reader.column_index("rows");
  const std::size_t alone = reader.column_index(name + "_alone");
  const std::size_t together = reader.column_index(name);
  const std::size_t pooled = reader.column_index(name + "_pooled");
  const auto number = [&](std::size_t column) -> std::optional<double> {
    double value = 0;
    if (reader.row()[column].empty()) return std::nullopt;
    if (!config::parse_number(reader.row()[column], value)) throw reader.error(column, "expected a number");
    return std::isfinite(value) ? std::optional{value} : std::nullopt;
  };
  while (reader.next()) {
    const double held = number(rows).value_or(-1);
    if (held < 0 || held > 0x1p32) throw reader.error(rows, "expected a number of rows");
    result.miners.joining.push_back({.figures = {.rows = static_cast<std::uint64_t>(held),
                                                 .alone = number(alone),
                                                 .together = number(together),
                                                 .pooled = number(pooled)}});
  }
}

}  // namespace stakemine::report
