// SPDX-License-Identifier: Apache-2.0
#include "core/platform/thread_room.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <mutex>
#include <new>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <pthread.h>
#include <sys/resource.h>

namespace stakemine::platform {
namespace {

using ThreadIds = std::set<std::string>;

ThreadIds threads_except(const ThreadIds& known) {
  ThreadIds others;
  std::error_code error;
  for (std::filesystem::directory_iterator task{"/proc/self/task", error}, end; task != end; task.increment(error))
    if (std::string id = task->path().filename(); !known.contains(id)) others.insert(std::move(id));
  return others;
}

struct ThreadCensus {
  std::mutex mutex;
  std::size_t scopes = 0;  // the living objects of OwnThreads
  bool has_begun = false;
  ThreadIds of_host;     // when the first of these scopes began
  ThreadIds of_library;  // when the last one ended; oneTBB may keep its workers, or end them
  std::size_t room = 0;
  bool has_met_limit = false;
};

ThreadCensus& thread_census() {
  static auto& census = *new ThreadCensus;  // A thread may outlive the static variables.
  return census;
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

// A trial takes all room for a moment. It is therefore repeated only after a time in which oneTBB had no work.
OwnThreads::OwnThreads() {
  ThreadCensus& census = thread_census();
  const std::scoped_lock lock{census.mutex};
  if (census.scopes == 0 && census.has_begun) {
    const std::size_t before = std::exchange(census.of_host, threads_except(census.of_library)).size();
    if (census.of_host.size() != before) {
      census.room = 0;
      census.has_met_limit = false;
    }
  }
  ++census.scopes;
}

OwnThreads::~OwnThreads() {
  ThreadCensus& census = thread_census();
  const std::scoped_lock lock{census.mutex};
  try {
    if (--census.scopes == 0 && census.has_begun) census.of_library = threads_except(census.of_host);
  } catch (const std::bad_alloc&) {  // The new threads then count as the host's, which is safe.
  }
}

std::size_t room_for_threads(std::size_t wanted) {
  const OwnThreads of_trial;
  ThreadCensus& census = thread_census();
  const std::scoped_lock lock{census.mutex};
  if (!std::exchange(census.has_begun, true)) census.of_host = threads_except({});
  if (wanted > census.room && !census.has_met_limit) {
    const std::size_t running = std::min(wanted, threads_except(census.of_host).size());
    census.room = running + try_threads(wanted - running);
    census.has_met_limit = census.room < wanted;
  }
  return std::min(wanted, census.room);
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
