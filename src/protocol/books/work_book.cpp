// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/work_book.hpp"

#include "stakemine/core/assert.hpp"

#include "core/tree_sum.hpp"
#include "protocol/books/lane_log.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

// Returns the records, with each range that wraps around to shard 0 split in two. \param shards is a round's total.
std::vector<AssignmentRecord> with_split_ranges(std::span<const AssignmentRecord> records, std::uint64_t shards) {
  std::vector<AssignmentRecord> split;
  for (const AssignmentRecord& record : records) {
    const std::uint64_t until_end = std::min(record.shards.count, shards - record.shards.first);
    split.push_back(record);
    split.back().shards.count = until_end;
    const std::uint64_t wrapped = record.shards.count - until_end;
    if (wrapped == 0) continue;
    split.push_back(record);
    split.back().shards = {.first = 0, .count = wrapped};
  }
  return split;
}

}  // namespace

double WorkBook::surviving_s() const {
  return tree_sum(compute_s_) - destroyed_s_;
}

void WorkBook::excuse(MinerIndex miner) {
  excused_.resize(results_.size());
  if (excused_[miner] != 0) return;
  excused_[miner] = 1;
  excused_miners_.push_back(miner);
}

void WorkBook::enter(RoundState& round, const AssignmentRecord& record) {
  const std::uint64_t shards = record.shards.count;
  round.accepted_work.resize(results_.size());
  of_round_[record.outcome] += shards;
  if (record.outcome == WorkOutcome::counted) {
    round.accept_work(record.miner, shards);
    if (paid_lengths_) paid_lengths_->accept(record.miner, record.shards);
  } else if (!record.is_missed) {
    excuse(record.miner);  // The work does not count, but the miner is not to blame.
  }
  if (keeps_history()) records_.push_back(record);
  if (lanes_ != nullptr) lanes_->add(round, record);
  if (downtime_ == nullptr) return;
  downtime_->count_asked(record.miner, shards);
  if (record.is_missed) downtime_->count_missed(record.miner, shards);
}

void WorkBook::enter_sum(const RoundState& round, const AssignmentRecord& record) {
  draw_sum(round, record);
  if (history_ != nullptr) requested_sums_.push_back(record);
}

void WorkBook::draw_sum(const RoundState& round, const AssignmentRecord& record) {
  if (lanes_ != nullptr) lanes_->add_sum(round, record);
  if (!observers_.empty()) observed_sums_.push_back(record);
}

void WorkBook::show_to(const WorkObservers& observers) {
  observers_ = observers;
  is_observed_ = std::ranges::any_of(observers_, &WorkObserver::wants_assignments);
}

void WorkBook::enter_all(RoundState& round) {
  enter_counted(round, round.assignments.first_update, round.plan.size());
}

void WorkBook::enter_counted(RoundState& round, std::size_t first, std::size_t end) {
  if (first < end && round.accepted_work.size() != results_.size()) round.accepted_work.resize(results_.size());
  std::uint64_t total = 0;
  for (std::size_t update = first; update < end; ++update) {
    const MinerIndex miner = round.plan.miner[update];
    const ShardRange shards = round.plan.shards[update];
    total += shards.count;
    round.accept_work(miner, shards.count);
    if (paid_lengths_) paid_lengths_->accept(miner, shards);
    if (downtime_ != nullptr) downtime_->count_asked(miner, shards.count);
  }
  of_round_[WorkOutcome::counted] += total;
}

void WorkBook::revise(RoundState& round, std::size_t update, const Revision& revision) {
  const MinerIndex miner = round.plan.miner[update];
  const ShardRange shards = round.plan.shards[update];
  const bool still_counts = revision.outcome == WorkOutcome::counted;
  const bool is_rejected = revision.outcome == WorkOutcome::rejected;
  // Move the shards to their new outcome, and take back their pay if they do not count any more.
  of_round_[WorkOutcome::counted] -= shards.count;
  of_round_[revision.outcome] += shards.count;
  if (!still_counts) {
    round.accepted_work[miner] -= shards.count;
    if (paid_lengths_) paid_lengths_->refuse(miner, shards);
  }
  // Blame or excuse the miner.
  if (revision.is_missed && downtime_ != nullptr) downtime_->count_missed(miner, shards.count);
  const bool is_to_blame = revision.is_missed || is_rejected;
  if (!still_counts && !is_to_blame) excuse(miner);
  if (is_rejected) tell_rejection_(miner);
  // Revise the stored records.
  if (lanes_ != nullptr) lanes_->revise(miner, shards, revision);
  if (!keeps_history()) return;
  AssignmentRecord& record = counted_record(miner, shards);
  record.is_missed = revision.is_missed;
  revision.apply_to(record);
}

AssignmentRecord& WorkBook::counted_record(MinerIndex miner, ShardRange shards) {
  // Index the records that were entered since the last call.
  for (; indexed_ < records_.size(); ++indexed_) {
    const AssignmentRecord& record = records_[indexed_];
    by_range_.emplace(std::pair{record.miner, record.shards.first}, indexed_);
  }
  const auto is_match = [&](const auto& entry) {
    const AssignmentRecord& record = records_[entry.second];
    return record.outcome == WorkOutcome::counted && record.shards.count == shards.count;
  };
  const auto [first, last] = by_range_.equal_range({miner, shards.first});
  const auto found = std::find_if(first, last, is_match);
  STAKEMINE_ASSERT(found != last, "only counted work is revised");
  return records_[found->second];
}

void WorkBook::Revision::apply_to(AssignmentRecord& record) const {
  record.outcome = outcome;
  // Neither time may lie before the end of the work.
  record.arrived = std::max(record.done, arrived.value_or(record.arrived));
  record.ended = std::max(record.done, ended.value_or(record.ended));
}

void WorkBook::screen(const RoundState& round) {
  std::vector<MinerIndex> refused;
  // A refused update stands for all accepted work of its miner, because the miner's updates have been merged into one.
  for (const std::size_t update : round.aggregate.rejected) {
    const MinerIndex miner = round.plan.miner[update];
    refused.push_back(miner);
    of_round_[WorkOutcome::counted] -= round.accepted_work[miner];
    of_round_[WorkOutcome::rejected] += round.accepted_work[miner];
    tell_rejection_(miner);
  }
  std::sort(refused.begin(), refused.end());
  useful_.reject(refused);
  lost_work_.reject(refused);
  if (lanes_ != nullptr && !refused.empty()) lanes_->screen(refused);
  for (AssignmentRecord& record : records_) {
    if (record.outcome != WorkOutcome::counted) continue;
    if (std::ranges::binary_search(refused, record.miner)) record.outcome = WorkOutcome::rejected;
  }
}

void WorkBook::lose_round(RoundState& round) {
  screen(round);  // Refused work counts as rejected, and not as lost.
  useful_.discard_round();
  lost_work_.discard_round();
  if (lanes_ != nullptr) lanes_->lose_round();
  of_round_[WorkOutcome::lost] += of_round_[WorkOutcome::counted];
  of_round_[WorkOutcome::counted] = 0;
  std::ranges::fill(round.accepted_work, 0U);
  if (paid_lengths_) paid_lengths_->clear();
  for (AssignmentRecord& record : records_)
    if (record.outcome == WorkOutcome::counted) record.outcome = WorkOutcome::lost;
}

void WorkBook::close(Round round) {
  for (std::size_t outcome = 0; outcome < of_run_.shards.size(); ++outcome)
    of_run_.shards[outcome] += of_round_.shards[outcome];
  of_round_ = {};
  useful_.close_round();
  lost_work_.close_round();

  // Pass the records to the scheduler, the observers and the history.
  if (scheduler_ != nullptr) scheduler_->assignments_ended(round, records_);
  for (WorkObserver* observer : observers_) observer->round_recorded(records_, observed_sums_);
  is_observed_ = std::ranges::any_of(observers_, &WorkObserver::wants_assignments);  // for the next round
  observed_sums_.clear();
  if (wraps_at_) records_ = with_split_ranges(records_, *wraps_at_);
  if (history_ != nullptr) history_->assignments_ended(round, records_);
  // The history also lists the requests for sums, after the assignments.
  if (history_ != nullptr && !requested_sums_.empty()) {
    const std::vector<AssignmentRecord> sums = std::exchange(requested_sums_, {});
    history_->assignments_ended(round, sums);
  }

  // Clear the members that describe the round.
  if (paid_lengths_) paid_lengths_->clear();
  for (const MinerIndex miner : excused_miners_) excused_[miner] = 0;
  excused_miners_.clear();
  records_.clear();
  by_range_.clear();
  indexed_ = 0;
}

void WorkBook::report(RunOutcome& outcome) const {
  outcome.results = results_;
  outcome.compute_s = compute_s_;
  outcome.shards_done = shards_done_;
  outcome.idle_cores_s = idle_cores_s_;
  outcome.destroyed_s = destroyed_s_;
  outcome.outcomes = of_run_;
  outcome.useful_shards = useful_.total().shards;
  outcome.useful_flop = useful_.total().flop;
  outcome.lost_work_share = lost_work_.lost_share();
  outcome.given_up_shards = lost_work_.given_up_shards();
}

}  // namespace stakemine::protocol
