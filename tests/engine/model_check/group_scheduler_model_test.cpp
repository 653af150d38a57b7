// SPDX-License-Identifier: Apache-2.0
// Models how the wall-clock runtime schedules logical processes (src/engine/wall_runtime.cpp), with the same data
// structures.
#include "engine/claim.hpp"
#include "engine/mailbox.hpp"
#include "engine/model_check/model_check.hpp"
#include "engine/model_check/model_pool.hpp"
#include "engine/model_check/parcel.hpp"
#include "engine/model_check/relaxed_lines.hpp"
#include "engine/ready_list.hpp"

#include <array>
#include <cstdint>
#include <memory>

#include <gtest/gtest.h>

namespace stakemine::model_check::group_scheduler_model_test {
namespace {

constexpr std::uint32_t kProcesses = 2;

enum class Fault { none, reads_inbox_after_release, ignores_mailbox };

/// Thread 0 sends to process 0, which forwards each message to process 1; thread 1 sends to process 1. The other
/// threads form the pool. A process handles one message per turn and keeps the rest.
template <class Atomics, unsigned runner_limit, Fault fault = Fault::none>
struct Scheduling : rl::test_suite<Scheduling<Atomics, runner_limit, fault>, 4> {
  static constexpr std::uint32_t kForwarded = 2, kDirect = 1, kReceived = 2 * kForwarded + kDirect;

  struct Process {
    engine::BasicMailbox<Parcel<Atomics>, Atomics> mailbox;
    engine::Claim<Atomics> claim;
    typename Atomics::template Plain<Parcel<Atomics>*> inbox = nullptr;
    typename Atomics::template Plain<std::uint32_t> received = 0;
    std::array<typename Atomics::template Plain<std::uint32_t>, 2> next{};  // of each sender
  };

  void thread(unsigned index) {
    if (index == 0)
      for (std::uint32_t i = 0; i < kForwarded; ++i) send(0, new Parcel<Atomics>(0, i));
    else if (index == 1)
      for (std::uint32_t i = 0; i < kDirect; ++i) send(1, new Parcel<Atomics>(1, i));
    else
      while (pool.take()) run_until_idle();
  }

  void send(std::uint32_t target, Parcel<Atomics>* parcel) {
    Process& process = processes.at(target);
    process.mailbox.reserve_always(parcel->weight());
    if (fault == Fault::ignores_mailbox || process.mailbox.empty()) {
      if (process.claim.take_if_free()) {
        deliver_directly(process, parcel);
        return make_ready(target);
      }
    }
    process.mailbox.push(parcel);
    if (process.claim.take()) make_ready(target);
  }

  // Appends the parcel after those that the last runner left, in case it was about to continue.
  static void deliver_directly(Process& process, Parcel<Atomics>* parcel) {
    parcel->next = nullptr;
    Parcel<Atomics>* last = process.inbox;
    if (last == nullptr) {
      process.inbox = parcel;
      return;
    }
    while (last->next != nullptr) last = last->next;
    last->next = parcel;
  }

  void make_ready(std::uint32_t process) {
    if (ready->add(process)) pool.enqueue(0);
  }

  void run_until_idle() {
    while (true) {
      if (const auto process = ready->take())
        run(*process);
      else if (ready->leave())
        return;
      else
        Atomics::pause();
    }
  }

  void run(std::uint32_t index) {
    Process& process = processes.at(index);
    Parcel<Atomics>* inbox = process.inbox;
    if (inbox == nullptr) inbox = process.mailbox.take();
    if (inbox != nullptr) {
      Parcel<Atomics>* const parcel = inbox;
      inbox = parcel->next;
      receive(index, parcel);
    }
    process.inbox = inbox;
    const bool has_inbox = inbox != nullptr;
    const bool must_continue = process.claim.release([&] {
      // After the release of the claim, another thread may use the inbox.
      const bool unfinished = fault == Fault::reads_inbox_after_release ? process.inbox != nullptr : has_inbox;
      return unfinished || !process.mailbox.empty();
    });
    if (must_continue) make_ready(index);
  }

  void receive(std::uint32_t index, Parcel<Atomics>* parcel) {
    Process& process = processes.at(index);
    auto& next = process.next.at(parcel->sender);
    RL_ASSERT(parcel->first == next);
    next = parcel->end;
    process.received = process.received + 1;
    process.mailbox.release(parcel->weight());
    if (index == 0) {
      send(1, parcel);
    } else {
      delete parcel;
      if (process.received == kForwarded + kDirect) pool.close();  // everything else happened before this
    }
  }

  void after() {
    RL_ASSERT(processes[0].received + processes[1].received == kReceived);
    for (Process& process : processes) RL_ASSERT(process.inbox == nullptr && process.mailbox.empty());
  }

  std::array<Process, kProcesses> processes;
  // Allocated separately because of its alignment, which Relacy does not guarantee for a suite.
  std::unique_ptr<engine::ReadyList<Atomics>> ready =
      std::make_unique<engine::ReadyList<Atomics>>(kProcesses, runner_limit);
  ModelPool pool;
};

template <class Suite>
void expect_success() {
  const Verdict verdict = check<Suite>(schedules_of_large_models());
  EXPECT_EQ(verdict.result, rl::test_result_success) << testing::PrintToString(verdict);
  EXPECT_EQ(verdict.schedules, schedules_of_large_models());
}

TEST(GroupSchedulerModel, HandlesEveryMessageOnOneThreadAtATime) {
  expect_success<Scheduling<RelacyAtomics<>, 1>>();
  expect_success<Scheduling<RelacyAtomics<>, 2>>();
}

TEST(GroupSchedulerModel, FindsAMissingAcquireAndAMissingRelease) {
  for (const Verdict& verdict : {check<Scheduling<RelacyAtomics<Plant::missing_acquire>, 2>>(),
                                 check<Scheduling<RelacyAtomics<Plant::missing_release>, 2>>()})
    EXPECT_EQ(verdict.result, rl::test_result_data_race) << testing::PrintToString(verdict);
}

TEST(GroupSchedulerModel, FindsADirectDeliveryDespiteWaitingMail) {
  const Verdict verdict = check<Scheduling<RelacyAtomics<>, 2, Fault::ignores_mailbox>>();
  EXPECT_EQ(verdict.result, rl::test_result_user_assert_failed) << testing::PrintToString(verdict);
}

TEST(GroupSchedulerModel, FindsAnInboxAccessAfterTheClaimIsReleased) {
  const Verdict verdict = check<Scheduling<RelacyAtomics<>, 2, Fault::reads_inbox_after_release>>();
  EXPECT_EQ(verdict.result, rl::test_result_data_race) << testing::PrintToString(verdict);
}

TEST(GroupSchedulerModel, ReachesEveryRelaxedAccess) {
  EXPECT_EQ((unreached_relaxed_lines<Scheduling<RelacyAtomics<>, 2>>("claim.hpp")), Lines{});
  EXPECT_EQ((unreached_relaxed_lines<Scheduling<RelacyAtomics<>, 2>>("node_stack.hpp")), Lines{});
  EXPECT_EQ((unreached_relaxed_lines<Scheduling<RelacyAtomics<>, 2>>("ready_list.hpp")), Lines{});
}

}  // namespace
}  // namespace stakemine::model_check::group_scheduler_model_test
