// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/node_table.hpp"

#include "stakemine/core/digest.hpp"

#include "config/field_entries.hpp"
#include "config/struct_walk.hpp"
#include "config/written_paths.hpp"
#include "core/input_notes.hpp"
#include "experiment/config/group_columns.hpp"
#include "experiment/config/repeated_names.hpp"
#include "input/json/json.hpp"
#include "input/table/row_filter.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include <fmt/format.h>

namespace stakemine::experiment {
namespace {

config::TableReader open_node_table(const NodeTable& nodes) {
  if (!config::FileStamp::of(nodes.path.path).is_regular)
    throw UserError(
        fmt::format("{}: is a pipe, which can be read only once; save the table as a file", nodes.path.path));
  return config::TableReader{
      nodes.path.path,
      {.text = {.format = nodes.format.value_or(config::TableFormat{}), .column = nodes.name.value_or("")}}};
}

// The column that the config names, or else the one that is named like the key. An empty name stands for none.
std::optional<std::size_t> column_of_texts(const config::TableReader& table, std::string_view key,
                                           const std::optional<std::string>& named) {
  if (!named) return table.find_column(key);
  if (named->empty()) return std::nullopt;
  return table.column_index(*named);
}

void read_names_and_places(config::TableReader& table, NodeTable& nodes) {
  const std::optional<std::size_t> name = column_of_texts(table, "name", nodes.name);
  const std::optional<std::size_t> place = column_of_texts(table, "place", nodes.place);
  std::uint64_t total_line = 0;
  std::uint64_t taken_rows = 0;
  config::LineList unplaced;
  RepeatedNames repeated;
  for (config::RowFilter rows{table, config::RowChoice::of(nodes)}; rows.next();) {
    if (table.header().size() == 1 && table.text(0).empty()) continue;
    // The reader of a column skips such a row, so names and values would no longer belong together.
    if (total_line != 0)
      throw UserError(
          fmt::format(R"({}:{}: looks like a total of other rows; remove it, or choose the rows with "where")",
                      table.path(), total_line));
    if (table.is_named_total() && std::ranges::any_of(table.records().row(), &std::string_view::empty))
      total_line = table.line();
    ++taken_rows;
    nodes.rows += rows.copies();
    if (name && !nodes.draw) {
      nodes.names.insert(nodes.names.end(), rows.copies(), std::string{table.text(*name)});
      if (!nodes.count_column) repeated.add(table.text(*name));
    }
    if (!place) continue;
    nodes.places.insert(nodes.places.end(), rows.copies(), std::string{table.text(*place)});
    if (table.text(*place).empty()) unplaced.add(table.line());
  }
  if (nodes.rows == 0) throw UserError(fmt::format("{}: has no rows; expected one for each node", table.path()));
  repeated.warn(table.path());
  if (unplaced.size() > 0)
    warn_of_input(table.path(), fmt::format("{} of {} rows have no place, so the network places them: {}",
                                            unplaced.size(), taken_rows, unplaced.text()));
}

// A resolved config writes no null for a text, so an empty name stands for it.
void keep_null_as_empty(const config::Value& table, std::string_view key, std::optional<std::string>& column) {
  if (const config::Value* const value = table.find(key); value != nullptr && value->is_null()) column = "";
}

}  // namespace

void RepeatedNames::add(std::string_view name) {
  if (!name.empty()) hashes_.push_back(hash_text(name));
}

void RepeatedNames::warn(const std::string& path) {
  std::ranges::sort(hashes_);
  const std::size_t rows = hashes_.size();
  hashes_.erase(std::unique(hashes_.begin(), hashes_.end()), hashes_.end());
  if (hashes_.size() == rows) return;
  warn_of_input(path, fmt::format("{} rows have only {} name{}, but each row becomes a node; if a name means one "
                                  R"(staker, add up its stakes with "sum_by"; if it means one machine, keep only its )"
                                  R"(first row with "distinct", or choose the rows with "where")",
                                  rows, hashes_.size(), hashes_.size() == 1 ? "" : "s"));
}

const config::ObjectDescription& NodeTable::description() {
  constexpr std::string_view kColumn =
      R"(A column's name, or an object with "column" and other options of the distribution "csv". null: none. )"
      "Default: the column that is named like this key.";
  static const auto described =
      config::Description<NodeTable>("node_table", "A table with one row for each node of a group.")
          .field("path", &NodeTable::path,
                 R"(CSV, xlsx, JSON with objects, or a topology with the "list" "nodes" in "format".)",
                 {.required = true})
          .field("format", &NodeTable::format, "How the table is written. Default: as the file shows.")
          .field("where", &NodeTable::where, config::kWhereText)
          .field("distinct", &NodeTable::distinct, config::kDistinctText)
          .field("sum_by", &NodeTable::sum_by, config::kSumByText)
          .field("count_column", &NodeTable::count_column, config::kCountColumnText)
          .field("draw", &NodeTable::draw,
                 "Whether nodes draw their values, each column by itself. They then have no names, and may be more "
                 "than the rows.")
          .field("name", &NodeTable::name,
                 R"(The column with the nodes' names. null: none. Default: "name", if there is one.)",
                 {.null_is_absent = true})
          .field(
              "place", &NodeTable::place,
              R"(The column with each node's region, or its node of a graph. null: none. Default: "place", if there is one.)",
              {.null_is_absent = true})
          .field("stake", &NodeTable::stake, kColumn)
          .field("speed", &NodeTable::speed, kColumn)
          .field("latency", &NodeTable::latency, kColumn)
          .field("bandwidth", &NodeTable::bandwidth, kColumn)
          .field("upload", &NodeTable::upload, kColumn)
          .field("download", &NodeTable::download, kColumn)
          .field("work_cost", &NodeTable::work_cost, kColumn)
          .field("capacity", &NodeTable::capacity, kColumn)
          .field("confirmed", &NodeTable::confirmed, kColumn);
  return described;
}

std::shared_ptr<const NodeTable> read_node_table(const config::ObjectDescription& description, void* group,
                                                 const config::Value& document, config::Reader& reader) {
  const config::Value* const written = document.find("table");
  if (written == nullptr) return nullptr;
  const auto in_table = reader.enter("table");
  const std::size_t errors = reader.error_count();
  auto table = std::make_shared<NodeTable>();
  NodeTable::description().read(table.get(), *written, reader);
  if (reader.error_count() > errors) return nullptr;
  keep_null_as_empty(*written, "name", table->name);
  keep_null_as_empty(*written, "place", table->place);
  std::optional<config::TableReader> file;
  try {
    file.emplace(open_node_table(*table));
    read_names_and_places(*file, *table);
  } catch (const UserError& error) {
    reader.error(*written, error.lines().front());
    return nullptr;
  }
  read_group_columns(description, group, document, *table, *file, reader);
  if (document.find("count") == nullptr) table->derived["count"] = std::to_string(table->rows);
  return reader.error_count() == errors ? table : nullptr;
}

void write_group(const config::ObjectDescription& description, const void* group, const NodeTable* table,
                 config::JsonWriter& writer) {
  if (table == nullptr || config::StructWalk::of(writer) != nullptr) {
    description.write(group, writer);
    return;
  }
  writer.begin_object();
  for (const auto& field : description.fields()) {
    if (!config::is_written(*field, group)) continue;
    if (const auto derived = table->derived.find(field->name()); derived != table->derived.end()) {
      const config::WrittenPaths as_when_read{[](const std::string& absolute_path) { return absolute_path; }};
      if (derived->second == config::json_of_field(*field, group)) continue;
    }
    writer.key(field->name());
    field->write(group, writer);
  }
  writer.end_object();
}

}  // namespace stakemine::experiment
