// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/miner_setups.hpp"

#include "stakemine/network/network.hpp"

#include "core/byte_count.hpp"
#include "protocol/link_delay.hpp"
#include "protocol/messages.hpp"

#include <algorithm>
#include <optional>

namespace stakemine::protocol {

MinerSetups::MinerSetups(const MinerSetup& cost, const ProtocolSetup& run, const NodeFaults& faults)
    : cost_(cost),
      run_(run),
      faults_(faults),
      progress_(run.population->size(), {.missing_bytes = byte_count(cost.size_bytes)}) {}

// Under the wall clock there is no model of the network, so only the miner's own link is known.
Duration MinerSetups::time_alone(MinerIndex miner, std::uint64_t bytes) const {
  const network::Network* const links = run_.links ? run_.links() : nullptr;
  std::optional<Duration> alone;
  if (links != nullptr)
    alone = links->time_alone({.bytes = bytes, .node = miner, .direction = network::Direction::to_node});
  if (alone) return *alone;
  const double link_s = own_link_s(*run_.population, run_.tcp, miner, {.to_node = static_cast<double>(bytes)});
  return duration_from_seconds(run_.population->latency_s[miner] + link_s);
}

bool MinerSetups::is_needed(MinerIndex miner, VirtualTime now) const {
  return progress_[miner].ready > now || is_back_from_failure(miner, now);
}

bool MinerSetups::has_any_ended(VirtualTime now) const {
  return std::ranges::any_of(progress_, [now](const Progress& progress) { return progress.ready <= now; });
}

MinerSetups::Download MinerSetups::begin(MinerIndex miner, VirtualTime now) {
  Progress& progress = progress_[miner];
  if (now >= progress.lost) {
    progress.missing_bytes = byte_count(cost_.size_bytes);
    progress.ready = kNever;
  }
  progress.lost = faults_.fails_at(miner, now);
  ++progress.attempts;
  return {.miner = miner,
          .tag = kSetupTag | progress.attempts,
          .bytes = progress.missing_bytes,
          .began = now,
          .latency = duration_from_seconds(run_.population->latency_s[miner]),
          .alone = time_alone(miner, progress.missing_bytes)};
}

bool MinerSetups::may_arrive(const Download& download, VirtualTime now) const {
  if (now >= lost_at(download.miner)) return false;
  const Duration takes = std::max(download.alone, now - download.began);
  return faults_.carry(download.miner, network::Direction::to_node, download.tag, download.began, takes) != kNever;
}

VirtualTime MinerSetups::arrive(const Download& download, VirtualTime arrival) {
  Progress& progress = progress_[download.miner];
  progress.missing_bytes = 0;
  if (progress.ready == kNever) progress.ready = faults_.work(download.miner, download.began, arrival, time()).done;
  return progress.ready;
}

void MinerSetups::keep_share(const Download& download, double share) {
  progress_[download.miner].missing_bytes = byte_count((1 - share) * static_cast<double>(download.bytes));
}

MinerSetups::Hold MinerSetups::hold_at(MinerIndex miner, VirtualTime assigned) const {
  if (const auto found = holds_.find(miner); found != holds_.end())
    for (const Hold& hold : found->second)
      if (hold.from <= assigned && assigned < hold.until) return hold;
  return {.from = assigned, .until = assigned};
}

}  // namespace stakemine::protocol
