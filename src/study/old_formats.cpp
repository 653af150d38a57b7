// SPDX-License-Identifier: Apache-2.0
#include "study/old_formats.hpp"

#include "stakemine/study/limit_search.hpp"

#include "study/scale/probes.hpp"

#include <algorithm>

namespace stakemine::study {

bool has_head_checksum(std::uint64_t format) {
  return format != 1;
}

// Kinds are stored since 0.10.0. These are the ones on which an answer or its layout depends.
std::string kind_of_old_note(std::string_view topic, std::string_view text) {
  if (topic == "defaults") return "defaults";
  if (topic == "no effect") return "no_effect";
  if (topic == "step time") return "step_time";
  if (text.find("copies of training rows") != std::string_view::npos) return "copied_rows";
  if (text.starts_with("/identity/")) return "shut_out";
  if (text.starts_with("real rounds may take")) return "packet_loss";
  if (text.starts_with("with TCP, ")) return "tcp";
  return text.ends_with("set /protocol/message_time") ? "untimed_messages" : "other";
}

// The trials of 0.1.0 and 0.2.0 stored no values for the search.
bool has_limit_search(std::span<const TrialRecord> records) {
  return std::ranges::any_of(records, has_probe_values);
}

std::optional<unsigned> old_spared_faults(std::span<const experiment::KeyFigure> facts) {
  constexpr double kEscaped = 2;
  const auto found = std::ranges::find(facts, "/chance_faults", &experiment::KeyFigure::path);
  return found == facts.end() ? std::nullopt : std::optional{found->value == kEscaped ? 1U : 0U};
}

// A plan has digits since 0.9.0, whose record has only the first three values.
JudgeRules stored_rules(const PlanConfig& plan, const TrialRecord* stored) {
  if (stored == nullptr) return {.is_at_boundary = plan.digits.has_value(), .is_current = false};
  std::vector<std::optional<double>> values = stored->values;
  values.resize(5);
  const double seeds = values[2] > 0.0 ? std::min(*values[2], double{kMostPlanSeeds}) : kMostNewSeeds;
  return {.has_draws = values[0] != 0.0,
          .has_rare_faults = values[1] == 1.0,
          .has_own_rule = values[3] == 1.0,
          .tests_margin = values[4] != 0.0 && is_time_limit_field(plan.pointer),
          .most_seeds = static_cast<std::uint64_t>(seeds),
          .is_current = values[4].has_value()};
}

std::vector<std::optional<double>> values_to_store(const JudgeRules& rules) {
  return {rules.has_draws, rules.has_rare_faults, rules.most_seeds, rules.has_own_rule, rules.tests_margin};
}

// Before 0.10.0, the means of the first new seeds decided.
std::optional<JudgeRules> old_rules_of_designs(std::uint64_t format) {
  if (format >= 10) return std::nullopt;
  return JudgeRules{.most_seeds = 0, .is_at_boundary = false, .is_current = false};
}

// 0.1.0 ran only the grid.
bool is_finished_grid(const ScaleStudy& study, std::span<const TrialRecord> records) {
  const auto is_trial = [&](const TrialRecord& record) { return record.trial < study.trial_count(); };
  return !has_limit_search(records) &&
         static_cast<std::uint64_t>(std::ranges::count_if(records, is_trial)) == study.grid_trials();
}

}  // namespace stakemine::study
