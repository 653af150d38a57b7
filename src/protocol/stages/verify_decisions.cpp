// SPDX-License-Identifier: Apache-2.0
/// The part of VerifyUpdates that judges the copies and enters the decisions. Threads share the ranges. Audits and
/// whatever changes the books follow on one thread, in the order of the ranges.
#include "stakemine/core/radix_sort.hpp"

#include "core/index_blocks.hpp"
#include "protocol/checks/recomputation.hpp"
#include "protocol/checks/vote_tally.hpp"
#include "protocol/shared_metrics.hpp"
#include "protocol/stages/verify_updates.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

void VerifyUpdates::note_authors(const RoundState& round) {
  const std::size_t known = authors_.size();
  authors_.resize(round.plan.size());
  run_index_blocks(runner_, authors_.size() - known, [&](IndexBlock block) {
    for (std::size_t update = known + block.first; update < known + block.end; ++update) {
      const MinerIndex miner = round.plan.miner[update];
      authors_[update] = {miner, parts_.population.behavior(miner).is_honest(), round.checks_passed[miner]};
    }
  });
}

bool VerifyUpdates::agree(const RoundState& round, std::size_t a, std::size_t b) const {
  if (a == b || (round.updates.row(a).empty() && authors_[a].is_honest && authors_[b].is_honest)) return true;
  return UpdateComparison{round, parts_.population}.agree(a, b);
}

void VerifyUpdates::recompute(RoundState& round, RangeToVerify& range) {
  Recomputation recomputation{round, parts_.population, parts_.workload};
  range.is_audited = true;
  if (!std::exchange(range.is_checked, true)) {  // A retry is compared with the result of the first audit.
    const ShardRange shards = round.plan.shards[range.updates.front()];
    round.record.metrics.add(kCheckedShards, shards.count);
    audited_flops_ += parts_.workload.flops(round.plan.miner[range.updates.front()], shards);
  }
  for (const std::size_t update : range.updates)
    if (!range.accepted && recomputation.confirms(update)) range.accepted = update;
}

Verdict::Kind VerifyUpdates::judge(const RoundState& round, RangeToVerify& range,
                                   std::vector<UpdateCopy>& copies) const {
  copies.resize(range.updates.size());
  for (auto copy = copies.begin(); const std::size_t update : range.updates) {
    const auto first =
        std::ranges::find_if(range.updates, [&](std::size_t other) { return agree(round, update, other); });
    *copy++ = {.value = *first, .passed = authors_[update].checks_passed};
  }
  const Verdict verdict = rule_.judge(copies, range.draw);
  range.copies_needed = verdict.copies;
  range.is_open = verdict.kind == Verdict::Kind::more && range.miners_asked < rule_.maximum_copies();
  if (verdict.kind == Verdict::Kind::accepted) {
    range.accepted = verdict.value;
    range.is_checked = range.updates.size() > 1;
  }
  return verdict.kind;
}

std::vector<std::size_t> VerifyUpdates::undecided(RoundState& round) {
  struct Judged {
    std::vector<std::size_t> open, audited;
    std::uint64_t lone_quorums = 0;
  };
  note_authors(round);
  std::vector<Judged> of_blocks(index_block_count(ranges_.size()));
  run_index_blocks(runner_, ranges_.size(), [&](IndexBlock block) {
    Judged judged;
    std::vector<UpdateCopy> copies;
    for (std::size_t index = block.first; index < block.end; ++index)
      if (ranges_[index].is_open) __builtin_prefetch(&authors_[ranges_[index].updates.back()]);
    for (std::size_t index = block.first; index < block.end; ++index) {
      RangeToVerify& range = ranges_[index];
      if (!range.is_open) continue;
      const Verdict::Kind verdict = judge(round, range, copies);
      if (range.is_open) judged.open.push_back(index);
      if (verdict == Verdict::Kind::recompute) judged.audited.push_back(index);
      if (verdict == Verdict::Kind::accepted && range.is_checked && is_lone_quorum(round, range)) ++judged.lone_quorums;
    }
    of_blocks[block.number] = std::move(judged);
  });
  std::vector<std::size_t> open_ranges;
  for (const Judged& judged : of_blocks) {
    open_ranges.insert(open_ranges.end(), judged.open.begin(), judged.open.end());
    for (const std::size_t index : judged.audited) __builtin_prefetch(&ranges_[index]);
    for (const std::size_t index : judged.audited) recompute(round, ranges_[index]);
    verified_.lone_quorums += judged.lone_quorums;
  }
  return open_ranges;
}

bool VerifyUpdates::is_lone_quorum(const RoundState& round, const RangeToVerify& range) const {
  if (draw_ != CheckerDraw::with_repetition) return false;
  std::size_t votes = 0;
  for (const std::size_t update : range.updates) {
    if (!agree(round, update, *range.accepted)) continue;
    if (round.plan.miner[update] != round.plan.miner[*range.accepted]) return false;
    ++votes;
  }
  return votes > 1;
}

// The aggregation screens only the accepted update, so the other invalid ones must be found here.
void VerifyUpdates::note_offence(RoundState& round, const RangeToVerify& range, std::size_t update) const {
  using enum RoundOffence::Kind;
  if (range.accepted == update) return;
  const bool agrees = range.accepted && agree(round, update, *range.accepted);
  const bool has_failed = range.is_checked && !agrees;
  const bool is_valid = UpdateComparison{round, parts_.population}.is_valid(update);
  if (has_failed || !is_valid)
    round.offences.push_back({is_valid ? wrong_update : invalid_update, round.plan.miner[update], has_failed});
}

VerifyUpdates::Decisions VerifyUpdates::decisions_of(const RoundState& round, std::size_t first_range,
                                                     std::size_t end) const {
  Decisions decisions;
  decisions.accepted.reserve(end - first_range);
  for (std::size_t index = first_range; index < end; ++index)
    __builtin_prefetch(&authors_[ranges_[index].updates.back()]);
  for (std::size_t index = first_range; index < end; ++index) {
    const RangeToVerify& range = ranges_[index];
    if (range.accepted) decisions.accepted.push_back(static_cast<std::uint32_t>(*range.accepted));
    for (const std::size_t update : range.updates) {
      const bool agrees = range.accepted && agree(round, update, *range.accepted);
      if (range.is_checked) (agrees ? decisions.passed : decisions.failed).push_back(authors_[update].miner);
      if (!agrees || !authors_[update].is_honest ||
          (range.accepted != update && !is_valid_update(round.updates.row(update))))
        decisions.doubtful.emplace_back(index, update);
    }
  }
  return decisions;
}

void VerifyUpdates::enter_doubtful(RoundState& round, const Decisions& decisions) {
  Recomputation recomputation{round, parts_.population, parts_.workload};
  MetricRow& metrics = round.record.metrics;
  for (const auto& [index, update] : decisions.doubtful) {
    const RangeToVerify& range = ranges_[index];
    const bool agrees = range.accepted && agree(round, update, *range.accepted);
    if (!agrees) parts_.book.revise(round, update, {.outcome = WorkOutcome::rejected});
    note_offence(round, range, update);
    if (!recomputation.is_wrong(update)) {
      if (range.is_checked && !agrees) metrics.add(kRightRejected, 1);
      continue;
    }
    metrics.add(kWrongResults, 1);
    if (!agrees) metrics.add(kWrongCaught, 1);
    if (range.accepted != update) continue;
    metrics.add(kAcceptedWrong, 1);
    verified_.wrong_shards += static_cast<double>(round.plan.shards[update].count);
  }
}

void VerifyUpdates::finish(RoundState& round) {
  std::vector<Decisions> of_blocks(index_block_count(ranges_.size()));
  run_index_blocks(runner_, ranges_.size(),
                   [&](IndexBlock block) { of_blocks[block.number] = decisions_of(round, block.first, block.end); });
  std::vector<std::uint32_t> accepted;
  std::vector<MinerIndex> passed, failed;
  accepted.reserve(ranges_.size());
  for (const Decisions& decisions : of_blocks) {
    enter_doubtful(round, decisions);
    accepted.insert(accepted.end(), decisions.accepted.begin(), decisions.accepted.end());
    passed.insert(passed.end(), decisions.passed.begin(), decisions.passed.end());
    failed.insert(failed.end(), decisions.failed.begin(), decisions.failed.end());
  }
  sort_indices(accepted, runner_);
  accepted_.assign(accepted.begin(), accepted.end());
  MetricRow& metrics = round.record.metrics;
  metrics.set(kAcceptedResults, accepted_.size());
  for (const MinerIndex miner : failed) ++failed_checks_[miner];
  if (parts_.setup.protocol.pieces) {
    const VoteTally votes{parts_, round, ranges_};
    votes.weigh(round.offences);
    votes.list_outcomes(passed, failed);
  }
  // The count of a miner that has failed any check in this round starts again at 0.
  for (const MinerIndex miner : passed) ++round.checks_passed[miner];
  for (const MinerIndex miner : failed) round.checks_passed[miner] = 0;
  for (const MinerIndex miner : passed)
    if (parts_.speeds && round.checks_passed[miner] > 0) parts_.speeds->confirm(miner);
  if (parts_.reputations) {
    sort_indices(passed, runner_);
    sort_indices(failed, runner_);
    parts_.reputations->observe(passed, failed);
    round.new_identities = parts_.reputations->new_identities();
  }
  std::ranges::stable_sort(round.offences, {}, &RoundOffence::holder);
  round.one_update_per_miner = round.one_update_per_miner && (accepted_.empty() || accepted_.back() < ranges_.size());
  if (parts_.setup.protocol.is_asynchronous())
    for (const RangeToVerify& range : ranges_)
      if (!range.accepted) parts_.book.lost_work().lose(round.plan.shards[range.updates.front()]);
  keep_updates(round.plan, round.updates, accepted_);
  verified_.accepted_shards += static_cast<double>(round.plan.shard_count());
  metrics.add(kLostShards, shards_to_verify_ - round.plan.shard_count());
  if (!ranges_.empty()) round.why_no_update = "verification accepted no update";
}

}  // namespace stakemine::protocol
