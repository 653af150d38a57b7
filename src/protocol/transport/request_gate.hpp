// SPDX-License-Identifier: Apache-2.0
/// On real threads, a request can reach a node after the coordinator has gone on. The node must then leave the round
/// alone.
#pragma once

#include <atomic>
#include <cstdint>

namespace stakemine::protocol {

class RequestGate {
 public:
  /// A node holds this while it handles a request.
  class Visit {
   public:
    Visit(RequestGate& gate, std::uint64_t tag) : gate_(gate), is_admitted_(gate.enter() == tag) {}
    Visit(const Visit&) = delete;
    Visit& operator=(const Visit&) = delete;
    ~Visit() {
      const bool was_last = gate_.visitors_.fetch_sub(1) == 1;
      if (was_last) gate_.visitors_.notify_one();
    }
    [[nodiscard]] bool is_admitted() const { return is_admitted_; }

   private:
    RequestGate& gate_;
    bool is_admitted_;
  };

  /// \param tag not 0.
  void open(std::uint64_t tag) { tag_ = tag; }
  /// Admits no further node, and waits for those that are still at work.
  void close() {
    tag_ = 0;
    std::uint32_t visitors = visitors_;
    while (visitors != 0) {
      visitors_.wait(visitors);
      visitors = visitors_;
    }
  }

 private:
  /// Counts a visitor, and then returns the tag of the open request, or 0.
  std::uint64_t enter() {
    ++visitors_;
    return tag_;
  }

  std::atomic<std::uint64_t> tag_{0};
  std::atomic<std::uint32_t> visitors_{0};
};

}  // namespace stakemine::protocol
