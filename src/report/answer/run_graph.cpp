// SPDX-License-Identifier: Apache-2.0
/// Which link of a graph limits a run.
#include "stakemine/config/cell_text.hpp"

#include "report/answer/run_topics.hpp"

#include <string>

namespace stakemine::report {

void find_busiest_link(const JudgedRun& run, Findings& findings) {
  constexpr double kLimiting = 0.5;
  const experiment::Summary& summary = run.summary;
  if (!summary.graph || summary.graph->links.empty() || !summary.hub) return;
  const experiment::LinkReport& link = summary.graph->links.front();
  const double busy = link.busy_forward + link.busy_back;
  if (busy <= 0) return;
  const std::string name = config::shown_text(link.name);
  const Clause load = say("full for {} of the time in one direction and {} in the other",
                          run.at("graph/links/0/busy_forward"), run.at("graph/links/0/busy_back"));
  // The waits name a link only if it is shared. It may also be too slow for a single transfer.
  const auto causes = run.main_causes();
  const bool waits_for_messages = !causes.empty() && (causes[0]->name == "messages" || causes[0]->name == "slow_link");
  if (waits_for_messages && busy >= kLimiting && run.is_about_time()) {
    findings.add(
        "links", FindingRank::answer,
        say(R"(The link "{}" limits the round{}: it is {}.)", name, at_assumed(summary.assumed.busiest_link), load));
  } else {
    findings.add("links", FindingRank::line, say(R"(the busiest, "{}", is {})", name, load));
  }
}

}  // namespace stakemine::report
