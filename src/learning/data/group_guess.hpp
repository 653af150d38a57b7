// SPDX-License-Identifier: Apache-2.0
/// Guesses which column names the patient of several rows.
#pragma once

#include "stakemine/learning/csv_proposal.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace stakemine::learning {

/// Such as "patient_id", "subject#" and "uniquepid"; not "patient_age".
[[nodiscard]] bool is_name_of_person(std::string_view column);

/// An identifier whose values repeat in the whole files. A name that speaks of a person comes first, and then the
/// column with the largest groups.
[[nodiscard]] std::optional<std::size_t> guess_group(const CsvProposal& proposal, std::span<const std::string> files,
                                                     const config::TextRequest& request);

}  // namespace stakemine::learning
