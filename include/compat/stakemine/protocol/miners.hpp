// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Miners has no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/network/availability.hpp"
#include "stakemine/protocol/messages.hpp"
#include "stakemine/protocol/nodes.hpp"
#include "stakemine/protocol/population.hpp"

#include "round_board.hpp"
