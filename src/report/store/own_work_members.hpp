// SPDX-License-Identifier: Apache-2.0
/// Lists the members of "own_work" in summary.json (members_io.hpp).
#pragma once

#include "stakemine/tasks/own_work_report.hpp"

namespace stakemine::report {

template <class Io>
void members_of(Io& io, typename Io::template Of<tasks::WorkMetric>& metric) {
  io("name", metric.name);
  io("last", metric.last);
}

template <class Io>
void members_of(Io& io, typename Io::template Of<tasks::OwnWorkReport>& work) {
  io("shards", work.shards);
  io("missing_shards", work.missing_shards);
  io("empty_shards", work.empty_shards);
  io("incomplete_rounds", work.incomplete_rounds);
  io("first_incomplete_round", work.first_incomplete_round);
  io("shard_work_flop", work.shard_work_flop);
  io("shard_work_is_assumed", work.shard_work_is_assumed);
  io("measured_shard_s", work.measured_shard_s);
  io("measured_shard_work_flop", work.measured_shard_work_flop);
  io("has_costs", work.has_costs);
  io("merge_s", work.merge_s);
  io("measured_imbalance_s", work.measured_imbalance_s);
  io.unless_empty("metrics", work.metrics);
}

}  // namespace stakemine::report
