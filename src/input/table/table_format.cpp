// SPDX-License-Identifier: Apache-2.0
#include "stakemine/input/table_format.hpp"

#include <array>

namespace stakemine::config {

std::span<const std::pair<std::string_view, TableSeparator>> enum_names(TableSeparator) {
  using Name = std::pair<std::string_view, TableSeparator>;
  static constexpr std::array kNames{Name{",", TableSeparator::comma}, Name{";", TableSeparator::semicolon},
                                     Name{"tab", TableSeparator::tab}, Name{"|", TableSeparator::bar},
                                     Name{"spaces", TableSeparator::spaces}};
  return kNames;
}

}  // namespace stakemine::config
