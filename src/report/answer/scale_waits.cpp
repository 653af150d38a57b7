// SPDX-License-Identifier: Apache-2.0
/// Says what a round of a scaling study's largest network waits for.
#include "stakemine/report/wording.hpp"

#include "experiment/run/wait_totals.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/answer/wait_words.hpp"

#include <algorithm>
#include <string>
#include <vector>

namespace stakemine::report {

Clause waits_of_largest_size(const ScaleReport& report) {
  using experiment::WaitCause;
  for (std::size_t index = report.network.cells.size(); index-- > 0;) {
    const ScaleSize size{report.network, index};
    const auto waited = [&](const std::string& kind) { return size.mean("wait_" + kind + "_s").value_or(0); };
    const std::vector<WaitCause> causes{
        {"computing", waited("compute")},
        {"messages", waited("download") + waited("upload")},
        {"pause", waited("paused")},
        {"timeout", waited("timeout")},
        {.name = "shared_link", .time_s = waited("hub"), .link = std::string{experiment::kHubLink}},
        {"shared_link", waited("shared_link") - waited("hub")},
        {report.is_in_real_time ? "threads" : "queue", waited("queue") - waited("absent")},
        {"absence", waited("absent")},
        {"coordinator", waited("coordinator")},
        {"votes", waited("votes")}};
    double round_s = 0;
    for (const WaitCause& cause : causes) round_s += cause.time_s;
    if (round_s <= 0) continue;
    const WaitCause& longest = *std::ranges::max_element(causes, {}, &WaitCause::time_s);
    return say("With {}, a round waits {} for {} ({}).", plural(size.nodes(), "node"),
               2 * longest.time_s > round_s ? "mostly" : "longest", cause_words(longest, {}),
               format_percent(longest.time_s / round_s));
  }
  return {};
}

}  // namespace stakemine::report
