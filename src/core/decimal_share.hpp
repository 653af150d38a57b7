// SPDX-License-Identifier: Apache-2.0
/// Takes a share of an amount exactly.
#pragma once

#include <cstdint>

namespace stakemine {

/// A share as the shortest decimal that gives its double, which is the one that a user has typed: 0.3 is 3/10.
class DecimalShare {
 public:
  /// \param share in [0, 1].
  explicit DecimalShare(double share);
  /// ⌊amount · share⌋.
  [[nodiscard]] std::uint64_t of(std::uint64_t amount) const {
    return static_cast<std::uint64_t>(Wide{amount} * numerator_ / denominator_);
  }

 private:
  __extension__ using Wide = unsigned __int128;
  std::uint64_t numerator_ = 0;
  Wide denominator_ = 1;
};

}  // namespace stakemine
