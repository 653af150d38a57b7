// SPDX-License-Identifier: Apache-2.0
#include "network/readers/region_matrix.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "input/table/quantity_cells.hpp"
#include "network/readers/pair_table.hpp"

#include <cmath>
#include <limits>

namespace stakemine::network {

const config::ObjectDescription& MatrixFile::description() {
  static const auto described =
      config::Description<MatrixFile>(
          "matrix_file",
          "A table of values between regions, which are found by name. A missing value takes that of the opposite "
          "direction. Inside a region, it means no latency and no limit. Names match in any letter case, but with "
          "different punctuation only if the table has no exact match. An index column, as pandas writes it, may come "
          "before the sources. Tables often hold a 0 where nothing was measured, so a 0 is ignored if the same two "
          "regions also have another value. Otherwise a latency of 0 is used, with a warning.")
          .field("path", &MatrixFile::path,
                 "A table with the destinations in its header, and the sources in its first column.",
                 {.required = true})
          .field("unit", &MatrixFile::unit, R"(The unit of numbers that have none, such as "ms" or "Mbit/s".)")
          .field("columns", &MatrixFile::columns,
                 "For a table with one pair in each row: the names of the columns of source, destination and value. "
                 "Repeated pairs are averaged.")
          .field("round_trip", &MatrixFile::round_trip,
                 "Whether the latencies are round-trip times. Both directions then get half the mean of the pair. "
                 R"(Default: true if the last of "columns" has a name such as "rtt" or "ping".)")
          .field("missing", &MatrixFile::missing, config::kMissingText)
          .field("format", &MatrixFile::format, "How the table is written. Default: as the file shows.")
          .check([](const MatrixFile& file, const config::ReportError& report_error) {
            if (file.columns && file.columns->size() != 3)
              report_error("columns",
                           R"(needs three names: source, destination and value, such as ["from", "to", "ms"])");
          });
  return described;
}

double MatrixFile::median() const {
  return table != nullptr ? table->median() : 0;
}

RegionMatrix::Rows RegionMatrix::rows_for(std::span<const std::string> names, double neutral) const {
  if (file) {
    STAKEMINE_ASSERT(file->table != nullptr, "the table is read together with the config");
    return file->table->rows_for(names, neutral);
  }
  if (!between_all) return {begin(), end()};
  Rows rows(names.size(), std::vector<double>(names.size(), *between_all));
  for (std::size_t region = 0; region < rows.size(); ++region) rows[region][region] = neutral;
  return rows;
}

}  // namespace stakemine::network

namespace stakemine::config {
namespace {

using OptionalRows = std::vector<std::vector<std::optional<double>>>;

// In a matrix of bandwidths, null stands for no limit.
FieldOptions options_of_cells(FieldOptions options) {
  options.null_is_absent = options.dimension == Dimension::bandwidth;
  return options;
}

void read_matrix_file(network::MatrixFile& file, const Value& value, const FieldOptions& options, Reader& reader) {
  const std::size_t errors_before = reader.error_count();
  Codec<network::MatrixFile>::read(file, value, options, reader);
  if (reader.error_count() > errors_before) return;
  if (file.round_trip == true && options.dimension != Dimension::duration) {
    reader.error_at("round_trip", value, "is only for latencies; remove it");
    return;
  }
  try {
    file.table = std::make_shared<const network::PairTable>(file, CellRule{options.dimension, options.range});
  } catch (const UserError& error) {
    reader.error(value, error.lines().front());
  }
}

}  // namespace

void Codec<network::RegionMatrix>::read(network::RegionMatrix& out, const Value& value, const FieldOptions& options,
                                        Reader& reader) {
  out = network::RegionMatrix{};
  if (value.is_object()) {
    read_matrix_file(out.file.emplace(), value, options, reader);
    return;
  }
  if (value.is_string() && value.string().ends_with(".csv")) {
    reader.error(value, R"(is not legal; to read this file, write {"path": …, "unit": …})");
    return;
  }
  if (!value.is_array()) {
    read_number(out.between_all.emplace(), value, options, reader);
    return;
  }
  OptionalRows rows;
  Codec<OptionalRows>::read(rows, value, options_of_cells(options), reader);
  for (const auto& row : rows) {
    out.emplace_back();
    for (const auto& cell : row) out.back().push_back(cell.value_or(std::numeric_limits<double>::infinity()));
  }
}

void Codec<network::RegionMatrix>::write(const network::RegionMatrix& value, const FieldOptions& options,
                                         JsonWriter& writer) {
  if (value.file) {
    Codec<network::MatrixFile>::write(*value.file, options, writer);
    return;
  }
  if (value.between_all) {
    write_number(*value.between_all, options, writer);
    return;
  }
  OptionalRows rows;
  for (const auto& row : value) {
    rows.emplace_back();
    for (const double cell : row) rows.back().push_back(std::isinf(cell) ? std::nullopt : std::optional{cell});
  }
  Codec<OptionalRows>::write(rows, options, writer);
}

Value Codec<network::RegionMatrix>::schema(const FieldOptions& options, SchemaBuilder& builder) {
  return Value::make_object(
      {{"anyOf", Value::make_array({Codec<OptionalRows>::schema(options_of_cells(options), builder),
                                    number_schema(options), Codec<network::MatrixFile>::schema(options, builder)})}});
}

std::string Codec<network::RegionMatrix>::type_text(const FieldOptions& options) {
  return Codec<OptionalRows>::type_text(options_of_cells(options)) + "; or one such value; or an object";
}

}  // namespace stakemine::config
