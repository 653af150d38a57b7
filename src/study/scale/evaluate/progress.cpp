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

void SearchProgress::count_run(double share_of_budget) {
  ++runs_of_stage_;
  spent_share_ += share_of_budget;
}

void SearchProgress::offer(double penalised_time, DecidedDesign design) {
  // Break a tie by the text of the changes, so that the order of the offers does not matter.
  std::pair rank{penalised_time, text_of_changes(design.set)};
  if (std::isinf(penalised_time) || rank >= rank_) return;
  rank_ = std::move(rank);
  best_ = std::move(design);
}

double SearchProgress::share() const {
  // Each stage covers a span of the progress.
  struct Span {
    double begin = 0;
    double end = 0;
    double typical_runs = 0;
  };
  constexpr std::array kSpans{
      Span{0, 0.02, 10},      // limits
      Span{0.02, 0.65, 200},  // climb
      Span{0.65, 0.8, 40},    // race
      Span{0.8, 0.85, 10},    // promise
      Span{0.85, 1, 50},      // advice
  };
  // Approach the end of the span, and be halfway there after the typical number of runs. The real number is not known
  // in advance.
  const Span& span = kSpans.at(static_cast<std::size_t>(stage_));
  const double width = span.end - span.begin;
  const double by_stage = span.begin + width * runs_of_stage_ / (runs_of_stage_ + span.typical_runs);
  return std::max(by_stage, std::min(spent_share_, span.end - width / 10));
}

}  // namespace stakemine::study
