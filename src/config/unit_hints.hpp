// SPDX-License-Identifier: Apache-2.0
/// Finds the unit that a user probably meant: from a misspelt key, or from a number that no real network has.
#pragma once

#include "stakemine/config/reader.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// "latency_ms" is the key "latency" with the unit "ms".
struct KeyWithUnit {
  std::string key;
  std::string_view unit;  ///< as a config writes it
  Dimension dimension = Dimension::none;
};

/// All ways to read the end of a key as a unit.
[[nodiscard]] std::vector<KeyWithUnit> units_in_key(std::string_view key);
/// Such as `, with the value "50 ms"`, to follow a suggested key; empty if the value may stay as it is.
[[nodiscard]] std::string value_with_unit(const Value& value, const KeyWithUnit& key);

/// Warns if the number at the reader's place has a likely_unit().
void doubt_bare_number(const Value& number, Dimension dimension, const Reader& reader);

}  // namespace stakemine::config
