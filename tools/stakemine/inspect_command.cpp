// SPDX-License-Identifier: Apache-2.0
#include "stakemine/commands.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/config/json_writer.hpp"
#include "stakemine/config/table_reader.hpp"
#include "stakemine/learning/csv_proposal.hpp"
#include "stakemine/report/json_members.hpp"
#include "stakemine/report/wording.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

using learning::ColumnProfile;
using learning::CsvProfile;
using learning::CsvProposal;
using learning::FieldKind;

bool has_classes(const ColumnProfile& column) {
  return column.values.size() >= 2 && column.values.size() <= CsvProposal::kMostClasses;
}

std::string on_one_line(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char c) { return c < 0x20 || c == 0x7F; }, ' ');
  return text;
}

std::string values_text(const ColumnProfile& column) {
  constexpr std::size_t kShown = 4;
  if (column.kind == FieldKind::number && !has_classes(column) && !column.values.empty())
    return fmt::format("{} to {}", report::format_significant(column.least),
                       report::format_significant(column.greatest));
  if (column.has_many_values()) return fmt::format("more than {} different", ColumnProfile::kMostValues);
  if (column.kind == FieldKind::date) return report::plural(column.values.size(), "different date");
  std::vector<std::pair<std::uint64_t, std::string>> frequent;
  for (const auto& [text, count] : column.values) frequent.emplace_back(count, text);
  std::ranges::stable_sort(frequent, std::greater<>{}, &std::pair<std::uint64_t, std::string>::first);
  std::string text;
  for (std::size_t i = 0; i < std::min(kShown, frequent.size()); ++i)
    text += fmt::format("{}{} ({})", i == 0 ? "" : ", ", on_one_line(frequent[i].second),
                        report::format_count(frequent[i].first));
  return frequent.size() > kShown ? text + fmt::format(", … {} in all", frequent.size()) : text;
}

std::string use_of(std::size_t column, const CsvProposal& proposal) {
  if (column == proposal.label) return "predicted";
  if (column == proposal.holder) return "names the miner";
  return proposal.is_feature(column) ? "feature" : "ignored: " + proposal.reasons_to_ignore[column];
}

// Names what was guessed, and values that are probably not read as they were meant.
void print_doubts(const CsvProposal& proposal, const InspectArguments& arguments) {
  const std::vector<ColumnProfile>& columns = proposal.profile.columns;
  if (arguments.label.empty())
    fmt::print(stderr, "\nIt is a guess that \"{}\" is to be predicted; --label names another column.\n",
               on_one_line(columns[proposal.label].name));
  if (arguments.miners.empty() && proposal.holder)
    fmt::print(stderr, "It is a guess that \"{}\" says who holds a row; --miners names another column.\n",
               on_one_line(columns[*proposal.holder].name));
  for (const std::string& doubt : proposal.doubts) fmt::print(stderr, "Warning: {}.\n", on_one_line(doubt));
}

void print_columns(const CsvProposal& proposal, const InspectArguments& arguments) {
  const CsvProfile& profile = proposal.profile;
  const std::string& file = arguments.file;
  std::size_t width = 6;
  for (const ColumnProfile& column : profile.columns) width = std::max(width, column.name.size());
  fmt::print(stderr, "{}: {}, {}\n\n  {:<{}}  {:<6}  {:>8}  {:<29}  values\n", file,
             report::plural(profile.rows, "row"), report::plural(profile.columns.size(), "column"), "column", width,
             "type", "missing", "use");
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    std::string kind;
    for (const auto& [name, value] : enum_names(column.kind))
      if (value == column.kind) kind = name;
    fmt::print(stderr, "  {:<{}}  {:<6}  {:>8}  {:<29}  {}\n", column.name, width, kind,
               report::format_count(column.missing), use_of(i, proposal), values_text(column));
  }
  std::string missing;
  for (const std::string& text : profile.format.missing_texts)
    missing += fmt::format("{}\"{}\"", missing.empty() ? "" : ", ", on_one_line(text));
  if (!missing.empty()) fmt::print(stderr, "\nThese texts count as missing values: {}.\n", missing);
  print_doubts(proposal, arguments);
  fmt::print(stderr,
             "\n{}A config to start from follows; save it, for example as network.json, and run it with "
             "\"stakemine run network.json\".\n\n",
             !proposal.holder ? "No column says who holds the rows (--miners names one): 10 equal miners.\n" : "");
}

// The section "data" of the config, on one line.
std::string data_section(const CsvProposal& proposal, const InspectArguments& arguments,
                         const config::TableFormat& given) {
  const CsvProfile& profile = proposal.profile;
  std::vector<std::string> ignore, text_columns, date_columns;
  for (std::size_t i = 0; i < profile.columns.size(); ++i) {
    const ColumnProfile& column = profile.columns[i];
    if (!proposal.reasons_to_ignore[i].empty()) ignore.push_back(column.name);
    if (proposal.is_feature(i) && column.kind == FieldKind::text) text_columns.push_back(column.name);
    if (proposal.is_feature(i) && column.kind == FieldKind::date) date_columns.push_back(column.name);
  }
  std::ostringstream out;
  config::JsonTextWriter json{out, config::Layout::compact};
  report::JsonMembers members{json};
  const auto list = [&](std::string_view key, const std::vector<std::string>& names) {
    if (!names.empty()) members.texts(key, names);
  };
  const learning::FieldFormat& format = profile.format;
  json.begin_object();
  members.text("type", "csv");
  members.text("path", arguments.file);
  for (const auto& [name, separator] : enum_names(format.separator))
    if (separator == format.separator && separator != learning::Separator::comma) members.text("separator", name);
  if (!arguments.format.empty()) {
    json.key("format");
    config::TableFormat::description().write(&given, json);
  }
  members.text("label", profile.columns[proposal.label].name);
  list("ignore", ignore);
  list("text_columns", text_columns);
  list("date_columns", date_columns);
  for (const auto& [name, order] : enum_names(format.date_order))
    if (order == format.date_order && order != learning::DateOrder::year_first && !date_columns.empty())
      members.text("date_order", name);
  if (proposal.has_missing) {
    members.text("missing", "fill");
    list("missing_texts", format.missing_texts);
  }
  members.flag("standardize", true);
  json.end_object();
  return std::move(out).str();
}

std::string json_text(const std::string& text) {
  std::ostringstream out;
  config::JsonTextWriter json{out, config::Layout::compact};
  json.string(text);
  return std::move(out).str();
}

}  // namespace

int inspect_command(const InspectArguments& arguments) {
  const config::TableFormat format = config::parse_table_format(arguments.format);
  const CsvProposal proposal = learning::propose_learning(
      {.file = arguments.file, .label = arguments.label, .holder = arguments.miners, .format = format});
  print_columns(proposal, arguments);
  const std::string placement = proposal.holder
                                    ? fmt::format("{{\"type\": \"column\", \"column\": {}}}",
                                                  json_text(proposal.profile.columns[*proposal.holder].name))
                                    : "\"iid\"";
  fmt::print("{{\n  \"seed\": 1,\n  \"rounds\": 100,\n  \"task\": {{\n    \"type\": \"learning\",\n    \"data\": {},\n",
             data_section(proposal, arguments, format));
  fmt::print("    \"placement\": {},\n    \"model\": \"{}\",\n    \"training\": \"federated_averaging\"\n  }},\n",
             placement, proposal.predicts_number ? "linear_regression" : "softmax_regression");
  fmt::print("  \"miners\": [{{\"name\": \"miners\", \"count\": {}}}]\n}}\n", proposal.miners);
  return kDone;
}

}  // namespace stakemine::tools
