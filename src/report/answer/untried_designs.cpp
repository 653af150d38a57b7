// SPDX-License-Identifier: Apache-2.0
#include "report/answer/untried_designs.hpp"

#include "report/store/advice.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Names the first few, the largest size first.
std::string untried_words(std::vector<study::Untried> all, Naming naming) {
  constexpr std::size_t kMaxNamed = 3;
  std::vector<std::string> names;
  std::ranges::reverse(all);
  for (const study::Untried& untried : all) {
    const std::string name =
        (untried.set.empty() ? "" : name_of_change(untried.set, naming) + " at ") + plural(untried.nodes, "node");
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  if (names.size() > kMaxNamed) {
    names[kMaxNamed] = plural(names.size() - kMaxNamed, "other design");
    names.resize(kMaxNamed + 1);
  }
  return listed_words(names);
}

// Rounds up to one digit, as in "3e7".
std::string budget_word(double messages) {
  const double power = std::floor(std::log10(messages));
  return fmt::format("{}e{}", std::ceil(messages / std::pow(10, power)), power);
}

Clause words_of_budget(const study::Decision& decision) {
  constexpr double kNotablyOver = 1.5;
  Clause cut = decision.has_unfinished_climb
                   ? "it has ended the search for settings, so a larger `--budget` may find a better design"
                   : "";
  if (decision.spent_share <= kNotablyOver) return cut;
  const Clause over = fmt::format("the search needed {:.1f} times its `--budget`, to give each finalist a whole run",
                                  decision.spent_share);
  return join_clauses({cut, over}, "; ");
}

Clause words_of_failures(const std::vector<study::FailedRun>& runs) {
  const study::FailedRun& first = runs.front();
  const std::string settings = first.set.empty() ? "as written" : "with `" + set_arguments(first.set) + "`";
  return say("{} of the search failed, so a better design may be missing. At {} {}, under seed {}: {}",
             plural(runs.size(), "run"), plural(first.nodes, "node"), settings, std::to_string(first.seed),
             first.failure);
}

}  // namespace

void add_untried(const study::Decision& decision, Naming naming, Findings& findings) {
  if (!decision.too_slow.empty())
    findings.add(
        "limit", FindingRank::line,
        say("{} (too slow to simulate without `--budget {}`)", untried_words(decision.too_slow, naming),
            budget_word(std::ranges::min(decision.too_slow, {}, &study::Untried::needed_budget).needed_budget)),
        "untried");
  findings.add("limit", FindingRank::line, words_of_budget(decision), "budget");
  if (decision.unlisted_changes > 0)
    findings.add("limit", FindingRank::detail,
                 say("{} that may gain; a larger `--budget` confirms and lists more",
                     plural(decision.unlisted_changes, "single change")),
                 "not listed");
  if (!decision.failed_runs.empty()) findings.add_warning("failed_run", words_of_failures(decision.failed_runs));
  if (decision.runs_without_memory > 0)
    findings.add_warning(
        "unfinished_study",
        say("untried for lack of memory: {}. There may be a better answer; use `--resume` with more memory",
            decision.too_large.empty() ? plural(decision.runs_without_memory, "run") + " of the advice"
                                       : untried_words(decision.too_large, naming)));
}

}  // namespace stakemine::report
