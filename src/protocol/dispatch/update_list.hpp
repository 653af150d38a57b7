// SPDX-License-Identifier: Apache-2.0
/// A short list of updates.
#pragma once

#include "stakemine/core/assert.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <vector>

namespace stakemine::protocol {

/// Holds indices into a plan. It allocates no memory for up to three updates, which is enough for most ranges.
class UpdateList {
 public:
  void push_back(std::size_t update) {
    STAKEMINE_ASSERT(update <= std::numeric_limits<std::uint32_t>::max(), "indices of updates have 32 bits");
    const auto index = static_cast<std::uint32_t>(update);
    if (size_ < few_.size()) {
      few_[size_] = index;
    } else {
      if (many_ == nullptr) many_ = std::make_unique<std::vector<std::uint32_t>>(few_.begin(), few_.end());
      many_->push_back(index);
    }
    ++size_;
  }

  [[nodiscard]] std::size_t size() const { return size_; }
  [[nodiscard]] const std::uint32_t* begin() const { return many_ == nullptr ? few_.data() : many_->data(); }
  [[nodiscard]] const std::uint32_t* end() const { return begin() + size_; }
  [[nodiscard]] std::size_t front() const { return few_.front(); }
  [[nodiscard]] std::size_t back() const { return begin()[size_ - 1]; }

 private:
  std::array<std::uint32_t, 3> few_{};
  std::uint32_t size_ = 0;
  std::unique_ptr<std::vector<std::uint32_t>> many_;  // all of them, if there are more
};

}  // namespace stakemine::protocol
