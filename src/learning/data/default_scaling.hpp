// SPDX-License-Identifier: Apache-2.0
/// The default of "standardize", which follows the other keys of the data.
#pragma once

#include "stakemine/learning/csv_source.hpp"

#include "learning/data/csv_files_source.hpp"

namespace stakemine::learning {

/// Returns the options of a source that reads tables, and null for other sources.
[[nodiscard]] inline const CsvSource::Options* table_options(const config::Choice<DataSource>& source) {
  if (const auto* const one_file = source.options_as<CsvSource::Options>()) return one_file;
  return source.options_as<CsvFilesSource::Options>();
}

/// Whether training standardizes the features although the config does not say so. The columns of a table have
/// arbitrary scales, unless the config scales them in another way.
[[nodiscard]] inline bool is_standardized_by_default(const config::Choice<DataSource>& source) {
  const Preparation* const table = table_options(source);
  return table != nullptr && !table->standardize.has_value() && table->divide_by == 1.0 && !table->log1p;
}

}  // namespace stakemine::learning
