// SPDX-License-Identifier: Apache-2.0
/// The format of a table, as far as a config states it. The reader (table_reader.hpp) finds out what is absent.
#pragma once

#include "stakemine/input/value.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace stakemine::config {

class ObjectDescription;

enum class TableSeparator : char { comma = ',', semicolon = ';', tab = '\t', bar = '|', spaces = ' ' };
[[nodiscard]] std::span<const std::pair<std::string_view, TableSeparator>> enum_names(TableSeparator);

struct TableFormat {
  std::optional<TableSeparator> separator{};
  std::optional<bool> decimal_comma{};
  std::optional<std::string> encoding{};          ///< a name that iconv knows
  std::optional<std::uint64_t> header_line{};     ///< counted from 1; 0: the table has no header
  std::optional<std::string> sheet{};             ///< of a workbook
  std::optional<std::string> list{};              ///< of a JSON file: the keys that lead to it, joined by full stops
  std::optional<bool> comments{};                 ///< whether a full row that begins with "#" is skipped
  std::optional<Value> columns{};                 ///< an object with the name of a column for each role
  static const ObjectDescription& description();  ///< defined in the module `config`
};

}  // namespace stakemine::config
