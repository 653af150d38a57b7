// SPDX-License-Identifier: Apache-2.0
/// Says what each figure of a run means. Studies and reports read this table, and never guess from a name.
#pragma once

#include "experiment/figures/figure_units.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

using report::Better;
using report::FigureUnit;

/// Says how the seeds of a figure combine, and whether it has a steady state, which longer runs can test.
enum class FigureKind : std::uint8_t {
  plain,   ///< a mean over the seeds, without a steady state: a total, a setting, or the quality of a model
  steady,  ///< a mean over the seeds, of a share or of a mean of rounds
  rate,    ///< steady; total work over total time, so each seed is weighted by its simulated time
  loss,    ///< steady; a share that most runs underestimate, so its interval reaches further upwards
};

/// Says what lost work does to a figure. A figure is flattered if a network can improve it by doing less.
enum class LostWork : std::uint8_t {
  no_gain,         ///< it is not flattered, but it does not reveal the loss either
  flatters_run,    ///< a total, so the useful work of whole runs must be compared
  flatters_round,  ///< the same for the useful work of a round
  flatters_share,  ///< the same for the useful share of the assigned work
  harms,           ///< a quality of the result
  until_target,    ///< a total until a quality is reached, so it includes the effect of the loss
  counted,         ///< the useful work itself
  unknown,         ///< a figure of the user's, which may be flattered
};

struct FigureTraits {
  FigureUnit unit = FigureUnit::signed_number;
  Better better = Better::neither;
  FigureKind kind = FigureKind::plain;
  LostWork lost_work = LostWork::unknown;

  [[nodiscard]] bool has_steady_state() const { return kind != FigureKind::plain; }
  [[nodiscard]] bool is_flattered() const {
    using enum LostWork;
    return lost_work == flatters_run || lost_work == flatters_round || lost_work == flatters_share;
  }
};

/// The texts are those of report::ResultFigure.
struct DescribedFigure {
  std::string path, label, meaning;
  FigureTraits traits;
};

/// All figures: first those of summary.json, then those of the CSV files.
[[nodiscard]] const std::vector<DescribedFigure>& described_figures();
/// Returns null for a figure that the table lacks. \param path such as "/regions/asia/miners" or "rounds.csv/bytes".
[[nodiscard]] const DescribedFigure* find_description(std::string_view path);
/// A figure that the table lacks is a user's own, and gets the defaults of FigureTraits.
[[nodiscard]] FigureTraits traits_of(std::string_view path);
/// Replaces the indices and the names of elements in a path by `*`, and removes a slash at its beginning.
[[nodiscard]] std::string pattern_of_figure(std::string_view path);
/// The name of the file that has the figure.
[[nodiscard]] std::string_view file_of_figure(std::string_view path);

/// Begins the path of a column of rounds.csv that summary.json combines over all rounds.
inline constexpr std::string_view kCombinedColumns = "metrics/";

}  // namespace stakemine::experiment
