// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/reputation.hpp"

#include "config/member_calls.hpp"

namespace stakemine::incentive {

const config::Family<Reputation>& Reputation::family() {
  using config::member;
  static const config::Family<Reputation> all{
      "reputation",
      "Scores nodes by the verified updates of their past.",
      {
          member<MovingAverageReputation, Reputation>("moving_average", "An exponential moving average of outcomes.",
                                                      "exponential smoothing: Brown 1956"),
          member<BetaReputation, Reputation>("beta", "A cautious estimate of the share of valid outcomes.",
                                             "Jøsang and Ismail 2002"),
          member<ConsecutiveReputation, Reputation>("consecutive", "The number of valid outcomes in a row.",
                                                    "Anderson 2020"),
      }};
  return all;
}

void Reputation::observe(Record& record, Outcome outcome) const {
  config::call_member(*this, [&] { do_observe(record, outcome); });
}

double Reputation::score(const Record& record) const {
  const double found = config::call_member(*this, [&] { return do_score(record); });
  if (!(found >= 0 && found <= 1))
    config::refuse_result(*this, "gave the score {}; expected a number from 0 to 1", found);
  return found;
}

}  // namespace stakemine::incentive
