// SPDX-License-Identifier: Apache-2.0
/// An independent checker of agreement: it is told what each honest validator has committed, and finds rounds in which
/// two of them differ. Agreement as in Lynch 1996, "Distributed Algorithms", 6.1.
#pragma once

#include "stakemine/core/archive.hpp"

#include <cstdint>
#include <map>
#include <set>

namespace stakemine::consensus {

/// Not thread-safe.
class SafetyObserver {
 public:
  /// Records that an honest validator has committed this digest in this round; repeated calls are allowed. O(log
  /// rounds).
  void committed(std::uint64_t round, std::uint64_t digest);
  /// The number of rounds in which honest validators have committed different digests.
  [[nodiscard]] std::uint64_t violations() const { return violated_.size(); }
  void serialize(Archive& archive) { archive(first_, violated_); }

 private:
  std::map<std::uint64_t, std::uint64_t> first_;  // first committed digest, by round
  std::set<std::uint64_t> violated_;
};

}  // namespace stakemine::consensus
