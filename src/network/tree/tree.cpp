// SPDX-License-Identifier: Apache-2.0
#include "network/tree/tree.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::network {
namespace {

std::uint64_t parents_for(std::uint64_t children, std::uint64_t fan_in) {
  return (children + fan_in - 1) / fan_in;
}

// The index of the range that contains `number`. \param firsts ascending; ranges may be empty.
std::uint32_t range_with(std::uint32_t number, const std::vector<std::uint32_t>& firsts) {
  return static_cast<std::uint32_t>(std::upper_bound(firsts.begin(), firsts.end(), number) - firsts.begin() - 1);
}

}  // namespace

std::span<const std::pair<std::string_view, TreeAssignment>> enum_names(TreeAssignment) {
  static constexpr std::pair<std::string_view, TreeAssignment> kNames[] = {
      {"blocks", TreeAssignment::blocks}, {"round_robin", TreeAssignment::round_robin}};
  return kNames;
}

const config::ObjectDescription& TreeOptions::description() {
  constexpr std::string_view kLinks = "the aggregators' links", kShape = "the shape of the tree";
  static const auto described =
      config::Description<TreeOptions>("tree", "Aggregators pass the model on to miners, and combine their updates.")
          .field("aggregators", &TreeOptions::aggregators,
                 "Number of the lowest aggregators in each region, at most one per miner. Default: its miners divided "
                 "by fan_in, or 1 without fan_in.",
                 {.range = config::between(1, 1e9), .relief = config::balances(kShape)})
          .field("fan_in", &TreeOptions::fan_in,
                 "Levels are added until no parent has more aggregators than this as its children. Default: unlimited.",
                 {.range = config::between(2, 1e9), .relief = config::balances(kShape)})
          .field(
              "bandwidth", &TreeOptions::bandwidth_bps,
              "Capacity of each aggregator's link, in each direction. Default: that of one server of the hub.",
              {.dimension = config::Dimension::bandwidth, .range = config::above(0), .relief = config::rises(kLinks)})
          .field("latency", &TreeOptions::latency_s,
                 "Latency of each aggregator's link, in one direction. Default: that of the median miner.",
                 {.dimension = config::Dimension::duration,
                  .range = config::at_least(0),
                  .relief = config::falls("latency")})
          .field("wait", &TreeOptions::wait_s,
                 "Longest time that a lowest aggregator waits for updates after it has received its message; level k "
                 "waits k times as long. Default: each aggregator forwards what it has in time for the deadline.",
                 {.dimension = config::Dimension::duration,
                  .range = config::above(0),
                  .relief = config::shortens("time limits")})
          .field("assignment", &TreeOptions::assignment,
                 "blocks: each lowest aggregator serves consecutive miners. round_robin: miners are dealt to them in "
                 "turn, which spreads a sorted list evenly. With blocks of a list that is sorted by stake, the first "
                 "few aggregators may carry all the traffic. Default: blocks.");
  return described;
}

ExchangeCost TreeExchange::do_cost(const Exchange&) const {
  throw UserError(R"(exchange: "tree" is simulated only in runs; use "stakemine run" with the task "timing")");
}

TreeShape::TreeShape(const TreeOptions& options, std::span<const std::uint64_t> miners)
    : miners_(miners.begin(), miners.end()),
      region_first_{0},
      level_first_{0},
      assignment_(options.assignment.value_or(TreeAssignment::blocks)) {
  std::uint64_t total = 0;
  const auto append = [&](std::vector<std::uint32_t>& firsts, std::uint64_t count) {
    total += count;
    STAKEMINE_ASSERT(total < std::numeric_limits<std::uint32_t>::max(), "the numbers of all parents fit 32 bits");
    firsts.push_back(static_cast<std::uint32_t>(total));
  };
  for (const std::uint64_t count : miners)
    append(region_first_,
           std::min(count, options.aggregators.value_or(options.fan_in ? parents_for(count, *options.fan_in) : 1)));
  STAKEMINE_ASSERT(total > 0, "a tree has at least one miner");
  level_first_.push_back(region_first_.back());
  for (std::uint64_t highest = total; options.fan_in && highest > *options.fan_in;) {
    highest = parents_for(highest, *options.fan_in);
    append(level_first_, highest);
  }
  append(level_first_, 1);
}

std::uint32_t TreeShape::level_of(std::uint32_t parent) const {
  return range_with(parent, level_first_) + 1;
}

std::uint32_t TreeShape::parent_of_miner(std::uint32_t region, std::uint64_t index) const {
  const std::uint64_t parents = region_first_[region + 1] - region_first_[region];
  const std::uint64_t parent =
      assignment_ == TreeAssignment::blocks ? index * parents / miners_[region] : index % parents;
  return region_first_[region] + static_cast<std::uint32_t>(parent);
}

std::uint32_t TreeShape::parent_of(std::uint32_t aggregator) const {
  const std::uint32_t level = level_of(aggregator);
  const std::uint64_t index = aggregator - first_of(level);
  return first_of(level + 1) + static_cast<std::uint32_t>(index * size_of(level + 1) / size_of(level));
}

std::optional<std::uint32_t> TreeShape::region_of(std::uint32_t parent) const {
  if (parent >= region_first_.back()) return std::nullopt;
  return range_with(parent, region_first_);
}

TreeShape::Children TreeShape::children_in(std::uint32_t level) const {
  if (level > 1) return {size_of(level - 1) / size_of(level), parents_for(size_of(level - 1), size_of(level))};
  Children children{.fewest = std::numeric_limits<std::uint64_t>::max(), .most = 0};
  for (std::size_t region = 0; region < miners_.size(); ++region)
    if (const std::uint64_t parents = region_first_[region + 1] - region_first_[region]; parents > 0)
      children = {std::min(children.fewest, miners_[region] / parents),
                  std::max(children.most, parents_for(miners_[region], parents))};
  return children;
}

}  // namespace stakemine::network
