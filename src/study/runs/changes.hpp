// SPDX-License-Identifier: Apache-2.0
/// Applies the changes that a search makes to a config, and names them in a journal.
#pragma once

#include "stakemine/experiment/config.hpp"

namespace stakemine::study {

/// The config that `--set` makes of the resolved text of `base`. \throws UserError if it is not legal.
[[nodiscard]] experiment::ExperimentConfig with_overrides(const experiment::ExperimentConfig& base,
                                                          const std::vector<config::Override>& overrides);

/// Returns " pointer=value" for each override. Equal changes have equal texts.
[[nodiscard]] std::string text_of_changes(const std::vector<config::Override>& set);

/// The nearest number with so many significant digits.
[[nodiscard]] double with_digits(double number, std::uint64_t digits);

}  // namespace stakemine::study
