// SPDX-License-Identifier: Apache-2.0
#include "core/platform/control_groups.hpp"

#include <algorithm>
#include <fstream>
#include <string_view>

namespace stakemine::platform {
namespace {

using Limit = std::optional<double>;

// Absent if the file is missing, or says "max" or -1, which mean no limit.
Limit number_in(const std::string& file) {
  double number = 0;
  return std::ifstream{file} >> number && number >= 0 ? Limit{number} : std::nullopt;
}

Limit least_of(Limit first, Limit second) {
  return first && (!second || *first < *second) ? first : second;
}

// A line of /proc/self/cgroup is "NUMBER:CONTROLLER,…:PATH". The line of version 2 names no controller.
std::string own_group(const std::string& root, const std::string& controller) {
  std::ifstream lines{root + "/proc/self/cgroup"};
  for (std::string line; std::getline(lines, line);) {
    const std::size_t first = line.find(':'), second = line.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string controllers = "," + line.substr(first + 1, second - first - 1) + ",";
    if (controllers.find("," + controller + ",") == std::string::npos) continue;
    const std::string path = line.substr(second + 1);
    return path.starts_with('/') && !path.starts_with("/..") ? path : "";
  }
  return "";
}

// The least limit of the process's group and of those above it. In a container, the top folder is the container's own
// group, and the folders below it may be missing.
Limit least_limit(const std::string& root, const std::string& controller, Limit (*limit_in)(const std::string&)) {
  const std::string top = root + "/sys/fs/cgroup" + (controller.empty() ? "" : "/" + controller);
  Limit least = limit_in(top + "/");
  for (std::string group = own_group(root, controller); group.size() > 1; group.resize(group.rfind('/')))
    least = least_of(least, limit_in(top + group + "/"));
  return least;
}

struct MemoryFiles {
  const char *limit, *used;
  std::string_view active_cache, inactive_cache;  // keys in memory.stat; they leave out shared memory
};

Limit room_in(const std::string& group, const MemoryFiles& files) {
  const Limit limit = number_in(group + files.limit);
  if (!limit) return std::nullopt;
  double used = number_in(group + files.used).value_or(0), bytes = 0;
  std::ifstream statistics{group + "memory.stat"};
  for (std::string key; statistics >> key >> bytes;)
    if (key == files.active_cache || key == files.inactive_cache) used -= bytes;
  return std::clamp(*limit - used, 0.0, *limit);
}

Limit room_in_version_1(const std::string& group) {
  return room_in(group, {"memory.limit_in_bytes", "memory.usage_in_bytes", "total_active_file", "total_inactive_file"});
}

Limit room_in_version_2(const std::string& group) {
  return room_in(group, {"memory.max", "memory.current", "active_file", "inactive_file"});
}

Limit room_below_high(const std::string& group) {
  return room_in(group, {"memory.high", "memory.current", "active_file", "inactive_file"});
}

Limit cores_in_version_1(const std::string& group) {
  const Limit quota = number_in(group + "cpu.cfs_quota_us"), period = number_in(group + "cpu.cfs_period_us");
  return quota && period && *period > 0 ? Limit{*quota / *period} : std::nullopt;
}

Limit cores_in_version_2(const std::string& group) {
  double quota = 0, period = 0;
  return std::ifstream{group + "cpu.max"} >> quota >> period && period > 0 ? Limit{quota / period} : std::nullopt;
}

}  // namespace

std::optional<double> free_memory_in_groups(const std::string& root) {
  return least_of(least_limit(root, "", room_in_version_2), least_limit(root, "memory", room_in_version_1));
}

std::optional<double> unthrottled_memory_in_groups(const std::string& root) {
  return least_limit(root, "", room_below_high);
}

std::optional<double> cores_in_groups(const std::string& root) {
  return least_of(least_limit(root, "", cores_in_version_2), least_limit(root, "cpu", cores_in_version_1));
}

}  // namespace stakemine::platform
