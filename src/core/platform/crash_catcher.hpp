// SPDX-License-Identifier: Apache-2.0
/// Holds a thread that has crashed, so that another thread can report the crash and end the process.
#pragma once

#include <optional>
#include <string_view>

namespace stakemine::platform {

/// Acts while any of these lives. A signal that has a handler already, such as a sanitizer's, keeps it. Child processes
/// crash as usual. If nobody ends the process within ten seconds, it prints one line and ends with status 1.
class CrashCatcher {
 public:
  struct Crash {
    std::string_view cause;  ///< such as "a segmentation fault"
    const void* mark;        ///< of the thread
  };

  CrashCatcher();
  CrashCatcher(const CrashCatcher&) = delete;
  CrashCatcher& operator=(const CrashCatcher&) = delete;
  ~CrashCatcher();

  /// Notes what the calling thread does; null: nothing. An overflow of its stack is then caught too.
  static void mark_thread(const void* mark);
  [[nodiscard]] static std::optional<Crash> first_crash();
};

/// Prints an error and ends the process with status 1, without any lock. \param text is constant or filtered.
[[noreturn]] void exit_with_text(std::string_view text);

}  // namespace stakemine::platform
