// SPDX-License-Identifier: Apache-2.0
/// The verification `overlap`: finds copied updates without computing anything again.
#pragma once

#include "stakemine/protocol/verification.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// Two sparse updates overlap by the number of positions at which both are not zero, divided by the larger of their
/// numbers of such positions. From `threshold` on, the later one is wrong, unless both are of one miner. An update of
/// zeros overlaps with none. This is the check of Templar (github.com/one-covenant/templar, src/tplr/neurons.py). For n
/// updates with k of d positions each, it takes O(n d + n² + n² k² / d).
class OverlapVerification final : public Verification {
 public:
  struct Options {
    double threshold = 0.4;  ///< in (0, 1]
    static const config::ObjectDescription& description();
  };
  explicit OverlapVerification(const Options& options) : options_(options) {}
  [[nodiscard]] std::uint32_t maximum_copies() const override { return 1; }
  [[nodiscard]] bool recomputes() const override { return false; }
  [[nodiscard]] std::vector<std::size_t> find_wrong(std::span<const SentUpdate> updates) const override;

 private:
  [[nodiscard]] Verdict do_judge(std::span<const UpdateCopy> copies, double draw) const override;
  Options options_;
};

}  // namespace stakemine::protocol
