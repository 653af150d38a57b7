// SPDX-License-Identifier: Apache-2.0
/// Finds single numbers that are probably typing errors, such as a blood pressure of 16020.
#pragma once

#include "learning/data/csv_tables.hpp"

namespace stakemine::learning {

/// Warns of the columns in which a few numbers are many times as far from the middle as all others, and make up most of
/// the variance. Looks at every row. Reads a regular file again to name the line. \param table of this one file.
void warn_of_far_numbers(const CsvTable& table, const CsvSource::Options& options);

}  // namespace stakemine::learning
