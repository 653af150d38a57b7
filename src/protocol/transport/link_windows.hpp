// SPDX-License-Identifier: Apache-2.0
/// Takes the messages of a conversation through the transport, one *window* of virtual time after another.
///
/// No message arrives sooner than one *lookahead* after its departure, so a window may be that long. A busy window is
/// shorter, so that its messages stay in the CPU's cache. The arrivals of the next window then cannot depend on what
/// the coordinator does in this one, and another thread can *solve ahead*.
///
/// The windows depend only on the messages. They are the same on one thread, and so are all results.
#pragma once

#include "stakemine/network/network.hpp"
#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/network_transport.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class Conversation;

class LinkWindows {
 public:
  /// These must outlive the windows. `plain` is the innermost part of `transport`, or the same object.
  struct Layers {
    network::Network& links;
    NetworkTransport& plain;
    engine::Transport& transport;
  };
  LinkWindows(const Layers& layers, const Conversation& conversation, VirtualTime now);

  /// Adds a message to those that the next flush() passes on.
  void depart(const engine::Message& message) { departing_.messages.push_back(message); }
  /// Sets how the node's connection pauses, from the next flush() on.
  void set_pause(std::uint32_t node, const network::TcpConnections& tcp) { departing_.pauses.emplace_back(node, tcp); }
  void flush() { pass_on(departing_); }
  /// Every layer below has a list for the messages of one call, so this keeps the first chunks from piling up.
  void flush_if_many() {
    if (departing_.messages.size() >= kMessagesOfWindow && takes_any_order_ && !is_solving_ahead_) flush();
  }

  /// The messages that arrive in the current window, in the order of their times.
  [[nodiscard]] std::span<engine::Message> arrivals() { return current_.arrivals; }
  [[nodiscard]] std::span<const engine::Message> arrivals() const { return current_.arrivals; }
  /// The end of the current window. This time itself belongs to the next one.
  [[nodiscard]] VirtualTime until() const { return current_.until; }

  /// Returns the end of a new window whose first event has this time.
  [[nodiscard]] VirtualTime end_after(VirtualTime first_event) const { return later(first_event, length()); }
  /// Moves on to a window with this end. \param now is the time of the coordinator's latest event.
  void advance(VirtualTime until, VirtualTime now);

  /// Whether solve_ahead() is possible, and pays. \param first_event of the current window, also of its timers.
  [[nodiscard]] bool should_solve_ahead(VirtualTime first_event) const;
  /// Solves the next window, while `handle_window` handles the current one on the calling thread.
  void solve_ahead(VirtualTime first_event, VirtualTime now, engine::Context& context,
                   const std::function<void()>& handle_window);
  /// Moves on to the window that was solved ahead. Returns false if there is none.
  [[nodiscard]] bool take_solved_window();

  /// Lets all remaining transfers end, and returns the number of arrivals after the current window.
  [[nodiscard]] std::size_t drain(VirtualTime now);

 private:
  static constexpr std::size_t kMessagesOfWindow = 1024;  // Their data fit into the second level of a CPU's cache.
  static constexpr std::size_t kMessagesOfThread = 128;   // Fewer take less time than waking a thread.

  // The two threads each write one object of these types, which therefore have their own cache lines.
  struct alignas(64) Departures {
    std::vector<engine::Message> messages;
    std::vector<std::pair<std::uint32_t, network::TcpConnections>> pauses;
  };
  struct alignas(64) Window {
    std::vector<engine::Message> arrivals;
    VirtualTime until{};
  };

  [[nodiscard]] Duration length() const;
  /// Chooses the length of the next windows by the arrivals of the current one.
  void adapt_length();
  /// Passes the departures to the transport, and empties the lists.
  void pass_on(Departures& departures);
  /// Advances the transport to the end of the window, and replaces the window's arrivals.
  void solve(Window& window, VirtualTime now);

  Layers layers_;
  Duration lookahead_;
  bool takes_any_order_;
  bool may_shorten_;
  bool may_solve_ahead_;
  bool keeps_only_sums_;
  std::uint64_t windows_per_lookahead_ = 1;
  VirtualTime solved_until_;  // The transport has advanced to it.
  bool is_solving_ahead_ = false;
  bool has_solved_window_ = false;
  Departures departing_;
  Departures departed_;  // The thread that solves ahead passes these on.
  Window current_;
  Window ahead_;
};

}  // namespace stakemine::protocol
