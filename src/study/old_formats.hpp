// SPDX-License-Identifier: Apache-2.0
/// What the journals of earlier releases lack, as named facts.
#pragma once

#include "study/judge/judge.hpp"

#include <cstdint>
#include <span>

namespace stakemine::study {

/// Whether the first line of a journal in this format ends with a checksum.
[[nodiscard]] bool has_head_checksum(std::uint64_t format);
/// Whether the records belong to a scaling study that searches for limits.
[[nodiscard]] bool has_limit_search(std::span<const TrialRecord> records);
/// The kind of a note that was stored without one. Only here is a warning recognised by its words.
[[nodiscard]] std::string kind_of_old_note(std::string_view topic, std::string_view text);
/// RunFacts::spared_faults from the facts of 0.9.0, which did not tell the kinds of faults apart.
[[nodiscard]] std::optional<unsigned> old_spared_faults(std::span<const experiment::KeyFigure> facts);

/// A journal has only the runs that the judge of its release has asked for, so it is followed by those rules.
/// \param stored the record that a plan of one field has of them since 0.9.0; may be null.
[[nodiscard]] JudgeRules stored_rules(const PlanConfig& plan, const TrialRecord* stored);
[[nodiscard]] std::vector<std::optional<double>> values_to_store(const JudgeRules& rules);
/// The same for the plan of a sweep file whose journal has this format. Absent if today's rules apply.
[[nodiscard]] std::optional<JudgeRules> old_rules_of_designs(std::uint64_t format);

}  // namespace stakemine::study
