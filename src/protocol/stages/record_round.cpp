// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/record_round.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/protocol/faulty_transport.hpp"
#include "stakemine/protocol/round_state.hpp"
#include "stakemine/protocol/run_outcome.hpp"

namespace stakemine::protocol {
namespace {

const MetricId kVirtualTime{"virtual_time_s"}, kDuration{"duration_s"};

// Hash of all balances and, if stakes can change, of all stakes.
std::uint64_t money_hash(const incentive::Payroll& payroll) {
  const std::uint64_t balances = hash_bytes(std::as_bytes(payroll.ledger().balances()));
  return payroll.stake_version() == 0 ? balances : hash_bytes(std::as_bytes(payroll.ledger().stakes()), balances);
}

}  // namespace

void RecordRound::complete_metrics(const ProtocolSetup& setup, RoundState& round, VirtualTime now) {
  RoundRecord& record = round.record;
  record.metrics.set(kVirtualTime, seconds(now));
  record.metrics.set(kDuration, seconds(now - round.began));
  // In asynchronous runs, messages of this round's requests may still have faults later. run_network() adds them.
  if (setup.message_faults != nullptr) note(*setup.message_faults, record);
}

std::optional<Request> RecordRound::begin(RoundState& round, engine::Context& context) {
  complete_metrics(parts_.setup, round, context.now());
  RoundRecord& record = round.record;
  // The digest covers all events up to the beginning of the engine's current time window, the model and the balances.
  // Later events are part of the next round's digest.
  // A round that takes no time lies in the window of the round before. If the run was resumed between the two, the
  // engine has begun a new window, which must make no difference.
  if (context.now() != round.began) events_ = context.totals().digest;
  EventDigest digest = events_;
  for (const std::uint64_t hash : {hash_numbers(parts_.workload.parameters()), money_hash(parts_.payroll)}) {
    context.note(hash);
    digest.add(hash);
  }
  record.digest = digest.text();
  parts_.book.screen(round);
  parts_.book.close(round.number);
  round.finished = round.number;
  history_.add(record);
  if (!parts_.setup.observers.empty()) fill_old_members(record);
  for (RoundObserver* observer : parts_.setup.observers) observer->round_finished(record);
  return std::nullopt;
}

void RecordRound::report(const RoundState&, RunOutcome& outcome) const {
  outcome.rounds = history_.kept();
  outcome.totals = history_.totals();
}

}  // namespace stakemine::protocol
