// SPDX-License-Identifier: Apache-2.0
/// A network of any shape: implements the Network interface with the general solver.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/network/network_model.hpp"

#include "network/fluid_traffic.hpp"
#include "network/handle_index.hpp"
#include "network/node_bytes.hpp"
#include "network/platform.hpp"

#include <memory>
#include <vector>

namespace stakemine::network {

/// Positions of the hub and the nodes on a platform.
struct FluidEnds {
  Platform::Host hub = 0;
  std::vector<Platform::Host> nodes;  ///< with routes from and to the hub
  HubConfig hub_link;                 ///< the reference for the utilisation in traffic()
  std::vector<std::string> shared_links{};  ///< the names of the first resources, which several nodes may use
};

/// A message of B bytes that starts at t flows over the links of its route from t + L on (Platform::transfer). Its
/// arrival is rounded to the nanosecond. A latency below 1 ns counts as 1 ns. Batches are supported if the two
/// directions have no resource in common; otherwise they affect each other, and carry() returns false. Cost: that of
/// SharedLinks. Memory: about 200 B per node and per use of a link.
class FluidNetwork final : public Network {
 public:
  FluidNetwork(const Platform& platform, const FluidEnds& ends);

  [[nodiscard]] Duration lookahead() const override { return lookahead_; }
  [[nodiscard]] VirtualTime next_event() const override { return next_; }
  [[nodiscard]] std::span<const std::uint64_t> bytes_of_nodes(Direction direction) const override {
    return state_of(direction).of_nodes.all();
  }
  [[nodiscard]] bool carries_batches() const override { return directions_independent_; }
  [[nodiscard]] bool carry(const TransferBatch& batch, VirtualTime before, std::span<VirtualTime> arrivals) override;
  void cancel_late(Direction direction, VirtualTime at, std::uint64_t bytes) override {
    state_of(direction).of_nodes.cancel_late(at);
    state_of(direction).bytes -= static_cast<double>(bytes);
  }
  [[nodiscard]] std::optional<Duration> time_alone(const Transfer& transfer) const override;
  /// Compares the bytes that have been sent towards each link so far with its bandwidth.
  [[nodiscard]] std::string fullest_link(std::uint32_t node, Direction direction) const override;
  void add_route(std::uint32_t node, Direction direction, std::vector<RouteLink>& links) const override;
  [[nodiscard]] HubTraffic traffic() const override;
  void serialize(Archive& archive) override;

 private:
  /// Properties of a node's transfers in one direction.
  struct Route {
    Duration latency{};
    double bound_Bps = 0, penalty = 1;
    std::size_t first_use = 0, uses = 0;
  };
  struct DirectionState {
    std::vector<Route> routes;  ///< [nodes]
    NodeBytes of_nodes{0};
    std::vector<ResourceUse> uses;
    std::uint64_t in_transit = 0;  ///< submitted and not yet arrived
    double bytes = 0;              ///< arrived so far
  };
  struct InTransit {
    std::uint64_t id = 0, bytes = 0;
    Direction direction = Direction::to_node;
    std::uint32_t node = 0;
    void serialize(Archive& archive) { archive(id, bytes, direction, node); }
  };

  [[nodiscard]] DirectionState& state_of(Direction direction) { return direction == Direction::to_node ? down_ : up_; }
  [[nodiscard]] const DirectionState& state_of(Direction direction) const {
    return direction == Direction::to_node ? down_ : up_;
  }
  [[nodiscard]] static DirectionState routes_of(const Platform& platform, const FluidEnds& ends, Direction direction);
  [[nodiscard]] Flow flow(const DirectionState& state, std::uint32_t node, VirtualTime start,
                          std::uint64_t bytes) const;
  void do_submit(std::span<const Transfer> transfers) override;
  void do_advance(VirtualTime until, std::vector<Arrival>& arrivals) override;
  std::uint64_t do_stop(std::uint64_t id, Direction direction) override;
  void do_rewind() override;
  void note_next();
  void count_offered(const DirectionState& state, std::uint32_t node, double bytes);
  [[nodiscard]] Traffic& singles();

  std::vector<double> capacities_;
  std::vector<std::string> shared_links_;
  std::vector<double> offered_bytes_;  ///< [shared links]
  HubConfig hub_link_;
  DirectionState down_, up_;
  bool directions_independent_;
  Duration lookahead_;
  std::unique_ptr<Traffic> singles_;  ///< null until it is needed
  std::vector<InTransit> in_transit_;
  std::vector<std::uint32_t> free_;
  HandleIndex handles_;
  std::vector<FlowEnd> ended_;  ///< single transfers whose rounded end is not before the last `until`; unordered
  std::vector<FlowEnd> batch_ended_;
  VirtualTime until_ = VirtualTime::min(), next_ = kNever;
  VirtualTime stopped_at_ = VirtualTime::min();  ///< of the latest stop()
};

/// An empty platform whose transfers keep to TCP's window, if the links have TCP.
[[nodiscard]] Platform platform_for(const LinkColumns& links);
/// Creates a FluidNetwork, with TCP if the links have it. \param platform from platform_for(), with usable bandwidths.
[[nodiscard]] std::unique_ptr<Network> make_fluid_network(const Platform& platform, const FluidEnds& ends,
                                                          const LinkColumns& links);

}  // namespace stakemine::network
