// SPDX-License-Identifier: Apache-2.0
/// Turns a change into an entry of advice.json: it confirms the change, and names its limit and its cautions.
/// Such an entry is a *remedy*. A *limit* names what holds a network back, and its *relief* is the change that removes
/// it. Of a ProposedChange, `moderate` is what is advised, and `complete` relieves its limit as far as possible.
#pragma once

#include "study/scale/evaluate/designs.hpp"
#include "study/scale/explain/relief_search.hpp"

#include <optional>
#include <string>
#include <vector>

namespace stakemine::study {

/// Returns nothing if new seeds reject the change. \param config of the unchanged network.
[[nodiscard]] std::optional<Remedy> remedy_of_change(ProposedChange change, const experiment::ExperimentConfig& config,
                                                     const Comparison& comparison, Evidence evidence);

/// Returns the change of a design; nothing unless it achieves an aim under the seeds of the search.
/// \param is_promised skips that test and the vetoes, for a winner, which has passed better tests.
[[nodiscard]] std::optional<ProposedChange> proposal_of(Designs& designs, const ScaleDesign& design,
                                                        bool is_promised = false);
/// Calls proposal_of(), and then remedy_of_change().
/// \param promised a winner's change, which replaces that of the design; may be null. Its time limits stay as they are.
[[nodiscard]] std::optional<Remedy> remedy_of_design(Designs& designs, const ScaleDesign& design, Evidence evidence,
                                                     const Change* promised = nullptr);

/// Returns the sentences that name the drawbacks of a change, each once.
[[nodiscard]] std::vector<std::string> cautions_of(const Change& change, const experiment::ExperimentConfig& config);

/// Whether the change makes the job larger. More shards of the same length keep more miners busy, but the user's own
/// job ends no sooner.
[[nodiscard]] bool grows_job(const Change& change);

}  // namespace stakemine::study
