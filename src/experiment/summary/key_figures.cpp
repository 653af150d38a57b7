// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/key_figures.hpp"

#include "stakemine/experiment/judgement.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::experiment {

std::vector<KeyFigure> key_figures_of(const Summary& summary) {
  std::vector<KeyFigure> figures;
  if (summary.rounds == 0) return figures;
  const auto add = [&](std::string_view path, std::optional<double> value) {
    if (value) figures.push_back({std::string{path}, *value});
  };
  const Judgement judgement = judge(summary);
  if (judgement.measure != Measure::time)
    add(path_of(judgement.measure), judgement.value.value_or(std::numeric_limits<double>::quiet_NaN()));
  add("round_s", round_s(summary));
  if (summary.lengths || (summary.own_work && summary.own_work->has_costs))
    add("lost_work_share", summary.lost_work_share);
  add("lost_share", lost_share(summary));
  add("destroyed_work", summary.destroyed_work.value_or(0));
  if (summary.consensus) add(kMissedRatingsPath, summary.consensus->missed_ratings);
  if (summary.verification) add("verification/error_rate", summary.verification->error_rate);
  if (summary.attack) add("attack/targeted_success_rate", summary.attack->targeted_success_rate);
  if (summary.quorum) add("quorum/forged", static_cast<double>(summary.quorum->forged));
  if (summary.quorum && summary.quorum->has_leaders)
    add("quorum/forgeries_committed", static_cast<double>(summary.quorum->forgeries_committed));
  if (summary.privacy) add("privacy/epsilon", summary.privacy->epsilon);
  if (summary.privacy) add("privacy/group_epsilon", summary.privacy->group_epsilon);
  if (summary.attack) add("attack/reward_share", summary.attack->reward_share);
  add(kUnpaidPath, summary.money.unpaid_share);
  add(kSlashedPath, summary.money.honest_slashed_share);
  if (summary.cost) add("cost/total", summary.cost->total);
  return figures;
}

bool is_absent_harm(const KeyFigure& figure) {
  constexpr std::array kRareHarms{"lost_work_share",  "lost_share", "destroyed_work", "quorum/forged",
                                  kMissedRatingsPath, kUnpaidPath,  kSlashedPath};
  return figure.value == 0 && std::ranges::count(kRareHarms, figure.path) > 0;
}

}  // namespace stakemine::experiment
