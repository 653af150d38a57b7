// SPDX-License-Identifier: Apache-2.0
/// Message delays for runs in real time: each message is delayed by the link of its miner.
#pragma once

#include "stakemine/engine/transport.hpp"
#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/population.hpp"

namespace stakemine::protocol {

/// Population::transmission_s(), with the headers, the window and the slow start of TCP if the connections have it.
[[nodiscard]] double own_link_s(const Population& population, const network::TcpConnections& tcp, std::uint32_t node,
                                const Population::LinkBytes& bytes);

/// delay = latency + own_link_s(), of the miner that sends or receives the message; at least 1 ns. Messages do not
/// share links, and the hub's link has no effect, because in real time the other messages in transit are not known.
/// Thread-safe. It has the routes of a NetworkTransport, and throws UserError for other messages.
class LinkDelay final : public engine::Delay {
 public:
  /// The population, and what the connections refer to, must outlive this.
  explicit LinkDelay(const Population& population, const network::TcpConnections& tcp = {})
      : population_(population), tcp_(tcp) {}

  [[nodiscard]] Duration lookahead() const override { return Duration{1}; }
  [[nodiscard]] VirtualTime arrival(const engine::Message& departure) const override;

 private:
  const Population& population_;
  network::TcpConnections tcp_;
};

}  // namespace stakemine::protocol
