// SPDX-License-Identifier: Apache-2.0
/// The exchange "tree": aggregators stand between the coordinator and the miners. This file has its options and its
/// shape; tree_network.hpp carries its messages.
#pragma once

#include "stakemine/network/exchange_pattern.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::network {

/// Says how the miners of a region are divided among its lowest aggregators.
enum class TreeAssignment : std::uint8_t {
  blocks,       ///< miner i of n belongs to aggregator ⌊i · aggregators / n⌋
  round_robin,  ///< miner i belongs to aggregator i mod aggregators
};
[[nodiscard]] std::span<const std::pair<std::string_view, TreeAssignment>> enum_names(TreeAssignment);

struct TreeOptions {
  /// Lowest aggregators in each region, ≥ 1, and at most one per miner. Absent: ⌈miners / fan_in⌉, or else 1.
  std::optional<std::uint64_t> aggregators{};
  std::optional<std::uint64_t> fan_in{};       ///< ≥ 2: the most aggregators below one parent; absent: unlimited
  std::optional<double> bandwidth_bps{};       ///< of each aggregator's link, in each direction, > 0; absent: the hub's
  std::optional<double> latency_s{};           ///< of that link, ≥ 0; absent: the median miner's
  std::optional<double> wait_s{};              ///< > 0: level k waits at most k times as long; absent: by deadline
  std::optional<TreeAssignment> assignment{};  ///< absent: blocks
  static const config::ObjectDescription& description();
};

/// Bonawitz et al. 2019, arXiv:1902.01046, section 4.4. A round of a tree begins with the model and not with the
/// updates, so cost() throws a UserError.
class TreeExchange final : public ExchangePattern {
 public:
  using Options = TreeOptions;
  explicit TreeExchange(const Options&) {}
  [[nodiscard]] Combiner combiner() const override { return Combiner::aggregators; }

 private:
  [[nodiscard]] ExchangeCost do_cost(const Exchange& exchange) const override;
};

/// Gives each node its parent while no aggregator has left. The lowest level is 1.
/// Aggregators are numbered from 0, by level and then by region. The coordinator has the number aggregators() and the
/// level levels() + 1. Child i of n belongs to parent ⌊i · parents / n⌋, unless TreeOptions::assignment says otherwise
/// for miners. The object is immutable, and its size does not depend on the number of miners.
class TreeShape {
 public:
  /// \param miners [regions] the number of miners in each; at least one and fewer than 2^31 in all.
  TreeShape(const TreeOptions& options, std::span<const std::uint64_t> miners);

  [[nodiscard]] std::uint32_t levels() const { return static_cast<std::uint32_t>(level_first_.size() - 2); }
  [[nodiscard]] std::uint32_t aggregators() const { return first_of(levels() + 1); }
  [[nodiscard]] std::uint32_t coordinator() const { return aggregators(); }
  /// A level has the numbers [first_of(level), first_of(level + 1)). \param level in [1, levels() + 2].
  [[nodiscard]] std::uint32_t first_of(std::uint32_t level) const { return level_first_[level - 1]; }
  [[nodiscard]] std::uint32_t size_of(std::uint32_t level) const { return first_of(level + 1) - first_of(level); }
  [[nodiscard]] std::uint32_t level_of(std::uint32_t parent) const;

  /// \param index counts the miners of the region from 0.
  [[nodiscard]] std::uint32_t parent_of_miner(std::uint32_t region, std::uint64_t index) const;
  [[nodiscard]] std::uint32_t parent_of(std::uint32_t aggregator) const;
  /// Absent above the lowest level, where all parents are in the coordinator's region.
  [[nodiscard]] std::optional<std::uint32_t> region_of(std::uint32_t parent) const;

  struct Children {
    std::uint64_t fewest = 0, most = 0;
  };
  /// The numbers of children of one parent of this level.
  [[nodiscard]] Children children_in(std::uint32_t level) const;

 private:
  std::vector<std::uint64_t> miners_;        // [regions]
  std::vector<std::uint32_t> region_first_;  // [regions + 1] the first of each region's lowest aggregators
  std::vector<std::uint32_t> level_first_;   // [levels + 2]
  TreeAssignment assignment_;
};

}  // namespace stakemine::network
