// SPDX-License-Identifier: Apache-2.0
#include "stakemine/statistics/paired_gain.hpp"

#include "stakemine/core/error.hpp"

#include "core/special_functions.hpp"
#include "core/tree_sum.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include <fmt/core.h>

namespace stakemine::statistics {
namespace {

void check_numbers(std::span<const double> numbers, std::string_view name, std::size_t pairs) {
  if (numbers.size() != pairs)
    throw UserError(fmt::format("{}: {} values for {} pairs; expected one for each", name, numbers.size(), pairs));
  for (const double number : numbers)
    if (!std::isfinite(number))
      throw UserError(fmt::format("{}: {} is not legal; expected finite numbers", name, number));
}

void check_pairs(const PairedProfits& pairs, const GainOptions& options) {
  if (pairs.honest.size() < 2)
    throw UserError(fmt::format("honest: {} values; expected at least two pairs", pairs.honest.size()));
  check_numbers(pairs.honest, "honest", pairs.honest.size());
  check_numbers(pairs.deviating, "deviating", pairs.honest.size());
  check_numbers(pairs.pay, "pay", pairs.honest.size());
  if (std::ranges::any_of(pairs.pay, [](double pay) { return pay < 0; }))
    throw UserError("pay: a negative number is not legal; expected pay ≥ 0");
  if (tree_sum(pairs.pay) <= 0) throw UserError("pay: the total is 0; a gain is a share of honest pay");
  if (!(options.confidence > 0 && options.confidence < 1))
    throw UserError(fmt::format("confidence: {} is not legal; expected a share between 0 and 1", options.confidence));
  if (options.comparisons == 0) throw UserError("comparisons: 0 is not legal; expected at least 1");
  if (options.detections && !(options.detections->cost >= 0 && std::isfinite(options.detections->cost)))
    throw UserError("detection_cost: expected a finite number ≥ 0");
}

// The mean of a Poisson distribution under which at most `count` events have the probability `tail`.
double poisson_upper_limit(std::uint64_t count, double tail) {
  return gamma_upper_quantile(static_cast<double>(count) + 1, tail);
}

}  // namespace

std::span<const std::pair<std::string_view, Verdict>> enum_names(Verdict) {
  static constexpr std::pair<std::string_view, Verdict> kNames[] = {{"profitable", Verdict::profitable},
                                                                    {"not_profitable", Verdict::not_profitable},
                                                                    {"undecided", Verdict::undecided}};
  return kNames;
}

std::span<const std::pair<std::string_view, ThresholdStatus>> enum_names(ThresholdStatus) {
  static constexpr std::pair<std::string_view, ThresholdStatus> kNames[] = {
      {"crosses", ThresholdStatus::crosses},
      {"always_profitable", ThresholdStatus::always_profitable},
      {"never_profitable", ThresholdStatus::never_profitable},
      {"undecided", ThresholdStatus::undecided},
      {"not_monotone", ThresholdStatus::not_monotone}};
  return kNames;
}

Verdict judge(const Interval& gain, double tolerance) {
  if (gain.low > tolerance) return Verdict::profitable;
  return gain.high <= tolerance ? Verdict::not_profitable : Verdict::undecided;
}

PairedGain paired_gain(const PairedProfits& pairs, const GainOptions& options) {
  check_pairs(pairs, options);
  const std::size_t count = pairs.honest.size();
  const auto n = static_cast<double>(count);
  std::vector<double> values(count);
  std::ranges::transform(pairs.deviating, pairs.honest, values.begin(), std::minus<>{});
  const double total_pay = tree_sum(pairs.pay);
  PairedGain found{.gain = tree_sum(values) / total_pay};
  std::ranges::transform(values, pairs.pay, values.begin(), [&](double difference, double pay) {
    const double rest = difference - found.gain * pay;
    return rest * rest;
  });
  found.standard_error = std::sqrt(tree_sum(values) / (n - 1) / n) / (total_pay / n);
  const double tail = (1 - options.confidence) / (2 * static_cast<double>(options.comparisons));
  const double half = student_upper_quantile(n - 1, tail) * found.standard_error;
  found.interval = {found.gain - half, found.gain + half};
  if (options.detections) {
    const double missed =
        poisson_upper_limit(options.detections->count, tail) - static_cast<double>(options.detections->count);
    found.interval.low = std::min(found.interval.low, found.gain - missed * options.detections->cost / total_pay);
  }
  found.verdict = judge(found.interval, options.tolerance);
  return found;
}

Threshold find_threshold(std::span<const GainTest> tests, double tolerance) {
  Threshold found;
  for (const GainTest& test : tests) {
    const Verdict verdict = judge(test.gain, tolerance);
    if (verdict == Verdict::not_profitable) found.low = std::max(found.low.value_or(test.at), test.at);
    if (verdict == Verdict::profitable) found.high = std::min(found.high.value_or(test.at), test.at);
  }
  if (found.low && found.high) {
    found.status = *found.low < *found.high ? ThresholdStatus::crosses : ThresholdStatus::not_monotone;
  } else if (found.low) {
    found.status = ThresholdStatus::never_profitable;
  } else if (found.high) {
    found.status = ThresholdStatus::always_profitable;
  }
  return found;
}

}  // namespace stakemine::statistics
