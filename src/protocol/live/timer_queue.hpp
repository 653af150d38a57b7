// SPDX-License-Identifier: Apache-2.0
/// What the coordinator's thread has to do at which time, in the seconds of the config.
#pragma once

#include "stakemine/engine/actor.hpp"

#include "core/interruption.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

namespace stakemine::protocol {

class TimerQueue {
 public:
  using Action = std::function<void(VirtualTime due)>;

  /// The coordinator's time. It stands still during an action, unless catch_up() is called.
  [[nodiscard]] VirtualTime now() const { return now_; }
  void catch_up(VirtualTime time) { now_ = std::max(now_, time); }
  /// When the action that has run last was due. No action may be added before that.
  [[nodiscard]] VirtualTime reached() const { return reached_; }
  [[nodiscard]] VirtualTime next() const { return actions_.empty() ? kNever : actions_.begin()->first.first; }

  /// Adds an action, unless it is never due. Actions of equal time keep their order.
  engine::TimerId at(VirtualTime due, Action action) {
    if (due != kNever) {
      ++added_;
      actions_.emplace(std::pair{due, added_}, std::move(action));
    }
    return {due, added_};
  }
  bool cancel(engine::TimerId id) { return actions_.erase({id.due, id.sequence}) > 0; }
  /// Removes the earliest action, moves the time forward to it, and runs it. There must be an action.
  void run_next() {
    interruption_point();
    const auto earliest = actions_.extract(actions_.begin());
    reached_ = earliest.key().first;
    catch_up(reached_);
    const Action& action = earliest.mapped();
    action(reached_);
  }

 private:
  std::map<std::pair<VirtualTime, std::uint64_t>, Action> actions_;  // by due time, then in the order of adding
  std::uint64_t added_ = 0;
  VirtualTime now_{}, reached_{};
};

}  // namespace stakemine::protocol
