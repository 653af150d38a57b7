// SPDX-License-Identifier: Apache-2.0
/// The stakes by which work is handed out after the allocation: checks, pieces, retries and the draw of clients.
#pragma once

#include "stakemine/core/ids.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::stake {

class Weighting;

/// Under the weighting "capped_share", these are the stakes after its cut. Under any other, they are the stakes
/// themselves, and nothing is copied. The unit stays the same.
class CappedStakes {
 public:
  /// Cuts the stakes so that the cap holds among all miners. \param weighting may be null. \param stakes [n] must
  /// outlive this. O(n log n) if stakes are cut.
  CappedStakes(const Weighting* weighting, std::span<const std::uint64_t> stakes);
  /// Cuts them so that the cap holds among these miners, because only they can get the work.
  CappedStakes(const Weighting* weighting, std::span<const std::uint64_t> stakes, std::span<const MinerIndex> among);

  /// [n] valid as long as this object.
  [[nodiscard]] std::span<const std::uint64_t> all() const { return cut_.empty() ? stakes_ : cut_; }
  [[nodiscard]] std::uint64_t operator[](MinerIndex miner) const { return all()[miner]; }

 private:
  void cut(std::vector<double> sharing_stakes, double maximum_share);

  std::span<const std::uint64_t> stakes_;
  std::vector<std::uint64_t> cut_;  // empty if no stake exceeds the cap
};

}  // namespace stakemine::stake
