// SPDX-License-Identifier: Apache-2.0
/// Numbers as text, for files of many numbers.
#pragma once

#include <cstddef>

namespace stakemine::config {

inline constexpr std::size_t kNumberTextBytes = 32;

/// Writes the shortest text that reads back as the same double, as fmt writes "{}"; also "inf", "-inf" and "nan".
/// \param out has room for kNumberTextBytes. \return the end of the text.
[[nodiscard]] char* write_number(char* out, double number);

}  // namespace stakemine::config
