// SPDX-License-Identifier: Apache-2.0
/// Follows the search of `scale`: its stage, the runs of that stage, and its best design so far.
/// Nothing in the search reads it, so it cannot change an answer.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include <cmath>
#include <functional>
#include <optional>
#include <string>
#include <utility>

namespace stakemine::study {

/// Lists the stages in their order. With several threads, later ones run beside earlier ones.
enum class SearchStage : std::uint8_t { limits, climb, race, promise, advice };

class SearchProgress {
 public:
  /// Ignores a stage that has passed.
  void begin(SearchStage stage);
  /// \param share_of_budget that its messages have.
  void count_run(double share_of_budget);
  /// Keeps the design with the shortest penalised time. \param design has run at its real size, and needs no veto.
  void offer(double penalised_time, DecidedDesign design);

  [[nodiscard]] SearchStage stage() const { return stage_; }
  /// Returns an estimate of the finished part, in [0, 1): from the stage, or from the spent budget if that is more.
  [[nodiscard]] double share() const;
  [[nodiscard]] const std::optional<DecidedDesign>& best() const { return best_; }

 private:
  SearchStage stage_ = SearchStage::limits;
  double runs_of_stage_ = 0;
  double spent_share_ = 0;                             // of the budget
  std::pair<double, std::string> rank_{INFINITY, ""};  // the penalised time of `best_`, and the text of its changes
  std::optional<DecidedDesign> best_;
};

}  // namespace stakemine::study
