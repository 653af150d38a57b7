// SPDX-License-Identifier: Apache-2.0
#include "aggregation/pair_distances.hpp"
#include "aggregation/row_kernels.hpp"
#include "aggregation/rule/trust_rules.hpp"
#include "core/interruption.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::aggregation {
namespace {

// The cosines between rows of unit length (or zero), with 0 on the diagonal. The cosine of equal rows is set to exactly
// 1 without rounding errors, because the difference from 1 determines how similar two senders are.
Matrix cosines(const Matrix& units) {
  Matrix all(units.rows, units.rows);
  for (std::size_t a = 0; a < units.rows; ++a) {
    interruption_point();
    for (std::size_t b = 0; b < a; ++b) {
      const double product = dot(units.row(a), units.row(b));
      const double cosine = product > 0 && std::ranges::equal(units.row(a), units.row(b)) ? 1.0 : product;
      all.row(a)[b] = cosine;
      all.row(b)[a] = cosine;
    }
  }
  return all;
}

std::vector<double> trust_from_similarity(Matrix similarity) {
  const std::size_t n = similarity.rows;
  std::vector<double> highest(n), alpha(n);
  for (std::size_t i = 0; i < n; ++i) highest[i] = std::ranges::max(similarity.row(i));
  // Reduce the similarity of a sender to more suspicious ones, in proportion.
  for (std::size_t i = 0; i < n; ++i)
    for (std::size_t j = 0; j < n; ++j)
      if (highest[i] < highest[j]) similarity.row(i)[j] *= highest[i] / highest[j];
  for (std::size_t i = 0; i < n; ++i) {
    const double trust = 1.0 - std::ranges::max(similarity.row(i));
    alpha[i] = trust <= 0.0 ? 1e-15 : std::min(trust, 1.0);
  }
  const double largest = std::ranges::max(alpha);
  for (double& trust : alpha) {
    trust /= largest;
    if (trust == 1.0) trust = 0.999999;
    trust = std::clamp(std::log(trust / (1.0 - trust)) + 0.5, 0.0, 1.0);
  }
  return alpha;
}

}  // namespace

void SybilSimilarity::do_aggregate(const Checked& updates, Memory& memory, Aggregate& out) const {
  out.refusal = PairDistances::refusal(updates.live.size());
  if (out.refused()) return;
  const std::size_t columns = out.result.size();
  const auto sender_of = [&](std::size_t row) { return updates.senders.empty() ? row : updates.senders[row]; };
  Matrix units(updates.live.size(), columns);
  for (std::size_t place = 0; place < updates.live.size(); ++place) {
    const std::size_t begin = sender_of(updates.live[place]) * columns;
    if (memory.numbers.size() < begin + columns) memory.numbers.resize(begin + columns);
    const std::span<double> history = std::span{memory.numbers}.subspan(begin, columns);
    add_scaled(updates.rows, updates.live[place], 1.0, history);
    const double length = norm(history);
    const auto unit = units.row(place);
    std::ranges::transform(history, unit.begin(), [&](double entry) { return length > 0 ? entry / length : 0.0; });
  }
  const std::vector<double> alpha = trust_from_similarity(cosines(units));
  out.alpha.assign(updates.weights.size(), 0.0);
  std::vector<double> weights(updates.weights.size());
  for (std::size_t place = 0; place < updates.live.size(); ++place) {
    const std::size_t row = updates.live[place];
    out.alpha[row] = alpha[place];
    weights[row] = alpha[place] * updates.weights[row];
  }
  weighted_mean(updates.rows, weights, out.result);
  if (updates.diagnostics == Diagnostics::used_shares) out.used_shares = out.alpha;
}

}  // namespace stakemine::aggregation
