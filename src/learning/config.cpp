// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/config.hpp"

#include "stakemine/config/description.hpp"

#include "learning/task_codecs.hpp"

#include <array>
#include <string>

#include <fmt/core.h>

namespace stakemine::learning {

std::span<const std::pair<std::string_view, Precision>> enum_names(Precision) {
  static constexpr std::array kNames{std::pair{std::string_view{"float64"}, Precision::float64},
                                     std::pair{std::string_view{"float32"}, Precision::float32}};
  return kNames;
}

namespace {

// Checks that the data have the kind of target that the model predicts, and that a placement by classes has classes.
void check_target(const LearningTaskConfig& task, const config::ReportError& report_error) {
  const Target target = task.model.make()->target();
  if (!task.data.make()->has_target(target))
    report_error("model",
                 fmt::format("\"{}\" predicts {}, which the data \"{}\" do not have; choose another model",
                             task.model.name(), target == Target::numbers ? "numbers" : "classes", task.data.name()));
  if (target == Target::numbers && task.placement.make()->needs_classes())
    report_error("placement",
                 fmt::format("\"{}\" needs classes, but the model predicts numbers; choose another placement",
                             task.placement.name()));
}

void check_class_settings(const LearningTaskConfig& task, const config::ReportError& report_error) {
  const auto model = task.model.make();
  if (model->target() == Target::numbers) {
    const std::string no_classes =
        fmt::format("needs classes, but \"{}\" predicts numbers; remove it", task.model.name());
    if (task.threshold) report_error("threshold", no_classes);
    if (task.class_weights) report_error("class_weights", no_classes);
    if (task.positive_class) report_error("positive_class", no_classes);
  } else if (task.threshold && model->predicts_probabilities() &&
             !config::between(0, 1).contains(task.threshold->score)) {
    report_error("threshold",
                 fmt::format("{} is not a probability; expected a number from 0 to 1", task.threshold->score));
  }
}

void check_compare(const LearningTaskConfig& task, const config::ReportError& report_error) {
  if (task.compare.value_or(false) && !task.placement.make()->is_miner_held())
    report_error("compare",
                 "no miner has rows to train on alone, since the coordinator holds the data; choose a placement such "
                 "as \"column\" or \"iid\", or set \"compare\" to false");
}

// Sparse storage needs a model that reads sparse rows.
void check_storage(const LearningTaskConfig& task, const config::ReportError& report_error) {
  if (task.data.make()->storage() != Storage::sparse || task.model.make()->reads() == Storage::sparse) return;
  std::string readers;
  for (const auto& member : Model::family().members())
    if (Model::family().choose(member.info.name).make()->reads() == Storage::sparse)
      readers += (readers.empty() ? "" : ", ") + member.info.name;
  report_error("model", fmt::format("\"{}\" reads dense rows only, but the storage of the data is sparse; choose dense "
                                    "storage, or one of {}",
                                    task.model.name(), readers));
}

}  // namespace

const config::ObjectDescription& EvaluationConfig::description() {
  using Self = EvaluationConfig;
  static const auto described =
      config::Description<Self>("evaluation", "When the model is evaluated, and on which rows.")
          .field("every", &Self::every,
                 "Number of rounds from one evaluation to the next. The last round is always evaluated.",
                 {.range = config::at_least(1)})
          .field("train_loss", &Self::train_loss, "Whether the loss on all training rows is computed.");
  return described;
}

const config::ObjectDescription& LearningTaskConfig::description() {
  using Self = LearningTaskConfig;
  static const auto described =
      config::Description<Self>("learning_task", "Miners train a model together.")
          .field("data", &Self::data,
                 "The source of the training and test rows."
                 R"( Example: "task": {"type": "learning", "data": {"type": "csv", "path": "table.csv", "label":)"
                 R"( "outcome"} /* or "make_blobs" */, "placement": {"type": "column", "column": "site"} /* or )"
                 R"("iid" */, "training": {"type": "federated_averaging", "learning_rate": 0.1}})",
                 {.required = true})
          .field("placement", &Self::placement, "Which miners hold the training rows.")
          .field("model", &Self::model, "The model that is trained.")
          .field("training", &Self::training,
                 "The training method: how miners compute updates and how the coordinator applies them.")
          .field("precision", &Self::precision,
                 "The floating-point type of features, parameters and updates, and of the miners' arithmetic. With "
                 "float32, a number takes 4 bytes in a message. The coordinator keeps double precision.")
          .field("evaluation", &Self::evaluation,
                 "Saves real time, and does not change what is learned. Default: all rows after each round.")
          .field(
              "positive_class", &Self::positive_class,
              "The class that is to be found. With a list, or with more than two classes in the data, the task has two "
              "classes: these and all others. Default: that of start_from; else the larger of two numbers, or the "
              "rarer class in the training rows. Several positive labels form one class, such as \"1 or 2\", and "
              "several other labels form the class \"other\". Scores, class_weights and `predict` use these names.")
          .field("threshold", &Self::threshold,
                 "For two classes: a row is positive if its score is at least this. Default: the class with the higher "
                 "score is predicted. Accuracies, scores, model.json and `predict` all use the threshold.",
                 {.dimension = config::Dimension::share})
          .field("class_weights", &Self::class_weights,
                 "How much the loss of a row counts, by its class; 1 for classes that are not named. balanced: rows / "
                 "(classes x rows of the class). This gives all classes the same total weight, so the model then "
                 "overestimates the probability of a rare class. Class weights apply to gradients, to train_loss and "
                 "to validators' losses, but not to test scores. If updates are weighted by their numbers of rows, a "
                 "row with the weight 3 counts as three rows there too. A batch's loss is divided by the mean weight "
                 "of all the miner's rows, so the weights have their full effect even with a batch_size of 1.",
                 {.range = config::between(1e-6, 1e6)})
          .field("start_from", &Self::start_from,
                 "A trained model, which gives the first parameters, the preparation of the features and the positive "
                 "class. Its training rows do not become test rows.")
          .field("compare", &Self::compare,
                 "Whether each miner is also trained alone, and all rows pooled, to show who gains from joining. "
                 "Default: false.")
          .check(check_compare)
          .check(check_class_settings)
          .check(check_target)
          .check(check_storage);
  return described;
}

}  // namespace stakemine::learning
