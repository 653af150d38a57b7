// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/prices.hpp"

#include "stakemine/config/description.hpp"

namespace stakemine::experiment {

const config::ObjectDescription& PricesConfig::description() {
  constexpr double kHighestPrice = 1e15;
  const config::FieldOptions price{.range = config::between(0, kHighestPrice)};
  static const auto described =
      config::Description<PricesConfig>("prices", "What machines and links cost. An hour is one of simulated time.")
          .field("currency", &PricesConfig::currency, "The name of the currency, for answers and pages.")
          .field("server_hour", &PricesConfig::server_hour,
                 "Price of one of the hub's servers for an hour. If miners exchange their updates in a ring and there "
                 "are no validators, the hub's servers and links are not billed.",
                 price)
          .field("aggregator_hour", &PricesConfig::aggregator_hour,
                 "Price of one aggregator for an hour. Those of all levels and regions count.", price)
          .field("miner_hour", &PricesConfig::miner_hour,
                 "Price of one miner for an hour, unless its group has its own miner_hour. A miner is billed from the "
                 "time it joins until it leaves, even while it is crashed or paused. Each of an owner's identities is "
                 "billed, unless they share a machine.",
                 price)
          .field("gigabit_hour", &PricesConfig::gigabit_hour,
                 "Price of 1 Gbit/s of a server's or an aggregator's link for an hour. A link counts with the larger "
                 "of its two directions. Links between regions and the links of a graph are free.",
                 price)
          .field("gigabyte", &PricesConfig::gigabyte,
                 "Price of 10^9 bytes that a server or an aggregator sends. The traffic that miners send is free.",
                 price);
  return described;
}

}  // namespace stakemine::experiment
