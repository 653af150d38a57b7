// SPDX-License-Identifier: Apache-2.0
/// The data for a page's charts of what the rounds waited for.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/input/json_writer.hpp"

namespace stakemine::report {

/// Writes the member "waits", unless the run has none: evenly spaced rounds and the slowest, and the causes in words.
void write_waits_data(config::JsonWriter& json, const experiment::RunResult& result);

}  // namespace stakemine::report
