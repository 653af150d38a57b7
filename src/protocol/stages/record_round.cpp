// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/record_round.hpp"

#include "stakemine/core/digest.hpp"

#include "protocol/faulty_transport.hpp"
#include "protocol/live/real_time.hpp"
#include "protocol/live/recording.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

const MetricId kVirtualTime{"virtual_time_s"}, kDuration{"duration_s"};

// Hash of the workers' accounts, and of the sums of all payments and penalties.
std::uint64_t workers_hash(const incentive::Payroll& payroll, std::span<const MinerIndex> workers) {
  const incentive::PayrollTotals& totals = payroll.totals();
  std::vector<std::uint64_t> numbers;
  for (const incentive::Money sum : {totals.paid, totals.fees, totals.slashed, totals.compounded})
    numbers.push_back(static_cast<std::uint64_t>(sum));
  for (const MinerIndex miner : workers)
    numbers.insert(numbers.end(), {miner, payroll.ledger().balances()[miner], payroll.ledger().stakes()[miner]});
  return hash_bytes(std::as_bytes(std::span{numbers}));
}

// Hash of all balances and, if stakes can change, of all stakes.
std::uint64_t money_hash(const incentive::Payroll& payroll, const RoundState& round) {
  if (round.few_have_worked()) return workers_hash(payroll, round.workers);
  const std::uint64_t balances = hash_bytes(std::as_bytes(payroll.ledger().balances()));
  return payroll.stake_version() == 0 ? balances : hash_bytes(std::as_bytes(payroll.ledger().stakes()), balances);
}

// The wall clock reports real seconds.
void scale_times(double factor, MetricRow& metrics) {
  static const std::vector<MetricId> kTimes = [] {
    std::vector<MetricId> times;
    for (const Metric& metric : round_metrics())
      if (metric.unit == "s") times.emplace_back(metric.name);
    return times;
  }();
  for (const MetricId time : kTimes)
    if (const std::optional<double> value = metrics[time]) metrics.set(time, *value * factor);
}

// An asynchronous round counts an update when the coordinator takes it. Returns what the hub has carried beyond the
// counted bytes. At the end of the run, these are updates that no round will take.
double bytes_left_at_hub(const ProtocolSetup& setup, double counted_bytes) {
  const network::Network* const links = setup.links ? setup.links() : nullptr;
  if (links == nullptr || !setup.protocol.is_asynchronous()) return 0;
  const network::HubTraffic hub = links->traffic();
  return std::max(0.0, hub.sent_bytes + hub.received_bytes - counted_bytes);
}

}  // namespace

void RecordRound::complete_metrics(const ProtocolSetup& setup, RoundState& round, VirtualTime now) {
  RoundRecord& record = round.record;
  const double factor = setup.real_time != nullptr ? setup.real_time->factor() : 1;
  record.metrics.set(kVirtualTime, factor * seconds(now));
  record.metrics.set(kDuration, factor * seconds(now - round.began));
  if (setup.take_uncounted_bytes) record.metrics.add(kBytes, setup.take_uncounted_bytes(now));
  // In asynchronous runs, messages of this round's requests may still have faults later. The Simulation adds them.
  if (setup.message_faults != nullptr) note(*setup.message_faults, record);
}

std::optional<Request> RecordRound::begin(RoundState& round, engine::Context& context) {
  if (parts_.setup.real_time != nullptr) scale_times(parts_.setup.real_time->factor(), round.record.metrics);
  const VirtualTime now = context.now();
  complete_metrics(parts_.setup, round, now);
  RoundRecord& record = round.record;
  if (round.ends_run || round.number == parts_.setup.rounds) {
    const double counted_bytes = history_.totals()["bytes"].sum.value() + record.metrics[kBytes].value_or(0);
    record.metrics.add(kBytes, bytes_left_at_hub(parts_.setup, counted_bytes));
  }
  record.waits = parts_.path.end_round(round, now);
  // The digest covers all events up to the beginning of the engine's current time window, the model and the balances.
  // Later events are part of the next round's digest.
  // A round that takes no time lies in the window of the round before. If the run was resumed between the two, the
  // engine has begun a new window, which must make no difference.
  if (context.now() != round.began) events_ = context.totals().digest;
  EventDigest digest = events_;
  const std::uint64_t model = hash_numbers(parts_.workload.parameters()), money = money_hash(parts_.payroll, round);
  if (Recording* const recording = parts_.setup.recording) {
    recording->witness({Recording::Kind::model, round.number, model});
    recording->witness({Recording::Kind::money, round.number, money});
  }
  for (const std::uint64_t hash : {model, money}) {
    context.note(hash);
    digest.add(hash);
  }
  record.digest = digest.text();
  parts_.book.screen(round);
  if (!parts_.workload.parameters().empty() && record.metrics[kUpdated] != 1.0) parts_.book.useful().discard_round();
  if (!parts_.setup.protocol.is_asynchronous() && record.metrics[kLostShards] > 0.0)
    parts_.book.lost_work().lose_rest_of_round();
  parts_.book.close(round.number);
  if (const std::optional<double> latency_s = record.metrics[kCommitLatencyS]) commit_latencies_s_.add(*latency_s);
  round.finished = round.number;
  history_.add(record);
  for (RoundObserver* observer : parts_.setup.observers) observer->round_finished(record);
  return std::nullopt;
}

void RecordRound::report(const RoundState&, RunOutcome& outcome) const {
  outcome.rounds = history_.kept();
  outcome.totals = history_.totals();
  outcome.median_commit_latency_s = commit_latencies_s_.median();
}

}  // namespace stakemine::protocol
