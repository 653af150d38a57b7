// SPDX-License-Identifier: Apache-2.0
/// The ratings of an epoch, dense or sparse, with the masks applied.
#pragma once

#include "stakemine/consensus/yuma.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

namespace stakemine::consensus {

class Ratings {
 public:
  /// Keeps references to both arguments. \param raters the node of each row.
  Ratings(const YumaEpoch& epoch, std::span<const std::uint32_t> raters) : epoch_(epoch), raters_(raters) {}

  /// \throws UserError if shapes, masks or sparse indices are not legal. O(rows) for dense, O(entries) for sparse
  /// ratings.
  void check_shapes(std::size_t nodes) const;

  /// Whether every entry of the row is finite and ≥ 0; if not, complaint() describes the first illegal one.
  /// Thread-safe.
  [[nodiscard]] bool is_legal(std::size_t row) const;
  [[nodiscard]] std::string describe_illegal_weight(std::size_t row) const;

  /// Copies the entries [first, first + out.size()) of a row; entries that are missing or masked (no permit,
  /// self-rating, registered after the rating) are 0. Thread-safe.
  void copy(std::size_t row, std::size_t first, std::span<double> out) const;

  /// No row has an entry for this node or a later one. O(rows).
  [[nodiscard]] std::size_t end_of_rated() const;
  /// The entries of a row without masks.
  [[nodiscard]] std::span<const double> given(std::size_t row) const;
  [[nodiscard]] bool has_permit(std::size_t row) const { return epoch_.permits.empty() || epoch_.permits[row] != 0; }

 private:
  void copy_unmasked(std::size_t row, std::size_t first, std::span<double> out) const;

  const YumaEpoch& epoch_;
  std::span<const std::uint32_t> raters_;
};

}  // namespace stakemine::consensus
