// SPDX-License-Identifier: Apache-2.0
/// Proposes a config for a topology or a list of nodes.
#pragma once

#include "stakemine/report/inspection.hpp"

#include <optional>

namespace stakemine::report {

/// Nothing if the file is neither, or if the options ask for learning. The result has an empty `proposal`. \throws
/// UserError
[[nodiscard]] std::optional<Inspection> inspect_network(const InspectOptions& options);

}  // namespace stakemine::report
