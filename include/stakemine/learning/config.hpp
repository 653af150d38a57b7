// SPDX-License-Identifier: Apache-2.0
/// The config of a learning task.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/input/input_file.hpp"
#include "stakemine/learning/data_source.hpp"
#include "stakemine/learning/model.hpp"
#include "stakemine/learning/placement.hpp"
#include "stakemine/learning/training.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::learning {

/// The type of features, parameters and updates, and of the miners' arithmetic. The coordinator adds up updates and
/// keeps the training method's state in double precision in either case.
enum class Precision { float64, float32 };
[[nodiscard]] std::span<const std::pair<std::string_view, Precision>> enum_names(Precision);

/// When the model is evaluated, and on which rows. It does not change what is learned.
struct EvaluationConfig {
  std::uint64_t every = 1;  ///< ≥ 1 rounds
  bool train_loss = true;
  static const config::ObjectDescription& description();
};

/// From which output on a row is predicted as the positive one of two classes.
struct ThresholdConfig {
  double score = 0;
  /// In (0, 1]. Replaces `score` by the largest one that finds this share of the positive training rows.
  std::optional<double> sensitivity{};
};

/// How much the loss of a row counts, by its class.
struct ClassWeightsConfig {
  bool is_balanced = false;                               ///< training rows / (classes × training rows of the class)
  std::vector<std::pair<std::string, double>> weights{};  ///< by name, each > 0; other classes have the weight 1
};

/// The classes that are to be found. If the data have more than two classes, the task is to tell these from the others.
struct PositiveClassConfig {
  std::vector<std::string> names{};  ///< at least one
};

/// A model.json. The config may name the folder that has it.
struct ModelFile {
  config::InputFile file;
};

struct LearningTaskConfig {
  config::Choice<DataSource> data;
  config::Choice<Placement> placement = Placement::family().choose("coordinator");
  config::Choice<Model> model = Model::family().choose("softmax_regression");
  config::Choice<Training> training = Training::family().choose("distributed_gradient");
  Precision precision = Precision::float64;
  std::optional<EvaluationConfig> evaluation{};  ///< absent: the defaults
  std::optional<bool> compare{};                 ///< whether miners are also trained alone and pooled; absent: no
  std::optional<ThresholdConfig> threshold{};    ///< absent: the class with the largest output is predicted
  std::optional<ClassWeightsConfig> class_weights{};
  std::optional<ModelFile> start_from{};  ///< has the first parameters and the preparation of the features
  std::optional<PositiveClassConfig> positive_class{};  ///< absent: that of `start_from`, or by the training rows
  static const config::ObjectDescription& description();
};

}  // namespace stakemine::learning
