// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "lengths" in summary.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/length_report.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::LengthReport>& lengths) {
  io("mean_flop", lengths.mean_flop);
  io("longest_shard", lengths.longest_shard);
  io("longest_flop", lengths.longest_flop);
  io("longest_s", lengths.longest_s);
}

}  // namespace stakemine::report
