// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/progress.hpp"

#include "study/runs/changes.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {

void SearchProgress::begin(SearchStage stage) {
  stage_ = std::max(stage_, stage);
}

// The text decides a tie, so that the order of the offers does not.
void SearchProgress::offer(double score, DecidedDesign design) {
  std::pair rank{score, text_of_changes(design.set)};
  if (std::isinf(score) || rank >= rank_) return;
  rank_ = std::move(rank);
  best_ = std::move(design);
}

double SearchProgress::share() const {
  constexpr std::array kLeftAtStage{1.0, 0.95, 0.65, 0.5, 0.25};
  return 1 - kLeftAtStage.at(static_cast<std::size_t>(stage_)) / (1 + spent_);
}

}  // namespace stakemine::study
