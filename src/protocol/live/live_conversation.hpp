// SPDX-License-Identifier: Apache-2.0
/// Carries a conversation on real threads. Miners compute their chunks on the pool.
#pragma once

#include "protocol/conversation.hpp"
#include "protocol/live/live_request.hpp"

#include <map>

namespace stakemine::protocol {

class LiveConversation final : private Post {
 public:
  explicit LiveConversation(const LiveRequest::Surroundings& around) : around_(around) {}

  /// Begins the conversation of the round's request.
  void open();

 private:
  struct Open {
    Errand errand;
    LiveNetwork::Handle live;
    engine::TimerId deadline;
  };
  void send(const Errand& errand) override;
  void remind(engine::ActorId target, VirtualTime due) override;
  /// Ends the wait for an errand, and returns it.
  Errand end(std::uint64_t id);
  void close_if_complete();

  const LiveRequest::Surroundings& around_;
  Conversation* conversation_ = nullptr;
  std::map<std::uint64_t, Open> open_;
  std::vector<engine::TimerId> reminders_;
};

}  // namespace stakemine::protocol
