// SPDX-License-Identifier: Apache-2.0
#include "stakemine/commands.hpp"
#include "stakemine/core/audience.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/prediction.hpp"
#include "stakemine/terminal.hpp"

#include "config/table_format.hpp"
#include "input/table/table_reader.hpp"
#include "report/store/free_names.hpp"

#include <filesystem>
#include <system_error>

#include <unistd.h>

namespace stakemine::tools {
namespace {

// Earlier predictions are not replaced either, because the user may have added to them.
void check_predictions_file(const std::filesystem::path& file) {
  std::error_code ignored;
  if (std::filesystem::exists(std::filesystem::symlink_status(file, ignored)))
    throw UserError(file.string() + ": exists already; predict replaces nothing, so name another --out");
  if (file.has_parent_path() && !std::filesystem::is_directory(file.parent_path(), ignored))
    throw UserError(file.string() + ": its folder does not exist; create it, or name another --out");
}

}  // namespace

int predict_command(const PredictArguments& arguments) {
  if (!arguments.out.empty()) check_predictions_file(arguments.out);
  const bool is_piped = arguments.file == "-" && !std::filesystem::exists(arguments.file);
  const learning::NewRows rows{.file = is_piped ? "/dev/stdin" : arguments.file,
                               .format = config::parse_table_format(arguments.format),
                               .date_order = report::parse_date_order(arguments.date_order)};
  const report::PredictionTable table =
      report::predict({.run = arguments.run, .rows = rows, .id = arguments.id, .threshold = arguments.threshold});
  Audience audience = Audience::of(rows.file);
  const std::filesystem::path run = arguments.run;
  audience.narrow_to(Audience::of(std::filesystem::is_directory(run) ? run / "model.json" : run));
  if (arguments.out.empty()) {
    audience.close_file(STDOUT_FILENO, "standard output");
    report::write_predictions_csv(data_output(), table);
  } else {
    check_predictions_file(arguments.out);  // The name may have been taken in the meantime.
    const auto content = [&](std::ostream& out) { report::write_predictions_csv(out, table); };
    report::write_keeping_earlier(arguments.out, content, print_note, audience);
  }
  for (const std::string& note : table.notes) print_note(arguments.file + ": " + note);
  return kDone;
}

}  // namespace stakemine::tools
