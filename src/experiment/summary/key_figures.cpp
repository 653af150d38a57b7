// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/key_figures.hpp"

#include "stakemine/experiment/judgement.hpp"

#include <algorithm>
#include <limits>
#include <map>

namespace stakemine::experiment {

std::string_view topic_of_key_figure(std::string_view path) {
  static const std::map<std::string_view, std::string_view> kTopics{
      {"test_accuracy", "accuracy"},
      {"scores/auc", "AUC"},
      {"test_rmse", "root mean squared error"},
      {"train_loss", "training loss"},
      {"round_s", "time of a round"},
      {"lost_work_share", "lost share of the work"},
      {"lost_share", "lost work"},
      {"destroyed_work", "destroyed work"},
      {"verification/error_rate", "error rate"},
      {"attack/targeted_success_rate", "success of the attack"},
      {"quorum/forged", "forged rounds"},
      {"quorum/forgeries_committed", "committed forgeries"},
      {"privacy/epsilon", "epsilon"},
      {"attack/reward_share", "attackers' pay"},
      {"cost/total", "cost"},
  };
  const auto found = kTopics.find(path);
  return found == kTopics.end() ? path : found->second;
}

std::vector<KeyFigure> key_figures_of(const Summary& summary) {
  std::vector<KeyFigure> figures;
  if (summary.rounds == 0) return figures;
  const auto add = [&](std::string_view path, std::optional<double> value) {
    if (value) figures.push_back({std::string{path}, *value});
  };
  const Judgement judgement = judge(summary);
  if (judgement.measure != Measure::time)
    add(path_of(judgement.measure), judgement.value.value_or(std::numeric_limits<double>::quiet_NaN()));
  if (const auto& service = summary.response_time) {
    const auto time_s = [](const ServiceReport::Time& time) {
      return time.value_or(std::nullopt).value_or(std::numeric_limits<double>::quiet_NaN());
    };
    add(kMedianResponsePath, time_s(service->p50_s));
    add(kP95ResponsePath, time_s(service->p95_s));
    add(kP99ResponsePath, time_s(service->p99_s));
    add(kUtilisationPath, service->utilisation);
  }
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
