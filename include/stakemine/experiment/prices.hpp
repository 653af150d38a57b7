// SPDX-License-Identifier: Apache-2.0
/// The config section "prices", and the cost of a run that follows from it. Prices change no event of a run.
#pragma once

#include "stakemine/config/forward.hpp"

#include <string>

namespace stakemine::experiment {

/// All prices are finite and ≥ 0, in any one currency.
struct PricesConfig {
  std::string currency{};  ///< a text for pages; may be empty
  double server_hour = 0, aggregator_hour = 0, miner_hour = 0;
  double gigabit_hour = 0;  ///< of the link of a server or an aggregator, at the larger of its two directions
  double gigabyte = 0;      ///< 10^9 bytes that a server or an aggregator sends

  static const config::ObjectDescription& description();
};

/// The cost of a run, with one part for each price.
struct CostReport {
  double servers = 0, aggregators = 0, miners = 0, bandwidth = 0, traffic = 0;
  double total = 0, per_round = 0;
};

}  // namespace stakemine::experiment
