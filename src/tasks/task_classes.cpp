// SPDX-License-Identifier: Apache-2.0
#include "tasks/task_classes.hpp"

#include "stakemine/core/error.hpp"

#include "core/nearest_name.hpp"
#include "input/table/csv.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

// The larger class if both are numbers, as with scikit-learn's pos_label=1, else the rarer one in the training rows,
// and the second one if they are equally frequent.
std::size_t default_positive_class(const learning::Dataset& data) {
  double ignored = 0;
  const auto is_number = [&](const std::string& name) { return config::parse_number(name, ignored); };
  if (std::ranges::all_of(data.class_names, is_number)) return 1;
  return 2 * static_cast<std::size_t>(std::ranges::count(data.train().labels, 1U)) <= data.train_count ? 1 : 0;
}

std::string name_of_merged(const std::vector<std::string>& names) {
  std::string text = names.front();
  for (std::size_t index = 1; index < names.size(); ++index) text += " or " + names[index];
  return text;
}

}  // namespace

std::optional<std::size_t> class_named(const std::vector<std::string>& classes, const std::string& name) {
  auto found = std::ranges::find(classes, name);
  if (double wanted = 0; found == classes.end() && config::parse_number(name, wanted))
    found = std::ranges::find_if(classes, [wanted](const std::string& other) {
      double number = 0;
      return config::parse_number(other, number) && number == wanted;
    });
  if (found == classes.end()) return std::nullopt;
  return static_cast<std::size_t>(found - classes.begin());
}

void refuse_class(const std::string& place, const std::string& name, const std::vector<std::string>& classes) {
  std::vector<std::string> shown;
  for (const std::string& other : classes) shown.push_back(config::shown_text(other));
  const std::vector<std::string_view> legal(shown.begin(), shown.end());
  throw UserError(fmt::format("{}: the data have no class \"{}\"; expected {}", place, config::shown_text(name),
                              quoted_list(legal)));
}

TaskClasses::TaskClasses(const learning::LearningTaskConfig& task, const learning::TrainedModel* start,
                         const std::string& file)
    : start_(start), place_(file + (task.positive_class ? ": /task/positive_class" : ": /task/start_from")) {
  if (task.positive_class) {
    names_ = task.positive_class->names;
  } else if (start != nullptr && start->positive_classes) {
    names_ = *start->positive_classes;
  }
}

bool TaskClasses::continues_merged_model() const {
  if (start_ == nullptr || !start_->positive_classes || start_->classes.size() != 2) return false;
  const auto are_in = [](const std::vector<std::string>& some, const std::vector<std::string>& others) {
    return std::ranges::all_of(some, [&](const std::string& name) { return class_named(others, name).has_value(); });
  };
  return are_in(names_, *start_->positive_classes) && are_in(*start_->positive_classes, names_);
}

void TaskClasses::merge(learning::Dataset& data) {
  if (names_.empty() || data.class_names.empty()) return;
  // The data of a later run need not have each class that the stored model has merged.
  const bool continues = continues_merged_model();
  std::vector<std::uint32_t> merged_label(data.class_names.size());
  for (const std::string& name : names_) {
    if (const auto index = class_named(data.class_names, name)) {
      merged_label[*index] = 1;
    } else if (!continues) {
      refuse_class(place_, name, data.class_names);
    }
  }
  if (std::ranges::count(merged_label, 1U) == 0) refuse_class(place_, names_.front(), data.class_names);
  if (continues) {
    names_ = *start_->positive_classes;
  } else {
    names_.clear();
    for (std::size_t index = 0; index < merged_label.size(); ++index)
      if (merged_label[index] == 1) names_.push_back(data.class_names[index]);
    if (names_.size() == merged_label.size())
      throw UserError(place_ + ": lists all classes of the data; leave out those that are not to be found");
    if (merged_label.size() == 2) return;
    if (start_ != nullptr && (start_->positive_classes || start_->classes.size() > 2))
      throw UserError(place_ +
                      ": makes other classes than the model of /task/start_from has; remove one of the two keys");
  }
  source_classes_ = std::exchange(data.class_names, {"0", "1"});
  source_labels_ = data.labels;
  for (std::uint32_t& label : data.labels) label = merged_label[label];
}

std::optional<std::uint32_t> TaskClasses::only_negative_class(const learning::Dataset& data) const {
  std::optional<std::uint32_t> only;
  for (std::size_t row = 0; row < data.train_count; ++row) {
    if (data.labels[row] == 1) continue;
    const std::uint32_t label = source_labels_[data.source_rows[row]];
    if (only.value_or(label) != label) return std::nullopt;
    only = label;
  }
  return only;
}

std::vector<std::string> TaskClasses::merged_names(const learning::Dataset& data) const {
  const std::string positive = name_of_merged(names_);
  const auto only = only_negative_class(data);
  std::string negative = only ? source_classes_[*only] : "other";
  if (negative == positive || class_named(names_, negative)) negative = "not " + positive;
  return {negative, positive};
}

std::size_t TaskClasses::choose_positive(learning::Dataset& data) const {
  if (data.class_names.size() != 2) return 1;
  if (!source_classes_.empty()) {
    data.class_names = continues_merged_model() ? start_->classes : merged_names(data);
    return 1;
  }
  std::optional<std::size_t> named;
  if (!names_.empty()) {
    named = class_named(data.class_names, names_.front());
  } else if (start_ != nullptr && start_->positive) {
    named = class_named(data.class_names, *start_->positive);
  }
  return named ? *named : default_positive_class(data);
}

std::optional<std::vector<std::string>> TaskClasses::merged() const {
  if (source_classes_.empty()) return std::nullopt;
  return names_;
}

}  // namespace stakemine::tasks
