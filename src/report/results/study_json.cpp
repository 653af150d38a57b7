// SPDX-License-Identifier: Apache-2.0
#include "report/results/study_json.hpp"

#include "config/json_file.hpp"
#include "input/json/json.hpp"
#include "input/json/own_json.hpp"
#include "input/table/csv.hpp"
#include "report/results/conclusions.hpp"
#include "report/store/advice.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/formula_text.hpp"
#include "report/store/stored_summary.hpp"

#include <cmath>

namespace stakemine::report {
namespace {

using config::Value;

Value cell_as_json(std::string_view column, std::string_view cell) {
  if (cell.empty()) return {};
  double number = 0;
  const bool is_number = column != "digest" && config::parse_number(cell, number) && std::isfinite(number);
  return is_number ? Value{number} : Value{std::string{text_of_cell(cell)}};
}

// Returns an object for each row of a table that stakemine has written.
Value rows_as_json(std::string table) {
  config::CsvReader reader{std::make_shared<const ByteSource>("the table", std::move(table)), ','};
  Value::Array rows;
  if (!reader.next_of_any_length()) return rows;
  reader.set_header({reader.row().begin(), reader.row().end()});
  while (reader.next()) {
    Value& row = rows.emplace_back(Value::make_object());
    for (std::size_t i = 0; i < reader.header().size(); ++i)
      row.set(std::string{text_of_cell(reader.header()[i])}, cell_as_json(reader.header()[i], reader.row()[i]));
  }
  return rows;
}

}  // namespace

void write_study_json(std::ostream& out, const std::filesystem::path& folder) {
  const std::filesystem::path page = folder / "report.html";
  const Value data = config::parse_own_json(data_of_page(text_of(page)), page.string());
  const Value json = Value::make_object({{"answer", *data.find("answer")},
                                         {"summary", rows_as_json(text_of(folder / "summary.csv"))},
                                         {"advice", config::parse_json_file(folder / kAdviceName)},
                                         {"findings", config::parse_json_file(folder / kFindingsName)}});
  out << config::to_json(json, config::Layout::indented) << '\n';
}

void write_runs_json(std::ostream& out, const std::string& table) {
  out << config::to_json(Value::make_object({{"runs", rows_as_json(table)}}), config::Layout::indented) << '\n';
}

}  // namespace stakemine::report
