// SPDX-License-Identifier: Apache-2.0
/// Adds the commands that run a study, with their options, to the command line.
#pragma once

#include "stakemine/commands.hpp"

#include <CLI/CLI.hpp>

namespace stakemine::tools {

void add_scale(CLI::App& app, ScaleArguments& arguments);
void add_sweep(CLI::App& app, SweepArguments& arguments);
void add_plan(CLI::App& app, PlanArguments& arguments);
void add_whatif(CLI::App& app, WhatIfArguments& arguments);
void add_incentives(CLI::App& app, IncentivesArguments& arguments);

}  // namespace stakemine::tools
