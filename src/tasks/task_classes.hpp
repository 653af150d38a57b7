// SPDX-License-Identifier: Apache-2.0
/// Decides which class of a learning task is to be found, and merges several classes into two.
#pragma once

#include "stakemine/learning/config.hpp"
#include "stakemine/learning/trained_model.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::tasks {

/// The class with this name, or else the one that is the same number, such as "1.0" for "1".
[[nodiscard]] std::optional<std::size_t> class_named(const std::vector<std::string>& classes, const std::string& name);

/// \param place such as "a.json: /task/class_weights". \throws UserError
[[noreturn]] void refuse_class(const std::string& place, const std::string& name,
                               const std::vector<std::string>& classes);

/// Applies /task/positive_class, or else the choice of the model from which training starts, in two steps: before the
/// rows are split, and after it. No test row has an influence.
class TaskClasses {
 public:
  /// \param start may be null; must outlive this. \param file names the config in errors.
  TaskClasses(const learning::LearningTaskConfig& task, const learning::TrainedModel* start, const std::string& file);

  /// Reduces more than two classes to two, of which the second is positive. \throws UserError for a class that the data
  /// lack.
  void merge(learning::Dataset& data);
  /// Names the merged classes, and returns the positive one; 1 unless there are two.
  [[nodiscard]] std::size_t choose_positive(learning::Dataset& data) const;
  /// The classes that count as the positive one; absent if none were merged.
  [[nodiscard]] std::optional<std::vector<std::string>> merged() const;

 private:
  [[nodiscard]] bool continues_merged_model() const;
  [[nodiscard]] std::optional<std::uint32_t> only_negative_class(const learning::Dataset& data) const;
  [[nodiscard]] std::vector<std::string> merged_names(const learning::Dataset& data) const;

  const learning::TrainedModel* start_;
  std::string place_;
  std::vector<std::string> names_;  // of the positive classes; empty: by default
  // Before merging; both are empty if nothing was merged.
  std::vector<std::string> source_classes_;
  std::vector<std::uint32_t> source_labels_;  // [n] in the source's order
};

}  // namespace stakemine::tasks
