// SPDX-License-Identifier: Apache-2.0
#include "report/store/trace_miners.hpp"

#include "protocol/books/assignment_steps.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace stakemine::report {
namespace {

// An assignment with several ranges of shards has one record for each.
bool are_of_one_assignment(const protocol::AssignmentRecord& a, const protocol::AssignmentRecord& b) {
  return std::tie(a.miner, a.sent, a.began, a.done) == std::tie(b.miner, b.sent, b.began, b.done);
}

}  // namespace

TracedMiners::TracedMiners(TraceEvents& events, const protocol::RunInfo& run, std::vector<LaneStack> lanes)
    : events_(events), outages_(run.availability), has_whole_requests_(run.is_synchronous), lanes_(std::move(lanes)) {}

void TracedMiners::note(const protocol::AssignmentRecord& record, std::uint64_t bytes) {
  if (record.miner < lanes_.size()) items_.push_back({record, bytes});
}

// Chunks that were sent together are noted and recorded in the same order.
void TracedMiners::take_records(std::span<const protocol::AssignmentRecord> assignments,
                                std::span<const protocol::AssignmentRecord> sums) {
  std::multimap<std::pair<MinerIndex, VirtualTime>, std::uint64_t> sizes;
  for (const Item& item : items_) sizes.emplace(std::pair{item.record.miner, item.record.sent}, item.bytes);
  items_.clear();
  for (const protocol::AssignmentRecord& record : assignments) {
    if (record.miner >= lanes_.size()) continue;
    if (has_whole_requests_ && !items_.empty() && are_of_one_assignment(items_.back().record, record)) {
      items_.back().record.shards.count += record.shards.count;
      continue;
    }
    const auto [size, end] = sizes.equal_range({record.miner, record.sent});
    items_.push_back({record, size != end ? sizes.extract(size).mapped() : 0});
  }
  for (const protocol::AssignmentRecord& record : sums)
    if (record.miner < lanes_.size()) items_.push_back({.record = record, .is_sum = true});
}

void TracedMiners::fill_gap(MinerIndex miner, std::string_view name, Round round, VirtualTime until) {
  const VirtualTime from = lanes_[miner].end();
  if (from < until) events_.slice(lanes_[miner].occupy(from, until), {name, "idle", from, until}, {{"round", round}});
}

void TracedMiners::draw(Round round, const Item& item) {
  const protocol::AssignmentRecord& record = item.record;
  const auto [download, computing, upload, timeout] = protocol::steps_of(record, outages_);
  const bool has_arrived = record.arrived != kNever;
  const VirtualTime sent = download.from, end = has_arrived ? upload.until : timeout.until;
  const TraceLane lane = lanes_[record.miner].occupy(sent, end);
  const auto draw_failure = [&](std::string_view name, VirtualTime from) {
    if (from < end) events_.slice(lane, {name, "fault", from, end}, {{"round", round}});
  };
  if (item.is_sum) {
    if (sent < upload.until) events_.slice(lane, {"sum", "transfer", sent, upload.until}, {{"round", round}});
    draw_failure("no result", upload.until);
    return;
  }
  if (record.began == kNever) {
    draw_failure(has_whole_requests_ ? "no assignment" : "no result", sent);
    return;
  }
  events_.slice(lane, {"assignment", "transfer", sent, download.until}, {{"round", round}, {"bytes", item.bytes}});
  events_.slice(lane, {"compute", "compute", computing.from, computing.until}, {{"shards", record.shards.count}});
  if (!has_arrived) {
    draw_failure("no result", computing.until);
  } else {
    events_.slice(lane, {"result", "transfer", upload.from, upload.until});
  }
}

// A miner with its own clock may begin before the round does. So its wait at the end of a round is drawn with the next.
bool TracedMiners::draw(Round round, const network::Outage& period, std::uint64_t most_events) {
  constexpr std::uint64_t kMaxEventsOfItem = 6;
  const std::uint64_t for_gaps = has_whole_requests_ ? 3 * lanes_.size() : 0;
  std::vector<Item> items = std::exchange(items_, {});
  std::ranges::stable_sort(items, {}, [](const Item& item) { return item.record.sent; });
  const auto is_full = [&] { return events_.count() + for_gaps + kMaxEventsOfItem > most_events; };
  if (is_full()) return false;
  if (has_whole_requests_) {
    std::vector<VirtualTime> first_sent(lanes_.size(), period.until);
    for (const Item& item : items)
      first_sent[item.record.miner] = std::min(first_sent[item.record.miner], item.record.sent);
    for (MinerIndex miner = 0; miner < lanes_.size(); ++miner) {
      fill_gap(miner, "waiting", last_round_, std::min(end_of_last_, first_sent[miner]));
      fill_gap(miner, "idle", round, first_sent[miner]);
    }
    end_of_last_ = {};
  }
  for (const Item& item : items) {
    if (is_full()) return false;
    if (has_whole_requests_) fill_gap(item.record.miner, "waiting", round, item.record.sent);
    draw(round, item);
  }
  last_round_ = round;
  end_of_last_ = period.until;
  return true;
}

void TracedMiners::finish() {
  for (MinerIndex miner = 0; has_whole_requests_ && miner < lanes_.size(); ++miner)
    fill_gap(miner, "waiting", last_round_, end_of_last_);
}

}  // namespace stakemine::report
