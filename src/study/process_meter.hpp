// SPDX-License-Identifier: Apache-2.0
/// Measures the CPU time of this process.
#pragma once

namespace stakemine::study {

class ProcessMeter {
 public:
  /// Starts the measurement and resets the system's peak of memory.
  ProcessMeter();

  /// CPU time of all threads since then, in seconds.
  [[nodiscard]] double cpu_s() const;

 private:
  double cpu_before_s_;
};

}  // namespace stakemine::study
