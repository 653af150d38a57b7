// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "test_rows" in summary.json (members_io.hpp).
#pragma once

#include "stakemine/learning/test_rows.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<learning::TestRows>& rows) {
  io("count", rows.count);
  io("most_frequent_class", rows.most_frequent_class);
  io("rmse_of_mean", rows.rmse_of_mean);
  io("copies", rows.copies);
  io("groups", rows.groups);
  io("effective_for_accuracy", rows.effective_for_accuracy);
  io("effective_for_auc", rows.effective_for_auc);
  io("effective_for_risk", rows.effective_for_risk);
}

}  // namespace stakemine::report
