// SPDX-License-Identifier: Apache-2.0
/// The results of `stakemine incentives`, as plain values. They depend only on the config and its seed.
#pragma once

#include "stakemine/config/document.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/incentive/game.hpp"
#include "stakemine/input/value.hpp"
#include "stakemine/statistics/paired_gain.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::game {

/// A way to take part in the network. Its parameters are fields of the member's description.
struct StrategyReport {
  std::string name = "honest";
  std::vector<std::pair<std::string, config::Value>> parameters{};  ///< pointer, value

  friend bool operator==(const StrategyReport& a, const StrategyReport& b);
  /// Returns a text such as "lazy (share 0.05)".
  [[nodiscard]] std::string text() const;
};

/// The gain of a strategy, measured over pairs of runs.
struct GainRow {
  std::string group;
  StrategyReport strategy;
  std::string member;  ///< "random", "largest", or a name such as "member 9" or "ranks 9 to 16 by stake"
  statistics::PairedGain gain;
  std::uint64_t pairs = 0;
  std::uint64_t network = 0;    ///< see PairRow
  bool is_certified = false;    ///< measured under seeds that the search has not used
  bool is_best_attack = false;  ///< stands for all behaviours that have no built-in strategy of their own
  /// The members earn almost nothing if they are honest, so the gain is a share of the mean pay in their group.
  bool is_of_mean_pay = false;
  /// For Report::deviations: how many members or strata were tried one by one, and which of them certainly gain.
  std::uint64_t members_tried = 0;
  std::vector<std::string> gaining_members{};
};

/// A strategy that does not gain in the configured rounds, but certainly gains in more.
struct LongRunGain {
  std::uint64_t rounds = 0;
  GainRow row{};
};

/// Something that a study has not tried.
struct Untried {
  std::string group;  ///< empty if it concerns all
  std::string name;   ///< of a built-in deviation, or a phrase
  std::string reason;
};

/// A group of miners whose pay does not depend on their work.
struct PayWithoutWork {
  std::string group;
  double share = 0;           ///< of its honest pay that a free rider gets
  StrategyReport strategy{};  ///< of that free rider
};

/// One pair of runs. Amounts are in units of money, and include all members that share the profit.
struct PairRow {
  std::uint64_t network = 0;  ///< 0: as configured; others have other rules, or members that all deviate
  std::uint64_t seed = 0;
  std::string group;
  StrategyReport strategy;
  std::uint64_t member = 0, members = 1;  ///< the first deviating member, and their number
  double weight = 1;                      ///< of this pair in the gain
  double stake = 0;                       ///< of the deviating members, in tokens
  double honest = 0, deviating = 0, pay = 0;
  double mean_pay = 0;  ///< of as many average members of the group; see GainRow::is_of_mean_pay
  double deviating_pay = 0;
};

/// A tested coalition.
struct CoalitionTest {
  double stake_share = 0;  ///< of the group
  std::uint64_t members = 0, pairs = 0;
  statistics::PairedGain gain;
};

/// How much stake a coalition needs for a strategy to be profitable.
struct CoalitionReport {
  std::string group;
  StrategyReport strategy;
  std::string order;                     ///< "smallest_first" or "largest_first"
  double low = 0;                        ///< share of the largest coalition that does not gain
  std::optional<double> high;            ///< share of the smallest coalition that gains; absent if none does. If any
                                         ///< single member gains: the mean share of one
  std::optional<std::uint64_t> members;  ///< number of its members
  std::vector<CoalitionTest> tests;      ///< by size, ascending
};

/// A member that has another strategy than the rest of its group.
struct MemberStrategy {
  std::string group;
  std::uint64_t member = 0;
  StrategyReport strategy;

  [[nodiscard]] bool operator==(const MemberStrategy&) const = default;
};

/// The strategy of each group, and how well the network then learns.
struct State {
  std::vector<std::pair<std::string, StrategyReport>> strategies;
  std::optional<double> test_accuracy;
  std::optional<double> score{};          ///< see Report::score
  std::vector<MemberStrategy> members{};  ///< ordered by group and member

  [[nodiscard]] bool has_same_strategies(const State& other) const {
    return strategies == other.strategies && members == other.members;
  }
};

struct DynamicsReport {
  incentive::DynamicsStatus status = incentive::DynamicsStatus::undecided;
  bool has_small_gains = false;  ///< whether some gains in the equilibrium are too small to tell
  std::string leaving_group;     ///< the group whose members all leave at the end of the path; may be empty
  std::vector<State> path;       ///< the honest network first
  /// For a mixed equilibrium: the group, its two strategies and the shares of its members that play them.
  std::string mixed_group;
  std::vector<std::pair<StrategyReport, double>> shares;
  std::optional<double> test_accuracy;  ///< at the end
  std::optional<double> score{};        ///< at the end; see Report::score
  /// Whether a whole group has moved although the gain was certain only for some ranks or strata of it.
  bool has_uncertain_moves = false;
};

/// Describes what the rules cost if everybody is honest.
struct RuleCosts {
  double extra_work = 0;  ///< of verification, divided by the assigned work
  double profit = 0;      ///< of all members, divided by their pay
  double pay = 0;         ///< of all members, in units of money
};

/// A figure of the honest network's run under the config's own seed, without and with a repair.
struct RepairPrice {
  std::string metric;  ///< a path in summary.json
  double before = 0, after = 0;
};

/// Names a row of Report::deviations.
struct DeviationName {
  std::string group, name;

  [[nodiscard]] bool operator==(const DeviationName&) const = default;
};

/// How much a rule must change for honest work to be the best strategy.
struct RepairReport {
  std::string pointer;
  config::Value present;
  config::Value low;                        ///< something is profitable here
  std::optional<config::Value> high;        ///< nothing is profitable here; absent if the whole range does not suffice
  RuleCosts costs_before{}, costs_after{};  ///< as configured, and at `high`
  std::vector<config::Override> with{};     ///< further changes that were made before this rule was searched
  /// Without `high`: a strategy that is not clearly unprofitable at the end of the range, if that is the reason.
  std::optional<StrategyReport> remaining{};
  /// The honest network's run with the value that stops all gains, if that run failed. The repair is then no advice.
  std::optional<experiment::Judgement> failed_run{};
  std::optional<RepairPrice> price{};  ///< present if the repair can be advised
  /// The largest gain that the search found at `high`; absent if no deviation is possible there.
  std::optional<GainRow> largest_gain{};
  /// The deviations against which it was searched; empty: all.
  std::vector<DeviationName> against{};
  /// Pointers of the numbers that deviations of the config set, for which other values were tried too.
  std::vector<std::string> varied{};
  /// The coalitions under the changed rules, for the behaviours that gain under the present ones. Empty if none were
  /// searched, so that the repair holds for single members only.
  std::vector<CoalitionReport> coalitions{};
  /// A strategy of which the runs cannot tell whether it gains, where no other certainly does: at `high`, or without
  /// `high` at the end of the range.
  std::optional<StrategyReport> undecided{};
  /// The honest miners whose stake is enough now, and below the new minimum, under one seed.
  std::uint64_t shut_out = 0;
  std::optional<LongRunGain> long_run{};  ///< present if `high` is enough only for the configured rounds

  /// All changes of the config that make this repair. \pre `high` is present.
  [[nodiscard]] std::vector<config::Override> changes() const;
};

enum class Honesty { best_response, exploitable, undecided };
[[nodiscard]] std::span<const std::pair<std::string_view, Honesty>> enum_names(Honesty);

struct Report {
  std::string description;
  std::uint64_t seed = 0;
  double tolerance = 0;
  bool work_is_free = false;  ///< so avoiding it saves no money
  std::optional<Honesty> honesty;
  std::vector<GainRow> deviations;  ///< for each deviation, its best strategy and the member that gains more
  std::vector<GainRow> tried;       ///< all strategies that were tried
  std::vector<PairRow> pairs;
  std::optional<double> test_accuracy;  ///< of the honest network
  std::vector<CoalitionReport> coalitions;
  std::optional<DynamicsReport> dynamics;
  std::vector<RepairReport> repairs;
  std::uint64_t runs = 0;
  std::string digest;
  bool is_complete = false;
  /// The run of the config as it is, with its own seed. Absent if the study was interrupted before its end.
  std::optional<experiment::Summary> honest_run{};
  /// The honest network's mean of the measure that experiment::judge() chooses for `honest_run`; absent without a
  /// model.
  std::optional<double> score{};
  /// Repairs that need several changes. They are searched only if no single built-in rule is enough.
  std::vector<RepairReport> combined_repairs{};
  /// False if the study was interrupted while it measured `deviations`, which then have fewer pairs than planned.
  bool are_gains_final = true;
  /// If no single rule is enough: one entry for each profitable deviation, which has no `high` if no rule stops it. If
  /// some have none, a last entry may stop all others together.
  std::vector<RepairReport> partial_repairs{};
  std::vector<Untried> not_tried{};
  std::vector<PayWithoutWork> pay_without_work{};
  std::optional<LongRunGain> long_run{};  ///< present if honest work is best only for the configured rounds
};

}  // namespace stakemine::game
