// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/retry_times.hpp"

#include "core/byte_count.hpp"
#include "network/tree/tree_network.hpp"
#include "protocol/books/held_results.hpp"
#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/link_delay.hpp"
#include "protocol/run_parts.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace stakemine::protocol {

using network::Direction;

namespace {

// Returns the time that a retry may be expected to take.
double allowed_time_s(const ProtocolSetup& setup) {
  constexpr double kShareOfLimit = 0.9;  // The rest is a margin for what the estimate misses.
  double limit_s = setup.protocol.deadline_s.value_or(HUGE_VAL);
  if (setup.tree != nullptr) limit_s = std::min(limit_s, setup.tree->longest_wait_s());
  return kShareOfLimit * limit_s;
}

}  // namespace

RetryTimes::RetryTimes(const RunParts& parts, Round round)
    : parts_(&parts),
      network_(parts.setup.links ? parts.setup.links() : nullptr),
      round_(round),
      allowed_s_(allowed_time_s(parts.setup)) {}

const std::vector<network::RouteLink>& RetryTimes::shared_links(MinerIndex miner, Direction direction) const {
  route_.clear();
  if (parts_->setup.tree != nullptr) {
    route_.push_back(parts_->setup.tree->link_of_aggregator(miner, direction));
  } else if (network_ != nullptr) {
    network_->add_route(miner, direction, route_);
    std::erase_if(route_, [](const network::RouteLink& link) { return link.name.empty(); });
  }
  return route_;
}

void RetryTimes::add_sharer(MinerIndex miner) {
  for (const Direction direction : {Direction::to_node, Direction::to_hub})
    for (const network::RouteLink& link : shared_links(miner, direction)) ++sharers_[link.id];
}

double RetryTimes::time_alone_s(const network::Transfer& message) const {
  const std::optional<Duration> on_route = network_ != nullptr ? network_->time_alone(message) : std::nullopt;
  if (on_route) return seconds(*on_route);
  // The network does not tell, so count only the miner's own link.
  Population::LinkBytes bytes;
  if (message.direction == Direction::to_node) {
    bytes.to_node = static_cast<double>(message.bytes);
  } else {
    bytes.from_node = static_cast<double>(message.bytes);
  }
  const Population& population = parts_->population;
  return population.latency_s[message.node] + own_link_s(population, parts_->setup.tcp, message.node, bytes);
}

double RetryTimes::message_s(const network::Transfer& message, Links links) const {
  double longest_s = time_alone_s(message);
  if (links == Links::free) return longest_s;
  // Assume that the messages of all sharers have this size, and travel at the same time.
  for (const network::RouteLink& link : shared_links(message.node, message.direction)) {
    const auto sharers = sharers_.find(link.id);
    if (sharers == sharers_.end()) continue;
    const double busy_s = sharers->second * static_cast<double>(message.bytes) / link.bandwidth_Bps;
    longest_s = std::max(longest_s, parts_->population.latency_s[message.node] + busy_s);
  }
  return longest_s;
}

double RetryTimes::both_messages_s(MinerIndex miner, const RetryLoad& load, Links links) const {
  const Workload& workload = parts_->workload;
  const std::uint64_t result_bytes =
      parts_->setup.protocol.accumulate ? kReceiptBytes : workload.update_message_bytes();
  const network::Transfer request{.bytes = bytes_at_mean_length(workload, {.count = load.shards}), .node = miner};
  const std::uint64_t reply_bytes = byte_count(static_cast<double>(load.results) * static_cast<double>(result_bytes));
  const network::Transfer reply{.bytes = reply_bytes, .node = miner, .direction = Direction::to_hub};
  return message_s(request, links) + message_s(reply, links);
}

// A miner's slowdown lasts for the round, so its first response has shown it.
double RetryTimes::compute_s(MinerIndex miner, std::uint64_t shards) const {
  const double flops = flops_at_mean_length(parts_->workload, miner, {.count = shards});
  const Computing work{.miner = miner, .round = round_, .flops = flops, .shards = shards};
  const bool was_asked = parts_->assigner.shards()[miner] > 0;
  return was_asked ? parts_->population.compute_s(work) : parts_->population.usual_compute_s(work);
}

double RetryTimes::expected_s(MinerIndex miner, const RetryLoad& load) const {
  return both_messages_s(miner, load, Links::shared) + compute_s(miner, load.shards);
}

double RetryTimes::observed_s(const RetryHelper& helper, const RetryLoad& load) const {
  const RetryLoad own{.shards = helper.allocation, .results = 1};
  const double own_messages_s = both_messages_s(helper.miner, own, Links::free);
  const double messages_s = both_messages_s(helper.miner, load, Links::free);
  const double unexplained_s = helper.first_response_s - own_messages_s - compute_s(helper.miner, own.shards);
  // The unexplained time may grow with the shards or with the messages, so the larger factor counts.
  const double by_shards = static_cast<double>(load.shards) / static_cast<double>(own.shards);
  const double growth = std::max(by_shards, messages_s / own_messages_s);
  return messages_s + compute_s(helper.miner, load.shards) + growth * std::max(0.0, unexplained_s);
}

std::uint64_t RetryTimes::shards_that_fit(const RetryHelper& helper, std::uint64_t offered) const {
  const auto can_add = [&](std::uint64_t shards) {
    const RetryLoad load{.shards = helper.load.shards + shards, .results = helper.load.results + 1};
    if (!fits(helper.miner, load)) return false;
    return !helper.has_failed || observed_s(helper, load) <= allowed_s_;
  };
  // A first result may always be as large as the miner's own.
  std::uint64_t fitting = helper.load.results == 0 ? std::min(offered, helper.allocation) : 0;
  if (fitting == offered || can_add(offered)) return offered;
  // Search the largest size that fits by bisection.
  std::uint64_t too_many = offered;
  while (fitting + 1 < too_many) {
    const std::uint64_t middle = std::midpoint(fitting, too_many);
    if (can_add(middle)) {
      fitting = middle;
    } else {
      too_many = middle;
    }
  }
  return fitting;
}

}  // namespace stakemine::protocol
