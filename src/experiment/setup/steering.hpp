// SPDX-License-Identifier: Apache-2.0
/// Finds runs in which the model depends on the rows that rate its updates.
#pragma once

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

/// Whether ratings or contributions are measured on held-out rows, and then select updates or change stakes that
/// count in the model. Such rows cannot test the model.
[[nodiscard]] bool held_out_rows_steer(const Network& network);

}  // namespace stakemine::experiment
