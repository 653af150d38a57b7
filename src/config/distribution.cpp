// SPDX-License-Identifier: Apache-2.0
#include "config/distributions.hpp"
#include "config/member_calls.hpp"

#include <cmath>

namespace stakemine::config {

const Family<Distribution>& Distribution::family() {
  static const Family<Distribution> all{
      "distribution",
      "Distribution of a quantity over the nodes of a group. A plain number or a number with a unit is a constant.",
      {
          member<Constant, Distribution>("constant", "The same value for all nodes.", "—"),
          member<Uniform, Distribution>("uniform", "Uniform distribution between two values.",
                                        "Devroye 1986, Non-Uniform Random Variate Generation, I.4"),
          member<Pareto, Distribution>("pareto", "Heavy-tailed Pareto distribution: P(X > x) = (minimum/x)^alpha.",
                                       "Devroye 1986, Non-Uniform Random Variate Generation, II.2"),
          member<Normal, Distribution>("normal", "Normal distribution, truncated to values above 0.",
                                       "Box and Muller 1958, doi:10.1214/aoms/1177706645"),
          member<Lognormal, Distribution>("lognormal", "Lognormal distribution with a given median.",
                                          "Box and Muller 1958, doi:10.1214/aoms/1177706645"),
          member<Exponential, Distribution>("exponential", "Exponential distribution with a given mean.",
                                            "Devroye 1986, Non-Uniform Random Variate Generation, II.2"),
          member<Zipf, Distribution>("zipf", "The k-th node has maximum / k^exponent (not random).",
                                     "Zipf 1949, Human Behavior and the Principle of Least Effort"),
          member<Explicit, Distribution>("explicit", "The listed values, one for each node.", "—"),
          member<Empirical, Distribution>("empirical", "Values of a column of a CSV file, drawn with replacement.",
                                          "Efron 1979, doi:10.1214/aos/1176344552"),
          member<CsvColumn, Distribution>("csv", "A column of a CSV file, one row for each node.", "RFC 4180"),
          member<ByStake, Distribution>(
              "by_stake",
              "A miner's speed, bandwidth or capacity follows its stake. An owner with the stake s gets `value` · (s / "
              "`at_stake`)^`exponent` · e^(`sigma` · Z), where Z is a standard normal draw. It works for a miner "
              "group's `speed`, `bandwidth`, `upload`, `download` and `capacity`. These values depend only on the "
              "owner's initial stake. Delegation, registration costs, slashing and rewards do not change them.",
              "the premise of the Stake Mine algorithm"),
      }};
  return all;
}

double Distribution::sample(std::uint64_t index, KeyedRandom& random) const {
  const double value = call_member(*this, [&] { return do_sample(index, random); });
  if (!std::isfinite(value)) refuse_result(*this, "gave {} for node {}; expected a finite number", value, index);
  return value;
}

}  // namespace stakemine::config
