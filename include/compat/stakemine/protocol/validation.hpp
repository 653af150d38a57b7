// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Validation has no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/consensus/consensus_rule.hpp"

#include "../engine/question.hpp"
#include "validators.hpp"
