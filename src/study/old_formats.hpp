// SPDX-License-Identifier: Apache-2.0
/// Lets today's code read the journals of earlier releases, by supplying what they lack.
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

struct StoredRules : JudgeRules {
  bool has_old_judge = false;  ///< the journal is from before 0.10.0, and needs decide_as_old_judge()
};
/// As Judge::decide(), but it asks only for the runs that the releases before 0.10.0 have made.
[[nodiscard]] bool decide_as_old_judge(Judge& judge, CandidateSource& source, SeedRange seeds);
/// Returns the rules of the release that wrote a plan's journal, which has only the runs that its judge asked for.
/// \param stored the record that a plan of one field has of these rules since 0.9.0; may be null.
[[nodiscard]] StoredRules stored_rules(const PlanConfig& plan, const TrialRecord* stored);
/// Returns the values of that record.
[[nodiscard]] std::vector<std::optional<double>> values_to_store(const JudgeRules& rules);
/// As stored_rules(), for the plan of a sweep file whose journal has this format. Absent if today's rules apply.
[[nodiscard]] std::optional<JudgeRules> old_rules_of_designs(std::uint64_t format);

/// Whether a journal with this identity is from before 0.12.0. Its search was then guided by traits_by_name().
[[nodiscard]] bool predates_table_of_figures(const std::vector<NamedHash>& identity);
/// Returns the traits that the releases before 0.12.0 derived from the name of a figure.
[[nodiscard]] experiment::FigureTraits traits_by_name(std::string_view path);

}  // namespace stakemine::study
