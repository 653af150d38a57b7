// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/progress.hpp"

#include "study/runs/changes.hpp"

#include <algorithm>
#include <array>

namespace stakemine::study {

void SearchProgress::begin(SearchStage stage) {
  if (stage <= stage_) return;
  stage_ = stage;
  runs_of_stage_ = 0;
}

// The text decides a tie, so that the order of the offers does not.
void SearchProgress::offer(double penalised_time, DecidedDesign design) {
  std::pair rank{penalised_time, text_of_changes(design.set)};
  if (std::isinf(penalised_time) || rank >= rank_) return;
  rank_ = std::move(rank);
  best_ = std::move(design);
}

// The number of a stage's runs is not known in advance. So the share approaches the stage's end, and is halfway there
// after the typical number.
double SearchProgress::share() const {
  struct Span {
    double begin = 0, end = 0, typical_runs = 0;
  };
  constexpr std::array kSpans{Span{0, 0.02, 10}, Span{0.02, 0.3, 200}, Span{0.3, 0.42, 40}, Span{0.42, 0.45, 10},
                              Span{0.45, 1, 100}};
  const Span& span = kSpans.at(static_cast<std::size_t>(stage_));
  return span.begin + (span.end - span.begin) * runs_of_stage_ / (runs_of_stage_ + span.typical_runs);
}

}  // namespace stakemine::study
