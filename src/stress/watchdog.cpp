// SPDX-License-Identifier: Apache-2.0
#include "stress/watchdog.hpp"

#include <cstdio>
#include <utility>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::stress {
namespace {

constexpr Duration kCheckInterval = std::chrono::milliseconds{100};

}  // namespace

Watchdog::Watchdog(const StressOptions& options, Verdicts& verdicts, std::function<std::uint64_t()> count,
                   std::function<bool()> is_alive)
    : options_(options),
      verdicts_(verdicts),
      count_(std::move(count)),
      is_alive_(std::move(is_alive)),
      forward_(options.stop, [this] { source_.request_stop(); }),
      ticker_(kCheckInterval, [this] { check(); }) {}

void Watchdog::check() {
  const std::uint64_t count = count_();
  ++checks_;
  if (options_.tick) options_.tick(count, seconds(kCheckInterval) * static_cast<double>(checks_));
  const bool is_alive = is_alive_ && is_alive_();
  checks_without_progress_ = count == last_count_ && !is_alive ? checks_without_progress_ + 1 : 0;
  last_count_ = count;
  const auto patience = static_cast<std::uint64_t>(options_.patience / kCheckInterval);
  if (checks_without_progress_ == patience) {
    stuck_ = true;
    verdicts_.broken(Invariant::quiescent,
                     fmt::format("no progress for {:.1f} s after {} messages", seconds(options_.patience), count));
    source_.request_stop();
  } else if (checks_without_progress_ == 2 * patience) {
    std::fputs("stakemine: the run is stuck and does not stop\n", stderr);
    ::_exit(1);
  }
}

}  // namespace stakemine::stress
