// SPDX-License-Identifier: Apache-2.0
/// The one place that asks whether a workload trains a model.
#pragma once

#include "stakemine/protocol/model_workload.hpp"

namespace stakemine::protocol {

/// Returns null if the workload has no model.
[[nodiscard]] inline ModelWorkload* as_model_workload(Workload& workload) {
  return dynamic_cast<ModelWorkload*>(&workload);
}
[[nodiscard]] inline const ModelWorkload* as_model_workload(const Workload& workload) {
  return dynamic_cast<const ModelWorkload*>(&workload);
}

}  // namespace stakemine::protocol
