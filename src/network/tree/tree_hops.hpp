// SPDX-License-Identifier: Apache-2.0
/// The links between the parents of a tree and their children, and the times of transfers over them.
///
/// A *hop* is the connection between a child and its parent. The latency of a hop is the sum of the latencies of its
/// two endpoints and the latency between their regions. If `tcp` is set, the TCP model applies to the hop too. Hops on
/// the same level of the tree share the bandwidth of the region borders that they cross.
///
/// Loss, duplicates, reordering and jitter act on every hop. If an entry of `windows` names groups of miners, it acts
/// only between these miners and their aggregators, and so does a partition of `groups`. A partition of `regions` acts
/// between the lowest aggregators of a region and their parents, so the work inside the region goes on. An outage of
/// the hub acts between the coordinator and its direct children.
#pragma once

#include "network/fluid_system.hpp"
#include "network/tree/last_batch.hpp"
#include "network/tree/tree_network.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::network {

/// The transfers between a parent and its children in one direction. Arrays are [transfers]. Only an aggregator
/// that relays has more than one; they share its link.
struct HopTransfers {
  std::uint32_t parent = 0;
  std::vector<std::uint32_t> children;  ///< miners at the lowest level, else aggregators; ascending
  std::vector<VirtualTime> starts;      ///< kNever: no transfer; from the parent: or one value for all
  std::vector<std::uint64_t> bytes;
  std::uint64_t tie_seed = 0;         ///< draws the order in which TCP sends, if all start together
  VirtualTime cancelled = kNever;     ///< from this time on, they use no links
  std::vector<VirtualTime> arrivals;  ///< the result; `cancelled` or later if a transfer does not end before

  /// Records how much a transfer had carried when its sender failed.
  struct Broken {
    VirtualTime start{}, end{};
    std::uint64_t bytes = 0;
  };
  std::vector<Broken> broken{};
  /// Moves a transfer to `broken`: it has no start and no arrival afterwards.
  void break_off(std::size_t index, VirtualTime time);
};

/// Keeps the first `wanted` arrivals before `limit`, and sets the others to kNever. The seed orders simultaneous
/// ones (tie_rank). Returns when the parent stops: at the last of them, or at `limit` if there are fewer.
[[nodiscard]] VirtualTime keep_first_arrivals(std::span<VirtualTime> arrivals, std::size_t wanted, VirtualTime limit,
                                              std::uint64_t tie_seed);

struct BorderTraffic;

class TreeHops {
 public:
  /// \param shape must outlive this. \param parent_of_miner [miners] while no aggregator has left.
  TreeHops(const TreeSetup& setup, const TreeShape& shape, std::span<const std::uint32_t> parent_of_miner);

  /// Gives the coordinator another link. Returns the part of it that transfers can use.
  HubConfig replace_hub(const HubConfig& hub);
  /// The smallest latency between a miner and an aggregator.
  [[nodiscard]] Duration shortest_latency() const;
  /// Whether any region has an uplink or a downlink.
  [[nodiscard]] bool has_borders() const { return has_borders_; }
  /// Whether a hop of this parent crosses such a link, on which it may meet the hops of other parents.
  [[nodiscard]] bool crosses_border(Direction direction, const HopTransfers& transfers) const;

  /// Sets the arrivals of transfers that cross no border, as a star. May run in parallel for different parents.
  /// \return false if a transfer would end after the end of virtual time.
  [[nodiscard]] bool carry(Direction direction, HopTransfers& transfers, const BlockRunner& runner);
  /// Sets the arrivals of the transfers of several parents, which share the borders. Cost: that of SharedLinks.
  void carry_together(Direction direction, std::span<HopTransfers> parents) const;

  /// As in Network, for one hop.
  [[nodiscard]] Duration time_alone(Direction direction, std::uint32_t parent, std::uint32_t child,
                                    std::uint64_t bytes) const;
  struct Ends {
    std::uint32_t parent = 0, child = 0;
  };
  /// The name of the link of a hop that has the least bandwidth for each of its users. \param all includes that hop.
  [[nodiscard]] std::string fullest_link(Direction direction, Ends ends, std::span<const Ends> all) const;

 private:
  struct Hop {
    double latency_s = 0;
    double bandwidth_bps = 0;        ///< of the child's link, or less between regions
    std::uint32_t from = 0, to = 0;  ///< regions
  };
  /// A parent as the hub of its children.
  struct ParentStar {
    std::vector<std::uint32_t> children;
    std::unique_ptr<Network> network;
    std::unique_ptr<Network> upward;  ///< null if the latencies are the same in both directions
    LastBatch last_down, last_up;
  };
  /// Holds the values that all hops of a parent share.
  struct ParentEnd {
    HubConfig link;
    double latency_s = 0;
    std::uint32_t region = 0;
    bool has_miners = false;
  };

  [[nodiscard]] ParentEnd end_of(std::uint32_t parent) const;
  [[nodiscard]] std::uint32_t region_of(std::uint32_t parent) const;
  [[nodiscard]] Hop hop(Direction direction, const ParentEnd& parent, std::uint32_t child) const;
  /// The uplink and the downlink that a hop uses, as far as they are limited.
  [[nodiscard]] std::vector<ResourceUse> borders_of(const Hop& way) const;
  /// The usable bandwidth of one of these.
  [[nodiscard]] double border_bps(const ResourceUse& border) const;
  /// The TCP connections of a parent's children, by the numbers of the miners or aggregators.
  [[nodiscard]] TcpConnections connections_of(const ParentEnd& parent) const;
  [[nodiscard]] std::unique_ptr<ParentStar> star_of(const HopTransfers& transfers) const;
  /// carry() without a star, if the parent's link has room for all children at once. Returns whether it has done so.
  [[nodiscard]] bool carry_at_own_rates(Direction direction, HopTransfers& transfers) const;
  /// carry() for children with several transfers to the parent.
  [[nodiscard]] bool carry_relayed(HopTransfers& transfers) const;
  /// Adds the parent's link and its transfers.
  void add_flows(Direction direction, HopTransfers& transfers, BorderTraffic& traffic) const;

  const TreeShape& shape_;
  TreeOptions options_;
  HubConfig hub_;
  LinkColumns miners_;
  std::vector<std::uint32_t> region_of_miner_;  // empty without regions
  std::span<const RegionConfig> regions_;       // the same
  std::optional<RegionPairs> pairs_;
  bool has_borders_ = false;
  std::vector<double> pause_s_;  // [parents] the longest round of a miner below each; empty without pauses
  std::vector<std::unique_ptr<ParentStar>> stars_;  // [parents] the last one of each, if it is large
};

}  // namespace stakemine::network
