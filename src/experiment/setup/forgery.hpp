// SPDX-License-Identifier: Apache-2.0
/// Finds out what a behaviour does to an update, by trying it on a small sample. A task whose updates have no numbers
/// then compares copies as a task with numbers does.
#pragma once

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/protocol/population.hpp"

#include <cstdint>

namespace stakemine::experiment {

/// It never calls a user's code, which may remember its calls. \param group the index of the group with this behaviour.
[[nodiscard]] protocol::Forgery forgery_of(const config::Choice<adversary::Behavior>& choice, std::uint64_t group);

}  // namespace stakemine::experiment
