// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/tasks/task.hpp"

#include "core/tree_sum.hpp"
#include "learning/data/default_scaling.hpp"
#include "learning/data/kept_rows.hpp"
#include "learning/data/rating_rows.hpp"
#include "learning/model/model_start.hpp"
#include "learning/model/score_curves.hpp"
#include "tasks/check_fragments.hpp"
#include "tasks/external_state.hpp"
#include "tasks/known_losses.hpp"
#include "tasks/learning_workload.hpp"
#include "tasks/loaded_data.hpp"
#include "tasks/owned_rows.hpp"
#include "tasks/task_classes.hpp"
#include "tasks/task_settings.hpp"
#include "tasks/test_outputs.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

std::string holding(const learning::Partition& partition, const std::optional<learning::DataSkew>& skew) {
  if (!skew) return fmt::format("{} shards", partition.shard_count());
  return fmt::format("held by {} miners ({} to {} rows each; label skew {:.3g}, quantity skew {:.3g})", skew->holders,
                     skew->fewest_rows, skew->most_rows, skew->label, skew->quantity);
}

// Describes the number of features and, for sparse data, the density.
std::string features_in(const learning::Dataset& data) {
  const std::size_t columns = data.features.columns;
  if (!data.is_sparse()) return fmt::format("{} features", columns);
  const auto held = static_cast<double>(data.pattern.columns.size());
  return fmt::format("{} features (sparse: {:.3g} values per row, {:.2g} % of all)", columns,
                     held / static_cast<double>(data.rows()),
                     100 * held / (static_cast<double>(data.rows()) * static_cast<double>(columns)));
}

// Describes what was done about missing values; empty if nothing was.
std::string mended(const learning::AppliedPreparation& preparation) {
  std::uint64_t filled = 0;
  for (const learning::Feature& feature : preparation.features) filled += feature.filled;
  std::string text;
  if (const std::uint64_t left_out = preparation.rows_left_out.value_or(0); left_out > 0)
    text += fmt::format(", {} rows with missing values left out", left_out);
  if (filled > 0) text += fmt::format(", {} missing values filled with means", filled);
  return text;
}

// All rows decide, because the seed draws the test rows. These count only if they differ from the others by more than
// chance explains, as a test file can.
bool has_rare_class(const learning::Dataset& data) {
  constexpr double kMostStandardErrors = 5;
  const auto share_in = [](std::span<const std::uint32_t> labels) {
    return static_cast<double>(std::ranges::count(labels, 0U)) / static_cast<double>(labels.size());
  };
  const auto ones = static_cast<std::size_t>(std::ranges::count(data.labels, 1U));
  const double frequent = static_cast<double>(std::max(ones, data.rows() - ones)) / static_cast<double>(data.rows());
  if (learning::TestRows{.most_frequent_class = frequent}.has_rare_outcome()) return true;
  const learning::TestRows test = learning::describe_test_rows(data);
  return test.has_rare_outcome() &&
         std::abs(share_in(data.test().labels) - share_in(data.labels)) >
             kMostStandardErrors * std::sqrt(frequent * (1 - frequent) / test.independent({}));
}

// Whether the AUC is measured after each round, and so judges the run. Accuracy is enough unless a class is rare.
bool measures_auc(const TaskRequest& request, const learning::Dataset& data) {
  return data.class_names.size() == 2 && (request.needs_auc || has_rare_class(data));
}

std::unique_ptr<learning::Model> model_for(const learning::LearningTaskConfig& task, const learning::Dataset& data) {
  std::unique_ptr<learning::Model> model = task.model.make();
  if (auto* const external = dynamic_cast<learning::ExternalModel*>(model.get()))
    external->prepare(data, task.training);
  return model;
}

void compare_rates(const Matrix& probabilities, std::size_t positive, learning::ClassifierScores& scores) {
  std::vector<double> risks(probabilities.rows);
  for (std::size_t row = 0; row < risks.size(); ++row) risks[row] = probabilities.view().at(row, positive);
  const auto rows = static_cast<double>(risks.size());
  if (const double rate = tree_sum(risks) / rows; std::isfinite(rate)) scores.predicted_rate = rate;
  scores.observed_rate = static_cast<double>(scores.classes[positive].rows) / rows;
}

// Checks the classes and features that attackers' behaviours refer to, which requires the data.
void check_poison(const TaskRequest& request, const learning::Dataset& data) {
  const std::size_t classes = data.class_names.size();
  if (request.population == nullptr) return;
  for (std::size_t index = 0; index < request.population->groups.size(); ++index) {
    const adversary::Behavior& behavior = *request.population->groups[index].behavior;
    const auto change = behavior.label_change();
    const adversary::Trigger* const trigger = behavior.trigger();
    if (trigger != nullptr && classes > 0) {
      if (trigger->target >= classes)
        throw UserError(
            fmt::format("{}: /miners/{}/behavior: target must be a class, 0 to {}", request.file, index, classes - 1));
      if (std::ranges::max(trigger->features) >= data.features.columns)
        throw UserError(fmt::format("{}: /miners/{}/behavior: features must be below {}", request.file, index,
                                    data.features.columns));
    }
    if ((change || trigger != nullptr) && classes == 0)
      throw UserError(
          fmt::format("{}: /miners/{}/behavior: changes class labels, but the model predicts numbers; choose "
                      "another behaviour",
                      request.file, index));
    if (change && change->from && std::max(*change->from, *change->to) >= classes)
      throw UserError(fmt::format("{}: /miners/{}/behavior: from and to must be classes, 0 to {}", request.file, index,
                                  classes - 1));
  }
}

// The rows that this rank needs: its own, and all of a kind that some feature of the run reads freely.
std::array<IndexRange, 2> needed_rows(const TaskRequest& request, const learning::Dataset& data,
                                      const learning::Partition& partition, const DividedData& divided) {
  IndexRange train = divided.used_rows, test = divided.test.own();
  bool needs_all_test_rows = request.draws_test_rows || !partition.names.empty();
  if (request.population != nullptr)
    for (const protocol::PopulationGroup& group : request.population->groups) {
      if (group.behavior->data() == adversary::VisibleData::all_data) train = {0, data.train_count};
      if (group.behavior->label_change() || group.behavior->trigger() != nullptr) needs_all_test_rows = true;
    }
  if (request.population != nullptr)
    for (const protocol::ValidatorGroup& group : request.population->validators.groups)
      if (group.rater->tests_own_data()) train = {0, data.train_count};
  if (needs_all_test_rows) test = {0, data.test().size()};
  return {train, {data.train_count + test.begin, data.train_count + test.end}};
}

void set_rating_rows_aside(learning::Precision precision, learning::Dataset& data) {
  if (data.rows() == data.train_count) return;
  learning::Dataset rows = learning::take_rating_rows(data);
  if (precision == learning::Precision::float32) learning::to_single_precision(rows);
  data.rating_rows = std::make_shared<const learning::Dataset>(std::move(rows));
}

std::string rating_rows_in(const learning::Dataset& data) {
  return data.rating_rows != nullptr ? fmt::format(", {} rows for ratings", data.rating_rows->rows()) : "";
}

}  // namespace

void LearningTask::load(const TaskRequest& request) {
  if (data_ != nullptr) return;
  const auto placement = options_.placement.make();
  const auto source = options_.data.make();
  const bool keeps_a_part = request.ranks->count() > 1 && placement->is_miner_held();
  std::optional<learning::TrainedModel> start;
  if (options_.start_from) start = learning::read_stored_model(options_.start_from->file.path, options_.model);
  TaskClasses classes{options_, start ? &*start : nullptr, request.file};
  learning::Dataset data;
  try {
    data = load_data(options_.data,
                     {.seed = request.seed,
                      .placement_column = placement->column(),
                      .target = options_.model.make()->target(),
                      .most = options_.model.make()->reads(),
                      .runner = request.runner,
                      .memory_limit_bytes = request.memory_limit_bytes,
                      .without_features = keeps_a_part && source->can_read_rows() && !start &&
                                          !request.held_out_rows_steer,
                      .preparation = start ? &start->preparation : nullptr,
                      .split = start && start->split ? &*start->split : nullptr,
                      .relabel = [&](learning::Dataset& unsplit) { classes.merge(unsplit); },
                      .standardizes_by_default = learning::is_standardized_by_default(options_.data),
                      .is_private = request.protection.has_value()},
                     keeps_a_part ? nullptr : request.loaded);
    positive_class_ = classes.choose_positive(data);
    if (start) learning::check_same_shape(*start, options_.model, data);
  } catch (const learning::UnfitModel& error) {
    throw UserError(fmt::format("{}: /task/start_from: {}", request.file, error.what()));
  }
  if (start) first_parameters_ = std::move(start->parameters);
  if (start) earlier_privacy_ = std::move(start->privacy);
  merged_classes_ = classes.merged();
  // The checksum would tell whether a guess of a record is right.
  if (request.protection) data.split->checksum.reset();
  if (request.held_out_rows_steer) set_rating_rows_aside(options_.precision, data);
  check_threshold(options_, data, positive_class_, request.file);
  class_weights_ = class_weights_of(options_, data, request.file);
  try {
    partition_ = place_with_owners(*placement, request, data);
  } catch (const UserError& error) {  // The error names the option. Adds its place in the config.
    throw UserError(fmt::format("{}: /task/placement/{}", request.file, error.what()));
  }
  if (placement->is_miner_held()) skew_ = learning::measure_skew(data, partition_);
  const DividedData divided = divide_data(*request.ranks, data, partition_, request.work_weights);
  train_rows_of_ranks_ = divided.train;
  test_rows_of_ranks_ = divided.test;
  if (keeps_a_part && !data.is_sparse()) {
    learning::keep_rows(data, needed_rows(request, data, partition_, divided), options_.precision, *source);
  } else if (options_.precision == learning::Precision::float32) {
    learning::to_single_precision(data);
  }
  data_ = std::make_shared<learning::Dataset>(std::move(data));
}

std::unique_ptr<protocol::Workload> LearningTask::build(const TaskRequest& request) {
  load(request);
  check_poison(request, *data_);
  const std::string predicted =
      data_->class_names.empty() ? "a number to predict" : fmt::format("{} classes", data_->class_names.size());
  summary_ = fmt::format("learning: {}, {} training and {} test rows{}, {}, {}, {}", data_->name, data_->train_count,
                         data_->rows() - data_->train_count, rating_rows_in(*data_) + mended(data_->preparation),
                         features_in(*data_), predicted, holding(partition_, skew_));
  const bool may_share_losses = request.loaded != nullptr && request.draws_test_rows && !data_->is_sparse();
  const auto model_key = may_share_losses ? KnownLosses::key_of(options_.model) : std::nullopt;
  std::unique_ptr<LearningWorkload> workload;
  try {
    workload = std::make_unique<LearningWorkload>(LearningWorkload::Parts{
        .data = data_,
        .partition = partition_,
        .model = model_for(options_, *data_),
        .training = options_.training.make(),
        .seed = request.seed,
        .population = request.population,
        .compressor = request.compressor,
        .sharing = request.sharing,
        .protection = request.protection,
        .measures_leakage = request.measures_leakage,
        .ranks = request.ranks,
        .work_weights = request.work_weights,
        .auc_class = measures_auc(request, *data_) ? std::optional{positive_class_} : std::nullopt,
        .evaluation = options_.evaluation.value_or(learning::EvaluationConfig{}),
        .threshold = options_.threshold,
        .positive_class = positive_class_,
        .class_weights = class_weights_,
        .first_parameters = first_parameters_,
        .gossip = request.gossip,
        .download_compressor = request.download_compressor,
        .known_losses = model_key ? request.loaded->known_losses() : nullptr,
        .model_key = model_key.value_or(0),
    });
  } catch (const UserError& error) {  // as above
    throw UserError(fmt::format("{}: /task/model/{}", request.file, error.what()));
  }
  check_fragments(request, workload->parameters().size());
  return workload;
}

FinalModel LearningTask::final_model(std::span<const double> parameters, const BlockRunner& runner) const {
  config::Choice<learning::Model> trained = options_.model;
  separate_buffers(trained, parameters);
  const auto model = trained.make();
  const std::vector<std::string>& classes = data_->class_names;
  const learning::DecisionRule rule =
      choose_rule(options_.threshold, positive_class_, *model, parameters, *data_, train_rows_of_ranks_);
  FinalModel result{.trained = learning::TrainedModel{.model = trained,
                                                      .classes = classes,
                                                      .preparation = data_->preparation,
                                                      .parameters = {parameters.begin(), parameters.end()}},
                    .scores = std::nullopt,
                    .holders = learning::score_holders(*model, parameters, *data_, partition_, runner, rule)};
  if (classes.size() == 2) result.trained->positive = classes[rule.positive];
  result.trained->threshold = rule.threshold;
  result.trained->positive_classes = merged_classes_;
  result.trained->split = data_->split;
  const learning::LabelledRows test = data_->test();
  if (test.size() == 0 || classes.empty() || classes.size() > learning::ClassifierScores::kMostClasses) return result;
  if (!test_rows_of_ranks_.ranks().is_connected()) return result;
  const learning::ModelShape shape{.features = data_->features.columns, .classes = classes.size()};
  const Matrix outputs = test_outputs(*model, shape, parameters, test, test_rows_of_ranks_);
  result.scores = learning::score_classifier(outputs.view(), test.labels, classes, runner, rule);
  if (classes.size() == 2 && model->predicts_probabilities()) compare_rates(outputs, rule.positive, *result.scores);
  if (classes.size() == 2) learning::add_curves(outputs.view(), test.labels, rule.positive, *result.scores);
  return result;
}

std::optional<learning::TestRows> LearningTask::test_rows() const {
  if (data_ == nullptr || data_->rows() == data_->train_count) return std::nullopt;
  return learning::describe_test_rows(*data_);
}

TaskNeeds LearningTask::needs() const {
  const auto model = options_.model.make();
  const learning::MemoryEstimate estimate = options_.data.make()->memory_estimate(model->reads());
  // Single-precision rows are converted from double-precision ones, so both are in memory for a moment.
  const double numbers = estimate.numbers > 0 ? estimate.numbers : estimate.rows * estimate.features;
  const double narrow = options_.precision == learning::Precision::float32 ? numbers * sizeof(float) : 0.0;
  TaskNeeds needs{.data = {{"/task/data/" + estimate.field, estimate.bytes + narrow}}, .most_updates = estimate.rows};
  needs.divides_data = miners_hold_data() && options_.data.make()->can_read_rows();
  const auto training = options_.training.make();
  if (const auto clients = training->clients(); clients && clients->percent) {
    needs.drawn_share = *clients->percent / 100;
  } else if (clients) {
    needs.clients = static_cast<double>(clients->count);
  }
  if (estimate.rows == 0) return needs;
  const bool has_classes = model->target() == learning::Target::classes;
  const std::size_t parameters = model->parameter_count(
      {.features = std::max<std::size_t>(1, static_cast<std::size_t>(estimate.features)),
       .classes = has_classes ? std::max<std::size_t>(1, static_cast<std::size_t>(estimate.classes)) : 1});
  needs.update_bytes = sizeof(double) * static_cast<double>(training->update_size(parameters));
  needs.state_bytes = sizeof(double) * static_cast<double>(training->memory_size(parameters));
  return needs;
}

}  // namespace stakemine::tasks
