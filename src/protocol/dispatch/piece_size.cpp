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
  [[nodiscard]] double least_piece(double time_s) const;
  [[nodiscard]] double checked_in(double time_s) const;
  // The worker's declared speed; infinite if the task states no costs.
  [[nodiscard]] double shards_per_s(WorkerIndex index) const;
  // The time that a chunk of any size spends on latencies and on its result.
  [[nodiscard]] double messages_s(WorkerIndex index) const;
  [[nodiscard]] double stake_of(WorkerIndex index) const;
  [[nodiscard]] WorkerIndex largest_miner() const;

  RunParts& parts_;
  const WorkerPool& workers_;
  const DispatchConfig& rules_;
  stake::CappedStakes stakes_;
};

// Without heartbeats, a copy must end within the deadline. It should also end before its checker's next crash. Like
// the miners' declared speeds, their mean uptimes are taken as known.
double PieceSizer::longest_copy_s() const {
  constexpr double kShareOfDeadline = 0.8, kShareOfUptime = 0.25, kEndless = std::numeric_limits<double>::infinity();
  const double by_deadline_s =
      rules_.heartbeat ? kEndless : kShareOfDeadline * parts_.setup.protocol.deadline_s.value_or(kEndless);
  if (parts_.setup.availability == nullptr) return by_deadline_s;
  std::vector<std::pair<double, double>> rates;
  for (const MinerIndex miner : workers_.miners())
    rates.emplace_back(parts_.setup.availability->failure_rate(miner), static_cast<double>(stakes_[miner]));
  const double rate = median_by_weight(std::move(rates));
  return rate > 0 ? std::min(by_deadline_s, kShareOfUptime / rate) : by_deadline_s;
}

// A copy cannot be halved, so its original must be short enough for the smallest checker. At the mean speed per stake,
// that checker needs the ideal round divided by `factor` for the largest piece.
std::uint64_t PieceSizer::fit_to_checkers(std::uint64_t piece) const {
  const std::uint64_t shards = parts_.workload.shards();
  if (piece >= shards) return piece;
  double all_per_s = 0;
  for (WorkerIndex index = 0; index < workers_.size(); ++index) all_per_s += shards_per_s(index);
  if (std::isinf(all_per_s)) return piece;
  const double ideal_s = static_cast<double>(shards) / all_per_s, time_s = longest_copy_s();
  const double piece_s = ideal_s / rules_.factor.value_or(GuidedChunks::kDefaultFactor);
  const auto usual = static_cast<double>(piece);
  double most = rules_.heartbeat ? with_fewer_results(usual, ideal_s) : usual;
  if (std::isinf(time_s)) return static_cast<std::uint64_t>(most);
  most = std::floor(std::min(most, std::max({1.0, usual * time_s / piece_s, least_piece(time_s)})));
  // A few fast miners can raise the mean speed far above that of the checkers.
  const std::optional<double> limit_s = rules_.heartbeat ? time_s : parts_.setup.protocol.deadline_s;
  if (limit_s && checked_in(*limit_s) >= 1 && most > checked_in(*limit_s)) most = std::max(1.0, checked_in(time_s));
  return static_cast<std::uint64_t>(most);
}

// The largest miner sends a result for each of its many pieces. If that takes k ideal rounds, pieces of √k times the
// size balance its messages against the smallest checker's longer copies, which heartbeats allow.
double PieceSizer::with_fewer_results(double piece, double ideal_s) const {
  double all_stake = 0;
  for (WorkerIndex index = 0; index < workers_.miners().size(); ++index) all_stake += stake_of(index);
  const WorkerIndex largest = largest_miner();
  const auto shards = static_cast<double>(parts_.workload.shards());
  const double results = shards * stake_of(largest) / all_stake / piece;
  return std::clamp(piece * std::sqrt(results * messages_s(largest) / ideal_s), piece, shards);
}

// With smaller pieces, the fastest miner would spend most of its time on messages. Doing without the slowest checkers
// is then the smaller loss, provided that half of the other stake can still check a piece within this time.
double PieceSizer::least_piece(double time_s) const {
  double fastest_per_s = 0;  // The largest miner may be a straggler.
  for (WorkerIndex index = 0; index < workers_.miners().size(); ++index)
    fastest_per_s = std::max(fastest_per_s, shards_per_s(index));
  return std::min(messages_s(largest_miner()) * fastest_per_s, checked_in(time_s));
}

// Returns the piece that half of the stake beside the largest miner can check within this time, at its own speeds.
double PieceSizer::checked_in(double time_s) const {
  const WorkerIndex largest = largest_miner();
  std::vector<std::pair<double, double>> others;  // the shards that a miner can check in time, and its stake
  for (WorkerIndex index = 0; index < workers_.miners().size(); ++index)
    if (index != largest) others.emplace_back((time_s - messages_s(index)) * shards_per_s(index), stake_of(index));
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
  const Computing shard{.miner = miner, .flops = flops_at_mean_length(parts_.workload, miner, {0, 1}), .shards = 1};
  if (shard.flops == 0) return std::numeric_limits<double>::infinity();
  return static_cast<double>(cores_of_worker(parts_, workers_[index])) / parts_.population.usual_compute_s(shard);
}

double PieceSizer::messages_s(WorkerIndex index) const {
  const MinerIndex miner = workers_[index].miner;
  const std::uint64_t bytes =
      parts_.exchange.held() != nullptr ? kReceiptBytes : parts_.workload.update_message_bytes();
  return 2 * parts_.population.latency_s[miner] +
         parts_.population.transmission_s(miner, {0, static_cast<double>(bytes)});
}

}  // namespace

std::uint64_t largest_dispatched_piece(RunParts& parts, const WorkerPool& workers) {
  return PieceSizer{parts, workers}.fit_to_checkers(parts.extra_work.largest_piece_among(workers.miners()));
}

}  // namespace stakemine::protocol
