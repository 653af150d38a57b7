// SPDX-License-Identifier: Apache-2.0
/// Turns the bytes of a fuzzer into a sequence of choices, from which a request is built. After the last byte, all
/// choices are 0.
#pragma once

#include "system/fuzz/targets.hpp"

namespace stakemine::fuzz {

class Choices {
 public:
  explicit Choices(Bytes bytes) : left_(bytes) {}

  /// In [0, 255].
  [[nodiscard]] unsigned byte() {
    if (left_.empty()) return 0;
    const unsigned value = left_.front();
    left_ = left_.subspan(1);
    return value;
  }
  /// In [0, bound), bound in [1, 256].
  [[nodiscard]] unsigned below(unsigned bound) { return byte() % bound; }
  [[nodiscard]] bool empty() const { return left_.empty(); }

 private:
  Bytes left_;
};

}  // namespace stakemine::fuzz
