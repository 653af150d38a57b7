// SPDX-License-Identifier: Apache-2.0
#include "network/rings/ring_paths.hpp"

#include "stakemine/core/assert.hpp"

#include "core/interruption.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::network {
namespace {

constexpr double kNoPath = -std::numeric_limits<double>::infinity();

// The maximum of straight lines.
class UpperEnvelope {
 public:
  // It replaces all lines that are at least as steep.
  void add(double slope, double at_zero) {
    double from = kNoPath;
    for (; !lines_.empty(); lines_.pop_back(), from = kNoPath) {
      const Line& last = lines_.back();
      if (last.slope >= slope) continue;
      from = (last.at_zero - at_zero) / (slope - last.slope);
      if (from > last.from) break;
    }
    lines_.push_back({slope, at_zero, from});
  }

  [[nodiscard]] double at(double x) const {
    const Line& line = *(std::ranges::upper_bound(lines_, x, {}, &Line::from) - 1);
    return line.at_zero + line.slope * x;
  }

 private:
  struct Line {
    double slope, at_zero;
    double from;  // It is the highest one from here on, until the next one is.
  };
  std::vector<Line> lines_;
};

}  // namespace

// A path begins with the first piece to a node j, passes the hops up to node i, and repeats the slowest of them in all
// its other steps. Here, nodes are counted from the one behind the slowest hop of the ring.
std::vector<double> longest_ring_paths(std::span<const double> piece_s, std::span<const double> departs_s,
                                       std::uint64_t steps) {
  const std::size_t count = piece_s.size();
  STAKEMINE_ASSERT(departs_s.size() == count, "expected one departure for each node");
  STAKEMINE_ASSERT(count >= 2, "a ring has at least two nodes");
  STAKEMINE_ASSERT(steps + 1 >= count, "the pieces go around the whole ring");
  const auto origin = static_cast<std::size_t>(std::ranges::max_element(piece_s) - piece_s.begin());
  const auto node_at = [&](std::size_t i) { return origin + i < count ? origin + i : origin + i - count; };
  const double slowest_s = piece_s[origin];
  const auto all_steps = static_cast<double>(steps);

  // A path over the slowest hop takes its time in every step, less what it saves on faster hops.
  std::vector<double> latest_from_s(count + 1, departs_s[origin]);  // of the paths that begin at this node or later
  double saved_s = 0;
  for (std::size_t j = count - 1; j > 0; --j) {
    saved_s += slowest_s - piece_s[node_at(j)];
    latest_from_s[j] = std::max(latest_from_s[j + 1], departs_s[node_at(j)] - saved_s);
  }
  std::vector<double> arrived_s(count, kNoPath);
  saved_s = 0;
  for (std::size_t i = 0; i < count; ++i) {
    saved_s += slowest_s - piece_s[node_at(i)];
    const std::size_t farthest = count + i > steps ? count + i + 1 - steps : 1;
    if (farthest <= count) arrived_s[node_at(i)] = latest_from_s[farthest] - saved_s + all_steps * slowest_s;
  }

  // Any other path has 1 ≤ j ≤ p ≤ i, and repeats hop p in steps − 1 − i + j steps. This is linear in the time of hop p
  // for each j, and linear in i for each p. A later hop that is at least as slow replaces an earlier one.
  UpperEnvelope beginnings, repeated_hops;
  double passed_s = 0;
  for (std::size_t i = 1; i < count; ++i) {
    interruption_point();
    const double hop_s = piece_s[node_at(i)];
    const auto position = static_cast<double>(i);
    beginnings.add(position, departs_s[node_at(i)] - passed_s);
    repeated_hops.add(-hop_s, beginnings.at(hop_s));
    passed_s += hop_s;
    double& last_s = arrived_s[node_at(i)];
    last_s = std::max(last_s, passed_s + repeated_hops.at(position + 1 - all_steps));
  }
  return arrived_s;
}

}  // namespace stakemine::network
