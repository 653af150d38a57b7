// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. VoteBoard has no counterpart; see docs/reference/upgrading.md.
#pragma once

#include "stakemine/consensus/quorum.hpp"
#include "stakemine/consensus/voter.hpp"
#include "stakemine/core/ids.hpp"
