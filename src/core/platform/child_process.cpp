// SPDX-License-Identifier: Apache-2.0
#include "core/platform/child_process.hpp"

#include "stakemine/core/interruption.hpp"

#include <csignal>
#include <memory>

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stakemine::platform {
namespace {

struct SharedWithChild {
  ChildNotes notes;
  std::atomic<ChildEnd::Kind> end{ChildEnd::Kind::crashed};
};

[[noreturn]] void act_as_child(const std::function<bool(ChildNotes&)>& test, SharedWithChild& shared) noexcept {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::prctl(PR_SET_DUMPABLE, 0);
  std::signal(SIGINT, SIG_IGN);  // The parent ends the child.
  std::signal(SIGTERM, SIG_IGN);
  const int nowhere = ::open("/dev/null", O_WRONLY);
  ::dup2(nowhere, STDOUT_FILENO);
  ::dup2(nowhere, STDERR_FILENO);
  shared.end = test(shared.notes) ? ChildEnd::Kind::passed : ChildEnd::Kind::failed;
  ::_exit(0);
}

// Returns false if the child makes no progress.
bool waits_for_end(pid_t child, const ChildNotes& notes, double patience_s) {
  constexpr useconds_t kPause_us = 500;
  const std::atomic<bool>* const is_abandoned = Interruptible::flag();
  std::uint64_t steps = 0;
  // Counting the pauses leaves out a time in which both processes were suspended.
  for (std::uint64_t pauses = 0; ::waitpid(child, nullptr, WNOHANG) == 0; ++pauses) {
    if (const std::uint64_t now = notes.steps; now != steps) {
      steps = now;
      pauses = 0;
    }
    if (1e-6 * static_cast<double>(pauses * kPause_us) > patience_s || (is_abandoned != nullptr && *is_abandoned))
      return false;
    ::usleep(kPause_us);
  }
  return true;
}

}  // namespace

ChildEnd test_in_child(const std::function<bool(ChildNotes&)>& test, double patience_s) {
  void* const memory =
      ::mmap(nullptr, sizeof(SharedWithChild), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) return {};
  const auto unmap = [](SharedWithChild* mapped) { ::munmap(mapped, sizeof(SharedWithChild)); };
  const std::unique_ptr<SharedWithChild, decltype(unmap)> shared{new (memory) SharedWithChild, unmap};
  const pid_t child = ::fork();
  if (child < 0) return {};
  if (child == 0) act_as_child(test, *shared);
  if (!waits_for_end(child, shared->notes, patience_s)) {
    ::kill(child, SIGKILL);
    ::waitpid(child, nullptr, 0);
    shared->end = ChildEnd::Kind::stuck;
  }
  interruption_point();
  return {.kind = shared->end, .steps = shared->notes.steps, .place = shared->notes.place};
}

}  // namespace stakemine::platform
