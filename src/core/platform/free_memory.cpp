// SPDX-License-Identifier: Apache-2.0
#include "core/platform/free_memory.hpp"

#include "core/platform/control_groups.hpp"
#include "core/platform/resident_memory.hpp"

#include <algorithm>
#include <fstream>
#include <limits>
#include <string>
#include <string_view>

#include <sys/resource.h>

namespace stakemine {
namespace {

std::optional<double> bytes_listed_in(const char* file, std::string_view wanted) {
  std::ifstream in{file};
  for (std::string key, rest; in >> key; std::getline(in, rest))
    if (double kibibytes = 0; key == wanted && in >> kibibytes) return kibibytes * 1024;
  return std::nullopt;
}

// What `ulimit -v` or `ulimit -d` leaves to this process.
std::optional<double> free_under_limit(decltype(RLIMIT_AS) resource, std::string_view used) {
  rlimit limit{};
  if (::getrlimit(resource, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return std::nullopt;
  return std::max(0.0, static_cast<double>(limit.rlim_cur) - bytes_listed_in("/proc/self/status", used).value_or(0));
}

}  // namespace

std::optional<double> free_memory_bytes() {
  std::optional<double> least;
  for (const auto& bytes : {bytes_listed_in("/proc/meminfo", "MemAvailable:"), platform::free_memory_in_groups(),
                            free_under_limit(RLIMIT_AS, "VmSize:"), free_under_limit(RLIMIT_DATA, "VmData:")})
    if (bytes) least = std::min(*bytes, least.value_or(*bytes));
  return least;
}

std::optional<double> platform::resident_memory_bytes() {
  const std::optional<double> without_files = bytes_listed_in("/proc/self/status", "RssAnon:");
  return without_files ? without_files : bytes_listed_in("/proc/self/status", "VmRSS:");
}

double usable_memory_bytes() {
  constexpr double kUsableShare = 0.8;
  const auto free = free_memory_bytes();
  return free ? kUsableShare * *free : std::numeric_limits<double>::infinity();
}

}  // namespace stakemine
