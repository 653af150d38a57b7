// SPDX-License-Identifier: Apache-2.0
/// Describes the option that all exchanges in rings have.
#pragma once

#include <string_view>

namespace stakemine::network {

inline constexpr std::string_view kHandshakeText =
    "Whether a piece in a ring is sent only after the receiver has said that it is ready, as in PyTorch's gloo. This "
    "doubles the latency of each step. Default: false.";

}  // namespace stakemine::network
