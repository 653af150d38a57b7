// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/piece_size.hpp"

#include "protocol/books/held_results.hpp"
#include "protocol/dispatch/guided_chunks.hpp"
#include "protocol/dispatch/shard_lengths.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

namespace stakemine::protocol {
namespace {

// Sizes are in shards. The *ideal round* is the time in which all workers together compute all shards.
class PieceSizer {
 public:
  PieceSizer(RunParts& parts, const WorkerPool& workers)
      : parts_(parts),
        workers_(workers),
        rules_(*parts.setup.protocol.dispatch),
        stakes_(parts.capped_stakes(workers.miners())) {}

  [[nodiscard]] std::uint64_t fit_to_checkers(std::uint64_t piece) const;

 private:
  [[nodiscard]] double longest_copy_s() const;
  [[nodiscard]] double with_fewer_results(double piece, double ideal_s) const;
  [[nodiscard]] double min_piece(double time_s) const;
  [[nodiscard]] double checkable_within(double time_s) const;
  // The worker's declared speed; infinite if the task states no costs.
  [[nodiscard]] double shards_per_s(WorkerIndex index) const;
  // The time that a chunk of any size spends on latencies and on its result.
  [[nodiscard]] double messages_s(WorkerIndex index) const;
  [[nodiscard]] double stake_of(WorkerIndex index) const;
  // The first worker of the miner with the most stake. The first miners().size() workers are one for each miner.
  [[nodiscard]] WorkerIndex largest_miner() const;

  RunParts& parts_;
  const WorkerPool& workers_;
  const DispatchConfig& rules_;
  stake::CappedStakes stakes_;
};

// Returns the longest time that a copy should take, which may be infinite.
double PieceSizer::longest_copy_s() const {
  constexpr double kShareOfDeadline = 0.8;
  constexpr double kShareOfUptime = 0.25;
  // Without heartbeats, a copy must end within the deadline.
  const std::optional<double> deadline_s = parts_.setup.protocol.deadline_s;
  double by_deadline_s = std::numeric_limits<double>::infinity();
  if (!rules_.heartbeat && deadline_s) by_deadline_s = kShareOfDeadline * *deadline_s;
  if (parts_.setup.availability == nullptr) return by_deadline_s;

  // It should also end well before its checker's next crash. The mean uptime is the inverse of the failure rate, which
  // is taken as known. Use the median rate by stake.
  std::vector<std::pair<double, double>> rates;  // a miner's failure rate, and its stake
  for (const MinerIndex miner : workers_.miners())
    rates.emplace_back(parts_.setup.availability->failure_rate(miner), static_cast<double>(stakes_[miner]));
  const double median_rate = median_by_weight(std::move(rates));
  if (median_rate > 0) return std::min(by_deadline_s, kShareOfUptime / median_rate);
  return by_deadline_s;
}

// Adapts the piece that the stakes allow to the time that checkers have. A copy cannot be halved, so its original must
// be short enough for the smallest checker.
std::uint64_t PieceSizer::fit_to_checkers(std::uint64_t piece) const {
  const std::uint64_t shards = parts_.workload.shards();
  if (piece >= shards) return piece;  // Chunks need no limit.
  double all_per_s = 0;
  for (WorkerIndex index = 0; index < workers_.size(); ++index) all_per_s += shards_per_s(index);
  if (std::isinf(all_per_s)) return piece;  // The task states no costs.
  const double ideal_s = static_cast<double>(shards) / all_per_s;
  const double allowed_s = longest_copy_s();

  // With heartbeats, enlarge the piece to save messages.
  const auto by_stakes = static_cast<double>(piece);
  double size = by_stakes;
  if (rules_.heartbeat) size = with_fewer_results(by_stakes, ideal_s);
  if (std::isinf(allowed_s)) return static_cast<std::uint64_t>(size);

  // Assume that speeds are proportional to stakes. The smallest checker then needs `ideal_s` for its share of the
  // round, and `by_stakes` is that share divided by `factor`.
  const double by_stakes_s = ideal_s / rules_.factor.value_or(GuidedChunks::kDefaultFactor);
  // Shrink the piece to what that checker can repeat in the allowed time.
  const double by_time = by_stakes * allowed_s / by_stakes_s;
  const double max_size = std::max({1.0, by_time, min_piece(allowed_s)});
  size = std::floor(std::min(size, max_size));

  // That assumption fails if a few miners are much faster than the others. So also try the median checker's real speed.
  const std::optional<double> hard_limit_s = rules_.heartbeat ? allowed_s : parts_.setup.protocol.deadline_s;
  if (hard_limit_s) {
    const double checkable = checkable_within(*hard_limit_s);
    const bool can_shrinking_help = checkable >= 1;
    // Shrink to `allowed_s`, which keeps a margin to the deadline.
    if (can_shrinking_help && size > checkable) size = std::max(1.0, checkable_within(allowed_s));
  }
  return static_cast<std::uint64_t>(size);
}

// Enlarges the piece if the largest miner would spend too long on sending a result for each of its pieces.
double PieceSizer::with_fewer_results(double piece, double ideal_s) const {
  double all_stake = 0;
  for (WorkerIndex index = 0; index < workers_.miners().size(); ++index) all_stake += stake_of(index);
  const WorkerIndex largest = largest_miner();
  const auto shards = static_cast<double>(parts_.workload.shards());
  const double results = shards * stake_of(largest) / all_stake / piece;
  const double message_time_in_rounds = results * messages_s(largest) / ideal_s;
  // With pieces that are k times as large, the messages take 1 / k of that time, but a copy takes k times as long. The
  // square root balances the two.
  return std::clamp(piece * std::sqrt(message_time_in_rounds), piece, shards);
}

// Returns a lower limit for the size of a piece: what the fastest miner computes during the messages of one chunk. With
// smaller pieces, it would spend most of its time on messages. The limit is lower if too few checkers could repeat so
// much within `time_s`.
double PieceSizer::min_piece(double time_s) const {
  double fastest_per_s = 0;  // The largest miner may be a straggler.
  for (WorkerIndex index = 0; index < workers_.miners().size(); ++index)
    fastest_per_s = std::max(fastest_per_s, shards_per_s(index));
  const double computed_during_messages = messages_s(largest_miner()) * fastest_per_s;
  return std::min(computed_during_messages, checkable_within(time_s));
}

// Returns the number of shards that the median checker, by stake, can repeat within this time. The largest miner does
// not count as a checker here.
double PieceSizer::checkable_within(double time_s) const {
  const WorkerIndex largest = largest_miner();
  std::vector<std::pair<double, double>> others;  // the shards that a miner can check in time, and its stake
  for (WorkerIndex index = 0; index < workers_.miners().size(); ++index) {
    if (index == largest) continue;
    const double compute_s = time_s - messages_s(index);
    others.emplace_back(compute_s * shards_per_s(index), stake_of(index));
  }
  return others.empty() ? 0 : median_by_weight(std::move(others));
}

double PieceSizer::stake_of(WorkerIndex index) const {
  return static_cast<double>(stakes_[workers_[index].miner]);
}

WorkerIndex PieceSizer::largest_miner() const {
  WorkerIndex largest = 0;
  for (WorkerIndex index = 0; index < workers_.miners().size(); ++index)
    if (stake_of(index) > stake_of(largest)) largest = index;
  return largest;
}

double PieceSizer::shards_per_s(WorkerIndex index) const {
  const MinerIndex miner = workers_[index].miner;
  const double flops = flops_at_mean_length(parts_.workload, miner, {.first = 0, .count = 1});
  if (flops == 0) return std::numeric_limits<double>::infinity();
  const double shard_s = parts_.population.usual_compute_s(Computing{.miner = miner, .flops = flops, .shards = 1});
  const auto cores = static_cast<double>(cores_of_worker(parts_, workers_[index]));
  return cores / shard_s;
}

double PieceSizer::messages_s(WorkerIndex index) const {
  const MinerIndex miner = workers_[index].miner;
  const bool sends_receipts = parts_.exchange.held() != nullptr;
  const std::uint64_t bytes = sends_receipts ? kReceiptBytes : parts_.workload.update_message_bytes();
  const double upload_s = parts_.population.transmission_s(miner, {.from_node = static_cast<double>(bytes)});
  return 2 * parts_.population.latency_s[miner] + upload_s;
}

}  // namespace

std::uint64_t largest_dispatched_piece(RunParts& parts, const WorkerPool& workers) {
  const PieceSizer sizer{parts, workers};
  const std::uint64_t by_stakes = parts.extra_work.largest_piece_among(workers.miners());
  return sizer.fit_to_checkers(by_stakes);
}

}  // namespace stakemine::protocol
