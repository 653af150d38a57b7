// SPDX-License-Identifier: Apache-2.0
/// Reads and writes numbers in the form of the ends of a range (config/axis.hpp).
#pragma once

#include "stakemine/input/value.hpp"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace stakemine::config {

/// \param number in base units. \return a quantity of the dimension of `example`, such as "5 s" or "20 %"; a plain
/// number if `example` has no unit.
[[nodiscard]] Value value_like(double number, const Value& example);
/// Turns a quantity in its base unit into one that is easy to read, such as "4.21 Gbit/s". Other values stay.
[[nodiscard]] Value in_large_unit(const Value& value);
/// Turns a number of parameters such as "7B" into digits, so that it is not taken for bytes. Other values stay.
[[nodiscard]] Value in_digits(const Value& value, std::string_view pointer);
/// A string without its quotes, and any other value as JSON.
[[nodiscard]] std::string label_of(const Value& value);
/// The number of a quantity in base units; 0 if the value is neither that nor a number.
[[nodiscard]] double number_in_base_unit(const Value& value);

/// Whether a field takes only the whole numbers of a range. It does if it accepts an end and the next whole number, but
/// not the fraction between them. Absent if it refuses too much to tell.
/// \param read reads a config in which the field has this value, and throws UserError if that is invalid.
[[nodiscard]] std::optional<bool> is_range_of_whole_numbers(const Value& from, const Value& to,
                                                            const std::function<void(const Value&)>& read);

}  // namespace stakemine::config
