// SPDX-License-Identifier: Apache-2.0
// The text of a warning is examined for only three purposes: to classify the warnings of old journals, to find the
// origin of a warning about the input, and to avoid printing a warning twice. Warnings leave advice to simulations,
// because a setting that helps one network can make another four times as slow.
#include "experiment/summary/warning_kinds.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/experiment/result.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

// Stored files have these names and topics, so they stay.
constexpr WarningKind kWarningKinds[] = {
    // Notes that are no warnings.
    {"default_of_defence", "deciding defaults", NoteUse::listed},
    {"default_of_time", "deciding defaults", NoteUse::listed},
    {"defaults", "defaults", NoteUse::standing},
    {"fixed_defaults", "fixed defaults", NoteUse::listed},
    {"no_effect", "no effect", NoteUse::row},
    {"speeds", "speeds", NoteUse::one_row},
    {"step_time", "step time", NoteUse::row},
    // The inputs.
    {"absent_raters"},
    {"broken_rings"},
    {"constant_jitter"},
    {"epsilon_incomplete"},
    {"excess_emission"},
    {"few_clients"},
    {"input"},
    {"other"},
    {"relayed_updates"},
    {"shared_start"},
    {"single_validator"},
    {"small_buffer"},
    {"small_sample"},
    {"sorted_stakes"},
    {"stake_counted_twice"},
    {"unpaid_rounds"},
    {"unpriced_group"},
    {"unused_setting"},
    // A run.
    {"all_in_jail"},
    {"all_overdue", "warning", NoteUse::warning, Remedies::by_scale},
    {"cancelled_attack"},
    {"clipped_class_weights"},
    {"coarse_shards", "warning", NoteUse::one_warning, Remedies::by_scale},
    {"control_variates"},
    {"exceeded_cap", "warning", NoteUse::one_warning},
    {"few_miners_in_buffer"},
    {"hub_link_left_out"},
    {"idle_partition"},
    {"ignored_stakes"},
    {"last_round_unscored"},
    {"late_in_tree", "warning", NoteUse::one_warning, Remedies::by_scale},
    {"late_ratings"},
    {"late_sums", "warning", NoteUse::warning, Remedies::by_scale},
    {"lone_quorum"},
    {"long_shard", "warning", NoteUse::one_warning, Remedies::by_scale},
    {"lost_sums", "warning", NoteUse::warning, Remedies::by_scale},
    {"miners_in_step", "warning", NoteUse::one_warning},
    {"missing_comparison"},
    {"missing_copies"},
    {"missing_noise"},
    {"oversized_work", "warning", NoteUse::warning, Remedies::by_scale},
    {"own_code"},
    {"packet_loss", "warning", NoteUse::one_warning},
    {"paid_silence"},
    {"raised_quorum"},
    {"rejected_without_retry"},
    {"results_fill_link", "warning", NoteUse::one_warning, Remedies::by_scale},
    {"rounded_quorum"},
    {"rounding", "warning", NoteUse::one_warning, Remedies::by_scale},
    {"shared_cores"},
    {"shifted_weights", "warning", NoteUse::one_warning},
    {"short_deadline", "warning", NoteUse::one_warning, Remedies::by_scale},
    {"short_window", "warning", NoteUse::one_warning},
    {"shut_out", "warning", NoteUse::one_warning},
    {"slow_checker", "warning", NoteUse::one_warning},
    {"slow_chunk", "warning", NoteUse::warning, Remedies::by_scale},
    {"slow_sum", "warning", NoteUse::warning, Remedies::by_scale},
    {"slow_validators"},
    {"small_weight"},
    {"spoiled_buckets"},
    {"tied_permit"},
    {"time_overflow"},
    {"trivial_target"},
    {"unclipped_attackers"},
    {"uneven_aggregators", "warning", NoteUse::warning, Remedies::by_scale},
    {"unfinished_miners"},
    {"untimed_messages"},
    {"unused_budget"},
    {"unusual_outages"},
    // A run's summary.
    {"attacker_majority", "attack"},
    {"diverged_alone", "joining"},
    {"empty_result", "own work"},
    {"forged_commit", "commits"},
    {"forging_leader", "leaders"},
    {"idle_miners", "pay", NoteUse::one_warning},
    {"infinite_updates", "outcome"},
    {"miscalibrated", "risks"},
    {"missing_shards", "own work"},
    {"no_commit", "commits"},
    {"no_privacy", "privacy"},
    {"no_update", "no update"},
    {"one_test_class", "outcome"},
    {"paid_without_commit", "pay"},
    {"rare_class", "classes", NoteUse::one_warning},
    {"small_clip", "privacy"},
    {"threshold", "threshold"},
    {"unchecked_updates", "verification"},
    {"unknown_privacy_cost", "privacy"},
    {"unpaid_miners", "pay", NoteUse::one_warning},
    {"unprofiled_work", "own work"},
    {"unsafe_votes", "commits"},
    {"untested_attack", "attack"},
    {"unusable_run", "outcome"},
    {"wrong_rejections", "verification"},
    // A study.
    {"caveat", "caveat"},
    {"chosen_adversity", "caveat"},
    {"early_end", "outcome"},
    {"failed_run", "failures"},
    {"few_shards", "efficiency"},
    {"missed_fault", "missed fault"},
    {"missing_metric", "metric"},
    {"mixed_elements"},
    {"noise", "noise"},
    {"not_monotonic", "plan"},
    {"unfinished_study", "outcome"},
    {"warm_up", "start"},
    // A stress test.
    {"busy_machine", "cpu"},
    {"dropped_messages", "mailboxes"},
    {"exceeded_bound", "mailboxes"},
    {"left_out", "left out"},
    {"load_fell_behind", "offered"},
    {"misleading_limit", "limits"},
    {"rounded_results", "rounding"},
    {"unchecked", "unchecked"},
};

}  // namespace

const WarningKind& warning_kind(std::string_view name) {
  const auto* const found = std::ranges::find(kWarningKinds, name, &WarningKind::name);
  return found == std::end(kWarningKinds) ? warning_kind("other") : *found;
}

RunNote note_of_kind(std::string_view kind, std::string text) {
  const WarningKind& row = warning_kind(kind);
  STAKEMINE_ASSERT(row.name == kind, "the table has every kind of warning");
  return {std::string{row.topic}, std::move(text), std::string{kind}};
}

void add_warning(Warnings& warnings, std::string_view kind, std::string text) {
  if (!text.empty()) warnings.push_back(note_of_kind(kind, std::move(text)));
}

void add_warning(Summary& summary, std::string_view kind, std::string text) {
  if (text.empty()) return;
  RunNote note = note_of_kind(kind, std::move(text));
  summary.warnings.push_back(std::move(note.text));
  summary.warning_kinds.push_back(std::move(note.kind));
}

void prepend_warnings(Summary& summary, const Warnings& warnings) {
  for (std::ptrdiff_t position = 0; const RunNote& note : warnings) {
    summary.warnings.insert(summary.warnings.begin() + position, note.text);
    summary.warning_kinds.insert(summary.warning_kinds.begin() + position++, note.kind);
  }
}

Warnings warnings_of(const std::vector<std::string>& texts, const std::vector<std::string>& kinds) {
  Warnings warnings;
  for (std::size_t index = 0; index < texts.size(); ++index)
    add_warning(warnings, warning_kind(index < kinds.size() ? kinds[index] : "").name, texts[index]);
  return warnings;
}

}  // namespace stakemine::experiment
