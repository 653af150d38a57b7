// SPDX-License-Identifier: Apache-2.0
/// Runs code that may crash or hang in a copy of this process.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <type_traits>

namespace stakemine::platform {

/// Memory that later children share with this process. \throws std::bad_alloc
[[nodiscard]] std::shared_ptr<void> shared_memory(std::size_t bytes);
template <class T>
  requires std::is_trivially_destructible_v<T>
[[nodiscard]] std::shared_ptr<T> share_with_children() {
  const std::shared_ptr<void> memory = shared_memory(sizeof(T));
  return {memory, new (memory.get()) T};
}

struct ChildEnd {
  enum class Kind : std::uint8_t { returned, crashed, stopped, not_started } kind = Kind::not_started;
  std::string answer{};  ///< what it has returned
};

/// How long a child has run. A time in which both processes were suspended does not count.
struct ChildTimes {
  double waited_s = 0, cpu_s = 0;
};

/// The child has only the calling thread, prints nothing and leaves no core file. Its allocator overwrites what is
/// freed, so that a use of such memory changes the result. \param act runs in the child; an exception counts as a
/// crash. \param may_go_on is asked in this process about every millisecond, and must not throw.
[[nodiscard]] ChildEnd run_in_child(const std::function<std::string()>& act,
                                    const std::function<bool(const ChildTimes&)>& may_go_on);

}  // namespace stakemine::platform
