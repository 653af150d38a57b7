// SPDX-License-Identifier: Apache-2.0
/// An aggregation rule as many nodes apply it, each to a part of the round's updates.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include <map>
#include <vector>

namespace stakemine::protocol {

/// Each node has its own memory, and assumes the same share of its weight to be hostile as the whole network does.
class LocalRules {
 public:
  /// \param rule, all must outlive this. \param packed is empty, or comes from pack().
  LocalRules(const aggregation::Aggregator& rule, const aggregation::Aggregator::Checked& all,
             const aggregation::Memory& packed);

  /// Applies the rule to the updates that one node has, with that node's memory.
  /// \param part has rows, weights and random numbers, and senders if the rule has memory.
  [[nodiscard]] aggregation::Aggregate apply(std::uint32_t node, aggregation::Updates part);
  /// Whether any node remembers something.
  [[nodiscard]] bool has_memory() const { return !nodes_.empty(); }
  /// Returns the memories of all nodes as one list of numbers. For each node, the list has the node, the count of its
  /// senders, each sender with its number, the size of the rule's memory, and that memory.
  [[nodiscard]] aggregation::Memory pack() const;

 private:
  struct NodeMemory {
    aggregation::Memory memory;
    /// The node numbers its senders as it meets them, so that its memory does not grow with the whole network.
    std::map<MinerIndex, MinerIndex> number_of_sender;
  };

  const aggregation::Aggregator& rule_;
  const aggregation::Aggregator::Checked& all_;  // the updates of the whole round
  std::map<std::uint32_t, NodeMemory> nodes_;
};

}  // namespace stakemine::protocol
