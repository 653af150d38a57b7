// SPDX-License-Identifier: Apache-2.0
/// Turns the designs of all sizes into changes, and scores them in short runs. Parts of a search (batch/together.hpp)
/// may share one object, because none of its answers depends on earlier calls.
#pragma once

#include "study/scale/changes/setting_menu.hpp"
#include "study/scale/evaluate/evaluator.hpp"

#include <map>
#include <optional>
#include <vector>

namespace stakemine::study {

/// Holds a design with its runs under the seeds of the search.
struct Screened {
  ScaleDesign design{};
  std::vector<Probe> runs{};  ///< of its miniature; none if it is illegal or untried
  double cost = INFINITY, score = INFINITY;
};

struct ScreenedNeighbour {
  Neighbour neighbour;
  Screened result;
};

class Designs {
 public:
  Designs(Evaluator& evaluator, LimitingFields limiting) : evaluator_(evaluator), limiting_(std::move(limiting)) {}

  /// Returns null for a size that cannot be run.
  [[nodiscard]] SettingMenu* menu(std::uint64_t nodes);
  /// Returns nothing if the design is illegal or too slow to simulate, or if a time limit cannot be fitted.
  [[nodiscard]] std::optional<Change> change_of(const ScaleDesign& design, Fidelity fidelity = Fidelity::real);
  /// Requires a size that can be run.
  [[nodiscard]] const AppliedDesign& applied(const ScaleDesign& design);

  /// \param start the design against which its changes are priced. By default, that is the config as written.
  [[nodiscard]] Screened screen(const ScaleDesign& design, const ScaleDesign& start = {});
  /// Screens the neighbours whose roles lie in this range, and returns those with a result, the best first. It skips
  /// a ring whose latencies alone keep it from gaining `least_gain`.
  [[nodiscard]] std::vector<ScreenedNeighbour> screen_neighbours(const Screened& from, const ScaleDesign& start,
                                                                 std::pair<DesignRole, DesignRole> roles,
                                                                 double least_gain = kPriceOfStep);
  /// Returns the cost that a size would have at an efficiency of 100 %; 0 if it is unknown. No setting can beat it.
  [[nodiscard]] double least_cost(std::uint64_t nodes);
  [[nodiscard]] bool is_vetoed(const ScaleDesign& design);
  /// Tests only the veto of Evaluator::depends_on_order().
  [[nodiscard]] bool depends_on_order(const ScaleDesign& design);
  /// Lets the progress know of a design that has run at its real size, unless it may still be vetoed.
  void offer(const ScaleDesign& design, std::span<const Probe> runs);

  /// Lists what could not be simulated.
  void name_untried(Decision& decision) const;

  [[nodiscard]] Evaluator& evaluator() const { return evaluator_; }

 private:
  [[nodiscard]] std::optional<double> time_to_fit_s(const ScaleDesign& design, FittedTo fitted_to, Fidelity fidelity);
  [[nodiscard]] Screened under_first_seed(const ScaleDesign& design, const ScaleDesign& start);
  [[nodiscard]] std::vector<Neighbour> worth_second_seed(const ScaleDesign& from, const ScaleDesign& start,
                                                         const std::vector<Neighbour>& neighbours);

  Evaluator& evaluator_;
  LimitingFields limiting_;
  std::map<std::uint64_t, SettingMenu> menus_;
  std::map<std::pair<std::uint64_t, std::string>, Untried> too_slow_;
};

/// Describes a change by its runs, without a confirmation.
[[nodiscard]] DecidedDesign design_of_runs(const Evaluator& evaluator, std::uint64_t nodes, const Change& change,
                                           std::span<const Probe> runs);

/// Returns the same settings at another size.
[[nodiscard]] inline ScaleDesign resized(const ScaleDesign& design, std::uint64_t nodes) {
  return {nodes, design.values};
}

}  // namespace stakemine::study
