// SPDX-License-Identifier: Apache-2.0
/// The format of a table as a part of a config.
#pragma once

#include "stakemine/input/table_format.hpp"

#include <string>
#include <vector>

namespace stakemine::config {

/// Reads settings of the command line, such as "encoding=GBK". \throws UserError
[[nodiscard]] TableFormat parse_table_format(const std::vector<std::string>& settings);

}  // namespace stakemine::config
