// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Apart from Take, its names have no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/aggregation/config.hpp"
#include "stakemine/protocol/protocol_config.hpp"

#include "../engine/question.hpp"
#include "round_board.hpp"
