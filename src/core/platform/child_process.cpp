// SPDX-License-Identifier: Apache-2.0
#include "core/platform/child_process.hpp"

#include "stakemine/core/file_descriptor.hpp"

#include "core/platform/platform.hpp"

#include <array>
#include <atomic>
#include <csignal>
#include <ctime>
#include <new>

#include <fcntl.h>
#include <malloc.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stakemine::platform {
namespace {

// A file without a name, which exists only in memory.
FileDescriptor file_for_answer() {
  const int number = ::memfd_create("answer", MFD_CLOEXEC);
  if (number < 0) return {};
  FileDescriptor file = FileDescriptor::try_open(path_of_open_file(number), O_RDWR);
  ::close(number);
  return file;
}

std::string content_of_answer(const FileDescriptor& file) {
  std::string content;
  std::array<char, 1 << 16> piece{};
  for (ssize_t count = 0;
       (count = ::pread(file.number(), piece.data(), piece.size(), static_cast<off_t>(content.size()))) > 0;)
    content.append(piece.data(), static_cast<std::size_t>(count));
  return content;
}

[[noreturn]] void act_as_child(const std::function<std::string()>& act, const FileDescriptor& answer,
                               std::atomic<bool>& has_returned) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::prctl(PR_SET_DUMPABLE, 0);
  std::signal(SIGINT, SIG_IGN);  // The parent ends the child.
  std::signal(SIGTERM, SIG_IGN);
  const int nowhere = ::open("/dev/null", O_WRONLY);
  ::dup2(nowhere, STDOUT_FILENO);
  ::dup2(nowhere, STDERR_FILENO);
#ifdef M_PERTURB
  constexpr int kByteOfFreedMemory = 0x5a;
  ::mallopt(M_PERTURB, kByteOfFreedMemory);
#endif
  try {
    answer.write(act());
  } catch (...) {
    ::_exit(1);
  }
  has_returned = true;
  ::_exit(0);
}

double cpu_time_of_child_s(pid_t child) {
  clockid_t clock{};
  timespec time{};
  if (::clock_getcpuclockid(child, &clock) != 0 || ::clock_gettime(clock, &time) != 0) return 0;
  return static_cast<double>(time.tv_sec) + 1e-9 * static_cast<double>(time.tv_nsec);
}

}  // namespace

std::shared_ptr<void> shared_memory(std::size_t bytes) {
  void* const memory = ::mmap(nullptr, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) throw std::bad_alloc{};
  return {memory, [bytes](void* mapped) { ::munmap(mapped, bytes); }};
}

ChildEnd run_in_child(const std::function<std::string()>& act,
                      const std::function<bool(const ChildTimes&)>& may_go_on) {
  constexpr useconds_t kPause_us = 1000;
  const auto has_returned = share_with_children<std::atomic<bool>>();
  const FileDescriptor answer = file_for_answer();
  const pid_t child = answer.is_open() ? ::fork() : -1;
  if (child < 0) return {};
  if (child == 0) act_as_child(act, answer, *has_returned);
  for (double waited_s = 0; ::waitpid(child, nullptr, WNOHANG) == 0; waited_s += 1e-6 * kPause_us) {
    if (!may_go_on({waited_s, cpu_time_of_child_s(child)})) {
      ::kill(child, SIGKILL);
      ::waitpid(child, nullptr, 0);
      return {.kind = ChildEnd::Kind::stopped};
    }
    ::usleep(kPause_us);
  }
  if (!*has_returned) return {.kind = ChildEnd::Kind::crashed};
  return {.kind = ChildEnd::Kind::returned, .answer = content_of_answer(answer)};
}

}  // namespace stakemine::platform
