// SPDX-License-Identifier: Apache-2.0
/// Finds, confirms and ranks the advice for one size of a network. study/limit_search.hpp lists the steps.
#pragma once

#include "study/scale/probes.hpp"

namespace stakemine::study {

enum class SizeRole : std::uint8_t {
  largest,  ///< it gets all advice, and the gains of whole limits
  main,     ///< it gets all advice, since no larger size reaches the target
  other,    ///< it gets only its first advice
};

/// Completes `found`, which names the size.
void search_size(const ScaleStudy& study, Probes& probes, SizeRole role, SizeLimits& found);

/// Whether a change of this field makes the job larger. More shards of the same length keep more miners busy, but the
/// user's own job ends no sooner.
[[nodiscard]] bool is_size_of_job(const std::vector<std::string>& path);

/// Appends the sentence, unless the remedy has it.
void add_caution(Remedy& remedy, std::string_view sentence);

/// Whether the size has a result that advice could improve. No change of the timing mends a training that diverges.
[[nodiscard]] bool can_be_advised(const SizeLimits& size);

}  // namespace stakemine::study
