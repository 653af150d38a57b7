// SPDX-License-Identifier: Apache-2.0
/// Counts for each actor the messages that were sent to it and that it has not received, wherever the engine keeps
/// them.
#pragma once

#include "stakemine/stress/load.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <vector>

namespace stakemine::stress {

/// Calls for the same receiver must not overlap, except those of sent().
class WaitingBook {
 public:
  explicit WaitingBook(std::uint32_t actors) : accounts_(actors) {}

  /// Describes the load, before its run. See Waiting.
  void expect(std::uint64_t per_handler, Waiting::Excess excess) {
    load_.per_handler = per_handler;
    load_.excess = excess;
  }

  // Relaxed, so that the checker adds no order that would hide a race of the engine.
  void sent(std::uint32_t receiver) noexcept { accounts_[receiver].waiting.fetch_add(1, std::memory_order_relaxed); }
  /// The number is always largest just before a message is received.
  void received(std::uint32_t receiver) noexcept {
    counted(receiver, accounts_[receiver].waiting.fetch_sub(1, std::memory_order_relaxed));
  }
  /// Records a number of waiting messages that the caller has counted.
  void counted(std::uint32_t receiver, std::int64_t waiting) noexcept {
    Account& account = accounts_[receiver];
    account.most = std::max(account.most, waiting);
    ++account.checks;
  }

  [[nodiscard]] Waiting result() const {
    Waiting found = load_;
    for (const Account& account : accounts_) found.checks += account.checks;
    const auto fullest = std::ranges::max_element(accounts_, {}, &Account::most);
    found.most = static_cast<std::uint64_t>(fullest->most);
    found.actor = static_cast<std::uint32_t>(fullest - accounts_.begin());
    return found;
  }

 private:
  struct Account {
    std::atomic<std::int64_t> waiting{0};  ///< may be negative for a moment, since sent() follows the send
    std::int64_t most = 0;
    std::uint64_t checks = 0;
  };

  Waiting load_;
  std::vector<Account> accounts_;
};

}  // namespace stakemine::stress
