// SPDX-License-Identifier: Apache-2.0
/// Whether the seed matters for a config. Runs that agree do not show this: a rare fault may have struck none of them.
#pragma once

namespace stakemine::experiment {
struct ExperimentConfig;
}

namespace stakemine::study {

/// False only if the config is known to give the same times and the same amounts of work under every seed. A feature
/// that this function does not know, such as a user's own member of a family, counts as random. So do draws among equal
/// miners, because their places in a tree or on a link may differ. It takes as long as writing the config.
[[nodiscard]] bool has_random_draws(const experiment::ExperimentConfig& config);
/// True only if the config is known to take the same time in every round, under every seed.
[[nodiscard]] bool has_alike_rounds(const experiment::ExperimentConfig& config);
/// Whether it names a user's member of a family, other than a task. Such code may draw numbers that ignore the seed.
[[nodiscard]] bool has_own_rule(const experiment::ExperimentConfig& config);
/// Whether a run calls any code of the user's: a rule, a task, a workload or a model.
[[nodiscard]] bool has_users_code(const experiment::ExperimentConfig& config);

}  // namespace stakemine::study
