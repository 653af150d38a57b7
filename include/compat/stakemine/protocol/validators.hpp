// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Validators has no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/protocol/messages.hpp"
#include "stakemine/protocol/nodes.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/validator_population.hpp"

#include "round_board.hpp"
#include "vote_board.hpp"
