// SPDX-License-Identifier: Apache-2.0
/// Proposes a config for a topology, a matrix between regions, or a list of nodes.
#pragma once

#include "stakemine/report/inspection.hpp"

#include <optional>

namespace stakemine::report {

/// Nothing if the regular file is none of these. The result has an empty `proposal`. \throws UserError
[[nodiscard]] std::optional<Inspection> inspect_network(const InspectOptions& options);

}  // namespace stakemine::report
