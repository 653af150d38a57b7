// SPDX-License-Identifier: Apache-2.0
/// The changes of /protocol/dispatch that the search for a better design tries.
#pragma once

#include "stakemine/study/limits.hpp"

#include "study/scale/balance_designs.hpp"

#include <initializer_list>
#include <vector>

namespace stakemine::study {

/// Without `dispatch` in the config: using it, with fixed or shrinking chunks. With it: other sizes of chunks,
/// another queue, stealing, backups and probes. \param reliefs the candidates of all limits. \param most_chunks of a
/// whole run. \param size gets the changes that are too dear to simulate.
[[nodiscard]] std::vector<DesignOption> dispatch_designs(const experiment::ExperimentConfig& config,
                                                         const Candidates& reliefs, ChangeJudge& judge,
                                                         double most_chunks, SizeLimits& size);

/// Whether a run under the queue "guided" is cheap enough to simulate.
[[nodiscard]] bool affords_guided(const experiment::ExperimentConfig& config, const Probe& base, double most_chunks);

/// Returns the candidates of the limit whose removal gains most; empty if the network has none of these limits.
[[nodiscard]] Candidates strongest_of(std::initializer_list<std::string_view> limits, const Candidates& reliefs,
                                      ChangeJudge& judge);

}  // namespace stakemine::study
