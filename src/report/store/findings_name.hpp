// SPDX-License-Identifier: Apache-2.0
/// The name of the file with the findings of a folder (answer/finding.hpp).
#pragma once

namespace stakemine::report {

inline constexpr const char* kFindingsName = "findings.json";

}  // namespace stakemine::report
