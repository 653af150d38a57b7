// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/segment_times.hpp"

#include "tasks/own/work_costs.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace stakemine::tasks {
namespace {

struct SegmentBlock {
  std::size_t first = 0, end = 0;
  double time_s = 0;

  [[nodiscard]] std::size_t middle() const { return (first + end) / 2; }
  [[nodiscard]] double share_of_first_half(const std::vector<double>& values) const {
    const double all = std::accumulate(values.data() + first, values.data() + end, 0.0);
    return all > 0 ? std::accumulate(values.data() + first, values.data() + middle(), 0.0) / all : 0.5;
  }
  // The median absolute deviation of the first half's share.
  [[nodiscard]] double scatter(const std::vector<std::vector<double>>& passes_s) const {
    std::vector<double> shares;
    for (const std::vector<double>& pass : passes_s) shares.push_back(share_of_first_half(pass));
    const double usual = middle_value(shares);
    for (double& share : shares) share = std::abs(share - usual);
    return middle_value(shares);
  }
};

}  // namespace

double middle_value(std::vector<double> values) {
  std::ranges::sort(values);
  return (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}

std::vector<double> segment_times_s(const std::vector<std::vector<double>>& passes_s, std::uint64_t shards) {
  const std::size_t segments = passes_s.front().size();
  std::vector<double> medians_s, lengths, times_s(segments);
  for (std::size_t segment = 0; segment < segments; ++segment) {
    std::vector<double> samples_s;
    for (const std::vector<double>& pass : passes_s) samples_s.push_back(pass[segment]);
    medians_s.push_back(middle_value(samples_s));
    lengths.push_back(static_cast<double>(equal_range(segment, segments, shards).count));
  }
  std::vector<SegmentBlock> blocks{{0, segments, std::accumulate(medians_s.begin(), medians_s.end(), 0.0)}};
  while (true) {
    for (const SegmentBlock& block : blocks) times_s[block.first] = block.time_s;
    std::erase_if(blocks, [](const SegmentBlock& block) { return block.end - block.first == 1; });
    if (blocks.empty()) return times_s;
    // A few passes may agree by chance, so the usual scatter counts too. Among many blocks, larger outliers occur.
    // Nearly free blocks show only the noise of the clock, and are left out.
    const double least_s = std::ranges::max(blocks, {}, &SegmentBlock::time_s).time_s / 1000;
    std::vector<double> scatters;
    for (const SegmentBlock& block : blocks)
      if (block.time_s >= least_s) scatters.push_back(block.scatter(passes_s));
    const double usual = middle_value(scatters),
                 factor = 2 + std::sqrt(2 * std::log(static_cast<double>(blocks.size())));
    for (const SegmentBlock& block : std::exchange(blocks, {})) {
      const double equal = block.share_of_first_half(lengths), measured = block.share_of_first_half(medians_s);
      const bool is_noise = std::abs(measured - equal) <= factor * std::max(usual, block.scatter(passes_s));
      const double first_s = block.time_s * (is_noise ? equal : measured);
      blocks.push_back({block.first, block.middle(), first_s});
      blocks.push_back({block.middle(), block.end, block.time_s - first_s});
    }
  }
}

}  // namespace stakemine::tasks
