// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/engine_post.hpp"

namespace stakemine::protocol {
namespace {

// The digest covers the body of a response, and so the times of the work.
struct ResponseBody {
  std::uint64_t tag = 0;
  VirtualTime began{}, done{};
};

}  // namespace

void EnginePost::send(Conversation& /*conversation*/, std::span<const Errand> errands) {
  for (const Errand& errand : errands) {
    context_->send(errand.target, static_cast<std::uint32_t>(errand.kind), errand.body, errand.bytes);
    if (!errand.timeout) continue;
    // Set the errand's deadline. take_timer() takes each timer of the kind `request` for a deadline.
    const engine::ScatterItem item{errand.tag, errand.slot};
    context_->set_timer(*errand.timeout, static_cast<std::uint32_t>(MessageKind::request), engine::Body::of(item));
  }
}

void EnginePost::remind(const Reminder& reminder) {
  if (reminder.due == kNever) return;
  context_->set_timer(reminder.due - context_->now(), static_cast<std::uint32_t>(MessageKind::reminder),
                      engine::Body::of(reminder.key));
}

void EnginePost::start(engine::Context& context) {
  context_ = &context;
  coordinator_.start(context);
}

void EnginePost::receive(const engine::Message& message, engine::Context& context) {
  context_ = &context;
  if (message.target != kCoordinator) {
    serve(message);
    return;
  }
  if (message.origin == engine::Origin::timer) {
    take_timer(message);
  } else {
    // The message is a node's response.
    const Errand errand{.target = message.source, .tag = message.body.as<ResponseBody>().tag};
    conversation_of_(errand.tag).on_response(errand, *this, message.time);
  }
  end_if_complete(message.time);
}

void EnginePost::serve(const engine::Message& message) {
  const Errand errand{
      .target = message.target, .tag = message.body.as<std::uint64_t>(), .bytes = message.bytes, .body = message.body};
  Conversation& conversation = conversation_of_(errand.tag);
  const std::optional<Duration> busy = conversation.serve(errand, message.time);
  if (!busy) return;  // The node does not respond.
  const ResponseBody body{.tag = errand.tag, .began = message.time, .done = later(message.time, *busy)};
  context_->send(kCoordinator, static_cast<std::uint32_t>(MessageKind::response), engine::Body::of(body),
                 conversation.response_bytes(errand), *busy);
}

void EnginePost::take_timer(const engine::Message& timer) {
  const bool is_deadline = timer.kind == static_cast<std::uint32_t>(MessageKind::request);
  const bool is_reminder = timer.kind == static_cast<std::uint32_t>(MessageKind::reminder);
  if (is_deadline) {
    const auto item = timer.body.as<engine::ScatterItem>();
    const Errand errand{.slot = static_cast<std::uint32_t>(item.index), .tag = item.tag};
    conversation_of_(item.tag).on_overdue(errand, *this, timer.time);
  } else if (is_reminder) {
    if (awaited() != nullptr) awaited()->on_reminder(timer.body.as<std::uint64_t>(), *this, timer.time);
  } else {
    coordinator_.receive(timer, *context_);  // The coordinator has set this timer itself.
  }
}

}  // namespace stakemine::protocol
