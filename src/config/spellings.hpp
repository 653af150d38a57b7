// SPDX-License-Identifier: Apache-2.0
/// Other spellings of a config's keys, names, numbers and pointers. Each has only one meaning.
#pragma once

#include "stakemine/input/units.hpp"
#include "stakemine/input/value.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Whether `written` is the key in another spelling, as "behaviour", "learningRate" and "learning-rate" are.
[[nodiscard]] bool is_other_spelling(std::string_view written, std::string_view key);

/// Finds a name such as "trimmed_mean", also as "Trimmed Mean" or in British spelling.
[[nodiscard]] std::optional<std::size_t> find_spelling(std::span<const std::string_view> names,
                                                       std::string_view written);

/// The number or truth value that a text such as "20", "1e9" or "true" holds. Other values are returned as they are.
/// Without a dimension, "10k" and "1.2M" are numbers too.
[[nodiscard]] Value unquoted(const Value& value, Dimension dimension = Dimension::none);

/// A share such as "2/3", or a duration such as "1m30s" or "00:01:30". Nothing for any other text.
[[nodiscard]] std::optional<double> compound_quantity(std::string_view text, Dimension dimension);

/// For a quantity with two meanings, such as "10 KB" or "1,5 s", an end of the error that says how to write each.
/// Empty for any other text.
[[nodiscard]] std::string both_meanings(std::string_view text, Dimension dimension);

[[nodiscard]] std::optional<std::size_t> list_index(std::string_view token);

/// The indices that a token of a pointer stands for: its number, or else those of the elements with this "name".
/// \param key of the list. Groups without a name are called as in results, such as "group0".
[[nodiscard]] std::vector<std::size_t> elements_named(const Value::Array& list, std::string_view key,
                                                      std::string_view token);

/// The key under which an object has this token, perhaps in another spelling; else the token itself.
[[nodiscard]] std::string key_in(const Value& object, const std::string& token);

}  // namespace stakemine::config
