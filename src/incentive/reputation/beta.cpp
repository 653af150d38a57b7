// SPDX-License-Identifier: Apache-2.0
#include "core/special_functions.hpp"
#include "stakemine/config/description.hpp"
#include "stakemine/incentive/reputation.hpp"

namespace stakemine::incentive {

const config::ObjectDescription& BetaReputation::Options::description() {
  static const auto described =
      config::Description<Options>("beta_reputation", "A cautious estimate of the share of valid outcomes.")
          .field("quantile", &Options::quantile,
                 "Quantile of the Beta distribution that is the score; smaller is more cautious.",
                 {.range = {.minimum = 0, .maximum = 1, .open_minimum = true, .open_maximum = true}})
          .field("memory", &Options::memory,
                 "Factor of an outcome's weight after each later outcome; 1: outcomes are never discounted.",
                 {.range = {.minimum = 0, .maximum = 1, .open_minimum = true}});
  return described;
}

void BetaReputation::do_observe(Record& record, Outcome outcome) const {
  record.good *= options_.memory;
  record.bad *= options_.memory;
  (outcome == Outcome::valid ? record.good : record.bad) += 1;
}

double BetaReputation::do_score(const Record& record) const {
  return beta_quantile(record.good + 1, record.bad + 1, options_.quantile);
}

}  // namespace stakemine::incentive
