// SPDX-License-Identifier: Apache-2.0
#include "stakemine/commands.hpp"
#include "stakemine/config/table_reader.hpp"
#include "stakemine/report/output_file.hpp"
#include "stakemine/report/prediction.hpp"
#include "stakemine/terminal.hpp"

namespace stakemine::tools {

int predict_command(const PredictArguments& arguments) {
  const learning::NewRows rows{.file = arguments.file,
                               .format = config::parse_table_format(arguments.format),
                               .date_order = report::parse_date_order(arguments.date_order)};
  const report::PredictionTable table =
      report::predict({.run = arguments.run, .rows = rows, .id = arguments.id, .threshold = arguments.threshold});
  if (arguments.out.empty()) {
    report::write_predictions_csv(data_output(), table);
  } else {
    report::OutputFile file{arguments.out};
    report::write_predictions_csv(file, table);
    file.finish();
  }
  for (const std::string& note : table.notes) print_note(arguments.file + ": " + note);
  return kDone;
}

}  // namespace stakemine::tools
