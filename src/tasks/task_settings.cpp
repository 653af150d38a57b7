// SPDX-License-Identifier: Apache-2.0
#include "tasks/task_settings.hpp"

#include "stakemine/core/error.hpp"

#include "input/text/cell_text.hpp"
#include "tasks/task_classes.hpp"
#include "tasks/test_outputs.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

std::vector<double> balanced_weights(const learning::Dataset& data) {
  std::vector<double> weights(data.class_names.size());
  for (const std::uint32_t label : data.train().labels) ++weights[label];
  const double rows_of_each = static_cast<double>(data.train_count) / static_cast<double>(weights.size());
  for (double& weight : weights) weight = weight > 0 ? rows_of_each / weight : 1;
  return weights;
}

}  // namespace

std::vector<double> class_weights_of(const learning::LearningTaskConfig& task, const learning::Dataset& data,
                                     const std::string& file) {
  if (!task.class_weights) return {};
  if (task.class_weights->is_balanced) return balanced_weights(data);
  std::vector<double> weights(data.class_names.size(), 1);
  for (const auto& [name, weight] : task.class_weights->weights) {
    const std::optional<std::size_t> index = class_named(data.class_names, name);
    if (!index) refuse_class(file + ": /task/class_weights", name, data.class_names);
    weights[*index] = weight;
  }
  return weights;
}

void check_threshold(const learning::LearningTaskConfig& task, const learning::Dataset& data, std::size_t positive,
                     const std::string& file) {
  if (!task.threshold) return;
  if (data.class_names.size() != 2)
    throw UserError(
        fmt::format("{}: /task/threshold: needs two classes, but the data have {}; name those that are to be found in "
                    "\"positive_class\", or remove it",
                    file, data.class_names.size()));
  if (task.threshold->sensitivity && std::ranges::count(data.train().labels, positive) == 0)
    throw UserError(
        fmt::format("{}: /task/threshold: no training row has the class \"{}\", so there is no "
                    "sensitivity; expected a number, or \"stratify\" in /task/data",
                    file, config::shown_text(data.class_names[positive])));
}

learning::DecisionRule choose_rule(const std::optional<learning::ThresholdConfig>& threshold, std::size_t positive,
                                   const learning::Model& model, std::span<const double> parameters,
                                   const learning::Dataset& data, const Division& division) {
  if (!threshold) return {.positive = positive};
  if (!threshold->sensitivity) return {.threshold = threshold->score, .positive = positive};
  const learning::LabelledRows train = data.train();
  if (train.size() == 0 || !division.ranks().is_connected()) return {.positive = positive};
  const Matrix outputs =
      test_outputs(model, {.features = data.features.columns, .classes = 2}, parameters, train, division);
  return {
      .threshold = learning::threshold_for_sensitivity(outputs.view(), train.labels, positive, *threshold->sensitivity),
      .positive = positive};
}

}  // namespace stakemine::tasks
