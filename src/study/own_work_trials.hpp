// SPDX-License-Identifier: Apache-2.0
/// Keeps the trials of a study from computing a user's own work again. A trial then follows an *outline*, which stands
/// in for the work. For other tasks, these functions do nothing.
#pragma once

#include "stakemine/experiment/config.hpp"

#include "experiment/config/stop_condition.hpp"
#include "tasks/own/stand_in.hpp"

namespace stakemine::study {

/// Returns the options of a user's own work. Null unless the config has such a work, and its time is simulated.
[[nodiscard]] inline const tasks::OwnWorkTask::Options* simulated_work_of(const experiment::ExperimentConfig& config) {
  const tasks::OwnWorkTask::Options* const work = tasks::own_work_of(config.task);
  if (work == nullptr || work->code == nullptr) return nullptr;
  const bool is_simulated = config.runtime.clock == experiment::Clock::simulated;
  return is_simulated ? work : nullptr;
}

/// Whether the field "costs" of the work determines the times of a run. It does not if a metric of the work may stop
/// the run.
[[nodiscard]] inline bool costs_suffice(const experiment::ExperimentConfig& config) {
  const tasks::OwnWorkTask::Options* const work = simulated_work_of(config);
  return work != nullptr && work->costs && !experiment::stops_on_work_metric(config);
}

/// Lets a trial follow the "costs" of its work instead of computing it, if they suffice and it follows no outline yet.
/// This is for a trial of which only the times are read.
inline void skip_measured_work(experiment::ExperimentConfig& config) {
  if (!costs_suffice(config)) return;
  const tasks::OwnWorkTask::Options& work = *tasks::own_work_of(config.task);
  if (work.outline != nullptr) return;
  auto outline = std::make_shared<tasks::WorkOutline>(work, config.seed, tasks::WorkOutline::Source::costs);
  config.task = tasks::following(config.task, std::move(outline));
}

/// Returns the outline that all searches of a study share. Without costs, it computes the work once. Null if there is
/// no such work.
[[nodiscard]] inline std::shared_ptr<tasks::WorkOutline> outline_of(const experiment::ExperimentConfig& base) {
  using Source = tasks::WorkOutline::Source;
  const tasks::OwnWorkTask::Options* const work = simulated_work_of(base);
  if (work == nullptr) return nullptr;
  const Source source = costs_suffice(base) ? Source::costs : Source::computing;
  return std::make_shared<tasks::WorkOutline>(*work, base.seed, source);
}

/// Lets a trial follow an outline instead of computing its work. This is for a trial that only tries a change of the
/// network. \param outline from outline_of().
inline void skip_work(experiment::ExperimentConfig& config, const std::shared_ptr<tasks::WorkOutline>& outline) {
  if (outline != nullptr) config.task = tasks::following(config.task, outline);
}

}  // namespace stakemine::study
