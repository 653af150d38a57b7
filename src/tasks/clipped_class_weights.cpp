// SPDX-License-Identifier: Apache-2.0
/// The part of LearningWorkload that measures what clipping leaves of the class weights.
#include "core/tree_sum.hpp"
#include "tasks/learning_workload.hpp"
#include "tasks/model_buffers.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

namespace stakemine::tasks {
namespace {

// Evenly spaced rows among those that have this weight.
std::vector<std::size_t> some_rows_of_weight(const learning::LabelledRows& rows, std::span<const double> weights,
                                             double weight) {
  constexpr std::size_t kMaxSampled = 128;
  const auto has_weight = [&](std::uint32_t label) { return weights[label] == weight; };
  const std::size_t step = 1 + static_cast<std::size_t>(std::ranges::count_if(rows.labels, has_weight)) / kMaxSampled;
  std::vector<std::size_t> sample;
  for (std::size_t row = 0, seen = 0; row < rows.size(); ++row)
    if (has_weight(rows.labels[row]) && seen++ % step == 0) sample.push_back(row);
  return sample;
}

// The factor by which a weight lengthens these gradients together, if each is clipped.
double weight_after_clipping(std::span<const double> lengths, double weight, double clip) {
  const auto total = [&](double factor) {
    return tree_sum_of(lengths.size(), [&](std::size_t i) { return std::min(factor * lengths[i], clip); });
  };
  return total(1) > 0 ? total(weight) / total(1) : weight;
}

}  // namespace

LearningWorkload::WeightRatio LearningWorkload::class_weight_ratio() const {
  if (!parts_.protection || parts_.protection->unit != privacy::Unit::record || parts_.class_weights.empty()) return {};
  const double clip = parts_.protection->clip;
  const learning::LabelledRows train = parts_.data->train();
  const auto clipped = [&](double weight) {
    const std::vector<std::size_t> sample = some_rows_of_weight(train, parts_.class_weights, weight);
    const Division division = divided_.train.by_owner(sample.size(), [&](std::size_t i) { return sample[i]; });
    std::vector<double> lengths(sample.size()), gradient(shared_parameters().size());
    const auto measure = [&](const learning::Model& model) {
      learning::ModelScratch scratch;
      for (std::size_t i = division.own().begin; i < std::min(sample.size(), division.own().end); ++i) {
        model.gradient_sum(shape_, shared_parameters(), train.range(sample[i], sample[i] + 1), scratch, gradient);
        lengths[i] = std::sqrt(tree_sum_of(gradient.size(), [&](std::size_t k) { return gradient[k] * gradient[k]; }));
      }
    };
    (void)buffers_->train(parts_.seed, 0, current_round(), std::cref(measure));
    division.share([&](std::size_t i, Archive& archive) { archive(lengths[i]); });
    return weight_after_clipping(lengths, weight, clip);
  };
  const auto [lightest, heaviest] = std::ranges::minmax(parts_.class_weights);
  if (lightest == heaviest) return {};
  const double of_heaviest = clipped(heaviest);
  return {.given = heaviest / lightest, .clipped = of_heaviest / clipped(lightest)};
}

}  // namespace stakemine::tasks
