// SPDX-License-Identifier: Apache-2.0
#include "engine/claim.hpp"
#include "engine/doorbell.hpp"
#include "engine/flow_control.hpp"
#include "engine/mailbox.hpp"
#include "engine/model_check/model_check.hpp"
#include "engine/model_check/parcel.hpp"
#include "engine/model_check/relaxed_lines.hpp"

#include <array>
#include <cstdint>

#include <gtest/gtest.h>

namespace stakemine::model_check::flow_control_model_test {
namespace {

using engine::Relief;
using engine::Turn;

constexpr std::uint32_t kProcesses = 3, kMessages = 2, kCapacity = 1;

enum class Fault { none, wakes_nobody, forgets_marks, ignores_turns };

/// Processes with one thread each, whose mailboxes hold one message. They do the same as WallLp::hand_over() and
/// WallScheduler::run_lp(), with doorbells instead of the ready list. A turn handles one message, or sends one.
template <class Atomics, Fault fault>
class Processes {
 public:
  Processes() {
    for (std::uint32_t process = 0; process < kProcesses; ++process)
      if (claims_.at(process).take()) schedule(process);
  }

  /// Runs a process until no process is claimed. A lost wake-up leaves one claimed, which is a deadlock.
  void run(std::uint32_t process, std::uint32_t to_send, std::uint32_t target) {
    Own own{.process = process, .to_send = to_send, .target = target};
    while (true) {
      const std::uint32_t ticket = bells_.at(process).ticket();
      if (ready_.at(process).exchange(false, std::memory_order_acquire)) {
        take_turn(own);
      } else if (claimed_.load(std::memory_order_acquire) == 0) {
        return;
      } else {
        bells_.at(process).wait(ticket);
      }
    }
  }

  [[nodiscard]] engine::MailboxCounters counters(std::uint32_t process) const {
    return mailboxes_.at(process).counters();
  }
  [[nodiscard]] bool is_calm() const { return flow_.is_calm(); }

 private:
  using Mailbox = engine::BasicMailbox<Parcel<Atomics>, Atomics>;
  static constexpr engine::MailboxOptions kOptions{.capacity = kCapacity, .policy = engine::MailboxPolicy::block};

  /// Only the thread that runs a process uses this state.
  struct Own {
    std::uint32_t process = 0, to_send = 0, target = 0;
    std::uint32_t backlog = 0;
  };

  void wake(std::uint32_t process) {
    ready_.at(process).store(true, std::memory_order_release);
    bells_.at(process).ring();
  }
  void schedule(std::uint32_t process) {
    claimed_.fetch_add(1, std::memory_order_relaxed);
    wake(process);
  }
  [[nodiscard]] auto waker() {
    return [this](std::uint32_t process) {
      if (fault != Fault::wakes_nobody) wake(process);
    };
  }

  void take_mail(Own& own) {
    unpack(mailboxes_.at(own.process).take(), [&](const Parcel<Atomics>&) { ++own.backlog; });
  }

  void send(Own& own) {
    --own.to_send;
    Mailbox& mailbox = mailboxes_.at(own.target);
    const bool is_full = mailbox.reserve_always(1) >= kCapacity;
    mailbox.push(new Parcel<Atomics>(own.process, 0));
    if (is_full) flow_.mark(own.process, own.target, waker());
    if (claims_.at(own.target).take()) schedule(own.target);
  }

  void take_turn(Own& own) {
    const auto examine = [&](bool is_marked) {
      if (is_marked) take_mail(own);
      return own.backlog == 0 ? Relief::none : is_marked ? Relief::fresh : Relief::continued;
    };
    const bool asks = !flow_.is_calm() && fault != Fault::ignores_turns;
    const Turn turn = asks ? flow_.admit(own.process, examine, waker()) : Turn::ordinary;
    if (turn == Turn::wait) return;
    if (turn == Turn::ordinary) take_mail(own);
    if (own.backlog > 0) {
      --own.backlog;
      mailboxes_.at(own.process).release(1);
    }
    if (own.to_send > 0) send(own);
    const auto has_work = [&] {
      const bool asks_again = fault != Fault::forgets_marks && fault != Fault::ignores_turns;
      return own.to_send + own.backlog > 0 || !mailboxes_.at(own.process).empty() ||
             (asks_again && flow_.expects(own.process));
    };
    if (claims_.at(own.process).release(has_work)) return wake(own.process);
    if (claimed_.fetch_sub(1, std::memory_order_acq_rel) == 1)
      for (auto& bell : bells_) bell.ring();
  }

  std::array<Mailbox, kProcesses> mailboxes_{Mailbox{kOptions}, Mailbox{kOptions}, Mailbox{kOptions}};
  std::array<engine::Claim<Atomics>, kProcesses> claims_;
  std::array<engine::Doorbell<Atomics>, kProcesses> bells_;
  std::array<typename Atomics::template Atomic<bool>, kProcesses> ready_;
  typename Atomics::template Atomic<std::uint32_t> claimed_{0};
  engine::FlowControl<Atomics> flow_{kProcesses, 2};
};

/// Two processes send to the third. Each of the two threads may add one message to a mailbox that is not full.
template <class Atomics, Fault fault = Fault::none>
struct ManyToOne : rl::test_suite<ManyToOne<Atomics, fault>, kProcesses> {
  void thread(unsigned index) { processes.run(index, index < 2 ? kMessages : 0, 2); }
  void after() {
    RL_ASSERT(processes.counters(2).high_water <= kCapacity - 1 + 2);
    RL_ASSERT(processes.counters(2).popped == 2 * kMessages);
    RL_ASSERT(fault != Fault::none || processes.is_calm());
  }

  Processes<Atomics, fault> processes;
};

/// Each process sends to the next one, also while it relieves its own mailbox. The levels reach their limit.
template <class Atomics, Fault fault = Fault::none>
struct Cycle : rl::test_suite<Cycle<Atomics, fault>, kProcesses> {
  void thread(unsigned index) { processes.run(index, kMessages, (index + 1) % kProcesses); }
  void after() {
    for (std::uint32_t process = 0; process < kProcesses; ++process)
      RL_ASSERT(processes.counters(process).popped == kMessages);
    RL_ASSERT(fault != Fault::none || processes.is_calm());
  }

  Processes<Atomics, fault> processes;
};

template <class Suite>
void expect_success() {
  const Verdict verdict = check<Suite>(schedules_of_large_models());
  EXPECT_EQ(verdict.result, rl::test_result_success) << testing::PrintToString(verdict);
  EXPECT_EQ(verdict.schedules, schedules_of_large_models());
}

TEST(FlowControlModel, KeepsTheBoundAndWakesEveryProcessThatWaits) {
  expect_success<ManyToOne<RelacyAtomics<>>>();
}

TEST(FlowControlModel, ACycleOfFullMailboxesEnds) {
  expect_success<Cycle<RelacyAtomics<>>>();
}

TEST(FlowControlModel, FindsALostWakeUpAndAForgottenMark) {
  for (const Verdict& verdict : {check<ManyToOne<RelacyAtomics<>, Fault::wakes_nobody>>(),
                                 check<ManyToOne<RelacyAtomics<>, Fault::forgets_marks>>()})
    EXPECT_EQ(verdict.result, rl::test_result_deadlock) << testing::PrintToString(verdict);
}

TEST(FlowControlModel, FindsSendersThatDoNotWait) {
  const Verdict verdict = check<ManyToOne<RelacyAtomics<>, Fault::ignores_turns>>();
  EXPECT_EQ(verdict.result, rl::test_result_user_assert_failed) << testing::PrintToString(verdict);
}

TEST(FlowControlModel, ReachesEveryRelaxedAccess) {
  EXPECT_EQ(unreached_relaxed_lines<ManyToOne<RelacyAtomics<>>>("flow_control.hpp"), Lines{});
}

}  // namespace
}  // namespace stakemine::model_check::flow_control_model_test
