// SPDX-License-Identifier: Apache-2.0
#include "report/store/joining_columns.hpp"

#include "stakemine/config/csv.hpp"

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

void add_joining_figures(FigureTable& table) {
  using enum FigureUnit;
  using enum Better;
  table.add("compare/",
            {
                {"compared", "compared miners", count, neither, "Miners whose gain from joining is known."},
                {"better", "miners that gain", count, higher, "Those whose gain is above 0."},
                {"worse", "miners that lose", count, lower, "Those whose gain is below 0."},
                {"clearly_better", "miners that clearly gain", count, higher, "Those whose whole interval is above 0."},
                {"clearly_worse", "miners that clearly lose", count, lower, "Those whose whole interval is below 0."},
                {"diverged", "miners that diverge alone", count, neither, "They have no gain, and are not compared."},
            });
  table.add("compare/all/",
            {
                {"rows", "pooled rows", count, neither, "Training rows."},
                {"test_rows", "compared rows", count, neither, "Test rows on which all three models are tested."},
                {"events", "events", count, neither, "Those of the positive class."},
                {"alone", "measure alone", number, neither,
                 "`compare/measure` if each miner uses a model of its own. For AUC, together minus the gain."},
                {"together", "measure together", number, neither, "The same for the model of the run."},
                {"pooled", "measure pooled", number, neither, "The same for one model of all rows."},
                {"joining/value", "gain from joining", signed_number, higher, "By how much together beats alone."},
                {"joining/low", "least gain from joining", signed_number, higher, "Of its paired 95 % interval."},
                {"joining/high", "most gain from joining", signed_number, higher, "Of the same interval."},
                {"pooling/value", "gain from pooling", signed_number, lower, "By how much pooled beats together."},
                {"pooling/low", "least gain from pooling", signed_number, lower, "Of its paired 95 % interval."},
                {"pooling/high", "most gain from pooling", signed_number, lower, "Of the same interval."},
            });
  table.repeat("compare/miners/*/", {.from = "compare/all/", .whose = "of a miner", .remark = "on its rows"},
               {"rows", "test_rows", "events", "alone", "together", "pooled", "joining/value", "joining/low",
                "joining/high", "pooling/value", "pooling/low", "pooling/high"});
  table.add(
      "miners.csv/",
      {
          {"test_accuracy_alone", "accuracy alone", share, higher, "Of a model that only this miner trains."},
          {"test_rmse_alone", "error alone", number, lower, "Of the same model."},
          {"test_loss_alone", "test loss alone", number, lower, "Of the same model."},
          {"test_auc_alone", "AUC alone", score, higher, "Of the same model."},
          {"test_accuracy_pooled", "accuracy pooled", share, higher, "Of one model of all rows, on its test rows."},
          {"test_rmse_pooled", "error pooled", number, lower, "Of the same model."},
          {"test_loss_pooled", "test loss pooled", number, lower, "Of the same model."},
          {"test_auc_pooled", "AUC pooled", score, higher, "Of the same model."},
          {"test_events", "events", count, neither, "Its test rows of the positive class."},
          {"gain", "gain from joining", signed_number, higher, "By how much together beats alone."},
          {"gain_low", "least gain from joining", signed_number, higher, "Of its paired 95 % interval."},
          {"gain_high", "most gain from joining", signed_number, higher, "Of the same interval."},
      });
}

}  // namespace stakemine::report
