// SPDX-License-Identifier: Apache-2.0
/// An HTTP server for this machine alone, with WebSockets for messages about running simulations.
#pragma once

#include "stakemine/hub/http.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>

namespace stakemine::tools::hub {

/// Listens on the loopback addresses only. Refuses before it allocates: headers beyond 1 MB or a single one beyond
/// 8 kB, except cookies (431), bodies beyond 1 MB (413) and more than 64 connections. Sockets are served by one thread;
/// requests are answered on others.
class Server {
 public:
  /// Answers a request; called on several threads at once.
  using Respond = std::function<Response(const Request&)>;

  /// \param port 0: a free one. \throws UserError if another program uses the port.
  explicit Server(std::uint16_t port);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  [[nodiscard]] std::uint16_t port() const;

  /// Serves until `stop` is requested, and returns when all requests are answered.
  void run(const Respond& respond, const std::stop_token& stop);

  /// Sends a message to all WebSockets. Never waits; may be called from any thread. A client that reads too slowly gets
  /// only the latest message of each topic, and for one that does not read at all two messages are kept: one that was
  /// sent, and the latest. It is disconnected after 30 s.
  void tell(const std::string& topic, std::string message);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace stakemine::tools::hub
