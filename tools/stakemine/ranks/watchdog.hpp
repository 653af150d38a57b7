// SPDX-License-Identifier: Apache-2.0
/// Finds ranks that are dead or unreachable. Rank 0 and each other rank send each other signs of life, also while they
/// compute. If one falls silent, the processes end with one line and status 1.
#pragma once

#include "stakemine/ranks/message_port.hpp"

#include "engine/ticker.hpp"

#include <exception>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::tools {

/// Thread-safe.
class Watchdog {
 public:
  /// \param port must outlive this. \param timeout_s how long a rank may be silent. \param stop a stop that any rank
  /// requests is requested on rank 0, too.
  Watchdog(MessagePort& port, double timeout_s, std::stop_source stop);

  /// On rank 0, throws the error of a rank that has failed. On the others, throws Interrupted if rank 0 has finished.
  void check() const;
  /// Passes an error of this rank to rank 0, which alone prints. \param status kBadInput or kFailed.
  void report_failure(int status, const std::string& text);
  /// Rank 0 tells the others its exit status, and they wait for it. \return that status.
  [[nodiscard]] int end(int status);

 private:
  struct Notice;
  void tick();
  void send(Notice notice);
  void take(std::size_t rank, const Notice& notice);
  void wait_for_confirmations();
  [[noreturn]] void give_up(std::size_t rank, const std::string& reason);

  MessagePort& port_;
  double timeout_s_;
  std::stop_source stop_;
  std::vector<std::size_t> watched_;  // ranks
  std::vector<double> silent_s_;      // [ranks]
  mutable std::mutex mutex_;          // protects the next two
  std::exception_ptr failure_;
  std::optional<int> final_status_;
  std::optional<engine::Ticker> ticker_;
};

}  // namespace stakemine::tools
