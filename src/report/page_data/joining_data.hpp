// SPDX-License-Identifier: Apache-2.0
/// The data of the chart that shows each miner alone, together and pooled.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/input/json_writer.hpp"

namespace stakemine::report {

/// Writes the member "joining" if the run has a comparison: the miners that have all three figures, from the fewest
/// rows to the most. Of very many it has an evenly spaced sample.
void write_joining_data(config::JsonWriter& json, const experiment::RunResult& result);

}  // namespace stakemine::report
