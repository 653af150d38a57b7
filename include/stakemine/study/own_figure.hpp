// SPDX-License-Identifier: Apache-2.0
/// A figure of your own, which a study computes for each run and shows like a built-in one.
///
/// To use a figure in only one study, put it into the member `figures` of SweepOptions, ScaleOptions, SizingOptions or
/// PlanQuestion. If a figure throws an exception, its run counts as failed.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::study {

/// A named function of a run's result. It returns nothing if the run has no such figure. Several threads may call it at
/// once. The result has all rounds. A study reports the mean over the seeds.
class OwnFigure {
 public:
  using OfResult = std::function<std::optional<double>(const experiment::RunResult&)>;
  using OfResultAndConfig =
      std::function<std::optional<double>(const experiment::RunResult&, const experiment::ExperimentConfig&)>;

  /// \param name of its column: letters, digits and `_`. No built-in figure may have it.
  OwnFigure(std::string name, OfResultAndConfig compute) : name_(std::move(name)), compute_(std::move(compute)) {}
  OwnFigure(std::string name, OfResult compute)
      : OwnFigure(std::move(name), OfResultAndConfig{[own = std::move(compute)](const auto& result, const auto&) {
                    return own(result);
                  }}) {}

  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::optional<double> value(const experiment::RunResult& result,
                                            const experiment::ExperimentConfig& config) const {
    return compute_(result, config);
  }

 private:
  std::string name_;
  OfResultAndConfig compute_;
};

}  // namespace stakemine::study

namespace stakemine {
namespace detail {

[[nodiscard]] inline std::vector<study::OwnFigure>& added_figures() {
  static std::vector<study::OwnFigure> figures;
  return figures;
}

}  // namespace detail

/// Lets every sweep, scaling study and plan of your program name this figure, also on the command line. Call it before
/// a study begins, and before other threads use the library.
inline void add_figure(study::OwnFigure figure) {
  detail::added_figures().push_back(std::move(figure));
}

}  // namespace stakemine
