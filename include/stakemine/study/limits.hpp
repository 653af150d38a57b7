// SPDX-License-Identifier: Apache-2.0
/// What limits the speed of a network. A scaling study runs its largest network again without each limit, with the same
/// seeds, and the quotient of the durations says what removing it would bring. limit_search.hpp finds further limits,
/// and the fields that cause them.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <string_view>
#include <vector>

namespace stakemine::study {

enum class Limit {
  stake,     ///< unequal stake, so that some miners get more work than others
  speed,     ///< unequal speeds of the miners
  hub,       ///< bandwidth of the coordinator's link
  links,     ///< bandwidth of the nodes' own links
  latency,   ///< of all links
  audits,    ///< the coordinator recomputes audited updates one after another
  graph,     ///< bandwidth of the links between the nodes of a graph
  regions,   ///< bandwidth between regions, and at their borders
  messages,  ///< the time that the coordinator and aggregators need for each message
  setup,     ///< of the miners; it belongs to the job, so no advice changes it
};

/// A name for tables, such as "unequal stake".
[[nodiscard]] std::string_view name_of(Limit limit);

/// The limits that a config has. Networks always have a hub, links and latencies.
[[nodiscard]] std::vector<Limit> limits_of(const experiment::ExperimentConfig& config);

/// Removes a limit. Stake: all miners get equal work. Speed: every miner computes as fast as the median miner (of a
/// sample of 10,000); if miners steal work, at least at the mean speed. Links: unlimited bandwidth. Latency: 1 ns, the
/// shortest. Audits: they take no time.
void lift(Limit limit, experiment::ExperimentConfig& config);
/// The same as values for `--set`.
[[nodiscard]] std::vector<config::Override> changes_without(Limit limit, const experiment::ExperimentConfig& config);

}  // namespace stakemine::study
