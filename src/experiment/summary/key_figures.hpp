// SPDX-License-Identifier: Apache-2.0
/// Picks the figures that every command shows for a run, so that a side effect of a design is a column of each table.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/summary/service_paths.hpp"

#include <array>
#include <vector>

namespace stakemine::experiment {

inline constexpr const char* kMissedRatingsPath = "consensus/missed_ratings";
inline constexpr const char* kUnpaidPath = "pay/unpaid_share";
inline constexpr const char* kSlashedPath = "ledger/honest_slashed_share";

/// The paths of all figures that can be key figures, in the order of their columns.
inline constexpr std::array kKeyPaths{"test_accuracy",
                                      "scores/auc",
                                      "test_rmse",
                                      "train_loss",
                                      kMedianResponsePath,
                                      kP95ResponsePath,
                                      kP99ResponsePath,
                                      kUtilisationPath,
                                      "round_s",
                                      "lost_work_share",
                                      "lost_share",
                                      "destroyed_work",
                                      kMissedRatingsPath,
                                      "verification/error_rate",
                                      "attack/targeted_success_rate",
                                      "quorum/forged",
                                      "quorum/forgeries_committed",
                                      "privacy/epsilon",
                                      "privacy/group_epsilon",
                                      "attack/reward_share",
                                      kUnpaidPath,
                                      kSlashedPath,
                                      "cost/total"};

/// The topic of a run's key figure in findings.json. Scripts select records by it, so it stays if the label changes.
[[nodiscard]] std::string_view topic_of_key_figure(std::string_view path);

/// Returns the round time, and whichever of the other figures apply. A run without a finished round has none.
/// Only a run with unequal shards has "lost_work_share". The quality of a diverged model is not a number, and
/// neither is a response time that falls among lost requests.
[[nodiscard]] std::vector<KeyFigure> key_figures_of(const Summary& summary);

/// Whether the figure says only that a rare harm did not occur. A table omits a column that has nothing else.
[[nodiscard]] bool is_absent_harm(const KeyFigure& figure);

}  // namespace stakemine::experiment
