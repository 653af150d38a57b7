// SPDX-License-Identifier: Apache-2.0
/// The words of `stakemine incentives` that its terminal, its page and its files share.
#pragma once

#include "stakemine/game/report.hpp"

#include <string>
#include <vector>

namespace stakemine::report {

/// A share in percent, without the sign for it: 24 or -0.3.
[[nodiscard]] std::string gain_percent_text(double share);
/// "not profitable"
[[nodiscard]] std::string gain_verdict_text(statistics::Verdict verdict);
/// Names the amount by which the gain of a row is divided, such as "honest pay".
[[nodiscard]] std::string gain_basis_text(const game::GainRow& row);
/// The profitable row with the largest gain; null if there is none.
[[nodiscard]] const game::GainRow* most_profitable(const game::Report& report);

/// A sentence that says where pay does not depend on work; empty if it does, or if no free rider was tried.
[[nodiscard]] std::string describe_pay_without_work(const game::Report& report);
/// A sentence that says that work has no cost; empty if it has one.
[[nodiscard]] std::string describe_free_work(const game::Report& report);
/// One phrase for each reason why something was not tried.
[[nodiscard]] std::vector<std::string> describe_untried(const game::Report& report);
/// The coalitions that gain, without those that would only repeat an earlier one.
[[nodiscard]] std::vector<const game::CoalitionReport*> gaining_coalitions(const game::Report& report);
/// The coalition that gains with the least stake; null if none gains.
[[nodiscard]] const game::CoalitionReport* smallest_coalition(const std::vector<game::CoalitionReport>& coalitions);
/// "all validators play honest, except that members 9 and 10 play lazy", without the first words.
[[nodiscard]] std::string describe_group(const game::State& state, const std::string& group);
/// The profitable deviations against which a repair was not searched.
[[nodiscard]] std::vector<game::DeviationName> not_stopped_by(const game::RepairReport& repair,
                                                              const game::Report& report);
/// "split (miners) and copy (validators)"
[[nodiscard]] std::string deviation_names(const std::vector<game::DeviationName>& names);
/// Whether a rule is described by itself, and not among those that are not enough.
[[nodiscard]] bool has_own_line(const game::RepairReport& repair);
/// Whether honest members lose money with a repair, but not without it.
[[nodiscard]] bool causes_losses(const game::RepairReport& repair);
/// Sentences that say which deviations a repair does not stop, whether it causes losses, and what is known about
/// coalitions after it.
[[nodiscard]] std::string describe_limits(const game::RepairReport& repair, const game::Report& report);
/// Names the rules that are not enough by themselves; empty if there are none.
[[nodiscard]] std::string describe_failed_rules(const game::Report& report);

}  // namespace stakemine::report
