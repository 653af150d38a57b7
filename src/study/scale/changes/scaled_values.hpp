// SPDX-License-Identifier: Apache-2.0
/// Writes the values of an advice for `--set`.
#pragma once

#include "study/scale/changes/change.hpp"

#include <string>
#include <vector>

namespace stakemine::study {

/// A quantity without a space, which needs no quotes in a shell.
[[nodiscard]] std::string quantity_word(double value, config::Dimension dimension);

/// Multiplies every value of the change's distribution by target / current. Empty if these are equal.
[[nodiscard]] std::vector<config::Override> scaled_distribution(const FieldChange& changed);

}  // namespace stakemine::study
