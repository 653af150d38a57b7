// SPDX-License-Identifier: Apache-2.0
/// Simulates and scores the designs of a scaling study. Parts of a search (batch/together.hpp) may share one object,
/// because none of its answers depends on earlier calls.
#pragma once

#include "study/judge/decision.hpp"
#include "study/judge/score.hpp"
#include "study/scale/changes/settings.hpp"
#include "study/scale/evaluate/probes.hpp"

#include <map>
#include <optional>
#include <vector>

namespace stakemine::study {

/// Holds a design with its runs under the seeds of the search.
struct Screened {
  ScaleDesign design{};
  std::vector<Probe> runs{};  ///< none if it is illegal, vetoed or untried
  double cost = INFINITY, score = INFINITY;
};

class Designs {
 public:
  /// \param largest the largest size that has a result, or that reaches the target in the config's own rounds.
  Designs(const ScaleStudy& study, Probes& probes, std::uint64_t largest);

  /// It is empty for a size that cannot be run.
  [[nodiscard]] const MoveMenu& menu(std::uint64_t nodes);
  [[nodiscard]] ScaleDesign resized(ScaleDesign design, std::uint64_t nodes);
  /// Turns the moves into numbers. Returns nothing if a move is too slow to simulate, or a time limit cannot be fitted.
  [[nodiscard]] std::optional<Change> change_of(const ScaleDesign& design);

  /// Returns a run for each seed, or none if one fails. If one run can stand for all, it is repeated.
  /// \param further changes the config after the design has been fitted to it.
  [[nodiscard]] std::vector<Probe> run(const ScaleDesign& design, SeedRange seeds, std::uint64_t rounds,
                                       const std::vector<config::Override>& further = {});
  /// Does the same, but also returns none if the results are worse than those of this size as written.
  [[nodiscard]] std::vector<Probe> run_unless_vetoed(const ScaleDesign& design, SeedRange seeds, std::uint64_t rounds);
  [[nodiscard]] Screened screen(const ScaleDesign& design);
  /// Adds each variant of a move, and returns the best result. It has no runs if the move cannot gain `least_gain`.
  [[nodiscard]] Screened try_move(const Screened& from, const Move& move, double least_gain = kMovePrice);
  /// Whether the time limits of a design lose no further work on slower hardware.
  [[nodiscard]] bool has_margin(const ScaleDesign& design);
  [[nodiscard]] bool has_random_draws(const ScaleDesign& design);

  /// Returns the rounds of a stored decision: the user's, or more to reach a target.
  [[nodiscard]] std::uint64_t whole_rounds() const { return whole_rounds_; }
  /// Returns the rounds of a race among designs with at most so many messages in a round.
  [[nodiscard]] std::uint64_t race_rounds(double messages) const;

  /// Lists what could not be simulated.
  void name_untried(Decision& decision) const;

  [[nodiscard]] const ScaleStudy& study() const { return study_; }
  [[nodiscard]] Probes& probes() const { return probes_; }
  [[nodiscard]] const Scorer& scorer() const { return scorer_; }
  [[nodiscard]] std::uint64_t largest() const { return largest_; }

 private:
  void choose_screening(const Probe& base);
  [[nodiscard]] std::vector<Probe> run_despite_early_veto(const ScaleDesign& design, SeedRange seeds);
  [[nodiscard]] bool deserves_second_seed(const ScaleDesign& from, const ScaleDesign& changed);
  [[nodiscard]] std::vector<config::Override> with_rounds(const Change& change, std::uint64_t rounds) const;
  [[nodiscard]] std::optional<Probe> run_one(const ScaleDesign& design, const Change& change,
                                             const ProbeRequest& request);
  [[nodiscard]] std::optional<double> round_without_faults(const ScaleDesign& design, const Change& change);

  const ScaleStudy& study_;
  Probes& probes_;
  Scorer scorer_;
  std::uint64_t largest_, whole_rounds_, screening_rounds_;
  bool keeps_rounds_, rounds_differ_, is_dear_ = false;
  Change tuned_;
  std::map<std::uint64_t, MoveMenu> menus_;
  std::map<ScaleDesign, Untried> too_slow_, too_large_;
};

}  // namespace stakemine::study
