// SPDX-License-Identifier: Apache-2.0
/// Finds the handle under which a network stores a transfer, from the id that the caller has chosen.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <span>
#include <unordered_map>
#include <vector>

namespace stakemine::network {

/// Only stopping a transfer needs the index, so it ignores all changes until it is built. Callers usually reuse small
/// ids, which cost 4 bytes and no hashing.
class HandleIndex {
 public:
  static constexpr std::uint32_t kNone = ~std::uint32_t{0};

  [[nodiscard]] bool is_built() const { return is_built_; }
  /// Builds an empty index, which the caller fills.
  void build() { is_built_ = true; }
  /// \param transfers by handle; each has an `id`. \param free the handles that are not in use.
  template <class Stored>
  void build(const std::vector<Stored>& transfers, std::span<const std::uint32_t> free) {
    build();
    small_.resize(std::min<std::size_t>(transfers.capacity(), kSmallIds), kNone);
    std::vector<bool> is_free(transfers.size());
    for (const std::uint32_t handle : free) is_free[handle] = true;
    for (std::uint32_t handle = 0; handle < transfers.size(); ++handle)
      if (!is_free[handle]) set(transfers[handle].id, handle);
  }

  void set(std::uint64_t id, std::uint32_t handle) {
    if (id < small_.size()) {
      small_[id] = handle;
    } else if (is_built_) {
      new_entry(id) = handle;
    }
  }
  /// Frees the memory of an id for which nobody will ask before it is set again.
  void release(std::uint64_t id) {
    if (!large_.empty()) large_.erase(id);
  }
  /// Returns kNone for an id that was never set.
  [[nodiscard]] std::uint32_t find(std::uint64_t id) const {
    if (id < small_.size()) return small_[id];
    const auto found = large_.find(id);
    return found == large_.end() ? kNone : found->second;
  }

 private:
  static constexpr std::uint64_t kSmallIds = 1U << 22U;

  [[gnu::noinline]] std::uint32_t& new_entry(std::uint64_t id) {
    if (id >= kSmallIds) return large_[id];
    small_.resize(std::bit_ceil(id + 1), kNone);
    return small_[id];
  }

  bool is_built_ = false;
  std::vector<std::uint32_t> small_;  // by id
  std::unordered_map<std::uint64_t, std::uint32_t> large_;
};

}  // namespace stakemine::network
