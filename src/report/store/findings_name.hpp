// SPDX-License-Identifier: Apache-2.0
/// The names of the files that hold what a result has found, and what it is based on.
#pragma once

namespace stakemine::report {

inline constexpr const char* kFindingsName = "findings.json";        ///< answer/finding.hpp
inline constexpr const char* kConclusionsName = "conclusions.json";  ///< job/conclusions.hpp
inline constexpr const char* kStoredBaseName = "stored-base.json";   ///< job/stored_base.hpp
inline constexpr const char* kNewSeedsName = "new_seeds.csv";        ///< study/judge/sweep_check.hpp

}  // namespace stakemine::report
