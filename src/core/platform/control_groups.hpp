// SPDX-License-Identifier: Apache-2.0
/// The limits that containers and batch systems set through Linux's control groups, version 1 or 2. The limit of every
/// group above the process's own one applies, too. Source: cgroup-v2.rst and cgroup-v1/ in Linux's documentation.
#pragma once

#include <optional>
#include <string>

namespace stakemine::platform {

/// The bytes that the process can still use. Cached files count as free, since Linux drops them if it needs the room.
/// Absent if there is no limit. \param root is put before /proc and /sys.
[[nodiscard]] std::optional<double> free_memory_in_groups(const std::string& root = "");

/// The bytes that the process can still use before Linux slows it down (`memory.high`), counted in the same way.
[[nodiscard]] std::optional<double> unthrottled_memory_in_groups(const std::string& root = "");

/// The processor time that the process may use, in cores. Absent if there is no limit.
[[nodiscard]] std::optional<double> cores_in_groups(const std::string& root = "");

}  // namespace stakemine::platform
