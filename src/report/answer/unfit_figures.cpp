// SPDX-License-Identifier: Apache-2.0
#include "report/answer/unfit_figures.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/experiment/population.hpp"
#include "stakemine/report/wording.hpp"

#include <algorithm>
#include <array>

namespace stakemine::report {
namespace {

// Whether some values of an axis choose this model, and others do not.
bool varies_use_of_model(const study::Sweep& sweep, std::string_view model) {
  const auto names_model = [&](const config::Override& change) {
    return change.path.front() == "task" &&
           config::to_json(change.value).find('"' + std::string{model} + '"') != std::string::npos;
  };
  const auto uses_model = [&](const config::AxisPoint& point) {
    return std::ranges::any_of(point.changes, names_model);
  };
  return std::ranges::any_of(sweep.axes(), [&](const config::Axis& axis) {
    return std::ranges::any_of(axis.points, uses_model) && !std::ranges::all_of(axis.points, uses_model);
  });
}

}  // namespace

Clause unlike_models_sentence(const study::Sweep& sweep, std::string_view path) {
  const bool is_loss = path.ends_with("train_loss") || path.ends_with("test_loss");
  const bool is_quality = is_loss || path.ends_with("test_rmse") || path.ends_with("test_accuracy");
  if (is_quality && varies_use_of_model(sweep, "linear_regression"))
    return "These models cannot be compared: `linear_regression` predicts a number, and the others take each value of "
           "the label for a class. Keep only the kind that fits your label.";
  if (is_loss && varies_use_of_model(sweep, "linear_svm"))
    return "These losses cannot be compared: `linear_svm` has another loss function than the other models. Judge them "
           "by `test_accuracy`.";
  return {};
}

bool counts_identities(std::string_view path) {
  constexpr std::array<std::string_view, 6> kInequalities{"gini", "/hhi", "nakamoto", "/entropy", "/theil", "/jain"};
  return std::ranges::any_of(kInequalities, [&](std::string_view name) { return path.ends_with(name); });
}

Clause split_owner_words(const experiment::ExperimentConfig& config) {
  for (const auto& group : config.miners)
    if (group.identities > 1)
      return say("counts an owner in `{}` as {}. Judge by `/splitting/0/pay/gain`, or give each owner one identity.",
                 group.name, plural(group.identities, "separate miner"));
  return {};
}

Clause split_owner_sentence(const experiment::ExperimentConfig& config, const std::string& path) {
  const Clause words = counts_identities(path) ? split_owner_words(config) : Clause{};
  return words.empty() ? words : say("But `{}` {}", path, words);
}

bool varies_admission(const config::Axis& axis) {
  return std::ranges::any_of(axis.points.front().changes,
                             [](const config::Override& change) { return change.path.front() == "identity"; });
}

Clause shut_out_sentence(const experiment::ExperimentConfig& config, const std::string& name) {
  const protocol::Population miners = experiment::build_population(config, config.network.make()->link());
  std::uint64_t refused = 0;
  for (MinerIndex miner = 0; miner < miners.refused.size(); ++miner)
    if (miners.behavior(miner).is_honest() && config.miners[miners.group[miner]].identities == 1)
      refused += miners.refused[miner];
  if (refused == 0) return {};
  return say("But `{}` shuts out honest miners, who get no work and no pay: {} of {} in one of its runs.", name,
             format_count(refused), plural(miners.size(), "miner"));
}

}  // namespace stakemine::report
