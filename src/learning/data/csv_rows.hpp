// SPDX-License-Identifier: Apache-2.0
/// Reads the records of a CSV file as rows of a data set, several parts of the file in parallel.
#pragma once

#include "stakemine/config/csv.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/core/matrix.hpp"
#include "stakemine/learning/csv_source.hpp"
#include "stakemine/learning/dataset.hpp"

#include "learning/data/text_classes.hpp"

#include <cstddef>
#include <limits>
#include <string>
#include <vector>

namespace stakemine::learning {

inline constexpr std::size_t kNoColumn = std::numeric_limits<std::size_t>::max();

struct FieldColumn {
  std::size_t index = 0;
  FieldKind kind = FieldKind::number;
};

/// The purpose of a file's columns.
struct CsvColumns {
  std::size_t label = kNoColumn, split = kNoColumn, placement = kNoColumn;
  std::vector<FieldColumn> features;
};

/// Everything that is read from some rows, except the numbers of their fields. The rows that are left out have no
/// entries here.
struct CsvRows {
  std::size_t count = 0;                      ///< including those that are left out
  LabelPart classes;                          ///< if classes are predicted
  std::vector<double> targets;                ///< if numbers are predicted
  std::vector<bool> is_test;                  ///< if there is a split column
  std::vector<std::string> placement_values;  ///< if there is a placement column
  std::vector<LabelIndex> texts;              ///< [columns] the texts of each column of texts
  std::vector<bool> left_out;                 ///< [count] if rows with missing values may be left out
};

struct CsvLoad {
  CsvColumns columns;
  Target target = Target::classes;
  MissingValues missing = MissingValues::refuse;
  FieldFormat format{};
  double memory_bytes = std::numeric_limits<double>::infinity();  ///< for rows of a pipe
  BlockRunner runner{};
  std::size_t block_bytes = 1;
};

/// The format of a file for config::CsvReader.
[[nodiscard]] config::CsvFormat csv_format(const FieldFormat& format);

/// Reads all records after the header. For a regular file the rows are counted before memory is allocated; for a pipe,
/// memory grows while it is read. \param[out] fields [rows, columns.features] without the rows that are left out:
/// numbers and dates, NaN for missing ones, and for texts their indices in CsvRows::texts. \throws UserError with all
/// problems of the file.
[[nodiscard]] CsvRows load_rows(config::CsvReader& reader, const CsvLoad& load, Matrix& fields);

}  // namespace stakemine::learning
