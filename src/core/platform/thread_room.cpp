// SPDX-License-Identifier: Apache-2.0
#include "core/platform/thread_room.hpp"

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <mutex>
#include <string>
#include <vector>

#include <pthread.h>
#include <sys/resource.h>

namespace stakemine::platform {
namespace {

std::size_t threads_of_process() {
  std::ifstream status{"/proc/self/status"};
  for (std::string word; status >> word;)
    if (std::size_t count = 0; word == "Threads:" && status >> count) return count;
  return 0;
}

// Returns how many threads have existed at once. Unlike a std::thread, these get no heap and only a small stack.
std::size_t try_threads(std::size_t count) {
  constexpr std::size_t kSmallStackBytes = std::size_t{128} << 10;
  const auto pass = [](void* mutex) -> void* {
    const std::scoped_lock lock{*static_cast<std::mutex*>(mutex)};
    return nullptr;
  };
  std::vector<pthread_t> threads(count);
  pthread_attr_t attributes;
  ::pthread_attr_init(&attributes);
  ::pthread_attr_setstacksize(&attributes, kSmallStackBytes);
  std::mutex gate;
  std::unique_lock closed{gate};
  std::size_t started = 0;
  int error = 0;
  for (; started < count; ++started) {
    error = ::pthread_create(&threads[started], &attributes, pass, &gate);
    if (error != 0) break;
  }
  closed.unlock();
  for (std::size_t index = 0; index < started; ++index) ::pthread_join(threads[index], nullptr);
  ::pthread_attr_destroy(&attributes);
  return error == EAGAIN ? started : count;  // A stack that is too small for a user's program shows no limit.
}

}  // namespace

std::size_t room_for_threads(std::size_t wanted) {
  static std::mutex mutex;
  static const std::size_t kAtFirstCall = threads_of_process();
  static std::size_t room = 0;
  static bool has_met_limit = false;
  const std::scoped_lock lock{mutex};
  if (wanted > room && !has_met_limit) {
    const std::size_t running = std::min(wanted, std::max(threads_of_process(), kAtFirstCall) - kAtFirstCall);
    room = running + try_threads(wanted - running);
    has_met_limit = room < wanted;
  }
  return std::min(wanted, room);
}

std::optional<std::size_t> room_for_stacks() {
  constexpr rlim_t kLimitPerStacks = 8;
  rlim_t least = RLIM_INFINITY;
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA})
    if (rlimit limit{}; ::getrlimit(resource, &limit) == 0) least = std::min(least, limit.rlim_cur);
  if (least == RLIM_INFINITY) return std::nullopt;
  pthread_attr_t usual;
  std::size_t stack_bytes = 1;
  ::pthread_attr_init(&usual);
  ::pthread_attr_getstacksize(&usual, &stack_bytes);
  ::pthread_attr_destroy(&usual);
  return least / kLimitPerStacks / stack_bytes;
}

}  // namespace stakemine::platform
