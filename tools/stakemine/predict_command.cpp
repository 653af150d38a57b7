// SPDX-License-Identifier: Apache-2.0
#include "stakemine/commands.hpp"
#include "stakemine/config/table_reader.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/engine/workers.hpp"
#include "stakemine/learning/new_rows.hpp"
#include "stakemine/report/csv_writer.hpp"
#include "stakemine/report/output_file.hpp"
#include "stakemine/report/wording.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <optional>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

void write_predictions(std::ostream& out, const learning::TrainedModel& trained,
                       const learning::Predictions& predictions, const std::string& id_column,
                       const std::vector<std::string>& ids) {
  report::CsvWriter csv{out};
  csv.cell("row");
  if (!id_column.empty()) csv.cell(id_column);
  csv.cell("prediction");
  const char* const output = trained.model.make()->predicts_probabilities() ? "probability" : "score";
  for (const std::string& name : trained.classes) csv.cell(fmt::format("{}_{}", output, name));
  csv.end_row();
  for (std::size_t row = 0; row < predictions.outputs.rows; ++row) {
    const auto outputs = predictions.outputs.row(row);
    csv.cell(row + 1);
    if (!id_column.empty()) csv.cell(ids.at(row));
    if (!predictions.has_values[row]) {
      for (std::size_t cell = 0; cell <= trained.classes.size(); ++cell) csv.cell("");
    } else if (trained.classes.empty()) {
      csv.cell(outputs[0]);
    } else {
      csv.cell(trained.classes[static_cast<std::size_t>(std::ranges::max_element(outputs) - outputs.begin())]);
      for (const double number : outputs) csv.cell(number);
    }
    csv.end_row();
  }
}

std::optional<learning::DateOrder> date_order_named(const std::string& name) {
  if (name.empty()) return std::nullopt;
  for (const auto& [known, order] : enum_names(learning::DateOrder{}))
    if (known == name) return order;
  throw UserError(
      fmt::format("--date-order: \"{}\" is not legal; expected year_first, day_first or month_first", name));
}

}  // namespace

int predict_command(const PredictArguments& arguments) {
  if (std::error_code ignored; !arguments.id.empty() && std::filesystem::is_fifo(arguments.file, ignored))
    throw UserError(fmt::format("{}: is a pipe, but --id reads the rows twice; save them in a file", arguments.file));
  const std::filesystem::path run = arguments.run;
  const learning::TrainedModel trained =
      learning::read_trained_model(std::filesystem::is_directory(run) ? run / "model.json" : run);
  const learning::NewRows rows{.file = arguments.file,
                               .format = config::parse_table_format(arguments.format),
                               .date_order = date_order_named(arguments.date_order)};
  const learning::Predictions predictions = learning::predict_rows(trained, rows, engine::block_runner(0));
  std::vector<std::string> ids;
  if (!arguments.id.empty()) ids = learning::texts_of_column(trained, rows, arguments.id);
  if (arguments.out.empty()) {
    write_predictions(std::cout, trained, predictions, arguments.id, ids);
  } else {
    report::OutputFile file{arguments.out};
    write_predictions(file, trained, predictions, arguments.id, ids);
    file.finish();
  }
  for (const std::string& warning : predictions.warnings) fmt::print(stderr, "{}: {}\n", arguments.file, warning);
  if (const auto missing = static_cast<std::uint64_t>(std::ranges::count(predictions.has_values, false)); missing > 0)
    fmt::print(stderr, "{}: {} without a prediction, because a value is missing\n", arguments.file,
               report::plural(missing, "row"));
  return kDone;
}

}  // namespace stakemine::tools
