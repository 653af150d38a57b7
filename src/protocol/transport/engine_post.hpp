// SPDX-License-Identifier: Apache-2.0
/// Carries the errands of an asynchronous run as ordinary messages of the engine, so that all of them share the links.
///
/// It keeps no errand, so a checkpoint needs nothing of it. It makes each errand anew from its message, and finds the
/// conversation by the tag. Conversations must therefore ignore the errands that they have ended, and a message that is
/// under way travels on.
#pragma once

#include "protocol/transport/post.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <utility>

namespace stakemine::protocol {

/// The group has the coordinator and all nodes, on the coordinator's thread.
class EnginePost final : public Post, public engine::ActorGroup {
 public:
  using Directory = std::function<Conversation&(std::uint64_t tag)>;

  /// \param coordinator gets its own timers, and must outlive this.
  EnginePost(engine::ActorGroup& coordinator, Directory conversation_of)
      : coordinator_(coordinator), conversation_of_(std::move(conversation_of)) {}

  void send(Conversation& conversation, std::span<const Errand> errands) override;
  std::optional<VirtualTime> cancel(Conversation& /*conversation*/, std::uint32_t /*slot*/) override { return {}; }
  void remind(const Reminder& reminder) override;
  [[nodiscard]] engine::Context& context() override { return *context_; }

  void start(engine::Context& context) override;
  void receive(const engine::Message& message, engine::Context& context) override;
  void prefetch_for(const engine::Message& message) const noexcept override { coordinator_.prefetch_for(message); }

 private:
  /// Lets a node serve a request that has reached it, and sends its response.
  void serve(const engine::Message& message);
  void take_timer(const engine::Message& timer);

  engine::ActorGroup& coordinator_;
  Directory conversation_of_;
  engine::Context* context_ = nullptr;
};

}  // namespace stakemine::protocol
