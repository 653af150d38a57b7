// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/csv_source.hpp"

#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"
#include "core/platform/free_memory.hpp"
#include "learning/data/column_doubts.hpp"
#include "learning/data/csv_tables.hpp"
#include "learning/data/far_numbers.hpp"
#include "learning/data/row_groups.hpp"
#include "learning/data/text_classes.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <optional>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::learning {

using config::TableReader;

TableReader open_table(const CsvSource::Options& options, config::TextRequest request) {
  request.format = table_format(options, options.format.value_or(config::TableFormat{}));
  request.column = options.label;
  return TableReader{options.path.path, {.text = std::move(request)}};
}

CsvColumns find_columns(const TableReader& reader, const CsvSource::Options& options,
                        const std::string& placement_column) {
  CsvColumns columns;
  columns.label = reader.column_index(options.label);
  if (options.split_column) columns.split = reader.column_index(*options.split_column);
  if (!placement_column.empty()) columns.placement = reader.column_index(placement_column);
  if (options.group_column) columns.group = reader.column_index(*options.group_column);
  std::set<std::size_t> taken{columns.label, columns.split, columns.placement, columns.group};
  for (const std::string& name : options.ignore) taken.insert(reader.column_index(name));
  std::vector<FieldKind> kinds(reader.header().size(), FieldKind::number);
  for (const std::string& name : options.text_columns) kinds[reader.column_index(name)] = FieldKind::text;
  for (const std::string& name : options.date_columns) kinds[reader.column_index(name)] = FieldKind::date;
  for (std::size_t column = 0; column < kinds.size(); ++column)
    if (!taken.contains(column) && !reader.is_empty_column(column)) columns.features.push_back({column, kinds[column]});
  if (columns.features.empty()) throw UserError(fmt::format("{}:1: no column is left for features", options.path.path));
  return columns;
}

void check_csv_columns(const CsvSource::Options& options, std::string_view path_key,
                       const config::ReportError& report_error) {
  std::error_code failure;
  if (!std::filesystem::is_regular_file(options.path.path, failure)) return;  // a pipe is read only once
  std::optional<TableReader> reader;
  try {
    reader.emplace(open_table(options, {.extent = config::TextRequest::Extent::head}));
  } catch (const UserError& error) {
    return report_error(path_key, error.lines().front());
  }
  constexpr int kMostErrors = 50;  // Each suggestion searches all names, and no more errors are shown.
  int errors = 0;
  ColumnSearch search{*reader};
  const auto check = [&](std::string_view field, const std::string& column) {
    try {
      if (errors < kMostErrors) (void)search.index_of(column);
    } catch (const UserError& error) {
      ++errors;
      report_error(field, error.lines().front());
    }
  };
  check("label", options.label);
  if (options.split_column) check("split_column", *options.split_column);
  if (options.group_column) check("group_column", *options.group_column);
  for (const std::string& name : options.ignore) check("ignore", name);
  for (const std::string& name : options.text_columns) check("text_columns", name);
  for (const std::string& name : options.date_columns) check("date_columns", name);
  if (options.missing_in_columns)
    for (const MissingInColumn& entry : *options.missing_in_columns) check("missing_in_columns", entry.column);
}

void check_csv_options(const CsvSource::Options& options, const config::ReportError& report_error) {
  const std::set<std::string_view> text_columns(options.text_columns.begin(), options.text_columns.end());
  for (const std::string& name : options.date_columns)
    if (text_columns.contains(name))
      report_error("date_columns", fmt::format("\"{}\" is also in text_columns; remove it from one of the two", name));
  for (const ColumnCategories& entry : options.categories.value_or(std::vector<ColumnCategories>{})) {
    if (!text_columns.contains(entry.column))
      report_error("categories", fmt::format("\"{}\" is not in text_columns; add it there", entry.column));
    if (entry.texts.empty())
      report_error("categories",
                   fmt::format(R"("{}" has no texts; list some, or add the column to "ignore")", entry.column));
  }
  if (options.missing == MissingValues::refuse) {
    constexpr std::string_view kNoEffect = R"(has no effect without "missing"; set it to "drop_row" or "fill")";
    if (!options.missing_texts.empty()) report_error("missing_texts", kNoEffect);
    if (options.missing_in_columns && !options.missing_in_columns->empty())
      report_error("missing_in_columns", kNoEffect);
  }
  if (options.group_column == options.label)
    report_error("group_column", "is the label; expected the column that names the patient of a row");
  if (!options.split_column) return;
  constexpr std::string_view kWhy = "has no effect with split_column, which marks the test rows; remove one of the two";
  if (options.test_share) report_error("test_share", kWhy);
  if (options.split_random_state) report_error("split_random_state", kWhy);
  if (options.stratify) report_error("stratify", kWhy);
}

namespace {

/// Size of a file, estimated from its size in bytes and its first records; all 0 for a pipe, which can be read only
/// once.
struct Extent {
  double rows = 0.0;
  std::size_t columns = 0;
  std::size_t classes = 0;
};

Extent estimated_extent(const CsvSource::Options& options) {
  constexpr int kSampledRows = 200;
  const std::filesystem::path path = options.path.path;
  std::error_code failure;
  if (!std::filesystem::is_regular_file(path, failure)) return {};
  TableReader reader = open_table(options, {.extent = config::TextRequest::Extent::head});
  const std::uint64_t bytes = reader.whole_bytes();
  const std::size_t label_column = reader.column_index(options.label);
  std::set<std::string, std::less<>> labels;
  std::set<std::pair<std::size_t, std::string>> texts;  // with their column
  std::vector<std::size_t> text_columns;
  for (const std::string& name : options.text_columns) text_columns.push_back(reader.column_index(name));
  double sampled_bytes = 0.0;
  int rows = 0;
  try {
    for (; rows < kSampledRows && reader.next(); ++rows) {
      for (const std::string_view field : reader.records().row())
        sampled_bytes += static_cast<double>(field.size() + 1);
      labels.emplace(reader.text(label_column));
      for (const std::size_t column : text_columns) texts.emplace(column, reader.text(column));
    }
  } catch (const UserError&) {
    // do_load() reports this problem together with all others.
  }
  if (failure || rows == 0) return {};
  return {static_cast<double>(bytes) / sampled_bytes * rows,
          reader.header().size() - text_columns.size() + texts.size(), labels.size()};
}

std::vector<RawColumn> raw_columns(const CsvTable& table, const std::vector<std::string>& names) {
  std::vector<RawColumn> result;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const FieldColumn& field = table.load.columns.features[i];
    result.push_back({names[i], field.kind, table.rows.texts[i].names()});
    if (const auto listed = table.categories.find(field.index); listed != table.categories.end())
      result.back().categories.assign(listed->second.begin(), listed->second.end());
  }
  return result;
}

// Test rows are drawn row by row. One warning is enough, since a patient may have several identifiers.
void warn_of_repeated_identifiers(const TableReader& reader, const std::vector<std::string>& ignored) {
  for (const std::string& name : ignored)
    if (const std::string doubt = doubt_of_repeated_identifier(reader, reader.column_index(name)); !doubt.empty())
      return warn_of_input(reader.path(), doubt);
}

}  // namespace

const config::ObjectDescription& CsvSource::Options::description() {
  using Self = Options;
  static const auto described =
      describe_csv_fields(
          config::Description<Self>(
              "csv_data", "A CSV file with a header. All columns that are not named here are numeric features.")
              .field("path", &Self::path, "The table: CSV, also compressed with gzip, or xlsx.", {.required = true}))
          .check([](const Self& options, const config::ReportError& report_error) {
            check_csv_columns(options, "path", report_error);
          })
          .check(check_csv_options);
  return described;
}

CsvTable read_table(TableReader& reader, CsvColumns columns, const CsvSource::Options& options,
                    const DataRequest& request, RowChoice takes_row) {
  CsvTable table{.place = reader.path(),
                 .header = reader.header(),
                 .load = {.columns = std::move(columns),
                          .target = request.target,
                          .missing = options.missing,
                          .format = options,
                          .memory_bytes = request.memory_limit_bytes.value_or(usable_memory_bytes()),
                          .runner = request.runner,
                          .block_bytes = request.block_bytes,
                          .takes_row = std::move(takes_row)}};
  CsvLoad& load = table.load;
  if (options.missing_in_columns)
    for (const MissingInColumn& entry : *options.missing_in_columns) {
      std::vector<std::string>& texts = load.missing_in_columns[reader.column_index(entry.column)];
      texts.insert(texts.end(), entry.texts.begin(), entry.texts.end());
    }
  if (options.categories)
    for (const ColumnCategories& entry : *options.categories)
      table.categories[reader.column_index(entry.column)].insert(entry.texts.begin(), entry.texts.end());
  record_format(reader, load.format);
  if (options.date_order == DateOrder::year_first)
    load.format.date_order = find_date_order(reader, load.columns, DateOrder::year_first, "\"date_order\"");
  if (!options.split_column && !options.group_column) warn_of_repeated_identifiers(reader, options.ignore);
  table.rows = load_rows(reader, load, table.fields);
  warn_of_far_numbers(table, options);
  return table;
}

CsvTable read_one_table(const CsvSource::Options& options, const DataRequest& request, RowChoice takes_row) {
  TableReader reader =
      open_table(options, {.memory_bytes = request.memory_limit_bytes.value_or(usable_memory_bytes())});
  return read_table(reader, find_columns(reader, options, request.placement_column), options, request,
                    std::move(takes_row));
}

DataSource::Raw raw_of_table(CsvTable table, std::string name, const CsvSource::Options& options) {
  const CsvLoad& load = table.load;
  CsvRows& rows = table.rows;
  DataSource::Raw raw;
  Dataset& data = raw.data;
  data.name = std::move(name);
  data.features = std::move(table.fields);
  for (const FieldColumn& column : load.columns.features) data.feature_names.push_back(table.header[column.index]);
  data.preparation.format = load.format;
  std::vector<MissingInColumn> missing;
  for (const auto& [column, texts] : load.missing_in_columns) missing.push_back({table.header[column], texts});
  if (!missing.empty()) data.preparation.missing_in_columns = std::move(missing);
  data.preparation.rows_left_out = rows.ledger.rows_left_out();
  const auto is_number = [](const FieldColumn& column) { return column.kind == FieldKind::number; };
  if (options.missing == MissingValues::fill || !std::ranges::all_of(load.columns.features, is_number))
    raw.columns = raw_columns(table, data.feature_names);
  raw.missing = options.missing;
  raw.has_public_statistics = options.public_statistics.value_or(false);
  data.labels = std::move(rows.classes.labels);
  data.targets = std::move(rows.targets);
  data.placement_values = std::move(rows.placement_values);
  data.groups = number_groups(table.place, rows.group_values);
  raw.may_have_copies = true;
  if (options.split_column) raw.is_test = std::move(rows.is_test);
  if (load.target == Target::numbers) {
    if (data.rows() == 0) throw UserError(fmt::format("{}: has no rows", table.place));
    return raw;
  }
  name_classes(rows.classes.index.names(), data);
  if (data.class_names.size() < 2)
    throw UserError(fmt::format("{}: column \"{}\": {} row(s), {} different label(s); expected at least two labels",
                                table.place, options.label, data.labels.size(), data.class_names.size()));
  return raw;
}

DataSource::Raw CsvSource::do_load(const DataRequest& request) const {
  CsvTable table = read_one_table(options_, request);
  warn_of_doubts(table.place, table.header, table.load.columns, table.fields, table.rows);
  return raw_of_table(std::move(table), std::filesystem::path{options_.path.path}.filename().string(), options_);
}

MemoryEstimate CsvSource::do_memory_estimate(Storage) const {
  constexpr double kBytesPerRow = 64;  // label, source row, permutations, a short placement text
  const Extent extent = estimated_extent(options_);
  const auto columns = static_cast<double>(extent.columns);
  return {.bytes = extent.rows * (8.0 * columns + kBytesPerRow),
          .field = "path",
          .rows = extent.rows,
          .features = columns,
          .classes = static_cast<double>(extent.classes)};
}

}  // namespace stakemine::learning
