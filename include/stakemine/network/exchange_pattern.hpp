// SPDX-License-Identifier: Apache-2.0
/// How updates travel among the miners of a round: when each miner has the result, and how many bytes that takes. These
/// are functions of values on the fluid model; README.md has the formulas.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/network/gossip_groups.hpp"
#include "stakemine/network/tcp_config.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::network {

/// The link of a miner, or of the hub. Directions are seen from the node that the link belongs to.
struct PeerLink {
  double upload_Bps = 0;    ///< > 0
  double download_Bps = 0;  ///< > 0
  double latency_s = 0;     ///< ≥ 0; 0 for the hub
};

/// Describes the network between the links of two neighbours in a ring.
struct RingHop {
  double latency_s = 0;  ///< ≥ 0
  double rate_Bps = 0;   ///< > 0, or infinite: this hop's share of the links that it crosses
};

/// The updates of a round. Arrays are [miners].
struct Exchange {
  std::span<const PeerLink> links;
  std::span<const double> bytes;            ///< size of each miner's update, ≥ 0
  std::span<const double> ready_s;          ///< when each miner's update is ready, ≥ 0
  PeerLink hub{};                           ///< not used between miners
  double model_bytes = 0;                   ///< size of the model that a hub sends back
  std::uint64_t round = 1;                  ///< from 1; determines the groups of a grid
  std::span<const std::uint64_t> places{};  ///< the miners' places in a grid; empty: their indices
  std::span<const RingHop> hops{};          ///< the hop to each miner from the one before it in its ring; may be empty
  TcpConnections tcp{};                     ///< only for rings
};

/// What an exchange takes, [miners].
struct ExchangeCost {
  std::vector<double> finish_s;  ///< when the miner has the result
  std::vector<double> sent_bytes, received_bytes;
};

/// How pieces travel in rings (ring.hpp).
struct RingRules {
  bool adds_up = true;     ///< true: 2 (n − 1) steps, each with 1 / n of an update; false: n − 1 with a whole one
  bool handshake = false;  ///< whether the sender of a piece waits until the receiver says that it is ready
  /// Whether each member sends n − 1 pieces at once, one to each other member, instead of one in each step.
  bool all_to_all = false;
};

/// The family of the config section "exchange". Immutable; thread-safe.
class ExchangePattern {
 public:
  virtual ~ExchangePattern() = default;
  [[nodiscard]] static const config::Family<ExchangePattern>& family();

  [[nodiscard]] ExchangeCost cost(const Exchange& exchange) const;
  /// Who combines the updates.
  enum class Combiner {
    coordinator,
    aggregators,  ///< and then the coordinator
    all_miners,   ///< all of them get the same result
    groups,       ///< of miners; each miner has a model of its own
  };
  [[nodiscard]] virtual Combiner combiner() const { return Combiner::all_miners; }
  /// Absent if the updates do not travel in rings.
  [[nodiscard]] virtual std::optional<RingRules> ring_rules() const { return std::nullopt; }

 private:
  [[nodiscard]] virtual ExchangeCost do_cost(const Exchange& exchange) const = 0;
};

/// Miners send their updates to the hub. When it has all of them, it sends the model back. \cost FluidSimulation's,
/// O(n²) if the hub's link is full.
class HubExchange final : public ExchangePattern {
 public:
  [[nodiscard]] Combiner combiner() const override { return Combiner::coordinator; }

 private:
  [[nodiscard]] ExchangeCost do_cost(const Exchange& exchange) const override;
};

/// Miners send their updates to a store behind the hub's link. When it has all of them, it sends each miner all others'
/// updates as one transfer. With `ring`, there is no store, and the miners pass the updates around a ring.
class AllGather final : public ExchangePattern {
 public:
  struct Options {
    std::optional<bool> ring{};       ///< absent: false
    std::optional<bool> handshake{};  ///< as for AllReduce; only with `ring`
    static const config::ObjectDescription& description();
  };
  AllGather() = default;
  explicit AllGather(const Options& options) : options_(options) {}
  [[nodiscard]] std::optional<RingRules> ring_rules() const override {
    if (!options_.ring.value_or(false)) return std::nullopt;
    return RingRules{.adds_up = false, .handshake = options_.handshake.value_or(false)};
  }

 private:
  [[nodiscard]] ExchangeCost do_cost(const Exchange& exchange) const override;
  Options options_;
};

/// Miners add up their updates in a ring (RingTimes).
class AllReduce final : public ExchangePattern {
 public:
  struct Options {
    std::optional<bool> handshake{};  ///< RingRules::handshake; absent: false
    /// RingRules::all_to_all; absent: false
    std::optional<bool> all_to_all{};
    static const config::ObjectDescription& description();
  };
  AllReduce() = default;
  explicit AllReduce(const Options& options) : options_(options) {}
  [[nodiscard]] std::optional<RingRules> ring_rules() const override {
    return RingRules{.handshake = options_.handshake.value_or(false),
                     .all_to_all = options_.all_to_all.value_or(false)};
  }

 private:
  [[nodiscard]] ExchangeCost do_cost(const Exchange& exchange) const override;
  Options options_;
};

/// Miners average their models in groups (gossip_groups.hpp), each with a ring.
class Gossip final : public ExchangePattern {
 public:
  using Options = GossipOptions;
  explicit Gossip(const Options& options) : options_(options) {}
  [[nodiscard]] std::optional<RingRules> ring_rules() const override {
    return RingRules{.handshake = options_.handshake.value_or(false)};
  }
  [[nodiscard]] Combiner combiner() const override { return Combiner::groups; }

 private:
  [[nodiscard]] ExchangeCost do_cost(const Exchange& exchange) const override;
  Options options_;
};

/// A ring of n ≥ 2 nodes, each of which sends a piece to the next one in each of 2 (n − 1) steps: as soon as it has
/// received the piece of the step before, and its own piece of that step has arrived. So with the time d of a piece on
/// the link to node i, the pieces of step t arrive at A_t(i) = max(A_{t−1}(i − 1), A_{t−1}(i)) + d(i). In the first
/// step they arrive at ready(i − 1) + d(i) (Patarasuk and Yuan 2009, doi:10.1016/j.jpdc.2008.09.002). \param piece_s
/// [nodes] time of a piece from the node before. \param ready_s [nodes]. \return [nodes] when each has its last piece.
/// Cost: O(n log n).
[[nodiscard]] std::vector<double> ring_times(std::span<const double> piece_s, std::span<const double> ready_s);

}  // namespace stakemine::network
