// SPDX-License-Identifier: Apache-2.0
/// What all parts of a study share: the network, the strategies and the runs.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/game/report.hpp"

#include "core/input_notes.hpp"
#include "game/options.hpp"
#include "game/paired_runs.hpp"
#include "game/play.hpp"
#include "game/search.hpp"

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace stakemine::game {

struct Study {
  const experiment::ExperimentConfig& rules;  ///< the config, in which every group has its own strategy
  std::shared_ptr<const Setting> honest;
  std::vector<Option> options;
  PairedRuns& runs;
  const PlayOptions& play;
  experiment::Measure measure = experiment::Measure::time;  ///< by which the networks of the study are compared
  std::uint64_t next_setting = 1;
  /// The searches for repairs share their networks, by changes of the rules, and their verdicts.
  std::map<std::string, std::shared_ptr<const Setting>> repaired{};
  std::map<std::string, statistics::Verdict> verdicts{};
  RuleLimits limits{};  ///< of the built-in rules

  void begin(const std::string& part) const {
    if (play.begins) play.begins(part);
  }

  /// Tells the user what a search for mitigations had to leave out, because the config refuses it.
  void note_refusal(const std::string& what, const UserError& error) const {
    std::string_view reason = error.lines().front();
    if (reason.starts_with(rules.file + ": ")) reason.remove_prefix(rules.file.size() + 2);
    note_input(rules.file, "the search for mitigations leaves out " + what + ": " + std::string{reason});
  }

  /// Returns a network with a new id. \param paying is given if groups have moved to other strategies. Their gains are
  /// then measured against these, and are shares of the pay in that network.
  [[nodiscard]] std::shared_ptr<const Setting> make_setting(experiment::ExperimentConfig config,
                                                            std::shared_ptr<const Setting> paying = nullptr) {
    if (paying == nullptr) return Setting::of_rules(next_setting++, std::move(config));
    return std::make_shared<const Setting>(Setting{next_setting++, std::move(config), std::move(paying)});
  }
};

/// Tests of coalitions, mixtures and rules: they share this number of comparisons.
inline constexpr std::uint64_t kTestComparisons = 48;

/// Shares and accuracies are means over so many seeds.
inline constexpr std::uint64_t kSeedsOfMeans = 8;

/// Returns what the config keeps the study from trying.
[[nodiscard]] std::vector<Untried> untried_of(const Study& study);

/// Finds out how much stake a strategy needs to be profitable in its network, if the smallest members join first and if
/// the largest do. \param best has the gain of a single member. \param found gets each of the two.
void find_coalitions(Study& study, const Candidate& best, const std::function<void(CoalitionReport)>& found);

/// Lets groups move to their best responses until nobody gains. \param best the best strategies in the honest network.
[[nodiscard]] DynamicsReport follow_best_responses(Study& study, const std::vector<Candidate>& best,
                                                   std::vector<GainRow>& tried);

/// Finds the smallest change of each rule at which nothing is profitable, and adds it to the report. If no rule
/// is enough, it searches for a repair of each deviation, and then for all together. \param best the
/// best strategies under the present rules. \param found is called after each repair.
void find_repairs(Study& study, const std::vector<Candidate>& best, Report& report, const std::function<void()>& found);

/// Runs a network as `stakemine run` does, under its own seed. \throws Interrupted, UserError, RunError
[[nodiscard]] experiment::Summary run_as_configured(const experiment::ExperimentConfig& config,
                                                    const PlayOptions& options);

}  // namespace stakemine::game
