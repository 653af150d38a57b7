// SPDX-License-Identifier: Apache-2.0
#include "study/old_formats.hpp"

#include "stakemine/study/limit_search.hpp"

#include "study/runs/scale_record.hpp"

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
  if (text.starts_with("/identity/")) return "shut_out";
  if (text.starts_with("real rounds may take")) return "packet_loss";
  if (text.ends_with("set /protocol/message_time")) return "untimed_messages";
  return "other";
}

// The trials of 0.1.0 and 0.2.0 stored no values for the search.
bool has_limit_search(std::span<const TrialRecord> records) {
  return std::ranges::any_of(records, has_probe_values);
}

// Whether the records are those of a finished study of 0.1.0, which ran only the trials of the grid.
bool is_finished_grid(const ScaleStudy& study, std::span<const TrialRecord> records) {
  if (has_limit_search(records)) return false;
  const auto is_trial = [&](const TrialRecord& record) { return record.trial < study.trial_count(); };
  const auto recorded_trials = static_cast<std::uint64_t>(std::ranges::count_if(records, is_trial));
  return recorded_trials == study.grid_trials();
}

}  // namespace stakemine::study
