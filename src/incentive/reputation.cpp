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
          member<MovingAverageReputation, Reputation>(
              "moving_average",
              "An exponential moving average of outcomes. Each check adds `rate` · (outcome − score) to the score, "
              "where the outcome is 1 for a passed check and 0 for a failed one. A newcomer has the score `initial`. "
              "Weakness: A failed check lowers the score by at most `rate`. A cheat gains much by taking a new "
              "identity.",
              "exponential smoothing: Brown 1956"),
          member<BetaReputation, Reputation>(
              "beta",
              "A cautious estimate of the share of valid outcomes. The score is the lower `quantile` of Beta(g + 1, b "
              "+ 1), for g passed and b failed checks. After k further checks, an old check has the weight `memory`^k. "
              "A newcomer has the score `quantile`. Weakness: It tolerates a steady mixture of good and bad work. "
              "Honest newcomers start low.",
              "Jøsang and Ismail 2002"),
          member<ConsecutiveReputation, Reputation>(
              "consecutive",
              "The number of valid outcomes in a row. For this streak, the score is min(streak, `needed`) / `needed`. "
              "A newcomer has the score 0. Weakness: An attacker can build up a full streak before each wrong update.",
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
