// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/prediction.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/stored_run.hpp"

#include "engine/workers.hpp"
#include "report/store/csv_writer.hpp"
#include "report/store/other_folders.hpp"
#include "report/store/unfinished_run.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// If the run has written a model that is now missing, its reader says so.
void refuse_result_without_model(const std::filesystem::path& folder) {
  if (!std::filesystem::is_directory(folder) || path_exists(folder / "model.json")) return;
  refuse_other_result(folder);
  if (is_run_directory(folder) &&
      std::ranges::count(read_manifest(folder / "manifest.json").files, "model.json", &NamedHash::name) == 0)
    throw UserError(fmt::format(
        R"({}: this run has stored no model; expected a run of the task "learning" on a CSV file)", folder.string()));
}

}  // namespace

PredictionTable predict(const PredictOptions& options) {
  const std::string& file = options.rows.file;
  if (std::error_code ignored; !options.id.empty() && std::filesystem::is_fifo(file, ignored))
    throw UserError(fmt::format("{}: is a pipe, but --id reads the rows twice; save them in a file", file));
  const std::filesystem::path run = options.run;
  refuse_unfinished_run(run);
  refuse_result_without_model(run);
  learning::TrainedModel trained =
      learning::read_trained_model(std::filesystem::is_directory(run) ? run / "model.json" : run);
  try {
    trained.threshold = learning::decision_rule(trained, options.threshold).threshold;
  } catch (const UserError& error) {
    throw UserError(fmt::format("--threshold: {}", error.what()));
  }
  learning::Predictions predictions = learning::predict_rows(trained, options.rows, engine::block_runner(0));
  PredictionTable table{.trained = std::move(trained), .predictions = std::move(predictions), .id_column = options.id};
  if (!options.id.empty()) table.ids = learning::texts_of_column(table.trained, options.rows, options.id);
  table.notes = table.predictions.warnings;
  const auto missing = static_cast<std::uint64_t>(std::ranges::count(table.predictions.has_values, false));
  if (missing > 0) table.notes.push_back(plural(missing, "row") + " without a prediction, because a value is missing");
  return table;
}

void write_predictions_csv(std::ostream& out, const PredictionTable& table) {
  const std::vector<std::string>& classes = table.trained.classes;
  const learning::DecisionRule rule = learning::decision_rule(table.trained);
  CsvWriter csv{out};
  csv.cell("row");
  if (!table.id_column.empty()) csv.cell(table.id_column);
  csv.cell("prediction");
  const char* const output = table.trained.model.make()->predicts_probabilities() ? "probability" : "score";
  for (const std::string& name : classes) csv.cell(fmt::format("{}_{}", output, name));
  csv.end_row();
  for (std::size_t row = 0; row < table.predictions.outputs.rows; ++row) {
    const auto outputs = table.predictions.outputs.row(row);
    csv.cell(row + 1);
    if (!table.id_column.empty()) csv.cell(table.ids.at(row));
    if (!table.predictions.has_values[row]) {
      for (std::size_t cell = 0; cell <= classes.size(); ++cell) csv.cell("");
    } else if (classes.empty()) {
      csv.cell(outputs[0]);
    } else {
      csv.cell(classes[rule.class_of(outputs)]);
      for (const double number : outputs) csv.cell(number);
    }
    csv.end_row();
  }
}

std::optional<learning::DateOrder> parse_date_order(const std::string& name) {
  if (name.empty()) return std::nullopt;
  for (const auto& [known, order] : enum_names(learning::DateOrder{}))
    if (known == name) return order;
  throw UserError(
      fmt::format("--date-order: \"{}\" is not legal; expected year_first, day_first or month_first", name));
}

}  // namespace stakemine::report
