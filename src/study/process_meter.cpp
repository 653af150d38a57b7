// SPDX-License-Identifier: Apache-2.0
#include "study/process_meter.hpp"

#include "core/platform/platform.hpp"

#include <ctime>

namespace stakemine::study {
namespace {

double process_cpu_s() {
  timespec used{};
  ::clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &used);
  return static_cast<double>(used.tv_sec) + 1e-9 * static_cast<double>(used.tv_nsec);
}

}  // namespace

ProcessMeter::ProcessMeter() {
  platform::reset_peak_memory();
  cpu_before_s_ = process_cpu_s();
}

double ProcessMeter::cpu_s() const {
  return process_cpu_s() - cpu_before_s_;
}

}  // namespace stakemine::study
