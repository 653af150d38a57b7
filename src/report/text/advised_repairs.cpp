// SPDX-License-Identifier: Apache-2.0
/// Orders the mitigations that a study of incentives advises.
#include "report/results/incentives_report.hpp"
#include "report/text/incentives_words.hpp"

#include <algorithm>
#include <tuple>

namespace stakemine::report {

std::vector<const game::RepairReport*> advised_repairs(const game::Report& report) {
  std::vector<const game::RepairReport*> advised;
  for (const auto* repairs : {&report.repairs, &report.combined_repairs})
    for (const game::RepairReport& repair : *repairs)
      if (repair.price) advised.push_back(&repair);
  if (advised.empty())
    for (const game::RepairReport& repair : report.partial_repairs)
      if (repair.price) advised.push_back(&repair);
  std::ranges::stable_sort(advised, {}, [](const game::RepairReport* repair) {
    const game::RuleCosts& costs = repair->costs_after;
    return std::tuple{-std::ssize(repair->against),
                      causes_losses(*repair),
                      repair->shut_out,
                      repair->long_run.has_value(),
                      smallest_coalition(repair->coalitions) != nullptr,
                      std::max(costs.pay, repair->costs_before.pay),
                      costs.extra_work,
                      -costs.profit};
  });
  return advised;
}

}  // namespace stakemine::report
