// SPDX-License-Identifier: Apache-2.0
/// Numbers the runs of a search, and runs one of its steps. `plan` and `scale` both use it.
#pragma once

#include "stakemine/core/digest.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/study/study.hpp"

#include "tasks/loaded_data.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::study {

/// The runs of a search are not known in advance, so the number of each is a hash of a text that describes it.
/// is_search_trial() holds for it.
[[nodiscard]] inline std::uint64_t search_trial_number(std::string_view description) {
  constexpr std::uint64_t kSearchBit = std::uint64_t{1} << 62U;
  const std::uint64_t hash_of_62_bits = hash_text(description) >> 2U;
  return kSearchBit | hash_of_62_bits;
}

/// As check_cells(), but it refuses nothing. If a cell is invalid or too large, the runs take place one at a time, and
/// the records of those that fail say why.
[[nodiscard]] std::vector<CellEstimate> estimate_cells(const Study& study);

struct SearchStep {
  std::span<const std::uint64_t> numbers{};  ///< [trials] in the search's journal
};

/// As run_study(), for one step of a search. Only the observer gets the records. \param data is shared by all steps.
[[nodiscard]] bool run_search_step(const Study& runs, const std::vector<CellEstimate>& estimates,
                                   const StudyOptions& options, tasks::LoadedData& data, const SearchStep& step);

}  // namespace stakemine::study
