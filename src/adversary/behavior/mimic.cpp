// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

#include <algorithm>

namespace stakemine::adversary {

const config::ObjectDescription& Mimic::Options::description() {
  static const auto described = config::Description<Options>("mimic", "Copies one honest miner.")
                                    .field("row", &Options::row, "Index of the honest update to copy, from 0.");
  return described;
}

void Mimic::do_forge(const HonestView& honest, Sender&, std::span<double> update) const {
  if (honest.empty()) return;
  std::ranges::copy(honest.updates().row(options_.row % honest.updates().rows), update.begin());
}

}  // namespace stakemine::adversary
