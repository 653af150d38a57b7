// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Settlement has no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/incentive/payroll.hpp"
#include "stakemine/protocol/population.hpp"

#include "round_board.hpp"
