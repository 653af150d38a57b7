// SPDX-License-Identifier: Apache-2.0
#include "experiment/setup/steering.hpp"

#include "experiment/config/weight_source.hpp"

#include <algorithm>
#include <cstddef>

namespace stakemine::experiment {
namespace {

// choose_evaluations() decides when the data are loaded. This says before that whether it will choose recomputation.
bool recomputes_by_default(const Network& network, const ValidatorGroupConfig& group) {
  const tasks::Task& task = *network.task;
  if (group.evaluation_rows || task.miners_hold_data() || task.miners_remember()) return false;
  if (task.training() != nullptr && task.training()->make()->steps_of_fastest()) return false;
  return !network.config.exchange.compressor().has_residual();
}

bool rates_on_held_out_rows(const Network& network) {
  const ExperimentConfig& config = network.config;
  if (!config.consensus || !config.consensus.make()->ratings()) return false;
  for (std::size_t index = 0; index < config.validators.size(); ++index) {
    const ValidatorGroupConfig& group = config.validators[index];
    const consensus::Rater& rater = *network.population.validators.groups[index].rater;
    if (group.count == 0 || !rater.evaluates()) continue;
    if (rater.tests_own_data() || group.evaluation == protocol::EvaluationMethod::loss_improvement) return true;
    if (!group.evaluation && !recomputes_by_default(network, group)) return true;
  }
  return false;
}

bool stakes_count_in_model(const Network& network) {
  return !network.task->miners_hold_data() || draws_clients_by_stake(network.config) ||
         weight_source_of(network.config) == aggregation::WeightSource::stake;
}

}  // namespace

bool held_out_rows_steer(const Network& network) {
  const ExperimentConfig& config = network.config;
  const bool is_rated = rates_on_held_out_rows(network);
  const auto uses_ratings = [](const auto& step) { return step.make()->uses_ratings(); };
  if (is_rated && std::ranges::any_of(config.aggregation.pre, uses_ratings)) return true;

  // Pay steers the model if it is added to stakes that count.
  if (!config.incentives.compound || !stakes_count_in_model(network)) return false;
  if (is_rated && network.reward->reads() == incentive::Evidence::consensus) return true;
  const incentive::ContributionOptions* const measure = network.reward->measure();
  return measure != nullptr && measure->method != incentive::ContributionMethod::gradient_similarity;
}

}  // namespace stakemine::experiment
