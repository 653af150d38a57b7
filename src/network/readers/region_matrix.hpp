// SPDX-License-Identifier: Apache-2.0
/// A value for each pair of regions: written in the config, or in a table as clouds publish it.
#pragma once

#include "stakemine/config/codec.hpp"
#include "stakemine/input/input_file.hpp"
#include "stakemine/input/table_format.hpp"
#include "stakemine/input/value.hpp"

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::network {

class PairTable;

/// A table with the destinations in its header and the sources in its first column, or with one pair in each row.
struct MatrixFile {
  config::InputFile path;
  std::optional<std::string> unit;  ///< of numbers that have none
  /// The names of the columns of source, destination and value. Absent: the table is a matrix.
  std::optional<std::vector<std::string>> columns;
  /// Whether each direction gets half the mean of both. Absent: as the name of the column says.
  std::optional<bool> round_trip{};
  std::optional<config::TableFormat> format;
  std::shared_ptr<const PairTable> table;  ///< It is read together with the config.
  std::optional<config::Value> missing{};  ///< "median", or the value for a pair without one; absent: it is refused
  static const config::ObjectDescription& description();

  /// The median of the table's values between different names; 0 if it has none.
  [[nodiscard]] double median() const;
};

/// The rows [from][to] of a matrix, in the order of the regions. They are empty if the config gives the values in one
/// of the two other ways. An infinite bandwidth is no limit.
struct RegionMatrix : std::vector<std::vector<double>> {
  using Rows = std::vector<std::vector<double>>;
  using Rows::Rows;
  RegionMatrix() = default;
  RegionMatrix(Rows rows) : Rows(std::move(rows)) {}  // NOLINT(google-explicit-constructor)

  std::optional<double> between_all;  ///< one value for all pairs of different regions
  std::optional<MatrixFile> file;

  [[nodiscard]] bool has_values() const { return !empty() || between_all || file; }
  /// The rows for regions with these names; empty if there are no values. \param neutral the value inside a region,
  /// unless one is given. \throws UserError if the file lacks a pair, or has an illegal value for it.
  [[nodiscard]] Rows rows_for(std::span<const std::string> names, double neutral) const;
};

}  // namespace stakemine::network

namespace stakemine::config {

template <>
struct Codec<network::RegionMatrix> : PlainCodec {
  static void read(network::RegionMatrix& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const network::RegionMatrix& value, const FieldOptions& options, JsonWriter& writer);
  static Value schema(const FieldOptions& options, SchemaBuilder& builder);
  static std::string type_text(const FieldOptions& options);
  static const ObjectDescription* nested() { return &network::MatrixFile::description(); }
};

}  // namespace stakemine::config
