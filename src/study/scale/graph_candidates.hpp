// SPDX-License-Identifier: Apache-2.0
/// What the search for limits must know about graphs and regions.
#pragma once

#include "stakemine/study/limits.hpp"

#include "study/scale/candidates.hpp"

#include <string>

namespace stakemine::study {

/// The links of a topology are no fields. This sets its two bounds to the values that its routes have, so that they
/// become candidates.
void state_bounds_of_topology(experiment::ExperimentConfig& config);

/// Removes the links that no route has. With a lower latency they would draw the routes, perhaps onto a narrow link.
[[nodiscard]] Candidates without_unused_links(Candidates candidates, const experiment::ExperimentConfig& config);

/// Limit::links, graph or regions, for a candidate whose relief names the nodes' links.
[[nodiscard]] Limit limit_of_link(const Candidate& candidate);

/// Returns the candidates for the bandwidths that many miners share: those of regions, and of a graph.
[[nodiscard]] Candidates shared_links_among(const Candidates& candidates);

/// The name of that limit; or such as `the link "cable"`, if the candidates change only one link of a graph.
[[nodiscard]] std::string name_of_links(Limit limit, const Candidates& candidates,
                                        const experiment::ExperimentConfig& config);

/// Returns the name of the group of miners, the link or the region to which a field belongs; empty if there is none.
[[nodiscard]] std::string name_of_part(const Candidate& field, const experiment::ExperimentConfig& config);

}  // namespace stakemine::study
