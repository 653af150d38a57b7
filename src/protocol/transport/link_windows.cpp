// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/link_windows.hpp"

#include "core/reused_list.hpp"
#include "protocol/transport/post.hpp"

#include <algorithm>

namespace stakemine::protocol {

// With a seed for ties, the turns of messages are drawn among those of one call, so all calls must stay as they are.
LinkWindows::LinkWindows(const Layers& layers, const Conversation& conversation, VirtualTime now)
    : layers_(layers),
      lookahead_(layers.transport.lookahead()),
      takes_any_order_(&layers.transport == &layers.plain && conversation.tie_seed() == 0),
      may_shorten_(conversation.tie_seed() == 0),
      may_solve_ahead_(takes_any_order_ && conversation.awaits_all_responses()),
      keeps_only_sums_(!conversation.needs_message_ends()),
      solved_until_(now),
      current_{.arrivals = {}, .until = now} {}

Duration LinkWindows::length() const {
  return std::max(Duration{1}, lookahead_ / static_cast<Duration::rep>(windows_per_lookahead_));
}

void LinkWindows::adapt_length() {
  constexpr std::uint64_t kMaxWindows = 1U << 20U;
  if (!may_shorten_) return;
  const std::uint64_t arrivals_per_lookahead = current_.arrivals.size() * windows_per_lookahead_;
  const bool is_worth_a_thread = may_solve_ahead_ && arrivals_per_lookahead >= 2 * kMessagesOfThread;
  const std::uint64_t fewest = is_worth_a_thread ? 2 : 1;
  // A window is at most twice as long as the one before, because a quiet moment says little about the next.
  const std::uint64_t wanted = std::max(arrivals_per_lookahead / kMessagesOfWindow, windows_per_lookahead_ / 2);
  windows_per_lookahead_ = std::clamp(wanted, fewest, kMaxWindows);
}

void LinkWindows::pass_on(Departures& departures) {
  for (const auto& [node, tcp] : departures.pauses) layers_.links.set_pause(node, tcp);
  clear_for_reuse(departures.pauses);
  std::vector<engine::Message>& messages = departures.messages;
  if (messages.empty()) return;
  // Delay each message that could otherwise arrive before the time to which the transport has advanced. Only rounding
  // causes this: after weeks of virtual time, the network's solver is coarser than a nanosecond.
  const VirtualTime earliest = solved_until_ - layers_.links.lookahead();
  for (engine::Message& message : messages) message.time = std::max(message.time, earliest);
  const bool is_in_order = takes_any_order_ || std::ranges::is_sorted(messages, engine::CommitOrder{});
  if (!is_in_order) std::ranges::sort(messages, engine::CommitOrder{});
  layers_.transport.send(messages);
  clear_for_reuse(messages);
}

void LinkWindows::solve(Window& window, VirtualTime now) {
  clear_for_reuse(window.arrivals);
  // Save memory by keeping only the sum of the transfers so far, if nobody reads the end of each.
  if (keeps_only_sums_) layers_.plain.sum_transfers_until(now);
  layers_.transport.advance(window.until, window.arrivals);
  solved_until_ = window.until;
}

void LinkWindows::advance(VirtualTime until, VirtualTime now) {
  current_.until = until;
  solve(current_, now);
  adapt_length();
}

// The coordinator sends nothing before its first event, so nothing new arrives within one lookahead from then.
bool LinkWindows::should_solve_ahead(VirtualTime first_event) const {
  if (!may_solve_ahead_ || current_.arrivals.size() < kMessagesOfThread) return false;
  return later(first_event, lookahead_) > later(current_.until, length() / 2);
}

void LinkWindows::solve_ahead(VirtualTime first_event, VirtualTime now, engine::Context& context,
                              const std::function<void()>& handle_window) {
  ahead_.until = std::min(end_after(current_.until), later(first_event, lookahead_));
  std::swap(departing_, departed_);
  is_solving_ahead_ = true;
  context.run_beside(handle_window, [this, now] {
    pass_on(departed_);
    solve(ahead_, now);
  });
  is_solving_ahead_ = false;
  has_solved_window_ = true;
}

bool LinkWindows::take_solved_window() {
  if (!has_solved_window_) return false;
  has_solved_window_ = false;
  std::swap(current_, ahead_);
  adapt_length();
  return true;
}

std::size_t LinkWindows::drain(VirtualTime now) {
  const std::size_t solved_arrivals = take_solved_window() ? current_.arrivals.size() : 0;
  flush();
  advance(kNever, now);
  return solved_arrivals + current_.arrivals.size();
}

}  // namespace stakemine::protocol
