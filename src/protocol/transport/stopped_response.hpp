// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

namespace stakemine::protocol {

/// The kind of a response whose transfer was stopped. It never arrives whole, so the coordinator needs no time for it.
inline constexpr std::uint32_t kStoppedResponse = ~std::uint32_t{0};

}  // namespace stakemine::protocol
