// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/core/input_notes.hpp"
#include "stakemine/network/outage.hpp"

#include "network/outage/trace_table.hpp"

#include <algorithm>

namespace stakemine::network {

const config::ObjectDescription& TraceOutages::Options::description() {
  static const auto described =
      config::Description<Options>("trace", "Recorded outages.")
          .field(
              "path", &Options::path,
              "A CSV file with the columns miner (index from 0), down_from, up_at (times since the start of the run; "
              "an empty up_at: permanently). A miner may also have its name. Or events, with columns for a time, add "
              "or remove, and a miner.",
              {.required = true})
          .field("unit", &Options::unit,
                 "The unit of times that have none, such as \"ms\". Default: that in the column's name, or seconds.")
          .field("renumber", &Options::renumber,
                 "Whether the file's miners, whatever their names or numbers, become the miners 0, 1 and so on, in "
                 "the order of their first rows.")
          .field("shift_times", &Options::shift_times,
                 "Whether the run starts at the file's earliest time. Times may then be dates, or count from 1970.")
          .field("format", &Options::format, "How the table is written. Default: as the file shows.");
  return described;
}

TraceOutages::TraceOutages(const Options& options) {
  for (const TracedOutage& row : read_trace(options).outages) {
    if (nodes_.empty() || nodes_.back() != row.node) {
      nodes_.push_back(row.node);
      first_.push_back(outages_.size());
    }
    outages_.push_back(row.outage);
  }
  first_.push_back(outages_.size());
  constexpr double kTenYears_s = 3.15e8;
  if (!outages_.empty() && first_begin() > later(VirtualTime{}, duration_from_seconds(kTenYears_s)))
    warn_of_input(options.path.path,
                  "the first outage begins more than ten years after the start of the run; if these are times since "
                  "1970, add \"shift_times\": true beside \"path\"");
}

VirtualTime TraceOutages::first_begin() const {
  VirtualTime first = kNever;
  for (const Outage& outage : outages_) first = std::min(first, outage.from);
  return first;
}

Outage TraceOutages::do_next(const OutageKey& key, std::uint64_t index, VirtualTime) const {
  const auto place = std::ranges::lower_bound(nodes_, key.node);
  if (place == nodes_.end() || *place != key.node) return {};
  const auto node = static_cast<std::size_t>(place - nodes_.begin());
  return index < first_[node + 1] - first_[node] ? outages_[first_[node] + index] : Outage{};
}

}  // namespace stakemine::network
