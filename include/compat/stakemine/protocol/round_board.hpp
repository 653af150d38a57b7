// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. RoundBoard has no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/core/matrix.hpp"
#include "stakemine/protocol/round_state.hpp"

namespace stakemine::protocol {

using Results [[deprecated("use UpdateStorage")]] = UpdateStorage;

}  // namespace stakemine::protocol
