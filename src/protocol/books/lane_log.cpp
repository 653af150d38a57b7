// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/lane_log.hpp"

#include "protocol/messages.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace stakemine::protocol {

LaneLog::LaneLog(MinerIndex miners, std::vector<MinerIndex> watched, std::size_t largest_batch)
    : watched_(std::move(watched)),
      always_watched_(watched_.size()),
      largest_batch_(largest_batch),
      watch_(miners),
      is_missing_(miners) {
  for (const MinerIndex miner : watched_) watch_[miner] = Watch::whole_round;
}

void LaneLog::note_awaited(MinerIndex miner) {
  awaited_.push_back(miner);
  watch(miner);
}

void LaneLog::note_missing(MinerIndex miner) {
  if (is_missing_[miner]) return;
  is_missing_[miner] = true;
  missing_.push_back(miner);
  if (missing_.size() <= kMaxWatchedMissing) watch(miner);
}

void LaneLog::watch(MinerIndex miner) {
  if (watch_[miner] != Watch::none) return;
  // If no record has been dropped yet, the log still has all earlier ones of this miner.
  watch_[miner] = has_dropped_ ? Watch::rest_of_round : Watch::whole_round;
  watched_.push_back(miner);
}

std::vector<std::size_t> LaneLog::begin_batch(const Assignments& assignments) {
  takes_all_ = assignments.size() <= largest_batch_;
  if (takes_all_) {
    std::vector<std::size_t> all(assignments.size());
    std::iota(all.begin(), all.end(), std::size_t{0});
    return all;
  }
  // The request is large, so keep only the assignments of the watched miners.
  std::vector<std::size_t> wanted;
  for (const MinerIndex miner : watched_) {
    const auto found = std::ranges::lower_bound(assignments.actor, actor_of(miner));
    const bool has_assignment = found != assignments.actor.end() && *found == actor_of(miner);
    if (has_assignment) wanted.push_back(static_cast<std::size_t>(found - assignments.actor.begin()));
  }
  return wanted;
}

void LaneLog::end_batch() {
  // A miner has one assignment in a batch. So one that began to be watched during the batch has lost no record in it.
  if (!takes_all_) has_dropped_ = true;
  takes_all_ = true;
  has_quorum_ = false;
}

void LaneLog::add(const RoundState& round, const AssignmentRecord& record) {
  // Note the failures of all miners, so that entries_of() can recognise the retries of their shards.
  const bool has_failed = record.arrived == kNever && record.outcome != WorkOutcome::not_needed;
  if (has_failed) failures_.push_back({record.shards, record.ended});
  if (has_failed && !has_quorum_) note_missing(record.miner);
  const bool is_kept = takes_all_ || watch_[record.miner] != Watch::none;
  if (!is_kept) return;
  if (takes_all_) has_unwatched_ = true;
  round_began_ = round.began;
  if (newer_.size() == kGeneration) begin_generation();
  const Purpose purpose = round.stage == stage_of_checks_ ? Purpose::check : Purpose::work;
  newer_.push_back({record, purpose});
}

void LaneLog::add_sum(const RoundState& round, const AssignmentRecord& record) {
  add(round, record);
  newer_.back().purpose = Purpose::sum;
}

void LaneLog::begin_generation() {
  if (!older_.empty()) has_dropped_ = true;
  for (const Entry& entry : older_) {
    const bool is_watched = watch_[entry.record.miner] != Watch::none;
    if (is_watched && oldest_.size() < kMaxOldestEntries) oldest_.push_back(entry);
  }
  older_.swap(newer_);
  newer_.clear();
}

void LaneLog::revise(MinerIndex miner, ShardRange shards, const WorkBook::Revision& revision) {
  // Keep the revision only if the log may hold a record of this miner.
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
  const auto is_counted = [](const Entry& entry) { return entry.record.outcome == WorkOutcome::counted; };
  // Apply each revision to the first counted entry that has the same shards.
  std::ranges::stable_sort(entries, {}, range_of);
  for (const Revised& revised : revisions_) {
    if (revised.miner != miner) continue;
    const std::pair range{revised.shards.first, revised.shards.count};
    const auto candidates = std::ranges::equal_range(entries, range, {}, range_of);
    const auto found = std::ranges::find_if(candidates, is_counted);
    if (found != candidates.end()) revised.revision.apply_to(found->record);
  }
  // No entry counts if the aggregation has refused the miner, or if the round is void.
  const bool is_refused = std::ranges::binary_search(refused_, miner);
  if (!is_refused && !is_void_) return;
  const WorkOutcome outcome = is_refused ? WorkOutcome::rejected : WorkOutcome::lost;
  for (Entry& entry : entries)
    if (is_counted(entry)) entry.record.outcome = outcome;
}

std::map<MinerIndex, std::vector<LaneLog::Entry>> LaneLog::entries_of(std::span<const MinerIndex> miners) const {
  std::vector<bool> is_wanted(watch_.size());
  for (const MinerIndex miner : miners) is_wanted[miner] = true;
  std::map<MinerIndex, std::vector<Entry>> by_miner;
  for (const std::vector<Entry>* generation : {&oldest_, &older_, &newer_}) {
    for (const Entry& entry : *generation)
      if (is_wanted[entry.record.miner]) by_miner[entry.record.miner].push_back(entry);
  }
  // Give the entries their final outcomes, and mark the retries.
  const FailedShards failed{failures_};
  for (auto& [miner, entries] : by_miner) {
    apply_revisions(miner, entries);
    for (Entry& entry : entries) {
      const bool is_retry = entry.purpose == Purpose::work && failed.is_retry(entry.record.shards, entry.record.sent);
      if (is_retry) entry.purpose = Purpose::retry;
    }
  }
  return by_miner;
}

void LaneLog::clear() {
  // Stop watching the miners that watch() has added.
  while (watched_.size() > always_watched_) {
    watch_[watched_.back()] = Watch::none;
    watched_.pop_back();
  }
  oldest_.clear();
  older_.clear();
  newer_.clear();
  revisions_.clear();
  failures_.clear();
  awaited_.clear();
  for (const MinerIndex miner : missing_) is_missing_[miner] = false;
  missing_.clear();
  has_quorum_ = false;
  refused_.clear();
  has_dropped_ = false;
  has_unwatched_ = false;
  is_void_ = false;
}

}  // namespace stakemine::protocol
