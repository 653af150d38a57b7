// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/lane_log.hpp"

#include "stakemine/protocol/messages.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace stakemine::protocol {

LaneLog::LaneLog(MinerIndex miners, std::vector<MinerIndex> watched, std::size_t largest_batch)
    : watched_(std::move(watched)), always_watched_(watched_.size()), largest_batch_(largest_batch), watch_(miners) {
  for (const MinerIndex miner : watched_) watch_[miner] = Watch::whole_round;
}

void LaneLog::note_awaited(MinerIndex miner) {
  awaited_.push_back(miner);
  if (watch_[miner] != Watch::none) return;
  watch_[miner] = has_dropped_ ? Watch::rest_of_round : Watch::whole_round;
  watched_.push_back(miner);
}

std::vector<std::size_t> LaneLog::begin_batch(const Assignments& assignments) {
  takes_all_ = assignments.size() <= largest_batch_;
  std::vector<std::size_t> wanted(takes_all_ ? assignments.size() : 0);
  std::iota(wanted.begin(), wanted.end(), std::size_t{0});
  if (takes_all_) return wanted;
  has_dropped_ = true;
  for (const MinerIndex miner : watched_) {
    const auto found = std::ranges::lower_bound(assignments.actor, actor_of(miner));
    if (found != assignments.actor.end() && *found == actor_of(miner))
      wanted.push_back(static_cast<std::size_t>(found - assignments.actor.begin()));
  }
  return wanted;
}

void LaneLog::add(const RoundState& round, const AssignmentRecord& record) {
  if (record.arrived == kNever && record.outcome != WorkOutcome::not_needed)
    failures_.push_back({record.shards, record.ended});
  if (!takes_all_ && watch_[record.miner] == Watch::none) return;
  has_unwatched_ = has_unwatched_ || takes_all_;
  round_began_ = round.began;
  if (newer_.size() == kGeneration) begin_generation();
  newer_.push_back({record, round.stage == stage_of_checks_ ? Purpose::check : Purpose::work});
}

void LaneLog::add_sum(const RoundState& round, const AssignmentRecord& record) {
  add(round, record);
  newer_.back().purpose = Purpose::sum;
}

void LaneLog::begin_generation() {
  has_dropped_ = has_dropped_ || !older_.empty();
  for (const Entry& entry : older_)
    if (watch_[entry.record.miner] != Watch::none && oldest_.size() < kMostOfWatched) oldest_.push_back(entry);
  older_.swap(newer_);
  newer_.clear();
}

void LaneLog::revise(MinerIndex miner, ShardRange shards, const WorkBook::Revision& revision) {
  if (has_unwatched_ || watch_[miner] != Watch::none) revisions_.push_back({miner, shards, revision});
}

std::vector<MinerIndex> LaneLog::workers() const {
  std::vector<bool> has_worked(watch_.size());
  for (const Entry& entry : newer_) has_worked[entry.record.miner] = true;
  std::vector<MinerIndex> miners;
  for (MinerIndex miner = 0; miner < has_worked.size(); ++miner)
    if (has_worked[miner]) miners.push_back(miner);
  return miners;
}

void LaneLog::apply_revisions(MinerIndex miner, std::vector<Entry>& entries) const {
  const auto range_of = [](const Entry& entry) {
    return std::pair{entry.record.shards.first, entry.record.shards.count};
  };
  const auto counts = [](const Entry& entry) { return entry.record.outcome == WorkOutcome::counted; };
  std::ranges::stable_sort(entries, {}, range_of);
  for (const Revised& revised : revisions_) {
    if (revised.miner != miner) continue;
    const auto same =
        std::ranges::equal_range(entries, std::pair{revised.shards.first, revised.shards.count}, {}, range_of);
    if (const auto found = std::ranges::find_if(same, counts); found != same.end())
      revised.revision.apply_to(found->record);
  }
  const bool is_refused = std::ranges::binary_search(refused_, miner);
  if (!is_refused && !is_void_) return;
  for (Entry& entry : entries)
    if (counts(entry)) entry.record.outcome = is_refused ? WorkOutcome::rejected : WorkOutcome::lost;
}

std::map<MinerIndex, std::vector<LaneLog::Entry>> LaneLog::entries_of(std::span<const MinerIndex> miners) const {
  std::map<MinerIndex, std::vector<Entry>> found;
  std::vector<bool> is_wanted(watch_.size());
  for (const MinerIndex miner : miners) is_wanted[miner] = true;
  for (const std::vector<Entry>* generation : {&oldest_, &older_, &newer_})
    for (const Entry& entry : *generation)
      if (is_wanted[entry.record.miner]) found[entry.record.miner].push_back(entry);
  const FailedShards failed{failures_};
  for (auto& [miner, entries] : found) {
    apply_revisions(miner, entries);
    for (Entry& entry : entries)
      if (entry.purpose == Purpose::work && failed.is_retry(entry.record.shards, entry.record.sent))
        entry.purpose = Purpose::retry;
  }
  return found;
}

void LaneLog::clear() {
  for (; watched_.size() > always_watched_; watched_.pop_back()) watch_[watched_.back()] = Watch::none;
  const auto clear_all = [](auto&... lists) { (lists.clear(), ...); };
  clear_all(oldest_, older_, newer_, revisions_, failures_, awaited_, refused_);
  has_dropped_ = has_unwatched_ = is_void_ = false;
}

}  // namespace stakemine::protocol
