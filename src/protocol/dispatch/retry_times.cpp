// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/retry_times.hpp"

#include "stakemine/network/network.hpp"

#include "protocol/books/held_results.hpp"
#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/run_parts.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <vector>

namespace stakemine::protocol {
namespace {

double hub_rate_Bps(const ProtocolSetup& setup, MinerIndex miner, network::Direction direction) {
  const network::Network* const links = setup.links ? setup.links() : nullptr;
  std::vector<network::RouteLink> route;
  if (links != nullptr) links->add_route(miner, direction, route);
  const auto hub = std::ranges::find(route, "hub", &network::RouteLink::name);
  return hub == route.end() ? HUGE_VAL : hub->bandwidth_Bps;
}

}  // namespace

RetryTimes::RetryTimes(const RunParts& parts, MinerIndex any_miner)
    : parts_(parts),
      deadline_s_(parts.setup.protocol.deadline_s.value_or(HUGE_VAL)),
      from_hub_Bps_(hub_rate_Bps(parts.setup, any_miner, network::Direction::to_node)),
      to_hub_Bps_(hub_rate_Bps(parts.setup, any_miner, network::Direction::to_hub)) {}

double RetryTimes::messages_s(MinerIndex miner, const RetryLoad& load, std::size_t sharers) const {
  const Population& population = parts_.population;
  const std::uint64_t result_bytes =
      parts_.setup.protocol.accumulate ? kReceiptBytes : parts_.workload.update_message_bytes();
  const auto down_bytes = static_cast<double>(bytes_at_mean_length(parts_.workload, {.count = load.shards}));
  const double up_bytes = static_cast<double>(load.results) * static_cast<double>(result_bytes);
  // Assume that the messages of all sharers have these sizes, and travel at the same time.
  const auto messages = static_cast<double>(sharers);
  const double download_s =
      std::max(population.transmission_s(miner, {.to_node = down_bytes}), messages * down_bytes / from_hub_Bps_);
  const double upload_s =
      std::max(population.transmission_s(miner, {.from_node = up_bytes}), messages * up_bytes / to_hub_Bps_);
  return 2 * population.latency_s[miner] + download_s + upload_s;
}

double RetryTimes::declared_s(MinerIndex miner, const RetryLoad& load, std::size_t sharers) const {
  const double flops = flops_at_mean_length(parts_.workload, miner, {.count = load.shards});
  const double compute_s = parts_.population.usual_compute_s({.miner = miner, .flops = flops, .shards = load.shards});
  return messages_s(miner, load, sharers) + compute_s;
}

// The unexplained time of the first response may grow with the shards or with the messages, so the larger factor
// counts.
double RetryTimes::observed_s(const RetryHelper& helper, const RetryLoad& load) const {
  const RetryLoad own{.shards = helper.allocation, .results = 1};
  const double unexplained_s = std::max(0.0, helper.first_response_s - declared_s(helper.miner, own, /*sharers=*/0));
  const double by_shards = static_cast<double>(load.shards) / static_cast<double>(own.shards);
  const double by_messages =
      messages_s(helper.miner, load, /*sharers=*/0) / messages_s(helper.miner, own, /*sharers=*/0);
  return declared_s(helper.miner, load, /*sharers=*/0) + std::max(by_shards, by_messages) * unexplained_s;
}

bool RetryTimes::is_far_from_deadline(MinerIndex miner, const RetryLoad& load, std::size_t sharers) const {
  constexpr double kShareOfDeadline = 0.8;
  return declared_s(miner, load, sharers) <= kShareOfDeadline * deadline_s_;
}

std::uint64_t RetryTimes::shards_that_fit(const RetryHelper& helper, std::uint64_t offered, std::size_t sharers) const {
  constexpr double kShareOfDeadline = 0.9;  // The rest is a margin for TCP's headers and slow start.
  const auto fits = [&](std::uint64_t shards) {
    const RetryLoad load{.shards = helper.load.shards + shards, .results = helper.load.results + 1};
    if (declared_s(helper.miner, load, sharers) > kShareOfDeadline * deadline_s_) return false;
    return !helper.is_doubted || observed_s(helper, load) <= deadline_s_;
  };
  // A first result may always be as large as the miner's own.
  std::uint64_t fitting = helper.load.results == 0 ? std::min(offered, helper.allocation) : 0;
  if (fitting == offered || fits(offered)) return offered;
  // Search the largest size that fits by bisection.
  std::uint64_t too_many = offered;
  while (fitting + 1 < too_many) {
    const std::uint64_t middle = std::midpoint(fitting, too_many);
    if (fits(middle)) {
      fitting = middle;
    } else {
      too_many = middle;
    }
  }
  return fitting;
}

}  // namespace stakemine::protocol
