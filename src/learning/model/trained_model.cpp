// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/trained_model.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/document.hpp"
#include "stakemine/core/error.hpp"

#include "config/python_name.hpp"
#include "input/text/cell_text.hpp"
#include "learning/model/model_start.hpp"
#include "learning/model/multilayer_perceptron.hpp"
#include "learning/model/old_formats.hpp"

#include <algorithm>
#include <cmath>
#include <ostream>

#include <fmt/core.h>

namespace stakemine::learning {
namespace {

ModelShape shape_of(const TrainedModel& trained) {
  return {.features = trained.preparation.features.size(), .classes = std::max<std::size_t>(1, trained.classes.size())};
}

WeightOrder weight_order_of(const TrainedModel& trained) {
  const bool is_perceptron = trained.model.options_as<MultilayerPerceptron::Options>() != nullptr;
  return is_perceptron ? WeightOrder::output_by_output : WeightOrder::input_by_input;
}

// Only data from CSV files have a list of features, so their number follows from that of the parameters.
std::vector<LayerShape> layer_shapes_of(const TrainedModel& trained, std::size_t parameters) {
  const auto model = trained.model.make();
  const ModelShape one{.features = 1, .classes = shape_of(trained).classes}, two{.features = 2, .classes = one.classes};
  const std::size_t fewest = model->parameter_count(one), units = model->parameter_count(two) - fewest;
  if (units == 0 || parameters < fewest) return {};
  std::vector<LayerShape> layers{
      {.inputs = 1 + (parameters - fewest) / units, .outputs = units, .bias = model->first_layer(one).has_value()}};
  if (const auto* const perceptron = trained.model.options_as<MultilayerPerceptron::Options>())
    for (std::size_t next = 1; next <= perceptron->hidden.size(); ++next)
      layers.push_back({.inputs = layers.back().outputs,
                        .outputs = next < perceptron->hidden.size() ? perceptron->hidden[next] : one.classes});
  return layers;
}

std::vector<LayerShape> layer_shapes_of(const TrainedModel& trained) {
  return layer_shapes_of(trained, trained.parameters.size());
}

// Such as `"softmax_regression" with layers of 30, 2 and the classes "B", "M"`.
std::string shape_text(const TrainedModel& trained, std::size_t parameters) {
  constexpr std::size_t kMostNamed = 12;
  const std::vector<LayerShape> layers = layer_shapes_of(trained, parameters);
  std::string text = fmt::format("\"{}\" with {} features", trained.model.name(), layers.front().inputs);
  for (std::size_t i = 0; i + 1 < layers.size(); ++i) text += fmt::format(", {} hidden units", layers[i].outputs);
  if (const auto* const perceptron = trained.model.options_as<MultilayerPerceptron::Options>())
    text += fmt::format(" ({})", enum_names(Activation{})[static_cast<std::size_t>(perceptron->activation)].first);
  if (!layers.front().bias) text += ", no bias";
  if (trained.classes.empty()) return text + " and a number to predict";
  text += fmt::format(" and {} classes (", trained.classes.size());
  for (std::size_t i = 0; i < std::min(kMostNamed, trained.classes.size()); ++i)
    text += (i == 0 ? "" : ", ") + config::shown_text(trained.classes[i]);
  return text + (trained.classes.size() > kMostNamed ? ", …)" : ")");
}

}  // namespace

std::span<const std::pair<std::string_view, WeightOrder>> enum_names(WeightOrder) {
  static constexpr std::pair<std::string_view, WeightOrder> kNames[] = {
      {"input_by_input", WeightOrder::input_by_input}, {"output_by_output", WeightOrder::output_by_output}};
  return kNames;
}

const config::ObjectDescription& LayerShape::description() {
  static const auto described = config::Description<LayerShape>("layer", "The shape of a layer of a model.")
                                    .field("inputs", &LayerShape::inputs, "Number of inputs.")
                                    .field("outputs", &LayerShape::outputs, "Number of outputs.")
                                    .field("bias", &LayerShape::bias, "Whether each output has a bias.");
  return described;
}

const config::ObjectDescription& StoredPrivacy::description() {
  static const auto described =
      config::Description<StoredPrivacy>("stored_privacy", "The privacy that was lost in training a model.")
          .field("unit", &StoredPrivacy::unit, "What was protected.", {.required = true})
          .field("complete", &StoredPrivacy::is_complete, "Whether this covers all runs that trained the model.")
          .field("divergences", &StoredPrivacy::divergences, "The largest Rényi divergence of each default order.",
                 {.required = true})
          .field("group_rows", &StoredPrivacy::group_rows, "The most training rows of a group, such as a patient.")
          .field("group_divergences", &StoredPrivacy::group_divergences, "The divergences of so many rows together.");
  return described;
}

const config::ObjectDescription& TrainedModel::description() {
  using Self = TrainedModel;
  static const auto described =
      config::Description<Self>("trained_model", "A trained model with the preparation of its data.")
          .field("format", &Self::format, "The version of this file's format.")
          .field("model", &Self::model, "The type of the model.", {.required = true})
          .field("classes", &Self::classes, "The classes, in the order of the outputs; none if a number is predicted.")
          .field("positive", &Self::positive, "Which of two classes is to be found.")
          .field("positive_classes", &Self::positive_classes, "The classes of the data that count as positive.")
          .field("threshold", &Self::threshold, "A row is positive if its output for that class is at least this.")
          .field("preparation", &Self::preparation, "How the features are computed from a file.")
          .field("split", &Self::split, "Which rows were test rows.")
          .field("privacy", &Self::privacy, "The privacy that was lost in training it.")
          .field("layers", &Self::layers, "The layers. The parameters have the weights of each, then its biases.")
          .field("order", &Self::order, "The order of each layer's weights.")
          .field("parameters", &Self::parameters, "The parameters of the model.", {.required = true});
  return described;
}

void write_trained_model(std::ostream& out, const TrainedModel& trained) {
  config::JsonTextWriter json{out, config::Layout::indented};
  TrainedModel described = trained;
  if (!trained.model.name().ends_with(config::kPythonMark)) {  // Only Python knows the layers of its models.
    described.order = weight_order_of(trained);
    described.layers = layer_shapes_of(trained);
  }
  TrainedModel::description().write(&described, json);
  out << '\n';
}

TrainedModel read_trained_model(const std::string& file) {
  TrainedModel trained = read_stored_model(file);
  if (trained.preparation.features.empty() || !trained.preparation.format)
    throw UserError(fmt::format("{}: was not trained on a CSV file", file));
  return trained;
}

void check_same_shape(const TrainedModel& stored, const config::Choice<Model>& model, const Dataset& data) {
  const TrainedModel wanted{.model = model, .classes = data.class_names, .preparation = {}, .parameters = {}};
  const std::size_t parameters =
      model.make()->parameter_count({.features = data.features.columns, .classes = shape_of(wanted).classes});
  if (model.name().ends_with(config::kPythonMark)) {
    if (stored.parameters.size() == parameters && stored.classes == wanted.classes) return;
    throw UnfitModel(fmt::format(
        "the stored model has {} parameters and {} classes, but this task needs {} and {}; give the module that was "
        "trained and data with its classes, or remove start_from",
        stored.parameters.size(), stored.classes.size(), parameters, wanted.classes.size()));
  }
  const std::string found = shape_text(stored, stored.parameters.size()), needed = shape_text(wanted, parameters);
  if (found != needed || stored.classes != wanted.classes)
    throw UnfitModel(fmt::format(
        "the stored model is {}, but this task needs {}; make /task/model and the data fit it, or remove start_from",
        found, needed));
}

namespace {

TrainedModel read_model_file(const std::string& file, const std::vector<config::Override>& changes) {
  TrainedModel trained;
  config::Reader reader{file, "."};
  config::read_document_file(file, changes, TrainedModel::description(), &trained, reader);
  refuse_newer(StoredFormat::model, trained.format, file);
  reader.throw_if_errors();
  upgrade(trained);
  const std::vector<Feature>& features = trained.preparation.features;
  if (trained.preparation.divide_by <= 0 ||
      std::ranges::any_of(features, [](const Feature& one) { return one.deviation <= 0; }))
    throw UserError(fmt::format("{}: /preparation: divides by a number that is not positive", file));
  return trained;
}

}  // namespace

TrainedModel read_stored_model(const std::string& file, const config::Choice<Model>& next) {
  if (!next.name().ends_with(config::kPythonMark)) return read_stored_model(file);
  // A built-in model stands in for the stored one while the file is read.
  TrainedModel trained = read_model_file(file, {config::Override::parse("/model=softmax_regression")});
  trained.model = next;
  return trained;
}

TrainedModel read_stored_model(const std::string& file) {
  TrainedModel trained = read_model_file(file, {});
  const std::vector<Feature>& features = trained.preparation.features;
  const std::vector<LayerShape> layers = layer_shapes_of(trained);
  ModelShape shape = shape_of(trained);
  if (features.empty()) shape.features = layers.empty() ? 1 : layers.front().inputs;  // Sparse rows have no list.
  if (trained.model.make()->parameter_count(shape) != trained.parameters.size())
    throw UserError(fmt::format("{}: has {} parameters, which do not fit its features and classes", file,
                                trained.parameters.size()));
  if (const WeightOrder own = weight_order_of(trained); trained.order.value_or(own) != own)
    throw UserError(fmt::format("{}: /order: \"{}\" has its weights in another order; expected \"{}\"", file,
                                trained.model.name(), enum_names(own)[static_cast<std::size_t>(own)].first));
  if (!trained.layers.empty() && trained.layers != layers)
    throw UserError(fmt::format("{}: /layers: do not fit the model, its features and its classes; remove them", file));
  try {
    (void)decision_rule(trained);
  } catch (const UserError& error) {
    throw UserError(fmt::format("{}: /threshold: {}", file, error.what()));
  }
  return trained;
}

DecisionRule decision_rule(const TrainedModel& trained, std::optional<double> threshold) {
  if (!threshold) threshold = trained.threshold;
  if (!threshold) return {};
  const std::vector<std::string>& classes = trained.classes;
  if (classes.size() != 2)
    throw UserError(fmt::format("needs two classes, but the model predicts {}; remove it",
                                classes.empty() ? "a number" : std::to_string(classes.size())));
  if (!std::isfinite(*threshold)) throw UserError(fmt::format("{} is not legal; expected a number", *threshold));
  if (trained.model.make()->predicts_probabilities() && (*threshold < 0 || *threshold > 1))
    throw UserError(fmt::format("{} is not a probability; expected a number from 0 to 1", *threshold));
  const std::optional<std::string> positive = positive_class_of(trained);
  if (positive != classes[0] && positive != classes[1])
    throw UserError(fmt::format(R"(needs the class that is to be found; set "positive" in model.json to "{}" or "{}")",
                                classes[0], classes[1]));
  return {.threshold = threshold, .positive = positive == classes[0] ? 0U : 1U};
}

}  // namespace stakemine::learning
