// SPDX-License-Identifier: Apache-2.0
#include "study/judge/noise.hpp"

#include "experiment/summary/equal_miners.hpp"
#include "study/runs/changes.hpp"

#include <cmath>

namespace stakemine::study {

const char* mark_of(Speeds speeds) {
  return speeds == Speeds::noisy ? " noisy" : "";
}

experiment::ExperimentConfig with_speeds(experiment::ExperimentConfig config, Speeds speeds) {
  if (speeds == Speeds::as_described) return config;
  return with_overrides(config, experiment::speed_noise(config));
}

bool is_moved_by_noise(double exact, double noisy) {
  return std::abs(noisy - exact) > experiment::kToleratedNoiseEffect * std::abs(exact);
}

}  // namespace stakemine::study
