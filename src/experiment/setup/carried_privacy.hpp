// SPDX-License-Identifier: Apache-2.0
/// Carries the account of privacy from a run to those that start from its model.
#pragma once

#include "experiment/run/network_run.hpp"

#include <optional>

namespace stakemine::experiment {

/// Whether a private run starts from a model that reveals more than its account has for this unit. All these
/// functions need a task that has been loaded. \throws UserError if the account is damaged.
[[nodiscard]] bool has_uncounted_start(const Network& network);
/// Whether that model is known to reveal this run's data without a bound for its unit. Epsilon is then infinite.
[[nodiscard]] bool has_unbounded_start(const Network& network);
/// The most training rows with one value of "group_column" in a private run; 1 without it, or if the unit is a miner.
[[nodiscard]] std::uint64_t most_records_of_a_group(const Network& network);
/// privacy_setup() with that number and that account, and with noise that depends on the starting model.
/// \throws UserError if that model has left nothing of the budget.
[[nodiscard]] std::optional<protocol::PrivacySetup> continued_privacy_setup(const Network& network);
/// The account for model.json; nothing unless a finite epsilon bounds what the model reveals about the run's data.
[[nodiscard]] std::optional<learning::StoredPrivacy> account_after(const Network& network, const NetworkRun& run);

}  // namespace stakemine::experiment
