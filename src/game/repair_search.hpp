// SPDX-License-Identifier: Apache-2.0
/// Finds the smallest change of one rule at which no strategy is profitable.
///
/// 1. The strictest value of a rule is tested against the strategies that are known to gain. While one still gains, a
///    built-in range grows fourfold, up to its last end (range_ends.hpp).
/// 2. Bisection finds the mildest value that stops them. A test has up to 256 pairs, or `pairs` for a rule of the
///    config.
/// 3. That value is attacked: first with 512 identities, then by the smallest miner, then by a whole new search. That
///    search also varies up to two numbers that each deviation of the config sets. A strategy that gains becomes known,
///    and the steps begin again.
/// 4. If no rule is enough within its first range, the study finds the first rule that stops each deviation, if
///    necessary with audits of 10 %. It tests these changes together, and adds one more if they are not enough.
///
/// A value with which the network stops working does not count as a mitigation. A higher emission is a mitigation only
/// if cheating stops earning extra tokens. It is not enough that the extra tokens become a smaller percentage of the
/// pay.
#pragma once

#include "game/game_study.hpp"

#include <memory>
#include <optional>
#include <set>
#include <vector>

namespace stakemine::game {

class RepairSearch {
 public:
  /// \param with changes of the config that are made before the rule changes. \param profitable the strategies that
  /// gain under the present rules, those that gain most first. \param against see RepairReport. \param tried receives
  /// all strategies that are tried.
  RepairSearch(Study& study, config::AxisConfig rule, std::vector<config::Override> with,
               std::vector<Candidate> profitable, std::vector<DeviationName> against, std::vector<GainRow>& tried);

  /// The report has no price, and the honest network with the repair is not judged. \throws Interrupted
  [[nodiscard]] RepairReport run();
  /// Returns the smallest change that stops the given strategies, without a search for others. \throws Interrupted
  [[nodiscard]] std::optional<config::Value> least_against_known();
  /// Returns the coalitions that play these strategies under the rules of a repair that run() has found. \throws
  /// Interrupted
  [[nodiscard]] std::vector<CoalitionReport> coalitions_after(const std::vector<Candidate>& strategies);
  /// The given strategies, and those that the search has added.
  [[nodiscard]] const std::vector<Candidate>& known() const { return profitable_; }

 private:
  /// A step of the bisection tests fewer strategies in fewer pairs than one that decides whether there is a repair.
  enum class Step { bisection, decision };

  void find_value();
  void bisect_against_all();
  /// Moves the end of a built-in range outwards while a known strategy gains there. Returns whether none does then.
  [[nodiscard]] bool reach_a_value_that_is_enough();
  /// Whether a known behaviour certainly gains with many identities. If so, that is the first known strategy
  /// afterwards.
  [[nodiscard]] bool many_identities_gain(const std::shared_ptr<const Setting>& setting);
  /// A rule that stops the network is no repair.
  [[nodiscard]] bool lets_the_network_run(const config::Value& value);
  /// Searches among all strategies, and makes the value the repair if none gains.
  [[nodiscard]] statistics::Verdict accept_if_enough(const config::Value& value);
  /// Whether a known strategy certainly gains for the smallest miner. If so, that is the first known one afterwards.
  [[nodiscard]] bool smallest_miner_gains(const std::shared_ptr<const Setting>& setting);
  /// Returns null if the value does not fit the rest of the config.
  [[nodiscard]] std::shared_ptr<const Setting> setting_at(const config::Value& value);
  /// Returns nothing if these rules make the strategy impossible.
  [[nodiscard]] std::optional<Deviation> under_rules(const Candidate& candidate,
                                                     const std::shared_ptr<const Setting>& setting) const;
  [[nodiscard]] std::optional<RuleCosts> costs_of(const Setting& setting, std::uint64_t seeds = kSeedsOfMeans);
  [[nodiscard]] bool is_known_to_lose(const Candidate& candidate, const Setting& setting) const;
  [[nodiscard]] statistics::Verdict judge_candidate(const Candidate& candidate,
                                                    const std::shared_ptr<const Setting>& setting, double tolerance,
                                                    Step step);
  [[nodiscard]] statistics::Verdict judge_known(const config::Value& value, Step step);
  [[nodiscard]] std::vector<Option> options_in(const Setting& setting);
  /// Returns the best strategies under these rules, those that gain most first.
  [[nodiscard]] std::vector<Candidate> search_all(const std::shared_ptr<const Setting>& setting);

  Study& study_;
  config::AxisConfig rule_;
  std::vector<Candidate> profitable_;
  std::vector<Candidate> behaviors_;  ///< at most one for each group of miners; see many_identities_gain()
  std::vector<GainRow>& tried_;
  RepairReport report_;
  /// Even the strictest value had no verdict after a few pairs, as with a large slash that is seldom taken.
  bool needs_many_pairs_ = false;
  std::set<std::uint64_t> tried_with_identities_;  ///< ids of settings
};

}  // namespace stakemine::game
