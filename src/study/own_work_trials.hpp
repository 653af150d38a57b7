// SPDX-License-Identifier: Apache-2.0
/// Keeps the trials of a study from computing a user's own work again. For other tasks, these functions do nothing.
#pragma once

#include "stakemine/experiment/config.hpp"

#include "experiment/config/stop_condition.hpp"
#include "tasks/own/stand_in.hpp"

namespace stakemine::study {

/// Null unless the config has a work, and its time is simulated.
[[nodiscard]] inline const tasks::OwnWorkTask::Options* simulated_work_of(const experiment::ExperimentConfig& config) {
  const tasks::OwnWorkTask::Options* const own = tasks::own_work_of(config.task);
  return own != nullptr && own->code != nullptr && config.runtime.clock == experiment::Clock::simulated ? own : nullptr;
}

/// Whether "costs" has all that the times of the config's runs depend on.
[[nodiscard]] inline bool costs_suffice(const experiment::ExperimentConfig& config) {
  const tasks::OwnWorkTask::Options* const own = simulated_work_of(config);
  return own != nullptr && own->costs && !experiment::stops_on_work_metric(config);
}

/// For a trial of which only the times are read.
inline void skip_measured_work(experiment::ExperimentConfig& config) {
  if (!costs_suffice(config) || tasks::own_work_of(config.task)->outline != nullptr) return;
  config.task =
      tasks::following(config.task, std::make_shared<tasks::WorkOutline>(*tasks::own_work_of(config.task), config.seed,
                                                                         tasks::WorkOutline::Source::costs));
}

/// What all searches of a study share. Without costs, it computes the work once. Null if there is no such work.
[[nodiscard]] inline std::shared_ptr<tasks::WorkOutline> outline_of(const experiment::ExperimentConfig& base) {
  using Source = tasks::WorkOutline::Source;
  const tasks::OwnWorkTask::Options* const own = simulated_work_of(base);
  if (own == nullptr) return nullptr;
  return std::make_shared<tasks::WorkOutline>(*own, base.seed, costs_suffice(base) ? Source::costs : Source::computing);
}

/// For a trial that only tries a change of the network. \param outline from outline_of().
inline void skip_work(experiment::ExperimentConfig& config, const std::shared_ptr<tasks::WorkOutline>& outline) {
  if (outline != nullptr) config.task = tasks::following(config.task, outline);
}

}  // namespace stakemine::study
