// SPDX-License-Identifier: Apache-2.0
/// Finds names that occur in several rows of a list of nodes, as they do in a log of measurements.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

class RepeatedNames {
 public:
  /// Takes the name of one row. An empty name does not count.
  void add(std::string_view name);
  /// Warns of the file if a name has occurred twice. O(n log n).
  void warn(const std::string& path);

 private:
  std::vector<std::uint64_t> hashes_;
};

}  // namespace stakemine::experiment
