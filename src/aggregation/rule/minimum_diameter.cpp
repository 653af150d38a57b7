// SPDX-License-Identifier: Apache-2.0
#include "aggregation/pair_distances.hpp"
#include "aggregation/row_kernels.hpp"
#include "aggregation/rule/distance_rules.hpp"
#include "core/interruption.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::aggregation {
namespace {

constexpr double kMaximumSearchSteps = 1e10;
constexpr double kWeightTolerance = 1e-12;

// Merges equal rows, so that a stake split over many identities does not make the search slower.
struct Points {
  std::vector<std::size_t> of_place;  // index of the point, by index in the live rows
  std::vector<std::size_t> place;     // index in the live rows of each point's first row
  std::vector<double> weight;

  Points(const Aggregator::Checked& updates, const PairDistances& distances) {
    for (std::size_t here = 0; here < updates.live.size(); ++here) {
      const auto found =
          std::ranges::find_if(place, [&](std::size_t first) { return distances.at(first, here) == 0.0; });
      of_place.push_back(static_cast<std::size_t>(found - place.begin()));
      if (found == place.end()) {
        place.push_back(here);
        weight.push_back(0);
      }
      weight[of_place.back()] += updates.weights[updates.live[here]];
    }
  }
};

// Searches for points of total weight at most `budget` whose removal leaves no two points further apart than the
// limit: a vertex cover of the graph whose edges are the longer pairs.
class VertexCover {
 public:
  VertexCover(const PairDistances& distances, const Points& points, double limit)
      : distances_(distances), points_(points), weights_(points.weight), limit_(limit) {}

  [[nodiscard]] bool is_edge(std::size_t a, std::size_t b) const {
    return a != b && distances_.at(points_.place[a], points_.place[b]) > limit_;
  }

  // Removes the neighbours of a point. \return their total weight.
  double remove_neighbours(std::size_t row, std::vector<char>& remaining) const {
    double weight = 0;
    for (std::size_t other = 0; other < remaining.size(); ++other)
      if (remaining[other] != 0 && is_edge(row, other)) {
        weight += weights_[other];
        remaining[other] = 0;
      }
    return weight;
  }

  [[nodiscard]] bool exists(std::vector<char> remaining, double budget) const {
    for (;;) {
      interruption_point();
      const auto [row, degree, neighbour] = highest_degree(remaining);
      if (degree == 0) return budget >= 0;
      if (budget < 0) return false;
      if (degree == 1) {  // each remaining edge is separate; remove its lighter end
        const std::size_t lighter = weights_[row] < weights_[neighbour] ? row : neighbour;
        remaining[lighter] = 0;
        budget -= weights_[lighter];
        continue;
      }
      std::vector<char> without_neighbours = remaining;
      const double cost = remove_neighbours(row, without_neighbours);
      if (cost <= budget && exists(std::move(without_neighbours), budget - cost)) return true;
      remaining[row] = 0;
      budget -= weights_[row];
    }
  }

 private:
  struct Vertex {
    std::size_t row, degree, neighbour;
  };
  [[nodiscard]] Vertex highest_degree(const std::vector<char>& remaining) const {
    Vertex highest{0, 0, 0};
    for (std::size_t row = 0; row < remaining.size(); ++row) {
      if (remaining[row] == 0) continue;
      Vertex here{row, 0, 0};
      for (std::size_t other = 0; other < remaining.size(); ++other)
        if (remaining[other] != 0 && is_edge(row, other)) {
          ++here.degree;
          here.neighbour = other;
        }
      if (here.degree > highest.degree) highest = here;
    }
    return highest;
  }

  const PairDistances& distances_;
  const Points& points_;
  const std::vector<double>& weights_;
  double limit_;
};

// The smallest limit for which such a vertex cover exists.
double smallest_diameter(const PairDistances& distances, const Points& points, double budget) {
  std::vector<double> limits{0.0};
  for (const std::size_t a : points.place)
    for (const std::size_t b : points.place)
      if (a < b) limits.push_back(distances.at(a, b));
  std::ranges::sort(limits);
  limits.erase(std::unique(limits.begin(), limits.end()), limits.end());
  const std::vector<char> all(points.place.size(), 1);
  return *std::ranges::partition_point(limits, [&](double limit) {
    return !VertexCover{distances, points, limit}.exists(all, budget);
  });
}

// Each removed row multiplies the number of branches by this factor.
constexpr double kBranches = 1.62;

// Steps of the search among this number of rows, for each branch.
double steps_per_branch(double rows) {
  return rows * rows * (1 + 2 * std::log2(rows));
}

double estimate_steps(std::vector<double> weights, double budget) {
  const auto rows = static_cast<double>(weights.size());
  std::ranges::sort(weights);
  double removable = 0;
  for (const double weight : weights) {
    budget -= weight;
    if (budget < 0) break;
    ++removable;
  }
  return std::pow(kBranches, removable) * steps_per_branch(rows);
}

}  // namespace

double MinimumDiameter::tolerated_share(std::uint64_t updates) const {
  const auto rows = static_cast<double>(std::max<std::uint64_t>(updates, 1));
  const double removable = std::floor(std::log(kMaximumSearchSteps / steps_per_branch(rows)) / std::log(kBranches));
  return std::clamp(removable / rows, 0.0, hostile_limit());
}

void MinimumDiameter::do_aggregate(const Checked& updates, Memory&, Aggregate& out) const {
  out.refusal = PairDistances::refusal(updates.live.size());
  if (out.refused()) return;
  const PairDistances distances(updates, PairDistances::Precision::double_precision);
  const Points points(updates, distances);
  const double tolerance = kWeightTolerance * updates.total_weight;
  double budget = updates.hostile_weight + tolerance;
  if (const double estimate = estimate_steps(points.weight, budget); estimate > kMaximumSearchSteps) {
    out.refusal = fmt::format(
        "byzantine_weight: minimum_diameter may take {:.2g} steps to leave out {} of {} different rows; expected at "
        "most "
        "{:.0g}: fewer rows or less hostile weight",
        estimate, updates.hostile_weight, points.place.size(), kMaximumSearchSteps);
    return;
  }

  const VertexCover cover{distances, points, smallest_diameter(distances, points, budget)};
  // Goes through the rows in order, and keeps each row that a subset with this diameter can still contain.
  double wanted = updates.total_weight - updates.hostile_weight;
  std::vector<char> remaining(points.place.size(), 1), is_decided(points.place.size());
  std::vector<double> taken(updates.weights.size());
  for (std::size_t place = 0; place < updates.live.size() && wanted > tolerance; ++place) {
    const std::size_t point = points.of_place[place];
    if (remaining[point] != 0 && is_decided[point] == 0) {
      std::vector<char> rest = remaining;
      const double cost = cover.remove_neighbours(point, rest);
      if (cost <= budget && cover.exists(rest, budget - cost)) {
        remaining = std::move(rest);
        budget -= cost;
      } else {
        remaining[point] = 0;
        budget -= points.weight[point];
      }
      is_decided[point] = 1;
    }
    if (remaining[point] == 0) continue;
    const double weight = updates.weights[updates.live[place]];
    taken[updates.live[place]] = std::min(weight, wanted);
    wanted -= weight;
  }
  weighted_mean(updates.rows, taken, out.result);
  out.used_shares = shares_taken(updates, taken);
}

}  // namespace stakemine::aggregation
