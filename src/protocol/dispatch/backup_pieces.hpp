// SPDX-License-Identifier: Apache-2.0
/// Tracks backups when chunks differ in size. A backup then repeats only a *piece*, which is cut from the end of an
/// open chunk. A piece is a chunk itself, and may get backups too, so the chunks form trees.
#pragma once

#include "stakemine/protocol/shard_range.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// Only pieces, and the chunks from which they were cut, have an entry.
class BackupPieces {
 public:
  struct Node {
    std::uint64_t uncut = 0;    ///< the number of its leading shards that are in no piece, and may still be needed
    std::uint64_t missing = 0;  ///< the number of its shards that have no result yet
    std::optional<std::size_t> parent{};
    std::vector<std::size_t> pieces{};
  };

  /// Returns null if the chunk has no entry.
  [[nodiscard]] const Node* find(std::size_t chunk) const {
    if (nodes_.empty()) return nullptr;
    const auto found = nodes_.find(chunk);
    return found == nodes_.end() ? nullptr : &found->second;
  }
  [[nodiscard]] std::optional<std::size_t> parent_of(std::size_t chunk) const {
    const Node* const node = find(chunk);
    return node != nullptr ? node->parent : std::nullopt;
  }

  /// Cuts up to `most` shards from the end of the chunk's uncut part, and returns them as the new chunk `piece`.
  /// \param shards is the whole range of `chunk`.
  [[nodiscard]] ShardRange cut(std::size_t chunk, ShardRange shards, std::size_t piece, std::uint64_t most) {
    const Node without_pieces{.uncut = shards.count, .missing = shards.count};
    Node& whole = nodes_.try_emplace(chunk, without_pieces).first->second;
    const std::uint64_t count = std::min(most, whole.uncut);
    whole.uncut -= count;
    whole.pieces.push_back(piece);
    nodes_[piece] = {.uncut = count, .missing = count, .parent = chunk};
    return {.first = shards.first + whole.uncut, .count = count};
  }

  /// Records that a chunk's result has arrived. Returns the largest enclosing chunk that is now complete.
  [[nodiscard]] std::size_t deliver(std::size_t chunk) {
    const std::uint64_t delivered = nodes_.at(chunk).missing;
    std::size_t largest_complete = chunk;
    for (std::optional enclosing = chunk; enclosing; enclosing = parent_of(*enclosing)) {
      Node& node = nodes_.at(*enclosing);
      node.missing -= delivered;
      if (node.missing == 0) largest_complete = *enclosing;
    }
    return largest_complete;
  }

  /// Detaches the chunk's pieces, and returns them. No further piece can be cut from the chunk.
  [[nodiscard]] std::vector<std::size_t> dissolve(std::size_t chunk) {
    if (find(chunk) == nullptr) return {};
    Node& node = nodes_.at(chunk);
    node.uncut = 0;
    for (const std::size_t piece : node.pieces) nodes_.at(piece).parent.reset();
    return std::exchange(node.pieces, {});
  }

 private:
  std::unordered_map<std::size_t, Node> nodes_;
};

}  // namespace stakemine::protocol
