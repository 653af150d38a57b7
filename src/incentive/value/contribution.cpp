// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/contribution.hpp"

#include "stakemine/config/description.hpp"

#include "incentive/value/gradient_similarity.hpp"

#include <array>
#include <cmath>
#include <numeric>

namespace stakemine::incentive {
namespace {

MeasuredContribution leave_one_out(std::size_t players, const CoalitionValue& worth) {
  MeasuredContribution measured;
  std::vector<std::uint32_t> all(players);
  std::iota(all.begin(), all.end(), 0U);
  const double together = worth(all);
  for (std::uint32_t player = 0; player < players; ++player) {
    std::vector<std::uint32_t> others = all;
    others.erase(others.begin() + player);
    measured.values.push_back(together - worth(others));
  }
  measured.evaluations = players + 1;
  return measured;
}

MeasuredContribution shapley(const ContributionOptions& options, const ContributionEvidence& evidence) {
  const std::size_t players = evidence.updates.rows;
  std::vector<std::uint32_t> all(players);
  std::iota(all.begin(), all.end(), 0U);
  const double gain = std::abs(evidence.worth(all) - evidence.worth({}));
  SampledShapley sampled =
      sampled_shapley(players, evidence.worth,
                      {.permutations = options.permutations, .truncation = options.truncation * gain}, evidence.key);
  return {std::move(sampled.values), std::move(sampled.standard_errors), sampled.evaluations + 2};
}

}  // namespace

std::span<const std::pair<std::string_view, ContributionMethod>> enum_names(ContributionMethod) {
  static constexpr std::array<std::pair<std::string_view, ContributionMethod>, 3> kNames{
      {{"shapley", ContributionMethod::shapley},
       {"leave_one_out", ContributionMethod::leave_one_out},
       {"gradient_similarity", ContributionMethod::gradient_similarity}}};
  return kNames;
}

const config::ObjectDescription& ContributionOptions::description() {
  static const ContributionOptions defaults;
  static const auto described =
      config::Description<ContributionOptions>("contribution",
                                               "In proportion to each update's measured contribution to the model.")
          .field("method", &ContributionOptions::method,
                 "shapley: The value that an update adds to the updates before it in a random order, averaged over "
                 "`permutations` orders (Shapley 1953; Castro, Gómez and Tejada 2009). For n updates, it takes "
                 "`permutations` · n evaluations. Weakness: A miner that copies an update takes part of its author's "
                 "pay. leave_one_out: The value of all updates, minus their value without this update (Cook 1977). It "
                 "takes n + 1 evaluations. Weakness: Two equal updates both get 0. gradient_similarity: The cosine of "
                 "the update and the aggregate, or 0 if either is 0 (Xu et al. 2021). It needs no evaluations and no "
                 "held-out rows. Weakness: Copied updates score well. An update in the aggregate's direction scores 1, "
                 "whatever its length.")
          .field("permutations", &ContributionOptions::permutations, "For shapley: number of random orders per round.",
                 {.range = config::between(2, 1e6)})
          .field("truncation", &ContributionOptions::truncation,
                 "For shapley: an order is cut off when the remaining gain is below this share of the total gain. This "
                 "causes a bias, which the standard error in miners.csv does not include.",
                 {.range = config::between(0, 1)})
          .check([](const ContributionOptions& options, const config::ReportError& report_error) {
            if (options.method == ContributionMethod::shapley) return;
            if (options.permutations != defaults.permutations)
              report_error("permutations",
                           "has no effect without the method \"shapley\"; choose it, or remove this option");
            if (options.truncation != defaults.truncation)
              report_error("truncation",
                           "has no effect without the method \"shapley\"; choose it, or remove this option");
          });
  return described;
}

MeasuredContribution measure_contribution(const ContributionOptions& options, const ContributionEvidence& evidence) {
  switch (options.method) {
    case ContributionMethod::shapley:
      return shapley(options, evidence);
    case ContributionMethod::leave_one_out:
      return leave_one_out(evidence.updates.rows, evidence.worth);
    case ContributionMethod::gradient_similarity:
      return {gradient_similarity(evidence.updates, evidence.aggregate), {}, 0};
  }
  STAKEMINE_ASSERT(false, "every method is handled");
}

}  // namespace stakemine::incentive
