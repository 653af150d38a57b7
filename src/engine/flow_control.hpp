// SPDX-License-Identifier: Apache-2.0
/// Decides which logical processes may run while a mailbox is full (MailboxPolicy::block).
///
/// Nobody knows to whom an actor will send before it runs. So while a mailbox is full, only the processes that empty
/// it may start a turn. Each thread can still finish the handler that it has begun, and that bounds the excess.
///
/// Every process has a level, which is 0 unless its mailbox is full. A sender that fills a mailbox marks it with its
/// own level plus one, and only the processes at the highest level run. In a chain of full mailboxes, the last one is
/// therefore emptied first. Some process can always run, so there is no deadlock. If actors fill each other's mailboxes
/// in a cycle, the levels rise without end. At a limit, all levels return to 0, so that the other processes get a turn.
#pragma once

#include "engine/atomics.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <utility>
#include <vector>

namespace stakemine::engine {

/// Tells a process which messages it may handle now.
enum class Turn {
  wait,      ///< nothing; it stays claimed, and from now on it may be woken on any thread
  relief,    ///< handle the messages that fill its mailbox, and no others
  ordinary,  ///< handle any message
};

/// What a process needs to get room in its mailbox.
enum class Relief {
  none,       ///< it has room
  continued,  ///< it has not finished its last relief
  fresh,      ///< the senders that marked it have filled it
};

/// Thread-safe. The functions call wake(process) for each waiting process that must ask admit() again.
template <class Atomics = StdAtomics>
class FlowControl {
 public:
  /// \param most_levels ≥ 1; a longer chain of full mailboxes counts as a cycle.
  FlowControl(std::size_t processes, std::uint32_t most_levels) : states_(processes), most_levels_(most_levels) {}

  /// True: no process is marked or waits, so a turn may start without admit().
  //
  // Relaxed: a thread sees its own marks, and the holder of a claim sees what was done before the claim passed to it.
  // Any other thread that misses a mark runs until it finds the full mailbox itself.
  [[nodiscard]] bool is_calm() const noexcept { return !is_active_.load(std::memory_order_relaxed); }

  /// Reports that `sender` has filled the mailbox of `target`. The sender must end its turn after the current handler.
  /// Call it after the push, and before the target's Claim::take().
  template <class Wake>
  void mark(std::uint32_t sender, std::uint32_t target, Wake wake) {
    std::unique_lock lock(mutex_);
    calm_turns_ = 0;
    if (const std::uint32_t level = states_[sender].level + 1; level <= most_levels_) {
      if (states_[target].height() == 0) raised_.push_back(target);
      states_[target].mark = std::max(states_[target].mark, level);
    } else {
      for (const std::uint32_t process : std::exchange(raised_, {})) states_[process].level = states_[process].mark = 0;
    }
    wake_next(lock, wake);
  }

  /// Asks for a turn of a claimed process. Calls examine(is_marked), which returns a Relief, under the lock.
  template <class Examine, class Wake>
  [[nodiscard]] Turn admit(std::uint32_t process, Examine examine, Wake wake) {
    std::unique_lock lock(mutex_);
    State& state = states_[process];
    const bool was_raised = state.height() > 0;
    const Relief relief = examine(state.mark > 0);
    if (relief == Relief::fresh) state.level = state.height();
    if (relief == Relief::none) state.level = 0;
    state.mark = 0;
    if (was_raised && state.level == 0) std::erase(raised_, process);
    const Turn turn = decide(process);
    wake_next(lock, wake);
    return turn;
  }

  /// Whether a process must ask admit() again, even if it has no mail. For the `has_mail` of Claim::release().
  [[nodiscard]] bool expects(std::uint32_t process) { return !is_calm() && is_involved(process); }

 private:
  struct State {
    std::uint32_t level = 0;
    std::uint32_t mark = 0;  ///< the level that senders have asked for since the last admit()
    bool is_queued = false;  ///< keeps its place in the queue during a relief, so that it cannot starve
    bool is_waiting = false;

    [[nodiscard]] std::uint32_t height() const { return std::max(level, mark); }
  };

  [[nodiscard, gnu::noinline]] bool is_involved(std::uint32_t process) {
    const std::lock_guard lock(mutex_);
    return states_[process].height() > 0 || states_[process].is_queued;
  }

  [[nodiscard]] std::uint32_t highest() const {
    std::uint32_t level = 0;
    for (const std::uint32_t process : raised_) level = std::max(level, states_[process].height());
    return level;
  }

  [[nodiscard]] Turn decide(std::uint32_t process) {
    State& state = states_[process];
    if (state.level > 0 && state.level == highest()) return Turn::relief;
    if (!std::exchange(state.is_queued, true)) queue_.push_back(process);
    if (!raised_.empty() || queue_.front() != process) {
      state.is_waiting = true;
      return Turn::wait;
    }
    queue_.pop_front();
    state.is_queued = false;
    ++calm_turns_;
    return Turn::ordinary;
  }

  // Afterwards, no process at the highest level waits. If that level is 0, the first of the queue does not wait.
  template <class Lock, class Wake>
  void wake_next(Lock& lock, Wake wake) {
    std::vector<std::uint32_t> woken;
    const auto choose = [&](std::uint32_t process) {
      if (std::exchange(states_[process].is_waiting, false)) woken.push_back(process);
    };
    if (const std::uint32_t level = highest(); level > 0) {
      for (const std::uint32_t process : raised_)
        if (states_[process].height() == level) choose(process);
    } else if (calm_turns_ > queue_.size()) {  // A whole round of turns has filled no mailbox, so the queue ends.
      for (const std::uint32_t process : queue_) {
        states_[process].is_queued = false;
        choose(process);
      }
      queue_.clear();
    } else if (!queue_.empty()) {
      choose(queue_.front());
    }
    is_active_.store(!raised_.empty() || !queue_.empty(), std::memory_order_relaxed);
    lock.unlock();
    for (const std::uint32_t process : woken) wake(process);
  }

  typename Atomics::template Atomic<bool> is_active_{false};
  typename Atomics::Mutex mutex_;      ///< guards the members below, and the writes of is_active_
  std::vector<State> states_;          ///< by process
  std::vector<std::uint32_t> raised_;  ///< the processes with a level or a mark
  std::deque<std::uint32_t> queue_;    ///< the processes that had to wait, in the order of their next ordinary turns
  std::uint64_t calm_turns_ = 0;       ///< ordinary turns since the last mark
  std::uint32_t most_levels_;
};

}  // namespace stakemine::engine
