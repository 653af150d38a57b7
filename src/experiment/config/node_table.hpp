// SPDX-License-Identifier: Apache-2.0
/// The field "table" of a group of miners or validators: a list of nodes, whose columns become the group's quantities.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/input/table_format.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

struct NodeTable {
  config::InputFile path{};
  std::optional<config::TableFormat> format{};
  std::optional<config::Value> where{};
  std::optional<std::string> distinct{}, sum_by{}, count_column{};
  bool draw = false;
  std::optional<std::string> name{}, place{};  ///< columns; empty: none
  /// The name of a column, or an object with the options of the distribution "csv". Null: no column. Absent: the
  /// column that is named like the key.
  std::optional<config::Value> stake{}, speed{}, latency{}, bandwidth{}, upload{}, download{}, work_cost{}, capacity{},
      confirmed{};

  // Not fields of the document:
  std::uint64_t rows = 0;                      ///< that are taken; each counts as often as `count_column` says
  std::vector<std::string> names{}, places{};  ///< [rows], or empty
  /// Holds, as JSON, the fields that the group leaves to the table: those that were read from it, and those that keep
  /// their defaults. A resolved config omits them while they have these values, so that a change of the table works.
  std::map<std::string, std::string> derived{};

  static const config::ObjectDescription& description();
};

inline constexpr std::string_view kNodeTableText =
    "A table with one row for each node. A field of the group replaces the table's column for it.";

/// Reads the "table" of a group's document, and sets the group's quantities from it. Null if it has none, or errors.
[[nodiscard]] std::shared_ptr<const NodeTable> read_node_table(const config::ObjectDescription& description,
                                                               void* group, const config::Value& document,
                                                               config::Reader& reader);

/// \param table may be null.
void write_group(const config::ObjectDescription& description, const void* group, const NodeTable* table,
                 config::JsonWriter& writer);

}  // namespace stakemine::experiment

namespace stakemine::config {

template <>
struct Codec<std::shared_ptr<const experiment::NodeTable>> : Codec<experiment::NodeTable> {
  using Pointer = std::shared_ptr<const experiment::NodeTable>;
  /// The group's codec has read the table before all other fields.
  static void read(Pointer& /*out*/, const Value& /*value*/, const FieldOptions& /*options*/, Reader& /*reader*/) {}
  static void write(const Pointer& table, const FieldOptions& options, JsonWriter& writer) {
    if (table != nullptr) {
      Codec<experiment::NodeTable>::write(*table, options, writer);
    } else {
      writer.null();
    }
  }
  static bool present(const Pointer& table) { return table != nullptr; }
};

template <>
struct Codec<experiment::MinerGroup> : PlainCodec {
  using Group = experiment::MinerGroup;
  static void read(Group& out, const Value& value, const FieldOptions& /*options*/, Reader& reader) {
    out.table = experiment::read_node_table(Group::description(), &out, value, reader);
    read_object(Group::description(), &out, value, reader);
  }
  static void write(const Group& group, const FieldOptions& /*options*/, JsonWriter& writer) {
    experiment::write_group(Group::description(), &group, group.table.get(), writer);
  }
  static Value schema(const FieldOptions& /*options*/, SchemaBuilder& builder) {
    return object_schema(Group::description(), builder);
  }
  static std::string type_text(const FieldOptions& /*options*/) { return "object"; }
  static const ObjectDescription* nested() { return &Group::description(); }
};

}  // namespace stakemine::config
