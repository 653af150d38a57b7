// SPDX-License-Identifier: Apache-2.0
// Law 2 for links: none carries more than its bandwidth in any interval.
#include "experiment/config/leaders.hpp"
#include "experiment/summary/cost.hpp"
#include "stress/checker/checked_run.hpp"

#include <queue>

namespace stakemine::stress::checker {
namespace {

/// One direction of a link, and the transfers that it has carried.
class LinkLoad {
 public:
  /// The bits have passed at some time between the two.
  void add(const Assignment& work, double from_s, double until_s, double bits) {
    if (bits > 0) transfers_.push_back({&work, from_s, until_s, bits});
  }

  /// A link that always serves the most urgent transfer finishes one too late if and only if an interval holds too many
  /// bits (Horn 1974, "Some simple scheduling algorithms").
  void check(double bandwidth_bps, std::string_view rule, const LawCheck& law) {
    std::ranges::sort(transfers_, {}, &Transfer::from_s);
    std::priority_queue<Transfer> open;
    double now_s = 0;
    for (auto next = transfers_.begin(); next != transfers_.end() || !open.empty();) {
      if (open.empty()) now_s = next->from_s;
      for (; next != transfers_.end() && next->from_s <= now_s; ++next) open.push(*next);
      Transfer urgent = open.top();
      open.pop();
      const double done_s = now_s + std::max(0.0, urgent.bits / bandwidth_bps - slack_s(now_s));
      if (next != transfers_.end() && next->from_s < done_s) {
        urgent.bits -= (next->from_s - now_s) * bandwidth_bps;
        now_s = next->from_s;
        open.push(urgent);
        continue;
      }
      now_s = done_s;
      law.expect(not_after(done_s, urgent.until_s), rule, *urgent.work, done_s);
    }
  }

 private:
  struct Transfer {
    const Assignment* work = nullptr;
    double from_s = 0, until_s = 0, bits = 0;

    bool operator<(const Transfer& other) const { return until_s > other.until_s; }
  };
  std::vector<Transfer> transfers_;
};

struct LinkLoads {
  LinkLoad to_miners, from_miners;
};

double upload_bps(const protocol::Population& links, std::size_t node) {
  return (links.upload_bps.empty() ? links.bandwidth_bps : links.upload_bps)[node];
}

// An upload that begins during the backward pass has no known start.
bool shows_upload(const CheckedRun& run, const Assignment& work) {
  return work.arrived_s != kNoTime && !run.is_ring && run.config.exchange.overlap.backward == 0;
}

void add_transfers(const CheckedRun& run, const Assignment& work, double latency_s, LinkLoads& loads) {
  double bits = 0;
  for (const HistoryRow& range : work.ranges) bits += run.costs.bits(range);
  if (work.began_s != kNoTime && !run.has_own_clocks)
    loads.to_miners.add(work, work.departed_s() + latency_s, work.began_s, bits);
  if (shows_upload(run, work))
    loads.from_miners.add(
        work, work.done_s + latency_s, work.arrived_s,
        work.carries_sum ? run.costs.sum_bits() : run.costs.update_bits() * static_cast<double>(work.ranges.size()));
}

void check_links_of_miners(const CheckedRun& run, const LawCheck& law) {
  std::vector<LinkLoads> loads(run.population.size());
  for (const Assignment& work : run.messages()) {
    const double latency_s = run.population.latency_s[work.miner];
    if (!run.has_own_clocks)
      law.expect(not_after(work.departed_s() + latency_s, work.began_s), "an assignment takes its latency", work,
                 latency_s);
    if (shows_upload(run, work))
      law.expect(not_after(work.done_s + latency_s, work.arrived_s), "an update takes its latency", work, latency_s);
    add_transfers(run, work, latency_s, loads[work.miner]);
  }
  for (std::size_t miner = 0; miner < loads.size(); ++miner) {
    loads[miner].to_miners.check(run.population.bandwidth_bps[miner], "assignments are no faster than their link", law);
    loads[miner].from_miners.check(upload_bps(run.population, miner), "updates are no faster than their link", law);
  }
}

// The history has no votes and ratings, but the bytes of a round include them. They do not tell the direction.
void check_all_traffic(const CheckedRun& run, double both_ways_bps, const LawCheck& law) {
  // An asynchronous round counts an assignment when it is sent, and an update when it has arrived. So only the sum of
  // all rounds so far is certain, without the assignments that may still travel.
  std::vector<std::pair<double, double>> changes;  // of the travelling bits, by time
  for (const HistoryRow& row : run.rows) {
    if (!run.is_asynchronous) break;
    const double bits = run.costs.model_bits() + run.costs.bits(row) +
                        kBitsPerByte * static_cast<double>(row.shards);  // Sizes are rounded.
    changes.insert(changes.end(), {{row.sent_s - slack_s(row.sent_s), bits}, {row.began_s, -bits}});
  }
  std::ranges::sort(changes);
  double bits = 0;
  auto change = changes.begin();
  for (const CheckedRound& round : run.rounds) {
    bits = (run.is_asynchronous ? bits : 0) + kBitsPerByte * round.bytes;
    for (; change != changes.end() && change->first <= round.virtual_time_s; ++change) bits -= change->second;
    const double from_s = run.is_asynchronous ? 0 : round.began_s;
    law.expect_between(from_s + bits / both_ways_bps, -kNoTime, round.virtual_time_s,
                       "all messages together are no faster than the hub's link", {.round = round.number});
  }
}

// If leaders have their own links, the widest of them is the limit.
network::HubConfig link_of_hub(const CheckedRun& run) {
  const auto leaders = experiment::leader_options(run.config);
  if (!leaders || leaders->link == consensus::LeaderLink::hub) return experiment::hub_of_config(run.config);
  double from_hub_bps = 1, to_hub_bps = 1;
  for (const CheckedRound& round : run.rounds) {
    if (!round.leader) continue;
    from_hub_bps = std::max(from_hub_bps, upload_bps(run.population, run.population.size() + *round.leader));
    to_hub_bps = std::max(to_hub_bps, run.population.bandwidth_bps[run.population.size() + *round.leader]);
  }
  return {.upload_bps = from_hub_bps, .download_bps = to_hub_bps};
}

void check_link_of_hub(const CheckedRun& run, const LawCheck& law) {
  const network::HubConfig hub = link_of_hub(run);
  LinkLoads loads;
  for (const Assignment& work : run.messages()) add_transfers(run, work, 0, loads);
  loads.to_miners.check(hub.from_hub_bps(), "assignments are no faster than the hub's link", law);
  if (run.is_tree) return;  // Aggregators combine updates.
  loads.from_miners.check(hub.to_hub_bps(), "updates are no faster than the hub's link", law);
  // A lost message counts as traffic, but uses no link. The pieces of a ring do not pass the hub.
  if (run.has_own_clocks || run.config.exchange.is_direct() || run.config.faults.can_lose_messages()) return;
  if (!run.is_asynchronous || run.costs.knows_sizes())
    check_all_traffic(run, hub.from_hub_bps() + hub.to_hub_bps(), law);
}

}  // namespace

void check_links(const CheckedRun& run, const LawCheck& law) {
  if (!run.is_simulated) return;
  check_links_of_miners(run, law);
  check_link_of_hub(run, law);
}

}  // namespace stakemine::stress::checker
