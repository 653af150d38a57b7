// SPDX-License-Identifier: Apache-2.0
/// A browser cannot add a header when it opens a file or a WebSocket. A *ticket* replaces the token there: the hub's
/// page posts to `ADDRESS?ticket=RANDOM` with the token, and the browser may then get this address once. A run's
/// report can read its own address, but the ticket in it is already used.
#pragma once

#include "stakemine/hub/http.hpp"

#include <cstddef>
#include <deque>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::tools::hub {

/// Thread-safe.
class Tickets {
 public:
  /// Allows one request for this path with this ticket. Only the latest tickets are kept.
  void add(const Target& target) {
    const std::scoped_lock lock{mutex_};
    if (unused_.size() == kMaxUnused) unused_.pop_front();
    unused_.push_back(ticket_of(target));
  }

  /// Uses up the target's ticket. \return whether it was valid for this path.
  [[nodiscard]] bool redeem(const Target& target) {
    const std::scoped_lock lock{mutex_};
    return std::erase(unused_, ticket_of(target)) > 0;
  }

 private:
  using Ticket = std::pair<std::vector<std::string>, std::string>;
  static constexpr std::size_t kMaxUnused = 256;

  static Ticket ticket_of(const Target& target) { return {target.path, target.value("ticket")}; }

  std::mutex mutex_;
  std::deque<Ticket> unused_;
};

}  // namespace stakemine::tools::hub
