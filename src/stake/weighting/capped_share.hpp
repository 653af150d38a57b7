// SPDX-License-Identifier: Apache-2.0
/// Holds each miner's share of the weights to a cap.
#pragma once

#include "stakemine/stake/weighting.hpp"

#include <cstdint>
#include <span>

namespace stakemine::stake {

/// Cuts the weights to the largest limit at which none exceeds this share of their total after the cut. If there is no
/// such limit, all positive weights become equal. O(n log n) if weights are cut.
void cap_shares(std::span<double> weights, double maximum_share);

/// The stakes of the miners that may get work, after cap_shares().
class CappedShareWeighting final : public Weighting {
 public:
  struct Options {
    double maximum_share = 0.1;  ///< in (0, 1]
    static const config::ObjectDescription& description();
  };
  explicit CappedShareWeighting(const Options& options) : options_(options) {}

  [[nodiscard]] double maximum_share() const { return options_.maximum_share; }
  /// Cuts weights [n] again, after something has multiplied them or has set some to 0. O(n log n) if weights are cut.
  void cap_again(std::span<std::uint64_t> weights) const;

 private:
  void do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const override;
  void do_weigh_miners(const WeightingInput& miners, std::span<std::uint64_t> weights) const override;
  Options options_;
};

/// Returns null if the weighting is another one, or null.
[[nodiscard]] inline const CappedShareWeighting* as_capped_share(const Weighting* weighting) {
  return dynamic_cast<const CappedShareWeighting*>(weighting);
}

/// Returns the cap that governs checks and retries: that of "capped_share", and 1 for any other weighting or null.
[[nodiscard]] inline double cap_on_extra_work(const Weighting* weighting) {
  const CappedShareWeighting* const cap = as_capped_share(weighting);
  return cap == nullptr ? 1 : cap->maximum_share();
}

}  // namespace stakemine::stake
