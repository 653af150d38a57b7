// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/free_memory.hpp"

#include "core/platform/control_groups.hpp"

#include <algorithm>
#include <fstream>
#include <limits>
#include <string>

namespace stakemine {
namespace {

std::optional<double> available_in_machine() {
  std::ifstream in{"/proc/meminfo"};
  std::string key, unit;
  double kibibytes = 0;
  while (in >> key >> kibibytes) {
    if (key == "MemAvailable:") return kibibytes * 1024;
    std::getline(in, unit);
  }
  return std::nullopt;
}

}  // namespace

std::optional<double> free_memory_bytes() {
  const auto in_machine = available_in_machine(), in_groups = platform::free_memory_in_groups();
  return in_groups ? std::min(*in_groups, in_machine.value_or(*in_groups)) : in_machine;
}

double usable_memory_bytes() {
  constexpr double kUsableShare = 0.8;
  const auto free = free_memory_bytes();
  return free ? kUsableShare * *free : std::numeric_limits<double>::infinity();
}

}  // namespace stakemine
