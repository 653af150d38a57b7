// SPDX-License-Identifier: Apache-2.0
/// Who gains from joining the network. text/joining_words.hpp has the words.
#include "stakemine/report/wording.hpp"

#include "report/answer/run_topics.hpp"
#include "report/text/joining_words.hpp"

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// The results alone and together of a miner, or of all rows, in the two orders in which the words have them.
void add_joining_figures(const JudgedRun& run, const std::string& path, const experiment::JoiningFigures& figures,
                         std::vector<Clause>& shown) {
  const std::string& measure = run.summary.joining->measure;
  const auto figure = [&](const char* key, std::optional<double> value) {
    return run.at(fmt::format("compare/{}/{}", path, key), joining_figure(measure, value)).of(figures.name);
  };
  const Clause alone = figure("alone", figures.alone), together = figure("together", figures.together);
  shown.push_back(say(" {} to {}, gain", alone, together));
  shown.push_back(say("{}: {}, {}, {}", figures.name, alone, together, figure("pooled", figures.pooled)));
}

}  // namespace

void find_joining(const JudgedRun& run, Findings& findings) {
  using enum FindingRank;
  const auto& joining = run.summary.joining;
  if (joining) {
    std::vector<Clause> shown{say("{} of {}", run.at("compare/better"), run.at("compare/compared"))};
    add_joining_figures(run, "all", joining->all, shown);
    for (std::size_t index = 0; index < joining->miners.size(); ++index)
      add_joining_figures(run, fmt::format("miners/{}", index), joining->miners[index], shown);
    for (std::string& text : joining_sentences(*joining))
      findings.add("joining", answer, citing(std::move(text), shown));
    for (std::string& text : joining_lines(*joining)) findings.add("joining", line, citing(std::move(text), shown));
    // Beside an AUC, the line "predictions" names the positive class already.
    if (const auto& scores = run.summary.scores; scores && joining->all.events && joining->measure != "auc")
      findings.add("joining", line, fmt::format("events are the test rows with \"{}\"", scores->positive));
  }
  if (joining || !run.summary.holders.empty()) findings.add("by miner", detail, "see miners.csv and the page");
}

}  // namespace stakemine::report
