// SPDX-License-Identifier: Apache-2.0
/// A trained model with everything that is needed to apply it to other data: the file model.json.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/blocks.hpp"
#include "stakemine/core/matrix.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/learning/decision_rule.hpp"
#include "stakemine/learning/features.hpp"
#include "stakemine/learning/model.hpp"

#include <iosfwd>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::learning {

/// The order of a layer's weights among the parameters. The layer's biases follow them.
enum class WeightOrder {
  input_by_input,    ///< a row-major matrix [inputs, outputs]
  output_by_output,  ///< a row-major matrix [outputs, inputs], as in PyTorch
};
[[nodiscard]] std::span<const std::pair<std::string_view, WeightOrder>> enum_names(WeightOrder);

struct LayerShape {
  std::uint64_t inputs = 0, outputs = 0;
  bool bias = true;
  static const config::ObjectDescription& description();
  [[nodiscard]] bool operator==(const LayerShape&) const = default;
};

/// The most that any unit has lost in the private runs that trained a model.
struct StoredPrivacy {
  std::string unit;                 ///< "record" or "miner"
  std::vector<double> divergences;  ///< Rényi divergences of the orders privacy::default_orders()
  bool is_complete = true;          ///< false: the first of these runs began with a model that had no such account
  /// With "group_column": the most rows of a group, and their divergences together. The list ends before the first
  /// order without a finite bound. Older files have neither.
  std::optional<std::uint64_t> group_rows = std::nullopt;
  std::optional<std::vector<double>> group_divergences = std::nullopt;
  static const config::ObjectDescription& description();
};

struct TrainedModel {
  config::Choice<Model> model;
  std::vector<std::string> classes;  ///< in the order of the model's outputs; empty if it predicts a number
  AppliedPreparation preparation;
  std::vector<double> parameters;
  std::uint32_t format = format_version(StoredFormat::model);
  /// Both follow from `model` and `parameters`, and write_trained_model() sets them. Older files have neither.
  std::optional<WeightOrder> order = std::nullopt;
  std::vector<LayerShape> layers = {};
  std::optional<std::string> positive = std::nullopt;  ///< which of two classes is to be found; older files lack it
  std::optional<double> threshold = std::nullopt;      ///< as in DecisionRule
  /// The classes of the data that `positive` stands for, if several were merged into two.
  std::optional<std::vector<std::string>> positive_classes = std::nullopt;
  std::optional<StoredSplit> split = std::nullopt;  ///< of the rows that it was trained on; older files lack it
  std::optional<StoredPrivacy> privacy = std::nullopt;  ///< absent unless its run had a finite epsilon
  static const config::ObjectDescription& description();
};

void write_trained_model(std::ostream& out, const TrainedModel& trained);
/// \throws UserError if the file cannot be read or does not fit together.
[[nodiscard]] TrainedModel read_trained_model(const std::string& file);
/// How the model's outputs become classes. \param threshold replaces the model's own. \throws UserError if it does not
/// fit the model; the message does not name the place.
[[nodiscard]] DecisionRule decision_rule(const TrainedModel& trained, std::optional<double> threshold = std::nullopt);

struct Predictions {
  Matrix outputs;                ///< [n, classes] probability or score of each class, or [n, 1] the predicted number
  std::vector<bool> has_values;  ///< [n] false: a value is missing for which the model has no substitute
  std::vector<std::string> warnings{};  ///< a line for each column with values unlike those of the training rows
};

}  // namespace stakemine::learning
