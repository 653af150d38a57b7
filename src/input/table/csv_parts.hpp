// SPDX-License-Identifier: Apache-2.0
/// Divides a CSV file between records into parts that can be read in parallel.
#pragma once

#include "stakemine/core/blocks.hpp"

#include "input/table/csv.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace stakemine::config {

/// Finds the beginnings of records in one pass over the file's bytes, in blocks of equal size (blocks that begin within
/// quotes need a second pass). Reading the parts in order gives the same records and errors as reading the whole file.
/// This also holds for faulty files: after the first violation of RFC 4180 the division is meaningless, but the error
/// of the lowest part is the error on the lowest line. Immutable, thread-safe. Example:
///
///     CsvReader whole{"rows.csv"};
///     const CsvParts parts{whole, 4 << 20, runner};
///     run_blocks(runner, parts.count(), [&](std::size_t part) {
///       CsvReader reader = parts.reader(part);
///       for (auto row = parts.first_row(part); reader.next(); ++row) use(row, reader);
///     });
class CsvParts {
 public:
  /// \param whole reader of a regular file, before its first call of next(); must outlive this object. \param
  /// part_bytes approximate length of a part, ≥ 1.
  CsvParts(const CsvReader& whole, std::size_t part_bytes, const BlockRunner& runner);

  [[nodiscard]] std::size_t count() const { return parts_.size(); }
  [[nodiscard]] CsvReader reader(std::size_t part) const { return {whole_, parts_[part]}; }
  [[nodiscard]] const CsvPart& bounds(std::size_t part) const { return parts_[part]; }
  /// Number of records before a part; with part = count(), number of all records.
  [[nodiscard]] std::uint64_t first_row(std::size_t part) const { return first_rows_[part]; }
  [[nodiscard]] std::uint64_t rows() const { return first_rows_.back(); }
  /// Whether the file has enough bytes for that many records, with at least one byte for each field. If not, some
  /// record is faulty, and the caller must not allocate memory for all of them.
  [[nodiscard]] bool are_plausible() const { return are_plausible_; }

 private:
  const CsvReader& whole_;
  std::vector<CsvPart> parts_;
  std::vector<std::uint64_t> first_rows_{0};  // [count + 1]
  bool are_plausible_ = true;
};

}  // namespace stakemine::config
