// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/reader.hpp"

#include "experiment/config/check_config.hpp"
#include "experiment/config/refusals.hpp"
#include "input/json/json.hpp"
#include "learning/data/default_scaling.hpp"
#include "privacy/accounting.hpp"

#include <set>
#include <string>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

/// Checks that the task can be protected as the section "privacy" says.
class PrivacyCheck {
 public:
  PrivacyCheck(const ExperimentConfig& config, std::uint64_t miners, config::Reader& reader)
      : config_(config), privacy_(*config.privacy), task_(config.task.make()), miners_(miners), reader_(reader) {}

  void check() {
    if (task_->protects_updates()) {
      check_noise();
      check_preparation();
    } else {
      check_other_task();
    }
    if (privacy_.secure_aggregation) check_threshold();
  }

 private:
  void check_noise() {
    if (!privacy_.clip)
      refuse(reader_, "/privacy",
             "clip is missing; expected a number > 0: the longest gradient of a record, or the longest "
             "update of a miner");
    if (privacy_.budget && privacy_.noise_multiplier == 0.0)
      refuse(reader_, "/privacy/budget",
             "cannot be kept without noise; expected a noise_multiplier > 0, or none, which chooses it by the budget");
    if (privacy_.budget && *privacy_.budget <= privacy::least_epsilon(privacy_.delta))
      refuse(reader_, "/privacy/budget",
             fmt::format("{} is so small that no noise proves it with this delta; expected more than {:.3g}",
                         *privacy_.budget, privacy::least_epsilon(privacy_.delta)));
    if (privacy_.unit == privacy::Unit::miner) check_delta(config_, miners_, "miners", reader_);
  }

  // The model of "start_from" brings its own preparation.
  void check_preparation() {
    const auto* const task = config_.task.options_as<learning::LearningTaskConfig>();
    if (task == nullptr || task->start_from) return;
    const learning::CsvSource::Options* const table = learning::table_options(task->data);
    if (table == nullptr) return;
    const bool is_public = table->public_statistics.value_or(false);
    if (learning::is_standardized_by_default(task->data)) {
      refuse(reader_, "/task/data/standardize",
             "must be written with /privacy, because epsilon does not cover the exact means and deviations that it "
             R"(puts into the model; write "standardize": true if they may be known, or false)");
    } else if (!is_public && table->missing == learning::MissingValues::fill && !table->standardize.value_or(false)) {
      refuse(reader_, "/task/data/missing",
             R"("fill" puts exact means into the model, which epsilon does not cover; write "standardize": true if )"
             R"(means may be known, or "missing": "drop_row")");
    }
    if (!is_public) check_categories(*table, task->placement.make()->column());
  }

  void check_categories(const learning::CsvSource::Options& table, const std::string& placement_column) {
    std::set<std::string> settled{table.ignore.begin(), table.ignore.end()};
    settled.insert({table.label, placement_column, table.group_column.value_or(""), table.split_column.value_or("")});
    if (table.categories)
      for (const learning::ColumnCategories& entry : *table.categories) settled.insert(entry.column);
    std::string entries;
    for (const std::string& column : table.text_columns) {
      if (!settled.insert(column).second) continue;
      if (!entries.empty()) entries += ", ";
      entries += fmt::format(R"({{"column": {}, "texts": [...]}})", config::to_json(column));
    }
    if (entries.empty()) return;
    refuse(reader_, "/task/data/text_columns",
           fmt::format("with /privacy, the texts of the rows must not get into the model, because epsilon does not "
                       R"(cover them; list the texts that may be known, as "categories": [{}])",
                       entries));
  }

  void check_other_task() {
    if (!task_->supports_secure_aggregation()) {
      refuse(reader_, "/task",
             fmt::format("\"{}\" has no records that miners hold; expected \"learning\", or \"synthetic\" to "
                         "measure what secure aggregation costs",
                         config_.task.name()));
      return;
    }
    if (!privacy_.secure_aggregation)
      refuse(reader_, "/privacy",
             "has no effect, because the task \"synthetic\" has no records; add secure_aggregation");
    const auto refuse_given = [&](std::string_view key, bool is_given) {
      if (is_given)
        refuse(reader_, fmt::format("/privacy/{}", key),
               "has no effect, because the task \"synthetic\" has no records; remove it");
    };
    const privacy::PrivacyConfig defaults;
    refuse_given("unit", privacy_.unit != defaults.unit);
    refuse_given("clip", privacy_.clip.has_value());
    refuse_given("budget", privacy_.budget.has_value());
    refuse_given("noise_multiplier", privacy_.noise_multiplier.has_value());
    refuse_given("delta", privacy_.delta != defaults.delta);
    refuse_given("noise_by", privacy_.noise_by != defaults.noise_by);
  }

  void check_threshold() {
    const privacy::SecureAggregationConfig& secure = *privacy_.secure_aggregation;
    const auto clients = task_->clients();
    const std::uint64_t miners = clients ? std::min(clients->among(miners_), miners_) : miners_;
    if (secure.plan(miners)) return;
    if (miners < 3) {
      refuse(reader_, "/privacy/secure_aggregation",
             fmt::format("needs at least 3 miners in a round, and there are {}; add miners, or remove it", miners));
      return;
    }
    refuse(reader_, "/privacy/secure_aggregation",
           fmt::format("has no threshold: of {} miners in a round, {} may drop out and {} collude; expected a smaller "
                       "dropout or colluding",
                       miners, privacy::miners_in_share(secure.dropout, miners),
                       privacy::miners_in_share(secure.colluding, miners)));
  }

  const ExperimentConfig& config_;
  const privacy::PrivacyConfig& privacy_;
  std::unique_ptr<tasks::Task> task_;
  std::uint64_t miners_;
  config::Reader& reader_;
};

}  // namespace

void check_delta(const ExperimentConfig& config, std::uint64_t units, std::string_view name, config::Reader& reader) {
  // Without noise, the run promises no epsilon, so the default of delta means nothing.
  const bool has_noise = config.privacy->budget || config.privacy->noise_multiplier.value_or(0) > 0;
  if (!has_noise && config.privacy->delta == privacy::PrivacyConfig{}.delta) return;
  if (config.privacy->delta * static_cast<double>(units) < 1) return;
  const auto section = reader.enter("privacy");
  reader.error_at("delta", config::Value{},
                  fmt::format("{} would allow publishing everything about one of the {} {}; expected less than {:.3g}",
                              config.privacy->delta, units, name, 1 / static_cast<double>(units)));
}

void check_privacy(const ExperimentConfig& config, std::uint64_t miners, config::Reader& reader) {
  if (config.privacy) PrivacyCheck{config, miners, reader}.check();
}

}  // namespace stakemine::experiment
