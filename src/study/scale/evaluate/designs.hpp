// SPDX-License-Identifier: Apache-2.0
/// Turns the designs of all sizes into changes, and simulates their short runs. Parts of a search (batch/together.hpp)
/// may share one object, because none of its answers depends on earlier calls.
///
/// A *design* is a size with values of the settings, and a *change* lists the fields that it sets in the config. A
/// *fitted* time limit is given as a multiple of a measured time. A *miniature* is a shrunken copy of a large network.
#pragma once

#include "study/scale/evaluate/evaluator.hpp"
#include "study/scale/evaluate/screening.hpp"

#include <map>
#include <optional>
#include <vector>

namespace stakemine::study {

class Designs final : public Screening {
 public:
  Designs(Evaluator& evaluator, LimitingFields limiting)
      : Screening(evaluator.study(), evaluator.largest(), evaluator.budget()),
        evaluator_(evaluator),
        limiting_(std::move(limiting)) {}

  [[nodiscard]] SettingMenu* menu(std::uint64_t nodes) override;
  [[nodiscard]] bool is_vetoed(const ScaleDesign& design) override;
  [[nodiscard]] bool depends_on_order(const ScaleDesign& design) override;

  /// Returns nothing if the design is illegal or too slow to simulate, or if a time limit cannot be fitted.
  [[nodiscard]] std::optional<Change> change_of(const ScaleDesign& design, Fidelity fidelity = Fidelity::real);
  /// Offers a design that has run at its real size to the progress, which shows the best one so far. It leaves out a
  /// design that changes more than settings, or that may still be vetoed.
  void offer(const ScaleDesign& design, std::span<const Probe> runs);
  /// Lists what could not be simulated.
  void name_untried(Decision& decision) const;

  [[nodiscard]] Evaluator& evaluator() const { return evaluator_; }

 private:
  [[nodiscard]] std::vector<Probe> short_runs(const ScaleDesign& design) override;
  [[nodiscard]] std::vector<Neighbour> worth_screening(const Screened& from, const ScaleDesign& start,
                                                       std::vector<Neighbour> neighbours, Account& account) override;

  void note_too_slow(const ScaleDesign& design);
  [[nodiscard]] std::optional<double> time_to_fit_s(const ScaleDesign& design, FittedTo fitted_to, Fidelity fidelity);
  /// Screens a design under one seed only. The result has no runs if the design cannot be run.
  [[nodiscard]] Screened under_first_seed(const ScaleDesign& design, const ScaleDesign& start);

  Evaluator& evaluator_;
  LimitingFields limiting_;
  std::map<std::uint64_t, SettingMenu> menus_;
  std::map<std::pair<std::uint64_t, std::string>, Untried> too_slow_;  // by size and text of the change
};

/// Describes a change by its runs, without a confirmation.
[[nodiscard]] DecidedDesign design_of_runs(const Evaluator& evaluator, std::uint64_t nodes, const Change& change,
                                           std::span<const Probe> runs);

}  // namespace stakemine::study
