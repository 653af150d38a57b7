// SPDX-License-Identifier: Apache-2.0
/// The part of VerifyUpdates that judges the copies and enters the decisions. Threads share the ranges. Audits and
/// whatever changes the books follow on one thread, in the order of the ranges.
#include "core/index_blocks.hpp"
#include "core/radix_sort.hpp"
#include "protocol/checks/recomputation.hpp"
#include "protocol/checks/vote_tally.hpp"
#include "protocol/shared_metrics.hpp"
#include "protocol/stages/verify_updates.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

// Updates the miners' counts of passed checks, their confirmed speeds and their reputations. It may sort both lists.
void enter_outcomes_of_checks(RunParts& parts, RoundState& round, std::vector<MinerIndex>& passed,
                              std::vector<MinerIndex>& failed, const BlockRunner& runner) {
  // The count of a miner that has failed any check in this round starts again at 0.
  for (const MinerIndex miner : passed) ++round.checks_passed[miner];
  for (const MinerIndex miner : failed) round.checks_passed[miner] = 0;

  // Confirm the speeds of the miners that have passed all of their checks in this round.
  if (parts.speeds) {
    for (const MinerIndex miner : passed)
      if (round.checks_passed[miner] > 0) parts.speeds->confirm(miner);
  }

  if (parts.reputations) {
    sort_indices(passed, runner);
    sort_indices(failed, runner);
    parts.reputations->observe(passed, failed);
    round.new_identities = parts.reputations->new_identities();
  }
}

}  // namespace

// Extends `authors_` to the updates that were added to the plan since the last call.
void VerifyUpdates::note_authors(const RoundState& round) {
  const std::size_t known = authors_.size();
  authors_.resize(round.plan.size());
  run_index_blocks(runner(), authors_.size() - known, [&](IndexBlock block) {
    for (std::size_t update = known + block.first; update < known + block.end; ++update) {
      const MinerIndex miner = round.plan.miner[update];
      authors_[update] = {.miner = miner,
                          .is_honest = parts_.population.behavior(miner).is_honest(),
                          .checks_passed = round.checks_passed[miner]};
    }
  });
}

bool VerifyUpdates::agree(const RoundState& round, std::size_t a, std::size_t b) const {
  if (a == b) return true;
  // Take a shortcut, which saves cache misses: the empty updates of two honest miners always agree.
  const bool has_numbers = !round.updates.row(a).empty();
  if (!has_numbers && authors_[a].is_honest && authors_[b].is_honest) return true;
  return UpdateComparison{round, parts_.population}.agree(a, b);
}

// Audits a range: the coordinator recomputes it, and accepts the first update that is correct.
void VerifyUpdates::recompute(RoundState& round, RangeToVerify& range) {
  Recomputation recomputation{round, parts_.population, parts_.workload};
  range.is_audited = true;

  // Charge the coordinator's work only once. A retry of a rejected range is compared with the first audit's result.
  if (!range.is_checked) {
    range.is_checked = true;
    const std::size_t original = range.updates.front();
    const ShardRange shards = round.plan.shards[original];
    round.record.metrics.add(kCheckedShards, shards.count);
    audited_flops_ += parts_.workload.flops(round.plan.miner[original], shards);
  }

  for (const std::size_t update : range.updates) {
    if (range.accepted) break;
    if (recomputation.confirms(update)) range.accepted = update;
  }
}

// Asks the verification rule about a range, and stores its verdict in the range. `copies` is working memory.
Verdict::Kind VerifyUpdates::judge(const RoundState& round, RangeToVerify& range,
                                   std::vector<UpdateCopy>& copies) const {
  // Label each update with the first update that agrees with it, so that equal results have equal labels.
  copies.resize(range.updates.size());
  auto copy = copies.begin();
  for (const std::size_t update : range.updates) {
    const auto agrees = [&](std::size_t other) { return agree(round, update, other); };
    const std::size_t label = *std::ranges::find_if(range.updates, agrees);
    *copy = {.value = label, .passed = authors_[update].checks_passed};
    ++copy;
  }

  const Verdict verdict = rule_.judge(copies, range.draw);
  const bool needs_more_copies = verdict.kind == Verdict::Kind::more;
  range.copies_needed = verdict.copies;
  range.is_open = needs_more_copies && range.miners_asked < rule_.maximum_copies();
  if (verdict.kind == Verdict::Kind::accepted) {
    range.accepted = verdict.value;               // This label is the index of an update.
    range.is_checked = range.updates.size() > 1;  // A single update is accepted on trust.
  }
  return verdict.kind;
}

// Judges all open ranges, and runs the audits that the rule asks for. Returns the ranges that need another copy.
std::vector<std::size_t> VerifyUpdates::undecided(RoundState& round) {
  struct Judged {
    std::vector<std::size_t> open;
    std::vector<std::size_t> to_audit;
    std::uint64_t lone_quorums = 0;  // decisions in which all agreeing copies came from one miner
  };
  note_authors(round);

  // Judge blocks of ranges in parallel.
  std::vector<Judged> of_blocks(index_block_count(ranges_.size()));
  run_index_blocks(runner(), ranges_.size(), [&](IndexBlock block) {
    // Only for speed: load the author of each open range's latest update into the CPU's cache.
    for (std::size_t index = block.first; index < block.end; ++index)
      if (ranges_[index].is_open) __builtin_prefetch(&authors_[ranges_[index].updates.back()]);

    Judged judged;
    std::vector<UpdateCopy> copies;
    for (std::size_t index = block.first; index < block.end; ++index) {
      RangeToVerify& range = ranges_[index];
      if (!range.is_open) continue;
      const Verdict::Kind verdict = judge(round, range, copies);  // This may close the range.
      if (range.is_open) judged.open.push_back(index);
      if (verdict == Verdict::Kind::recompute) judged.to_audit.push_back(index);
      const bool is_lone = verdict == Verdict::Kind::accepted && range.is_checked && is_lone_quorum(round, range);
      if (is_lone) ++judged.lone_quorums;
    }
    of_blocks[block.number] = std::move(judged);
  });

  // Join the blocks' results and run the audits on this thread, in the order of the ranges.
  std::vector<std::size_t> open_ranges;
  for (const Judged& judged : of_blocks) {
    open_ranges.insert(open_ranges.end(), judged.open.begin(), judged.open.end());
    for (const std::size_t index : judged.to_audit) __builtin_prefetch(&ranges_[index]);
    for (const std::size_t index : judged.to_audit) recompute(round, ranges_[index]);
    verified_.lone_quorums += judged.lone_quorums;
  }
  return open_ranges;
}

// Whether several copies agree with the range's accepted update, and all of them come from the same miner. That needs
// a draw of checkers with repetition. The range must have an accepted update.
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

// Records an offence if the update has failed its range's check, or is invalid. The aggregation tests only the
// accepted update for validity, so the other invalid ones must be found here.
void VerifyUpdates::note_offence(RoundState& round, const RangeToVerify& range, std::size_t update) const {
  using enum RoundOffence::Kind;
  if (range.accepted == update) return;
  const bool agrees = range.accepted && agree(round, update, *range.accepted);
  const bool has_failed = range.is_checked && !agrees;
  const bool is_valid = UpdateComparison{round, parts_.population}.is_valid(update);
  if (is_valid && !has_failed) return;
  const RoundOffence::Kind kind = is_valid ? wrong_update : invalid_update;
  round.offences.push_back({.kind = kind, .holder = round.plan.miner[update], .failed_check = has_failed});
}

// Lists what was decided about the ranges in [first_range, end): the accepted updates, the miners that have passed or
// failed a check, and the doubtful updates. An update is doubtful if it is rejected or invalid, or may be wrong.
VerifyUpdates::Decisions VerifyUpdates::decisions_of(const RoundState& round, std::size_t first_range,
                                                     std::size_t end) const {
  Decisions decisions;
  decisions.accepted.reserve(end - first_range);
  // Only for speed: load the author of each range's latest update into the CPU's cache.
  for (std::size_t index = first_range; index < end; ++index)
    __builtin_prefetch(&authors_[ranges_[index].updates.back()]);

  for (std::size_t index = first_range; index < end; ++index) {
    const RangeToVerify& range = ranges_[index];
    if (range.accepted) decisions.accepted.push_back(static_cast<std::uint32_t>(*range.accepted));
    for (const std::size_t update : range.updates) {
      const bool agrees = range.accepted && agree(round, update, *range.accepted);
      if (range.is_checked) {
        std::vector<MinerIndex>& miners = agrees ? decisions.passed : decisions.failed;
        miners.push_back(authors_[update].miner);
      }
      bool is_doubtful = !agrees || !authors_[update].is_honest;
      // Any other update is doubtful if it is invalid. Skip the accepted one, which the aggregation will test.
      if (!is_doubtful && range.accepted != update) is_doubtful = !is_valid_update(round.updates.row(update));
      if (is_doubtful) decisions.doubtful.emplace_back(index, update);
    }
  }
  return decisions;
}

// Rejects the doubtful updates that differ from the accepted one, and records the offences. It also compares each
// doubtful update with the true result, for the metrics that say how well verification works.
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
    if (range.accepted == update) {
      metrics.add(kAcceptedWrong, 1);
      verified_.wrong_shards += static_cast<double>(round.plan.shards[update].count);
    }
  }
}

// Ends the round's verification: enters the decisions about all ranges, and keeps only the accepted updates.
void VerifyUpdates::finish(RoundState& round) {
  // List the decisions in parallel, and join them in the order of the ranges.
  std::vector<Decisions> of_blocks(index_block_count(ranges_.size()));
  run_index_blocks(runner(), ranges_.size(),
                   [&](IndexBlock block) { of_blocks[block.number] = decisions_of(round, block.first, block.end); });
  std::vector<std::uint32_t> accepted;
  std::vector<MinerIndex> passed;
  std::vector<MinerIndex> failed;
  accepted.reserve(ranges_.size());
  for (const Decisions& decisions : of_blocks) {
    enter_doubtful(round, decisions);
    accepted.insert(accepted.end(), decisions.accepted.begin(), decisions.accepted.end());
    passed.insert(passed.end(), decisions.passed.begin(), decisions.passed.end());
    failed.insert(failed.end(), decisions.failed.begin(), decisions.failed.end());
  }
  sort_indices(accepted, runner());
  accepted_.assign(accepted.begin(), accepted.end());
  MetricRow& metrics = round.record.metrics;
  metrics.set(kAcceptedResults, accepted_.size());
  for (const MinerIndex miner : failed) ++failed_checks_[miner];

  // If work is checked in many pieces, judge each miner by all of its pieces together. Note in each offence which
  // share of them was outvoted, and replace `passed` and `failed` by one outcome for each miner.
  if (parts_.setup.protocol.pieces) {
    const VoteTally votes{parts_, round, ranges_};
    votes.weigh(round.offences);
    votes.list_outcomes(passed, failed);
  }
  enter_outcomes_of_checks(parts_, round, passed, failed, runner());
  std::ranges::stable_sort(round.offences, {}, &RoundOffence::holder);

  // The plan begins with one original update for each range, and the copies follow. If a copy is accepted, its miner
  // may have several updates.
  const bool has_accepted_copy = !accepted_.empty() && accepted_.back() >= ranges_.size();
  if (has_accepted_copy) round.one_update_per_miner = false;

  // Tally the lost work of an asynchronous round here. A synchronous round derives it later from its accepted work.
  if (parts_.setup.protocol.is_asynchronous()) {
    for (const RangeToVerify& range : ranges_)
      if (!range.accepted) parts_.book.lost_work().lose(round.plan.shards[range.updates.front()]);
  }

  // Keep the accepted updates, and count the shards of the other ranges as lost.
  keep_updates(round.plan, round.updates, accepted_);
  verified_.accepted_shards += static_cast<double>(round.plan.shard_count());
  metrics.add(kLostShards, shards_to_verify_ - round.plan.shard_count());
  // Note the cause in any case. It is reported only if no update is left in the end.
  if (!ranges_.empty()) round.why_no_update = "verification accepted no update";
}

}  // namespace stakemine::protocol
