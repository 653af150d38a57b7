// SPDX-License-Identifier: Apache-2.0
/// The changes of /protocol/dispatch that the search for a better design tries.
#pragma once

#include "stakemine/study/limits.hpp"

#include "study/change_judge.hpp"

#include <initializer_list>
#include <vector>

namespace stakemine::study {

struct DispatchDesign {
  std::vector<Candidates> variants;  ///< the mildest first; they may be illegal
  Candidates relieves;               ///< the limit that they work against, relieved completely
  bool is_too_dear = false;          ///< to simulate
};

/// Without `dispatch` in the config: using it. With it: other sizes of chunks,
/// stealing, backups and probes. \param reliefs the candidates of all limits. \param most_chunks of a whole run.
[[nodiscard]] std::vector<DispatchDesign> dispatch_designs(const experiment::ExperimentConfig& config,
                                                           const Candidates& reliefs, ChangeJudge& judge,
                                                           double most_chunks);

/// The candidates of the limit whose end gains most; empty if the network has none of them.
[[nodiscard]] Candidates strongest_of(std::initializer_list<std::string_view> limits, const Candidates& reliefs,
                                      ChangeJudge& judge);

}  // namespace stakemine::study
