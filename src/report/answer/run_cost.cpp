// SPDX-License-Identifier: Apache-2.0
/// What a run costs, and how its regions differ.
#include "stakemine/report/wording.hpp"

#include "report/answer/run_topics.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

Clause regions_line(const JudgedRun& run) {
  constexpr std::size_t kMostNamed = 4;
  const std::vector<experiment::RegionReport>& regions = run.summary.regions;
  std::vector<std::size_t> order;
  for (std::size_t i = 0; i < regions.size(); ++i)
    if (regions[i].response_s || regions[i].lost_share > 0.0) order.push_back(i);
  if (order.size() < 2) return {};
  std::ranges::stable_sort(order, std::greater{}, [&](std::size_t i) {
    return std::pair{regions[i].lost_share, regions[i].response_s};
  });
  std::vector<Clause> parts;
  for (const std::size_t i : order) {
    if (parts.size() == kMostNamed) break;
    std::vector<Clause> facts;
    if (regions[i].response_s) facts.push_back(say("responds in {}", run.at(fmt::format("regions/{}/response_s", i))));
    if (regions[i].lost_share > 0.0) facts.push_back(say("loses {}", run.at(fmt::format("regions/{}/lost_share", i))));
    parts.push_back(say("{} {}", regions[i].name, list_clauses(facts, "and")).of(regions[i].name));
  }
  if (order.size() > kMostNamed) parts.emplace_back(plural(order.size() - kMostNamed, "other region"));
  return join_clauses(parts, "; ");
}

}  // namespace

void find_cost(const JudgedRun& run, Findings& findings) {
  const experiment::Summary& summary = run.summary;
  findings.add("regions", FindingRank::detail, regions_line(run));
  if (!summary.cost) return;
  const experiment::CostReport& cost = *summary.cost;
  const std::string currency = summary.currency.empty() ? "" : " " + summary.currency;
  const std::array<std::pair<const char*, double>, 5> parts{{{"servers", cost.servers},
                                                             {"aggregators", cost.aggregators},
                                                             {"miners", cost.miners},
                                                             {"bandwidth", cost.bandwidth},
                                                             {"traffic", cost.traffic}}};
  std::vector<Clause> named;
  for (const auto& [name, amount] : parts)
    if (amount > 0) named.push_back(say("{} {}", name, run.at(fmt::format("cost/{}", name))));
  const Clause round = say("{}{}", run.at("cost/per_round"), currency),
               all = say("{}{}", run.at("cost/total"), currency);
  findings.add("cost", FindingRank::line,
               say("{} a round{}; {} in all{}", round, run.loss(), all,
                   named.empty() ? "" : say(" ({})", join_clauses(named, ", "))));
  findings.add("cost", FindingRank::story, say("A round costs {}{}, and the whole run {}.", round, run.loss(), all));
}

}  // namespace stakemine::report
