// SPDX-License-Identifier: Apache-2.0
/// A star: every node has its own link to the hub, and all nodes share the hub's link fairly.
#pragma once

#include "stakemine/network/network_model.hpp"

namespace stakemine::network {

/// Each direction shares its bandwidth by itself, as TCP does (FluidStar). A message of B bytes that starts at t waits
/// until t + L_i without using bandwidth. Then it flows at the rate min(λ / p_i, b_i / k_i), where λ is the largest
/// value for which the hub's link of bandwidth C can carry all rates, k_i is the number of flowing messages of node i,
/// and p_i is its latency L_i, or the smallest positive latency of the network if that is 0. So if the hub is the
/// bottleneck, half the latency gives twice the rate. Formulas and sources: README.md. Only the resulting times are
/// rounded, to the nanosecond. A latency below 1 ns counts as 1 ns; lookahead() is the smallest latency. Cost and
/// memory: twice FluidStar's, and 24 B per message that is not sent through carry().
class Star final : public NetworkModel {
 public:
  struct Options {
    HubConfig hub;
    WrittenLink link;
    std::optional<TcpConfig> tcp = TcpConfig{};  ///< absent: transfers are plain fluids
    static const config::ObjectDescription& description();
  };
  explicit Star(const Options& options);

  [[nodiscard]] const LinkConfig& link() const override { return link_; }
  [[nodiscard]] bool states_latency() const override;
  [[nodiscard]] bool supports_trees() const override { return true; }
  [[nodiscard]] const TcpConfig* tcp() const override { return options_.tcp ? &*options_.tcp : nullptr; }
  [[nodiscard]] std::uint32_t servers() const override { return options_.hub.servers.value_or(1); }

 private:
  [[nodiscard]] std::unique_ptr<Network> do_build(const LinkColumns& links) const override;

  Options options_;
  LinkConfig link_;
};

}  // namespace stakemine::network
