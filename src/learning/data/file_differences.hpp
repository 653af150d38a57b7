// SPDX-License-Identifier: Apache-2.0
/// Compares the files of one data set. Hospitals that code a label or measure a column differently can all be read,
/// but one model for them is wrong.
#pragma once

#include "learning/data/csv_rows.hpp"

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace stakemine::learning {

/// The numbers of a column, of which a tenth, a quarter, a half and so on are smaller.
struct NumberSpread {
  double low = 0, lower = 0, median = 0, upper = 0, high = 0;
};

struct ColumnTraits {
  std::string name;
  std::string unit{};                    ///< empty: none
  std::optional<NumberSpread> spread{};  ///< if it has enough numbers
  std::set<std::string> texts{};         ///< of classes or a column of texts, in one spelling for each value
};

struct FileTraits {
  std::string path;
  std::vector<ColumnTraits> columns;  ///< the label, then the features
};

/// \param fields, rows as load_rows() gives them.
[[nodiscard]] FileTraits traits_of_file(const config::TableReader& table, const CsvColumns& columns,
                                        const Matrix& fields, const CsvRows& rows);

/// Warns if the files differ in their classes or texts, their units, or their scales. \param files at least one; all
/// have their columns in the same order.
void warn_of_differences(std::span<const FileTraits> files);

}  // namespace stakemine::learning
