// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/network/outage.hpp"

#include "core/input_notes.hpp"
#include "network/outage/shifted_outages.hpp"
#include "network/outage/trace_table.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

// The index that a recorded miner has now; nothing if its group has become too small for it.
std::optional<std::uint64_t> present_index(const TraceOutages::Options& options, std::uint64_t recorded) {
  if (!options.recorded_counts) return recorded;
  const std::vector<std::uint64_t>& counts = *options.recorded_counts;
  std::uint64_t member = recorded, first = 0;
  for (std::size_t group = 0; group < counts.size(); ++group) {
    if (member < counts[group])
      return member < options.present_counts[group] ? std::optional{first + member} : std::nullopt;
    member -= counts[group];
    first += options.present_counts[group];
  }
  throw UserError(fmt::format(R"({}: has outages of miner {}; expected indices below {}, the sum of "recorded_counts")",
                              options.path.path, recorded, recorded - member));
}

}  // namespace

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
          .field("recorded_counts", &Options::recorded_counts,
                 "The number of miners in each group when the trace was recorded. A group that is smaller now loses "
                 "its last miners, together with their outages. The further miners of a larger group repeat the "
                 "recorded outages, shifted in time. Studies that resize a group set it. Default: the present numbers.")
          .field("format", &Options::format, "How the table is written. Default: as the file shows.");
  return described;
}

TraceOutages::TraceOutages(const Options& options) {
  if (options.recorded_counts && options.recorded_counts->size() != options.present_counts.size())
    throw UserError(fmt::format(R"({}: "recorded_counts" needs one number for each group of miners, and is not for )"
                                "aggregators; correct it, or remove it",
                                options.path.path));
  for (const TracedOutage& row : read_trace(options).outages) {
    end_ = std::max(end_, row.outage.until == kNever ? row.outage.from : row.outage.until);
    const std::optional<std::uint64_t> node = present_index(options, row.node);
    if (!node) continue;
    if (nodes_.empty() || nodes_.back() != *node) {
      nodes_.push_back(*node);
      first_.push_back(outages_.size());
    }
    outages_.push_back(row.outage);
  }
  first_.push_back(outages_.size());
  std::uint64_t first_of_group = 0;
  for (std::size_t group = 0; options.recorded_counts && group < options.present_counts.size(); ++group) {
    const std::uint64_t recorded = (*options.recorded_counts)[group], count = options.present_counts[group];
    if (recorded > 0 && count > recorded) grown_.push_back({first_of_group, recorded, count});
    first_of_group += count;
  }
  constexpr double kTenYears_s = 3.15e8;
  if (!outages_.empty() &&
      std::ranges::min(outages_, {}, &Outage::from).from > VirtualTime{duration_from_seconds(kTenYears_s)})
    warn_of_input(options.path.path,
                  "the first outage begins more than ten years after the start of the run; if these are times since "
                  "1970, add \"shift_times\": true beside \"path\"");
}

VirtualTime TraceOutages::first_begin() const {
  VirtualTime first = kNever;
  for (const Outage& outage : outages_) first = std::min(first, outage.from);
  for (const GrownGroup& group : grown_)
    for (std::uint64_t member = group.recorded; member < group.count && first > VirtualTime{}; ++member)
      first = std::min(first, do_next({.node = group.first + member}, 0, {}).from);
  return first;
}

std::span<const Outage> TraceOutages::outages_of(std::uint64_t node) const {
  const auto place = std::ranges::lower_bound(nodes_, node);
  if (place == nodes_.end() || *place != node) return {};
  const auto index = static_cast<std::size_t>(place - nodes_.begin());
  return std::span{outages_}.subspan(first_[index], first_[index + 1] - first_[index]);
}

Outage TraceOutages::do_next(const OutageKey& key, std::uint64_t index, VirtualTime) const {
  for (const GrownGroup& group : grown_) {
    const bool is_added = key.node >= group.first + group.recorded && key.node < group.first + group.count;
    if (!is_added) continue;
    // The miners of one copy of the group have the same shift, so that those who failed together still do.
    const std::uint64_t member = key.node - group.first;
    const std::span<const Outage> repeated = outages_of(group.first + member % group.recorded);
    return ShiftedOutages{repeated, end_, member / group.recorded}.at(index);
  }
  const std::span<const Outage> own = outages_of(key.node);
  return index < own.size() ? own[index] : Outage{};
}

}  // namespace stakemine::network
