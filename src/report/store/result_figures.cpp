// SPDX-License-Identifier: Apache-2.0
#include "report/store/result_figures.hpp"

#include "stakemine/core/assert.hpp"

#include "experiment/figures/figures.hpp"
#include "report/store/work_metric_path.hpp"

#include <fmt/ranges.h>

namespace stakemine::report {
namespace {

std::string_view direction_of(Better better) {
  if (better == Better::neither) return "";
  return better == Better::higher ? "higher" : "lower";
}

// Says how studies treat the figure.
std::string traits_text(const experiment::FigureTraits& traits) {
  using enum experiment::LostWork;
  std::vector<std::string_view> words;
  if (traits.has_steady_state()) words.emplace_back("steady");
  if (traits.is_flattered()) words.emplace_back("flattered");
  if (traits.lost_work == harms || traits.lost_work == until_target) words.emplace_back("quality");
  return fmt::format("{}", fmt::join(words, ", "));
}

}  // namespace

const std::vector<ResultFigure>& result_figures() {
  static const std::vector<ResultFigure> kFigures = [] {
    std::vector<ResultFigure> figures;
    for (const auto& [path, label, meaning, traits] : experiment::described_figures())
      figures.push_back({path, label, traits.unit, traits.better, meaning});
    return figures;
  }();
  return kFigures;
}

std::string pattern_of(std::string_view path) {
  return experiment::pattern_of_figure(path);
}

const ResultFigure* find_figure(std::string_view path) {
  const experiment::DescribedFigure* const found = experiment::find_description(path);
  return found == nullptr ? nullptr : result_figures().data() + (found - experiment::described_figures().data());
}

ResultFigure figure_of(std::string_view path) {
  if (const ResultFigure* const figure = find_figure(path)) {
    ResultFigure found = *figure;
    if (const std::string_view name = work_metric_in(path); !name.empty()) found.label = name;
    return found;
  }
  return {.path = std::string{path},
          .label = std::string{own_figure_in(path).empty() ? path : own_figure_in(path)},
          .unit = FigureUnit::signed_number,
          .better = Better::neither,
          .meaning = {}};
}

std::string_view name_of(FigureUnit unit) {
  switch (unit) {
    case FigureUnit::count:
      return "count";
    case FigureUnit::number:
      return "number";
    case FigureUnit::signed_number:
      return "signed number";
    case FigureUnit::score:
      return "score";
    case FigureUnit::share:
      return "share";
    case FigureUnit::percent:
      return "ratio";
    case FigureUnit::signed_percent:
      return "signed ratio";
    case FigureUnit::flag:
      return "flag";
    case FigureUnit::seconds:
      return "seconds";
    case FigureUnit::bytes:
      return "bytes";
    case FigureUnit::tokens:
      return "tokens";
    case FigureUnit::money:
      return "money";
  }
  STAKEMINE_ASSERT(false, "all values of FigureUnit are handled");
}

std::string results_reference() {
  std::string text =
      "# Results\n\n"
      "`stakemine list results` prints this page. It describes every number that a run writes.\n\n"
      "- A sweep takes each path of `summary.json` as a metric, except `wall_time_s`, and each column of `rounds.csv`. "
      "For `*`, write an index from 0, or the element's name.\n"
      "- A sweep recommends an option only if its first metric has a better direction.\n"
      "- A study takes the mean of a figure over the seeds, unless its meaning says otherwise "
      "([how seeds combine](../experiments/sweeps-and-scaling.md#how-seeds-combine)).\n"
      "- Studies test a *steady* figure in [longer runs](../internals/searches.md#longer-runs). Lost work can improve "
      "a *flattered* one, so a goal on it implies "
      "[equal useful work](../experiments/sweeps-and-scaling.md#equal-useful-work), unless it also demands a "
      "*quality*.\n"
      "- A run has only the figures that apply to it. `metrics/NAME` combines the column NAME over all rounds.\n"
      "- Shares and scores lie between 0 and 1; pages show shares and ratios in percent. Money is counted in units of "
      "1e-9 token. A flag counts as 0 or 1.\n";
  for (const std::string_view file :
       {"summary.json", "rounds.csv", "waits.csv", "miners.csv", "validators.csv", "links.csv", "baselines.csv"}) {
    const bool is_summary = file == "summary.json";
    text += fmt::format("\n## {}\n\n| name | label | unit | better | meaning |{}\n| --- | --- | --- | --- | --- |{}\n",
                        file, is_summary ? " in studies |" : "", is_summary ? " --- |" : "");
    for (const auto& [path, label, meaning, traits] : experiment::described_figures()) {
      if (experiment::file_of_figure(path) != file || path.starts_with(experiment::kCombinedColumns)) continue;
      const std::size_t name_begins = path.starts_with(file) ? file.size() + 1 : 0;
      const bool is_rate = is_summary && traits.kind == experiment::FigureKind::rate;
      text += fmt::format("| `{}` | {} | {} | {} | {}{} |{}\n", path.substr(name_begins), label, name_of(traits.unit),
                          direction_of(traits.better), meaning, is_rate ? " Seeds are weighted by time." : "",
                          is_summary ? " " + traits_text(traits) + " |" : "");
    }
  }
  return text;
}

}  // namespace stakemine::report
