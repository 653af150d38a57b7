// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/fairness.hpp"

#include "stakemine/core/error.hpp"

#include "core/radix_sort.hpp"
#include "core/tree_sum.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::incentive {
namespace {

constexpr double kShareTolerance = 1e-12;

/// Values divided by the largest one (so that no sum overflows) and sorted, so that results don't depend on their
/// order.
class SortedValues {
 public:
  explicit SortedValues(std::span<const double> values) : values_(values.begin(), values.end()) {
    if (values.empty()) throw UserError("values: the list is empty; expected at least one value");
    for (std::size_t i = 0; i < values.size(); ++i)
      if (!(values[i] >= 0 && std::isfinite(values[i])))
        throw UserError(fmt::format("values: entry {} is {}; all must be finite and ≥ 0", i, values[i]));
    sort_numbers(values_);
    const double largest = values_.back();
    if (largest == 0) throw UserError("values: their total is 0; at least one must be positive");
    for (double& value : values_) value /= largest;
    total_ = tree_sum(values_);
  }

  [[nodiscard]] std::span<const double> values() const { return values_; }
  [[nodiscard]] double total() const { return total_; }

  /// Σ term(value) over all values. Many miners have the same work or pay, whose term is computed once.
  template <class Term>
  double sum_over(const Term& term) const {
    double latest = 0;
    return tree_sum_of(values_.size(), [&](std::size_t i) {
      if (i == 0 || values_[i] != values_[i - 1]) latest = term(values_[i]);
      return latest;
    });
  }

  double gini() const {
    const auto term = [&](std::size_t i) { return (2 * static_cast<double>(i) + 1 - count()) * values_[i]; };
    return std::max(0.0, tree_sum_of(values_.size(), term) / (count() * total_));
  }
  double hhi() const {
    return sum_over([&](double x) { return (x / total_) * (x / total_); });
  }
  /// The number of the largest holders whose share of the total first satisfies `reaches`.
  template <class Reaches>
  std::uint64_t nakamoto(const Reaches& reaches) const {
    double held = 0;
    for (std::size_t k = 1; k < values_.size(); ++k) {
      held += values_[values_.size() - k];
      if (reaches(held / total_)) return k;
    }
    return values_.size();
  }
  double shannon_entropy() const {
    return std::max(0.0, -sum_over([&](double x) { return x > 0 ? x / total_ * std::log2(x / total_) : 0; }));
  }
  double theil() const {
    const double mean = total_ / count();
    return std::max(0.0, sum_over([&](double x) { return x > 0 ? x / mean * std::log(x / mean) : 0; }) / count());
  }
  double jain() const {
    return total_ * total_ / (count() * sum_over([](double x) { return x * x; }));
  }

 private:
  double count() const { return static_cast<double>(values_.size()); }

  std::vector<double> values_;
  double total_ = 0;
};

}  // namespace

double gini(std::span<const double> values) {
  return SortedValues{values}.gini();
}

double hhi(std::span<const double> values, double scale) {
  if (!(scale > 0 && std::isfinite(scale)))
    throw UserError(fmt::format("scale: {} is not legal; it must be > 0", scale));
  return scale * SortedValues{values}.hhi();
}

std::uint64_t nakamoto(std::span<const double> values, double threshold, Majority majority) {
  const bool more = majority == Majority::more_than;
  if (!(more ? threshold >= 0 && threshold < 1 : threshold > 0 && threshold <= 1))
    throw UserError(fmt::format("threshold: {} is not legal; it must be {}", threshold,
                                more ? "≥ 0 and < 1 with strict" : "> 0 and ≤ 1"));
  return SortedValues{values}.nakamoto(
      [&](double share) { return more ? share > threshold + kShareTolerance : share >= threshold - kShareTolerance; });
}

double entropy(std::span<const double> values, double alpha) {
  if (!(alpha >= 0)) throw UserError(fmt::format("alpha: {} is not legal; it must be ≥ 0", alpha));
  const SortedValues all{values};
  if (alpha == 1) return all.shannon_entropy();
  const double log_total = std::log(all.total());
  double bits = 0;
  if (std::isinf(alpha)) {
    bits = std::log2(all.total());  // the largest value is 1
  } else if (std::abs(alpha - 1) < 0.5) {
    // Σ p^alpha = 1 + Σ p·(p^(alpha−1) − 1), which stays accurate near alpha = 1.
    const double excess = all.sum_over(
        [&](double x) { return x > 0 ? x / all.total() * std::expm1((alpha - 1) * (std::log(x) - log_total)) : 0; });
    bits = std::log1p(excess) / ((1 - alpha) * std::log(2.0));
  } else {
    // Terms are relative to the largest value, so the sum is between 1 and n. They are computed by logarithms: with a
    // small alpha, even holders count whose value divided by the largest underflows.
    std::vector<double> terms(values.begin(), values.end());
    sort_numbers(terms);
    const double log_largest = std::log(terms.back());
    for (double& term : terms) term = term > 0 ? std::exp(alpha * (std::log(term) - log_largest)) : 0;
    const double sum = tree_sum(terms);
    bits = (std::log(sum) - alpha * log_total) / ((1 - alpha) * std::log(2.0));
  }
  return std::max(0.0, bits);
}

double theil(std::span<const double> values) {
  return SortedValues{values}.theil();
}

double concentration_ratio(std::span<const double> values, std::uint64_t k) {
  if (k == 0) throw UserError("k: 0 is not legal; it must be ≥ 1");
  const SortedValues all{values};
  if (k >= all.values().size()) return 1;
  return tree_sum(all.values().last(k)) / all.total();
}

double jain(std::span<const double> values) {
  return SortedValues{values}.jain();
}

FairnessFigures fairness_figures(std::span<const double> values) {
  if (std::ranges::none_of(values, [](double value) { return value > 0; })) return {};
  const SortedValues all{values};
  return {.gini = all.gini(),
          .hhi = all.hhi(),
          .nakamoto = all.nakamoto([](double share) { return share > 0.5 + kShareTolerance; }),
          .entropy = all.shannon_entropy(),
          .theil = all.theil(),
          .jain = all.jain()};
}

}  // namespace stakemine::incentive
