// SPDX-License-Identifier: Apache-2.0
// Lloyd's algorithm for points in the plane. A shard is one point, and a round moves each centre once.
#pragma once

#include "stakemine/shard_work.hpp"

#include <array>
#include <limits>
#include <memory>
#include <vector>

using Point = std::array<double, 2>;

struct Cluster {
  Point sum{};
  std::uint64_t points = 0;

  void serialize(stakemine::Archive& archive) { archive(sum, points); }
  void add(const Cluster& other) {
    sum = {sum[0] + other.sum[0], sum[1] + other.sum[1]};
    points += other.points;
  }
};

struct KMeans {
  std::shared_ptr<const std::vector<Point>> points;  // All runs of a study share them.
  std::vector<Point> state;                          // the centres

  [[nodiscard]] std::uint64_t shards() const { return points->size(); }
  [[nodiscard]] std::vector<Cluster> compute(stakemine::protocol::ShardRange range) const {
    std::vector<Cluster> clusters(state.size());
    for (const Point& point : std::span{*points}.subspan(range.first, range.count))
      clusters[nearest(point)].add({point, 1});
    return clusters;
  }
  static void merge(std::vector<Cluster>& all, const std::vector<Cluster>& next) {
    for (std::size_t centre = 0; centre < all.size(); ++centre) all[centre].add(next[centre]);
  }
  void apply(const std::vector<Cluster>& all) {
    for (std::size_t centre = 0; centre < all.size(); ++centre)
      if (const auto count = static_cast<double>(all[centre].points); count > 0)
        state[centre] = {all[centre].sum[0] / count, all[centre].sum[1] / count};
  }

  [[nodiscard]] std::size_t nearest(const Point& point) const {
    std::size_t best = 0;
    double least = std::numeric_limits<double>::infinity();
    for (std::size_t centre = 0; centre < state.size(); ++centre) {
      const double x = point[0] - state[centre][0], y = point[1] - state[centre][1];
      if (x * x + y * y >= least) continue;
      least = x * x + y * y;
      best = centre;
    }
    return best;
  }
};
