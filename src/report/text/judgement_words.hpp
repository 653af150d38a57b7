// SPDX-License-Identifier: Apache-2.0
/// Says the judgement of a run (experiment/judgement.hpp) in words.
#pragma once

#include "stakemine/experiment/judgement.hpp"

#include <string>
#include <string_view>

namespace stakemine::report {

/// An answer names the shards without an accepted update if their share is larger.
inline constexpr double kLostShareWorthMentioning = 0.05;

/// The label of the measure, such as "accuracy".
[[nodiscard]] std::string measure_label(const experiment::Judgement& judgement);
/// Its value with the interval, such as "96 % ± 2".
[[nodiscard]] std::string measure_text(const experiment::Judgement& judgement);
/// Its value alone, such as "96.0 %".
[[nodiscard]] std::string plain_measure_text(const experiment::Judgement& judgement);
/// A predicate for a run, such as "diverged".
[[nodiscard]] std::string_view outcome_words(experiment::Outcome outcome);
/// A sentence that says why a run is not usable; empty if it is.
[[nodiscard]] std::string problem_sentence(const experiment::Summary& summary, const experiment::Judgement& judgement);
/// Says in how many rounds the model did not change and why, as a clause; empty if it changed in all.
[[nodiscard]] std::string unchanged_rounds(const experiment::Summary& summary);
/// The cost of the attack by the measure that fits the task, as attack_cost() of wording.hpp.
[[nodiscard]] std::string fitting_attack_cost(const experiment::Summary& summary);
/// Whether the first is better than the second, by more than the test rows can explain. Both have the same measure.
[[nodiscard]] bool is_clearly_better(const experiment::Judgement& first, const experiment::Judgement& second);
/// Orders the judgements of one task: usable ones first, then those with the better value.
[[nodiscard]] bool ranks_before(const experiment::Judgement& first, const experiment::Judgement& second);
[[nodiscard]] std::string capitalised(std::string text);

}  // namespace stakemine::report
