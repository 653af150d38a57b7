// SPDX-License-Identifier: Apache-2.0
/// Compares designs by short runs, which is all that the climb and the choice of finalists need. Designs simulates
/// these runs, and a test may take them from a table.
#pragma once

#include "study/judge/budget.hpp"
#include "study/judge/score.hpp"
#include "study/scale/changes/setting_menu.hpp"

#include <cmath>
#include <vector>

namespace stakemine::study {

/// Holds a design with its runs under the seeds of the search. score.hpp defines the two times.
struct Screened {
  ScaleDesign design{};
  std::vector<Probe> runs{};              ///< of its miniature; none if it is illegal or untried
  double effective_time = INFINITY;       ///< for a unit of useful work
  double penalised_time = INFINITY;       ///< the same, multiplied by the gain that its changes and nodes must bring
  DesignRole role = DesignRole::setting;  ///< as Screening::role_of()

  /// False if it has no runs, or if they do no useful work.
  [[nodiscard]] bool is_usable() const { return std::isfinite(effective_time); }
  [[nodiscard]] double required_gain() const { return penalised_time / effective_time; }
};

struct ScreenedNeighbour {
  Neighbour neighbour;
  Screened result;
};

/// Selects the roles from `first` to `last`.
struct RoleRange {
  DesignRole first;
  DesignRole last;

  [[nodiscard]] bool contains(DesignRole role) const { return first <= role && role <= last; }
};

class Screening {
 public:
  /// \param largest the largest size that has a result.
  Screening(const ScaleStudy& study, std::uint64_t largest, const Budget& budget)
      : study_(study), scorer_(study), largest_(largest), budget_(budget) {}
  Screening(const Screening&) = delete;
  Screening& operator=(const Screening&) = delete;
  virtual ~Screening() = default;

  /// Returns null for a size that cannot be run.
  [[nodiscard]] virtual SettingMenu* menu(std::uint64_t nodes) = 0;
  /// Requires a size that can be run.
  [[nodiscard]] const AppliedDesign& applied(const ScaleDesign& design);

  /// \param start the design against which its changes are counted. By default, that is the config as written.
  [[nodiscard]] Screened screen(const ScaleDesign& design, const ScaleDesign& start = {});
  /// Screens the neighbours that have these roles, and returns those with a result, the best first. It skips a ring
  /// whose latencies alone keep it from gaining `min_gain`. It tries no further ones once the account is spent.
  [[nodiscard]] std::vector<ScreenedNeighbour> screen_neighbours(const Screened& from, const ScaleDesign& start,
                                                                 RoleRange roles, Account& account,
                                                                 double min_gain = kGainPerChange);
  /// Returns the role of a design's values, but at least a trade-off if it drops_results().
  [[nodiscard]] DesignRole role_of(const ScaleDesign& design, std::span<const Probe> runs);
  /// Whether the user hands out single shards, and these runs deliver fewer result bytes for each useful one.
  [[nodiscard]] bool drops_results(std::uint64_t nodes, std::span<const Probe> runs);
  /// Returns the effective time that a size would have at an efficiency of 100 %; 0 if it is unknown. No setting can
  /// beat it.
  [[nodiscard]] double min_effective_time(std::uint64_t nodes);

  /// Tests all vetoes of Evaluator::is_vetoed().
  [[nodiscard]] virtual bool is_vetoed(const ScaleDesign& design) = 0;
  /// Tests only the veto of Evaluator::depends_on_order().
  [[nodiscard]] virtual bool depends_on_order(const ScaleDesign& design) = 0;

  [[nodiscard]] const ScaleStudy& study() const { return study_; }
  [[nodiscard]] const Scorer& scorer() const { return scorer_; }
  [[nodiscard]] std::uint64_t largest() const { return largest_; }
  [[nodiscard]] const Budget& budget() const { return budget_; }

  void note_unfinished_climb() { has_unfinished_climb_ = true; }
  /// Whether the budget has ended a climb of the main line.
  [[nodiscard]] bool has_unfinished_climb() const { return has_unfinished_climb_; }

 protected:
  /// Gives a design its runs, and the two times that follow from them.
  [[nodiscard]] Screened with_times(const ScaleDesign& design, std::vector<Probe> runs, const ScaleDesign& start);

 private:
  /// Returns no runs if the design is illegal or untried, or if a run fails.
  [[nodiscard]] virtual std::vector<Probe> short_runs(const ScaleDesign& design) = 0;
  /// May leave out neighbours that a cheaper test has shown to gain nothing.
  [[nodiscard]] virtual std::vector<Neighbour> worth_screening(const Screened& from, const ScaleDesign& start,
                                                               std::vector<Neighbour> neighbours, Account& account) = 0;
  [[nodiscard]] std::vector<Neighbour> neighbours_that_may_gain(const Screened& from, RoleRange roles, double min_gain);

  const ScaleStudy& study_;
  Scorer scorer_;
  std::uint64_t largest_;
  Budget budget_;
  bool has_unfinished_climb_ = false;
};

}  // namespace stakemine::study
