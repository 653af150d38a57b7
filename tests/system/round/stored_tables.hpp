// SPDX-License-Identifier: Apache-2.0
/// Reads the folder of a run for the checker.
#pragma once

#include "stress/checker/round_checker.hpp"

#include <string>

namespace stakemine::test {

/// \throws std::exception if a file, a column or a name of an outcome is wrong.
[[nodiscard]] stress::checker::RunTables read_stored_tables(const std::string& folder);

}  // namespace stakemine::test
