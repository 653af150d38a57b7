// SPDX-License-Identifier: Apache-2.0
/// Load imbalance as a limit, and the designs that remove it. A miner's load is its work divided by its speed. Loads
/// differ by *mismatch* if exact shares do not follow the speeds, and by *rounding* if whole shards differ from these.
#pragma once

#include "study/scale/change_judge.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace stakemine::study {

/// One way to change the design.
struct DesignOption {
  std::vector<Candidates> variants;  ///< the mildest first; they may be illegal
  /// If this variant does not help, the others are not tried. Absent: all are.
  std::optional<std::size_t> sample{};
  Candidates relieves{};  ///< the limit, relieved completely; empty if the option is a limit of its own
};

/// Whether a round waits clearly longer for computing than it would if all miners ended together.
[[nodiscard]] bool ends_unevenly(const Probe& base);

/// The changes that remove the two parts. Each is empty if it does not apply.
struct ImbalanceLimits {
  Candidates mismatch, rounding;
};
[[nodiscard]] ImbalanceLimits imbalance_limits(const experiment::ExperimentConfig& config, const Probe& base);

/// Work by speed, D'Hondt's rule, and the same job in finer shards.
[[nodiscard]] std::vector<DesignOption> balance_designs(const experiment::ExperimentConfig& config, const Probe& base);

/// Returns the queue "guided". It counts as a remedy of mismatch or of rounding, whichever costs more time.
[[nodiscard]] DesignOption guided_design(const experiment::ExperimentConfig& config, ChangeJudge& judge);
/// The recommended queue, with backups. Empty if the config has both, or if the miners hold the data.
[[nodiscard]] Candidates guided_with_backups(const experiment::ExperimentConfig& config);

[[nodiscard]] bool checks_by_copies(const experiment::ExperimentConfig& config);
/// Retries and checks in pieces, with checkers by stake. Empty if the config has them.
[[nodiscard]] Candidates in_pieces(const experiment::ExperimentConfig& config);

}  // namespace stakemine::study
