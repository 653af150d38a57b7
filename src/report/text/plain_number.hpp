// SPDX-License-Identifier: Apache-2.0
/// Writes numbers without an exponent.
#pragma once

#include <string>

namespace stakemine::report {

/// The power of ten of the first digit, such as 100 for 550. Requires a positive number.
[[nodiscard]] double first_digit_of(double number);
/// Rounds to a power of ten, and writes all digits down to it: "5,700", "88.0", "0.000096". Only a number below 1e-12
/// or from 1e15 has an exponent, since nobody could count its zeros.
[[nodiscard]] std::string plain_number(double number, double digit);
/// The same with three significant digits, or all whole digits, and without zeros at the end of a fraction.
[[nodiscard]] std::string plain_number(double number);

}  // namespace stakemine::report
