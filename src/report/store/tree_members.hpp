// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "tree" in summary.json (members_io.hpp).
#pragma once

#include "stakemine/experiment/tree_report.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::TreeLevelReport>& level) {
  io("aggregators", level.aggregators);
  io("most_children", level.most_children);
  io("bytes_to_children", level.bytes_to_children);
  io("bytes_from_children", level.bytes_from_children);
  io("utilisation_to_children", level.utilisation_to_children);
  io("utilisation_from_children", level.utilisation_from_children);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<experiment::TreeReport>& tree) {
  io("aggregators", tree.aggregators);
  io("levels", tree.levels);
  io("by_level", tree.by_level);
}

}  // namespace stakemine::report
