// SPDX-License-Identifier: Apache-2.0
/// Answers the requests of the screen on which a network is edited.
#pragma once

#include "stakemine/hub/http.hpp"
#include "stakemine/input/value.hpp"

#include <stop_token>

namespace stakemine::tools::hub {

inline constexpr double kUsualTarget = 0.95;

/// POST /api/edit. These functions throw BadRequest, or UserError with the mistakes of the config.
[[nodiscard]] Response edit(const config::Value& body, const std::stop_token& stop);
/// POST /api/share
[[nodiscard]] Response share(const config::Value& body, const std::stop_token& stop);

}  // namespace stakemine::tools::hub
