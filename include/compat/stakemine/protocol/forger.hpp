// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. forge_updates has no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/protocol/apply_attacks.hpp"

#include "round_board.hpp"
