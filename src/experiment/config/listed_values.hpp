// SPDX-License-Identifier: Apache-2.0
/// Handles the fields of a group that list one value for each of its nodes.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/experiment/config.hpp"

#include <cstdint>

namespace stakemine::experiment {

/// Number of miners in a group: as the config says, or the length of its first list (or its share of them), or one. If
/// other groups read the same file of stakes, divide_rows() determines it.
[[nodiscard]] std::uint64_t count_of(const MinerGroup& group);
/// Reports each list whose length does not suit that number.
void check_lengths_of_lists(const MinerGroup& group, const config::ReportError& report_error);
/// Lets the seed choose the validators' rows, if their lists are longer than the group.
void shuffle_validator_rows(ValidatorGroupConfig& group);

}  // namespace stakemine::experiment
