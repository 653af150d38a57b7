// SPDX-License-Identifier: Apache-2.0
/// Compares the engine's report of a run with the records of the checkers and with the capacity of the mailboxes.
#pragma once

#include "stakemine/engine/runtime.hpp"
#include "stakemine/stress/load.hpp"
#include "stakemine/stress/stress.hpp"

namespace stakemine::stress {

/// Compares the numbers of messages, then makes the final checks of `load_run`.
void compare_books(const engine::RunReport& report, LoadRun& load_run);
/// Compares the most messages that waited with bounds that follow from the options and the load alone.
BoundFigures check_mailboxes(const engine::RunReport& report, const engine::MailboxOptions& options, LoadRun& load_run);

}  // namespace stakemine::stress
