// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Commitment has no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/consensus/consensus_rule.hpp"
#include "stakemine/consensus/proposer_rotation.hpp"
#include "stakemine/consensus/safety.hpp"
#include "stakemine/protocol/population.hpp"

#include "../engine/question.hpp"
#include "vote_board.hpp"
