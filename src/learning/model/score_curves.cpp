// SPDX-License-Identifier: Apache-2.0
#include "learning/model/score_curves.hpp"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

namespace stakemine::learning {
namespace {

// The score of each row and whether it is positive, in ascending order.
using RankedRows = std::vector<std::pair<double, bool>>;

RocCurve roc_of(const RankedRows& rows, std::size_t positives) {
  constexpr double kStep = 0.02;  // along both axes together, whose whole length is 2
  RocCurve curve{.false_positive_rate = {0}, .sensitivity = {0}};
  std::size_t found = 0;
  for (std::size_t row = rows.size(); row-- > 0;) {
    if (rows[row].second) ++found;
    if (row > 0 && rows[row - 1].first == rows[row].first) continue;
    const double across = static_cast<double>(rows.size() - row - found) / static_cast<double>(rows.size() - positives);
    const double up = static_cast<double>(found) / static_cast<double>(positives);
    if (row > 0 && across + up < curve.false_positive_rate.back() + curve.sensitivity.back() + kStep) continue;
    curve.false_positive_rate.push_back(across);
    curve.sensitivity.push_back(up);
  }
  return curve;
}

RiskGroups risk_groups_of(const RankedRows& rows) {
  constexpr std::size_t kMaxGroups = 10;
  constexpr std::size_t kMinRows = 20;
  const std::size_t count = std::clamp<std::size_t>(rows.size() / kMinRows, 1, kMaxGroups);
  RiskGroups groups;
  std::size_t row = 0;
  for (std::size_t group = 1; group <= count; ++group) {
    const std::size_t begin = row;
    const std::size_t end = rows.size() * group / count;
    if (begin >= end) continue;
    double risks = 0;
    double positives = 0;
    for (; row < end || (row < rows.size() && rows[row].first == rows[row - 1].first); ++row) {
      risks += rows[row].first;
      if (rows[row].second) ++positives;
    }
    groups.rows.push_back(row - begin);
    groups.predicted.push_back(risks / static_cast<double>(row - begin));
    groups.observed.push_back(positives / static_cast<double>(row - begin));
  }
  return groups;
}

}  // namespace

void add_curves(ConstMatrix outputs, std::span<const std::uint32_t> labels, std::size_t positive,
                ClassifierScores& scores) {
  RankedRows rows;
  rows.reserve(labels.size());
  for (std::size_t row = 0; row < labels.size(); ++row) {
    if (std::isnan(outputs.at(row, positive))) return;
    rows.emplace_back(outputs.at(row, positive), labels[row] == positive);
  }
  std::ranges::sort(rows);
  const auto positives = static_cast<std::size_t>(std::ranges::count(labels, positive));
  if (positives > 0 && positives < rows.size()) scores.roc = roc_of(rows, positives);
  if (scores.predicted_rate) scores.risk_groups = risk_groups_of(rows);
}

}  // namespace stakemine::learning
