// SPDX-License-Identifier: Apache-2.0
/// Finds the mistakes of a config that other mistakes hide. Sections are checked against each other, and data are read,
/// only if all keys are legal. So the config is read again, with its wrong keys respelled or left out.
#pragma once

#include "stakemine/report/config_files.hpp"

#include "config/mistakes.hpp"

#include <functional>
#include <string>
#include <vector>

namespace stakemine::report {

/// Returns the lines to print after those of `first`; none if it hides nothing, or if the config cannot be read twice.
/// \param check throws a UserError for a wrong config. It has thrown `first` for `input`.
[[nodiscard]] std::vector<std::string> hidden_mistakes(ConfigInput input, const config::Mistakes& first,
                                                       const std::function<void(const ConfigInput&)>& check);

}  // namespace stakemine::report
