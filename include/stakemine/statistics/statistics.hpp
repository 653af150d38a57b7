// SPDX-License-Identifier: Apache-2.0
/// Statistics of repeated measurements: means, medians and confidence intervals.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace stakemine::statistics {

/// The confidence level of all intervals in this project.
inline constexpr double kConfidence = 0.95;

struct Interval {
  double low = 0, high = 0;

  [[nodiscard]] bool contains(double value) const { return low <= value && value <= high; }
};

/// \param sample finite, at least one.
[[nodiscard]] double mean(std::span<const double> sample);
/// The middle value, or the mean of the two middle values. \param sample finite, at least one.
[[nodiscard]] double median(std::span<const double> sample);
/// √(Σ(x − x̄)² / (n − 1)); absent for fewer than two values.
[[nodiscard]] std::optional<double> standard_deviation(std::span<const double> sample);

/// Returns t with P(|T| ≤ t) = 0.95 for Student's distribution, accurate to 1e-9. Uses the finite series 26.7.3
/// and 26.7.4 of Abramowitz and Stegun 1964, and the expansion 26.7.5 above 200 degrees of freedom. \param
/// degrees_of_freedom ≥ 1.
[[nodiscard]] double student_quantile(std::uint64_t degrees_of_freedom);

/// x̄ ± t(n − 1) · s / √n (Student 1908), which is exact for normally distributed values. Absent for fewer than two
/// values.
[[nodiscard]] std::optional<Interval> student_interval(std::span<const double> sample);

/// The same for a quantity that has its values in `range`, at which the interval ends. If the range begins at 0, a
/// positive mean keeps a positive interval: a lower end x̄ − h ≤ 0 becomes x̄ · exp(−h / x̄), that of the same interval
/// on a logarithmic scale (the delta method).
[[nodiscard]] std::optional<Interval> student_interval(std::span<const double> sample, const Interval& range);

/// The interval of an AUC: all values that lie within 1.96 of their own standard errors of it, with the standard error
/// of Hanley and McNeil 1982 (Radiology 143). It stays within [0, 1], and has a width also at 1. \param rare_rows,
/// other_rows ≥ 1.
[[nodiscard]] Interval auc_interval(double auc, double rare_rows, double other_rows);

/// The interval of a share that was observed in `count` ≥ 1 independent cases (Wilson 1927). Unlike the usual
/// approximation, it is right for shares near 0 and 1 too.
[[nodiscard]] Interval share_interval(double share, double count);

/// The key of a bootstrap's random draws: a seed, and two numbers that are unique within the study.
struct BootstrapKey {
  std::uint64_t seed = 0, node = 0, round = 0;
};

/// The percentile interval of the mean over 1,000 resamples (Efron 1979; Efron and Tibshirani 1993, chapter 13). It
/// makes no assumption about the distribution, but is too short for few values: with 5 values it covers about 85 %.
/// Equal keys and samples give equal intervals. Absent for fewer than two values. O(1,000 n), about 4 µs per value.
[[nodiscard]] std::optional<Interval> bootstrap_interval(std::span<const double> sample, const BootstrapKey& key);
/// The same, widened around the mean by √(n / (n − 1)) · t / z, with Student's and the normal quantile. It then covers
/// about 95 % of normal means also for few values. It ends at the `range` of possible values.
[[nodiscard]] std::optional<Interval> widened_bootstrap_interval(std::span<const double> sample,
                                                                 const BootstrapKey& key,
                                                                 const std::optional<Interval>& range = {});

}  // namespace stakemine::statistics
