// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/classifier_scores.hpp"

#include "stakemine/core/assert.hpp"

#include "core/radix_sort.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::learning {
namespace {

double ratio(std::uint64_t part, std::uint64_t whole) {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

ClassFigures figures_of(const std::vector<ClassScores>& classes, std::size_t of, std::uint64_t rows) {
  std::uint64_t predicted = 0;
  for (const ClassScores& other : classes) predicted += other.predicted[of];
  const std::uint64_t right = classes[of].predicted[of], own = classes[of].rows;
  const std::uint64_t wrong = predicted - right;  // rows of other classes
  return {.precision = ratio(right, predicted),
          .sensitivity = ratio(right, own),
          .specificity = ratio(rows - own - wrong, rows - own),
          .f1 = ratio(2 * right, own + predicted),
          .auc = std::nullopt};
}

// The mean over the classes that have rows or predictions; of the areas, over those that exist.
ClassFigures mean_figures(const std::vector<ClassScores>& classes) {
  ClassFigures sum;
  double count = 0, areas = 0, area_sum = 0;
  for (std::size_t c = 0; c < classes.size(); ++c) {
    const ClassFigures& one = classes[c].figures;
    const auto was_predicted = [&](const ClassScores& other) { return other.predicted[c] > 0; };
    if (classes[c].rows == 0 && std::ranges::none_of(classes, was_predicted)) continue;
    ++count;
    sum.precision += one.precision;
    sum.sensitivity += one.sensitivity;
    sum.specificity += one.specificity;
    sum.f1 += one.f1;
    if (one.auc) {
      ++areas;
      area_sum += *one.auc;
    }
  }
  for (double* figure : {&sum.precision, &sum.sensitivity, &sum.specificity, &sum.f1}) *figure /= count;
  if (areas > 0) sum.auc = area_sum / areas;
  return sum;
}

}  // namespace

// The Mann-Whitney statistic. A pair of rows with equal scores counts half; pairs are doubled, so that they are whole.
std::optional<double> area_under_curve(ConstMatrix outputs, std::span<const std::uint32_t> labels, std::size_t of) {
  std::vector<double> own, others;  // the scores of the rows of this class, and of all other rows
  for (std::size_t row = 0; row < labels.size(); ++row) {
    if (std::isnan(outputs.at(row, of))) return std::nullopt;
    (labels[row] == of ? own : others).push_back(outputs.at(row, of));
  }
  if (own.empty() || own.size() == labels.size()) return std::nullopt;
  sort_numbers(own);
  sort_numbers(others);
  std::uint64_t doubled_pairs = 0;
  auto equal = own.begin(), higher = own.begin();
  for (const double score : others) {
    while (equal != own.end() && *equal < score) ++equal;
    while (higher != own.end() && *higher <= score) ++higher;
    doubled_pairs += static_cast<std::uint64_t>((own.end() - equal) + (own.end() - higher));
  }
  return static_cast<double>(doubled_pairs) /
         (2 * static_cast<double>(own.size()) * static_cast<double>(labels.size() - own.size()));
}

ClassifierScores score_classifier(ConstMatrix outputs, std::span<const std::uint32_t> labels,
                                  std::span<const std::string> class_names, const BlockRunner& runner) {
  return score_classifier(outputs, labels, class_names, runner, {});
}

ClassifierScores score_classifier(ConstMatrix outputs, std::span<const std::uint32_t> labels,
                                  std::span<const std::string> class_names, const BlockRunner& runner,
                                  const DecisionRule& rule) {
  const std::size_t classes = class_names.size();
  STAKEMINE_ASSERT(classes >= 2 && classes <= ClassifierScores::kMostClasses && outputs.columns == classes);
  STAKEMINE_ASSERT(outputs.rows == labels.size() && !labels.empty());
  ClassifierScores scores;
  for (const std::string& name : class_names)
    scores.classes.push_back(
        {.name = name, .rows = 0, .figures = {}, .predicted = std::vector<std::uint64_t>(classes)});
  for (std::size_t row = 0; row < labels.size(); ++row) {
    ClassScores& own = scores.classes[labels[row]];
    ++own.rows;
    ++own.predicted[rule.class_of(outputs.row(row))];
  }
  run_blocks(runner, classes, [&](std::size_t c) {
    scores.classes[c].figures = figures_of(scores.classes, c, labels.size());
    scores.classes[c].figures.auc = area_under_curve(outputs, labels, c);
  });
  if (classes == 2) scores.positive = class_names[rule.positive];
  scores.figures = classes == 2 ? scores.classes[rule.positive].figures : mean_figures(scores.classes);
  scores.threshold = rule.threshold;
  return scores;
}

}  // namespace stakemine::learning
