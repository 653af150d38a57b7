// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Verifier has no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/protocol/assigner.hpp"
#include "stakemine/protocol/reputations.hpp"
#include "stakemine/protocol/verification.hpp"

#include "../engine/question.hpp"
#include "round_board.hpp"
