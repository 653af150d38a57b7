// SPDX-License-Identifier: Apache-2.0
/// The paths of the key figures of a service in summary.json.
#pragma once

namespace stakemine::experiment {

inline constexpr const char* kMedianResponsePath = "response_time/p50_s";
inline constexpr const char* kP95ResponsePath = "response_time/p95_s";
inline constexpr const char* kP99ResponsePath = "response_time/p99_s";
inline constexpr const char* kUtilisationPath = "response_time/utilisation";

}  // namespace stakemine::experiment
