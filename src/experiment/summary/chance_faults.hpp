// SPDX-License-Identifier: Apache-2.0
/// Tells which kinds of faults strike a network by chance, and which of them have struck a run.
#pragma once

namespace stakemine::experiment {

struct ExperimentConfig;
struct RunResult;

/// A bit for each kind: lost, duplicated and reordered messages, outages of nodes, and stragglers. Journals store them.
[[nodiscard]] unsigned chance_faults_of(const ExperimentConfig& config);
/// Those of these kinds that have not struck this run.
[[nodiscard]] unsigned spared_faults_of(const ExperimentConfig& config, const RunResult& result);

}  // namespace stakemine::experiment
