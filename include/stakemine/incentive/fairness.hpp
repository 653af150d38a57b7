// SPDX-License-Identifier: Apache-2.0
/// Measures how evenly something (stake, work, pay) is distributed over n holders. x_i are the values, X their sum, p_i
/// = x_i/X.
///
/// All functions take finite values ≥ 0, at least one of them positive; otherwise they throw UserError naming `values`
/// (or the option). At most O(n log n) time and O(n) memory. Results do not depend on the order of the values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::incentive {

/// Mean absolute difference divided by twice the mean: Σ_i Σ_j |x_i − x_j| / (2 n X), in [0, 1 − 1/n]. Gini 1912.
[[nodiscard]] double gini(std::span<const double> values);

/// The Herfindahl–Hirschman index: scale · Σ p², scale finite and > 0 (competition law uses 10000).
[[nodiscard]] double hhi(std::span<const double> values, double scale = 1);

/// Whether a coalition must reach or exceed the threshold.
enum class Majority { at_least, more_than };

/// The Nakamoto coefficient: the smallest number of holders that together have a share ≥ threshold (or > threshold),
/// within 1e-12. Srinivasan and Lee 2017, "Quantifying decentralization". \param threshold in (0, 1] (in [0, 1) for
/// more_than).
[[nodiscard]] std::uint64_t nakamoto(std::span<const double> values, double threshold = 0.5,
                                     Majority majority = Majority::at_least);

/// Rényi's entropy in bits: log2(Σ p^alpha) / (1 − alpha). For alpha 0 it is log2 of the number of positive values, for
/// 1 Shannon's entropy, for infinity the min-entropy −log2(max p). Rényi 1961. \param alpha ≥ 0.
[[nodiscard]] double entropy(std::span<const double> values, double alpha = 1);

/// Theil's T: (1/n) Σ (x_i/μ) ln(x_i/μ), μ the mean; 0 if all are equal, ln n if one holder has everything. Theil 1967.
[[nodiscard]] double theil(std::span<const double> values);

/// The total share of the k largest values. \param k ≥ 1; the result is 1 if k ≥ n.
[[nodiscard]] double concentration_ratio(std::span<const double> values, std::uint64_t k);

/// Jain's index: X² / (n Σ x²), from 1/n to 1. Jain, Chiu and Hawe 1984.
[[nodiscard]] double jain(std::span<const double> values);

/// The measures that every report shows.
struct FairnessFigures {
  double gini = 0, hhi = 0;
  std::uint64_t nakamoto = 0;  ///< smallest number of holders that together have more than half
  double entropy = 0;          ///< Shannon's, in bits
  double theil = 0, jain = 0;

  [[nodiscard]] bool operator==(const FairnessFigures&) const = default;
};

/// Computes all of them; all 0 if no value is positive. \throws UserError for values that are not finite or < 0.
[[nodiscard]] FairnessFigures fairness_figures(std::span<const double> values);

/// Options of all metrics together, for callers that choose a metric by name.
struct FairnessOptions {
  double scale = 1;                        ///< for hhi
  double threshold = 0.5;                  ///< for nakamoto
  Majority majority = Majority::at_least;  ///< for nakamoto; `strict` in a request
  double alpha = 1;                        ///< for entropy
  std::uint64_t k = 1;                     ///< for concentration_ratio
};

/// A row of the table of metrics.
struct FairnessMetric {
  std::string_view name, summary, source;
  /// Names of the options that the metric uses.
  std::span<const std::string_view> options;
  double (*measure)(std::span<const double> values, const FairnessOptions& options);
};

/// Finds a metric by name. \throws UserError naming `metric` and the legal names.
[[nodiscard]] const FairnessMetric& fairness_metric(std::string_view name);

}  // namespace stakemine::incentive
