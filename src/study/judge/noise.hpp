// SPDX-License-Identifier: Apache-2.0
/// Tests an answer with noise in the speeds of its miners. Exactly equal miners stay in step on a shared link, which
/// real ones do not (experiment/summary/equal_miners.hpp). New seeds do not show this.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <cstdint>

namespace stakemine::study {

enum class Speeds : std::uint8_t { as_described, noisy };
/// Tells the runs with these speeds apart in a journal.
[[nodiscard]] const char* mark_of(Speeds speeds);

/// A group that has a `slowdown` keeps it.
[[nodiscard]] experiment::ExperimentConfig with_speeds(experiment::ExperimentConfig config, Speeds speeds);

/// Whether noise moves a value so far that the user must know it.
[[nodiscard]] bool is_moved_by_noise(double exact, double noisy);

}  // namespace stakemine::study
