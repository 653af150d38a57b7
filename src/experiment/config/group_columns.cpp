// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/group_columns.hpp"

#include "stakemine/core/error.hpp"

#include "config/field_entries.hpp"
#include "core/input_notes.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/named_column.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

using NodeColumn = std::pair<const char*, std::optional<config::Value> NodeTable::*>;
constexpr std::array kNodeColumns{
    NodeColumn{"stake", &NodeTable::stake},         NodeColumn{"speed", &NodeTable::speed},
    NodeColumn{"latency", &NodeTable::latency},     NodeColumn{"bandwidth", &NodeTable::bandwidth},
    NodeColumn{"upload", &NodeTable::upload},       NodeColumn{"download", &NodeTable::download},
    NodeColumn{"work_cost", &NodeTable::work_cost}, NodeColumn{"capacity", &NodeTable::capacity},
    NodeColumn{"confirmed", &NodeTable::confirmed}};

// The distribution that reads a column of the table.
config::Value distribution_of_column(const config::Value& column, const config::Value& table) {
  config::Value distribution = column.is_object() ? column : config::Value::make_object({{"column", column}});
  distribution.line = column.line;
  const config::Value* const draw = table.find("draw");
  if (distribution.find("type") == nullptr)
    distribution.set("type", draw != nullptr && draw->boolean() ? "empirical" : "csv");
  for (const char* key : {"path", "format", "where", "distinct", "sum_by", "count_column"})
    if (const config::Value* const value = table.find(key); value != nullptr && distribution.find(key) == nullptr)
      distribution.set(key, *value);
  return distribution;
}

class GroupColumns {
 public:
  GroupColumns(const config::ObjectDescription& description, void* group, const config::Value& document,
               NodeTable& nodes, config::Reader& reader)
      : description_(description), group_(group), document_(document), nodes_(nodes), reader_(reader) {}

  void read_written(const char* key, const config::Value& column) {
    if (column.is_null()) return;
    const config::Field* const field = description_.find(key);
    if (field == nullptr) {
      reader_.error(column, "is only for miners; remove it");
    } else if (column.find("path") != nullptr || column.find("where") != nullptr) {
      reader_.error(column, R"(would have other rows than its table; move "path" and "where" to the table)");
    } else if (column.find("distinct") != nullptr || column.find("count_column") != nullptr) {
      reader_.error(column, R"(would have other rows than its table; move "distinct" and "count_column" to the table)");
    } else if (column.find("sum_by") != nullptr) {
      reader_.error(column, R"(would have other rows than its table; move "sum_by" to the table)");
    } else if (document_.find(key) != nullptr) {
      note_input(nodes_.path.path, fmt::format(R"(a group's own "{}" replaces the column of its table)", key));
    } else {
      read_column(*field, column);
    }
  }

  // Reads the column that is named like the key, if the table has one.
  void read_by_name(const char* key, const config::TableReader& table) {
    const config::Field* const field = description_.find(key);
    if (field == nullptr || document_.find(key) != nullptr) return;
    const std::size_t errors = reader_.error_count();
    try {
      const std::optional<std::string> name = column_named_like(table, key, field->options().dimension);
      if (!name) return;
      config::Value column{*name};
      column.line = written().line;
      read_column(*field, column);
    } catch (const UserError& error) {
      reader_.error(written(), error.lines().front());
      return;
    }
    if (reader_.error_count() > errors)
      reader_.error(written(),
                    fmt::format(R"(is read because of the column's name; "{}": null leaves it unread)", key));
  }

  void warn_of_unread_quantities(const config::TableReader& table) const {
    for (const auto& [key, name] : config::columns_similar_to_keys(table)) {
      if (description_.find(key) == nullptr || is_stated(key)) continue;
      warn_of_input(table.path(),
                    fmt::format(R"(column "{0}" is not read, but may give the {1}; `stakemine inspect` proposes keys )"
                                R"(for this file, and "{1}": null in "table" leaves the column out)",
                                config::shown_text(name), key));
    }
  }

  void warn_of_unread_counts(const config::TableReader& table) const {
    if (nodes_.count_column || document_.find("count") != nullptr) return;
    const auto column = config::usual_column_for(table.header(), config::ColumnRole::node_count);
    if (!column) return;
    warn_of_input(table.path(),
                  fmt::format(R"(column "{0}" is not read, so each row is one node; in "table", write "count_column": )"
                              R"("{0}" to read it, or give the group a "count")",
                              config::shown_text(table.header()[*column])));
  }

  // A group's speed is that of one core, so users may expect the same of a table.
  void note_unread_cores(const config::TableReader& table) const {
    const bool reads_speed_by_name = !nodes_.speed && nodes_.derived.contains("speed");
    if (!reads_speed_by_name || document_.find("cores") != nullptr) return;
    if (const auto column = config::usual_column_for(table.header(), config::ColumnRole::cores))
      note_input(table.path(), fmt::format(R"(each speed counts for a whole machine, so column "{}" is not read)",
                                           config::shown_text(table.header()[*column])));
  }

  // A stored group must not state the default of a quantity, because that would replace a column that a change names.
  void leave_defaults_unstored() {
    for (const auto& [key, member] : kNodeColumns) {
      const config::Field* const field = description_.find(key);
      if (field == nullptr || document_.find(key) != nullptr || !field->present(group_)) continue;
      nodes_.derived[key] = config::json_of_field(*field, group_);
    }
  }

 private:
  // Whether the group or its table gives the quantity, or leaves it out by null. The keys of a link count as one.
  [[nodiscard]] bool is_stated(std::string_view key) const {
    constexpr std::array<std::string_view, 3> kKeysOfLink{"bandwidth", "upload", "download"};
    const auto is_given = [&](std::string_view given) {
      return document_.find(given) != nullptr || written().find(given) != nullptr ||
             nodes_.derived.contains(std::string{given});
    };
    if (std::ranges::count(kKeysOfLink, key) > 0) return std::ranges::any_of(kKeysOfLink, is_given);
    return is_given(key);
  }

  [[nodiscard]] const config::Value& written() const { return *document_.find("table"); }

  void read_column(const config::Field& field, const config::Value& column) {
    field.read(group_, distribution_of_column(column, written()), reader_);
    nodes_.derived[field.name()] = config::json_of_field(field, group_);
  }

  const config::ObjectDescription& description_;
  void* group_;
  const config::Value& document_;
  NodeTable& nodes_;
  config::Reader& reader_;
};

}  // namespace

void read_group_columns(const config::ObjectDescription& description, void* group, const config::Value& document,
                        NodeTable& nodes, const config::TableReader& table, config::Reader& reader) {
  const std::size_t errors = reader.error_count();
  GroupColumns columns{description, group, document, nodes, reader};
  for (const auto& [key, member] : kNodeColumns) {
    const auto in_column = reader.enter(key);
    if (const std::optional<config::Value>& column = nodes.*member) {
      columns.read_written(key, *column);
    } else {
      columns.read_by_name(key, table);
    }
    if (reader.error_count() > errors) return;
  }
  columns.warn_of_unread_quantities(table);
  columns.warn_of_unread_counts(table);
  columns.note_unread_cores(table);
  columns.leave_defaults_unstored();
}

}  // namespace stakemine::experiment
