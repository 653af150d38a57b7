// SPDX-License-Identifier: Apache-2.0
#include "experiment/tally/region_tally.hpp"

#include "experiment/config/leaders.hpp"
#include "experiment/run/faulty_network.hpp"
#include "experiment/run/network_run.hpp"
#include "network/regions.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

bool drops_work(const protocol::ProtocolConfig& protocol) {
  return protocol.quorum || protocol.over_provisioning > 0;
}

// The end of a plain request does not tell which of its missing responses were needed.
bool has_spare_copies(const protocol::ProtocolConfig& protocol) {
  return protocol.replication.copies > 1 && !drops_work(protocol);
}

}  // namespace

RegionTally::RegionTally(const Network& network)
    : times_responses_(!network.config.exchange.has_own_clocks()),
      needs_outcomes_((network.config.exchange.is_direct() && network.config.faults.any()) ||
                      network.config.protocol.accumulate || leader_options(network.config) ||
                      has_spare_copies(network.config.protocol)),
      drops_work_(drops_work(network.config.protocol)),
      has_earlier_phases_(!needs_outcomes_ && network.config.privacy && network.config.privacy->secure_aggregation) {
  if (network.config.network.options_as<network::Regions::Options>() == nullptr) return;
  const bool has_fixed_hub = !leader_options(network.config);
  const std::string hub = place_of_hub(network.config);
  for (const std::string& name : network.model->places())
    regions_.push_back({.name = name, .has_coordinator = has_fixed_hub && name == hub});
  if (regions_.empty()) return;
  region_of_ = places_of_nodes(network);
  for (MinerIndex miner = 0; miner < network.population.size(); ++miner) ++regions_[region_of_[miner]].miners;
  shards_ = arrived_ = responses_ = std::vector<std::uint64_t>(regions_.size());
  response_s_.resize(regions_.size());
}

protocol::HistoryObserver* RegionTally::before(protocol::HistoryObserver* next) {
  outcomes_.tally = this;
  outcomes_.next = next;
  return needs_outcomes_ ? &outcomes_ : next;
}

void RegionTally::Outcomes::assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) {
  using enum protocol::WorkOutcome;
  for (const protocol::AssignmentRecord& record : records) {
    const std::uint32_t region = tally->region_of_[record.miner];
    tally->shards_[region] += record.shards.count;
    const bool is_spare = record.outcome == not_needed && !tally->drops_work_;
    if (record.outcome == counted || record.outcome == rejected || is_spare)
      tally->arrived_[region] += record.shards.count;
  }
  if (next != nullptr) next->assignments_ended(round, records);
}

void RegionTally::Outcomes::serialize(Archive& archive) {
  if (next != nullptr) next->serialize(archive);
}

void RegionTally::count(MinerIndex miner, std::uint64_t shards, VirtualTime sent, VirtualTime arrived) {
  const std::uint32_t region = region_of_[miner];
  if (!needs_outcomes_) shards_[region] += shards;
  if (arrived == kNever) return;
  if (!needs_outcomes_) arrived_[region] += shards;
  ++responses_[region];
  response_s_[region] += seconds(arrived - sent);
}

void RegionTally::request_ended(const protocol::EndedRequest& request) {
  if (request.is_repeated_work) return;
  const protocol::Assignments& assignments = request.assignments;
  for (std::size_t i = 0; i < assignments.size(); ++i) {
    const std::size_t first = assignments.first_update_of(i);
    std::uint64_t shards = 0;
    for (std::size_t update = first; update < assignments.end_of(i); ++update)
      shards += request.plan.shards[update].count;
    count(request.plan.miner[first], shards, request.sent, request.responses.arrivals[i]);
  }
}

void RegionTally::work_ended(const protocol::EndedWork& work) {
  count(work.miner, work.shards, work.sent, work.arrived);
  if (work.is_spare && !needs_outcomes_) arrived_[region_of_[work.miner]] += work.shards;
}

void RegionTally::serialize(Archive& archive) {
  archive(shards_, arrived_, responses_, response_s_);
}

std::vector<RegionReport> RegionTally::report(std::span<const std::uint64_t> assigned) const {
  std::vector<RegionReport> regions = regions_;
  std::vector<std::uint64_t> shards = shards_;
  if (has_earlier_phases_ && !empty()) {
    std::ranges::fill(shards, 0U);
    for (std::size_t miner = 0; miner < assigned.size(); ++miner) shards[region_of_[miner]] += assigned[miner];
  }
  for (std::size_t i = 0; i < regions.size(); ++i) {
    if (times_responses_ && responses_[i] > 0)
      regions[i].response_s = response_s_[i] / static_cast<double>(responses_[i]);
    if (shards[i] > 0)
      regions[i].lost_share = static_cast<double>(shards[i] - arrived_[i]) / static_cast<double>(shards[i]);
  }
  return regions;
}

}  // namespace stakemine::experiment
