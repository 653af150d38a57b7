// SPDX-License-Identifier: Apache-2.0
/// Compares what two runs wrote, to the last digit. It reads the files by itself: the program has no say in it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace stakemine::test {

/// Files, columns of tables and members of JSON files that may differ between two runs of one config and seed: real
/// time, and where and how the run was made.
[[nodiscard]] const std::set<std::string>& names_of_what_may_differ();

/// The first difference in each file; empty: none. \param ignored names of files, columns and members.
[[nodiscard]] std::vector<std::string> result_differences(const std::filesystem::path& left,
                                                          const std::filesystem::path& right,
                                                          const std::set<std::string>& ignored);

/// The first difference between the first `rows` rows of two tables, in the columns that both have; empty: none.
[[nodiscard]] std::string difference_at_start(const std::filesystem::path& left, const std::filesystem::path& right,
                                              std::uint64_t rows, const std::set<std::string>& ignored);

/// The number in a cell of a table, whose rows count from 1.
[[nodiscard]] double number_in_table(const std::filesystem::path& table, const std::string& column, std::uint64_t row);

}  // namespace stakemine::test
