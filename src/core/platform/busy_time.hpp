// SPDX-License-Identifier: Apache-2.0
/// Measures the time of a piece of work on a machine that has other work too.
#pragma once

#include <cstdint>

namespace stakemine::platform {

/// The real time since its construction, without the time in which the calling thread was ready to run but had no core.
/// Sleeping and waiting for a disk count. If the system does not report such waits, they count too. For one thread.
class BusyTime {
 public:
  BusyTime();
  [[nodiscard]] double elapsed_s() const;

 private:
  std::int64_t waited_ns_, began_ns_;
};

}  // namespace stakemine::platform
