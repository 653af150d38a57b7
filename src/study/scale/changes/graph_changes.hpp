// SPDX-License-Identifier: Apache-2.0
/// What the search for limits must know about graphs and regions.
#pragma once

#include "stakemine/study/limits.hpp"

#include "study/scale/changes/change.hpp"

#include <string>

namespace stakemine::study {

/// Sets the two bounds of a graph's `topology` to the lowest bandwidth and the highest latency that its routes have.
/// The links of a topology are no fields, so only these bounds can become changes.
void state_bounds_of_topology(experiment::ExperimentConfig& config);

/// Removes the links that no route has. With a lower latency they would draw the routes, perhaps onto a narrow link.
[[nodiscard]] Change without_unused_links(Change fields, const experiment::ExperimentConfig& config);

/// Says whose bandwidth a field of the limit Limit::links is: that of a node's own link (Limit::links), of a graph's
/// link (Limit::graph), or of the regions (Limit::regions).
[[nodiscard]] Limit limit_of_link(const FieldChange& changed);

/// Returns the changes for the bandwidths that many miners share: those of regions, and of a graph.
[[nodiscard]] Change shared_links_among(const Change& fields);

/// Returns the name of a limit from limit_of_link(); or such as `the link "cable"`, if the changes change only one link
/// of a graph.
[[nodiscard]] std::string name_of_links(Limit limit, const Change& fields, const experiment::ExperimentConfig& config);

/// Returns the name of the group of miners, the link or the region to which a field belongs; empty if there is none.
[[nodiscard]] std::string name_of_part(const FieldChange& field, const experiment::ExperimentConfig& config);

}  // namespace stakemine::study
