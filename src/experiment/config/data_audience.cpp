// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/data_audience.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/learning/config.hpp"
#include "stakemine/tasks/task.hpp"

#include "config/written_paths.hpp"
#include "input/json/json.hpp"

#include <string>

namespace stakemine::experiment {
namespace {

// Writing the options finds the files of any source, also of a user's class, and those that were set in code.
Audience audience_of_source(const config::Choice<learning::DataSource>& source) {
  Audience audience;
  const config::WrittenPaths paths{[&audience](const std::string& file) {
    audience.narrow_to(Audience::of(file));
    return file;
  }};
  config::ValueBuilder unused;
  source.info().options->write(source.options(), unused);
  return audience;
}

}  // namespace

Audience audience_of_data(const ExperimentConfig& config) {
  if (const auto* const rows = config.task.options_as<tasks::RowTimesStakeTask::Options>())
    return audience_of_source(rows->data);
  const auto* const task = config.task.options_as<learning::LearningTaskConfig>();
  if (task == nullptr) return {};
  Audience audience = audience_of_source(task->data);
  if (task->start_from) audience.narrow_to(Audience::of(task->start_from->file.path));
  return audience;
}

}  // namespace stakemine::experiment
