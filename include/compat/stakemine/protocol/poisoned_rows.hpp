// SPDX-License-Identifier: Apache-2.0
/// Deprecated header of 0.1.0. Use stakemine/tasks/poisoned_rows.hpp.
#pragma once

#include "stakemine/tasks/poisoned_rows.hpp"

namespace stakemine::protocol {

using Poisoner [[deprecated("use tasks::Poisoner")]] = tasks::Poisoner;
using SharedPoison [[deprecated("use tasks::SharedPoison")]] = tasks::SharedPoison;
using PoisonedCopies [[deprecated("use tasks::PoisonedCopies")]] = tasks::PoisonedCopies;
using AttackGoal [[deprecated("use tasks::AttackGoal")]] = tasks::AttackGoal;
using tasks::poisoned_copies;

}  // namespace stakemine::protocol
