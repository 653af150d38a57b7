// SPDX-License-Identifier: Apache-2.0
/// Says the judgement of a run (experiment/judgement.hpp) in words.
#pragma once

#include "stakemine/experiment/judgement.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// Whether a loss of this share of the shards must stand beside a time (experiment::judge_loss()).
[[nodiscard]] bool is_loss_shown(double lost_share);
/// Such as "9.7 %". A share near the tolerated one has the digits that tell them apart.
[[nodiscard]] std::string format_loss(double lost_share);
/// Such as "9.7 % of the shards lost"; empty if the loss is negligible.
[[nodiscard]] std::string loss_words(double lost_share);
/// Names the lost share of the work instead, if that is larger.
[[nodiscard]] std::string loss_words(double lost_share, double lost_work_share);

/// Appends the currency to the text of a figure, if that is a cost.
[[nodiscard]] std::string with_currency(std::string text, std::string_view path, std::string_view currency);

/// The label of the measure, such as "accuracy".
[[nodiscard]] std::string measure_label(const experiment::Judgement& judgement);
/// A predicate for a run, such as "diverged".
[[nodiscard]] std::string_view outcome_words(experiment::Outcome outcome);
/// The predicate of its outcome. It does not say "learned nothing" if the run lacks test rows.
[[nodiscard]] std::string_view outcome_words(const experiment::Judgement& judgement);
/// A sentence that says why a run is not usable; empty if it is.
[[nodiscard]] std::string problem_sentence(const experiment::Summary& summary, const experiment::Judgement& judgement);
/// Whether the first is better than the second, by more than the test rows can explain. Both have the same measure.
[[nodiscard]] bool is_clearly_better(const experiment::Judgement& first, const experiment::Judgement& second);
/// Orders the judgements of one task: usable ones first, then those with the better value.
[[nodiscard]] bool ranks_before(const experiment::Judgement& first, const experiment::Judgement& second);

/// Whether the runs are compared by the success of their attack, since poisoned data can leave the accuracy as it is.
/// They are if one resists clearly better than another, and has no clearly worse model than any. The next two functions
/// then take the place of is_clearly_better() and ranks_before().
[[nodiscard]] bool success_decides(const std::vector<experiment::Judgement>& runs);
[[nodiscard]] bool resists_clearly_better(const experiment::Judgement& first, const experiment::Judgement& second);
[[nodiscard]] bool resists_before(const experiment::Judgement& first, const experiment::Judgement& second);

[[nodiscard]] std::string capitalised(std::string text);

}  // namespace stakemine::report
