// SPDX-License-Identifier: Apache-2.0
/// Ends the test of a network whose duration has run out, and words what it has not checked.
#pragma once

#include "stakemine/core/ids.hpp"

#include "core/platform/now_ns.hpp"
#include "engine/ticker.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <stop_token>
#include <string>

namespace stakemine::stress {

inline constexpr double kNoTimeLimit = std::numeric_limits<double>::infinity();
inline constexpr const char* kUncheckedNetwork = "the network on real threads";

/// Such as "rounds 4 to 9". \param done < `all`.
[[nodiscard]] inline std::string rounds_after(Round done, Round all) {
  return (done + 1 == all ? "round " : "rounds " + std::to_string(done + 1) + " to ") + std::to_string(all);
}

class TimeLimit {
 public:
  /// A run that has begun within the duration gets some more time, because only a finished run can be checked.
  [[nodiscard]] static double longest_s(double duration_s) { return duration_s + std::max(1.0, duration_s / 10); }

  /// \param duration_s absent: there is no limit.
  TimeLimit(const std::stop_token& stop, std::optional<double> duration_s)
      : longest_s_(duration_s ? longest_s(*duration_s) : kNoTimeLimit),
        forward_(stop, [this] { source_.request_stop(); }) {
    if (duration_s) timeout_.emplace(duration_from_seconds(longest_s_), [this] { source_.request_stop(); });
  }

  /// Is requested with the caller's token, or at the limit.
  [[nodiscard]] std::stop_token stop() const { return source_.get_token(); }
  [[nodiscard]] double elapsed_s() const { return 1e-9 * static_cast<double>(now_ns() - began_ns_); }
  [[nodiscard]] double left_s() const { return longest_s_ - elapsed_s(); }

 private:
  std::int64_t began_ns_ = now_ns();
  double longest_s_;
  std::stop_source source_;
  std::stop_callback<std::function<void()>> forward_;
  std::optional<engine::Ticker> timeout_;
};

}  // namespace stakemine::stress
