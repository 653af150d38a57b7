// SPDX-License-Identifier: Apache-2.0
#include "protocol/work/sum_requests.hpp"

#include "stakemine/protocol/link_delay.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

constexpr std::uint64_t kLeaderGivenUp = ~std::uint64_t{0};  // The key of each other timer is a slot.

}  // namespace

std::optional<Duration> MinerSum::serve(const NodeFaults& faults, VirtualTime arrival) {
  reached = arrival;
  wait.times = faults.work(miner, wait.sent, arrival, {});
  return busy_time(wait.times, arrival);
}

double MinerSum::upload_s(const RunParts& parts) const {
  return own_link_s(parts.population, parts.setup.tcp, miner, {.from_node = static_cast<double>(bytes)});
}

// A late sum is its miner's fault only if it would also have been late without other transfers.
void MinerSum::conclude(RunParts& parts, const RoundState& round, VirtualTime now) {
  const double latency_s = parts.population.latency_s[miner];
  wait.ended = now;
  wait.alone = TimesAlone{.from = wait.sent,
                          .download = duration_from_seconds(latency_s),
                          .upload = duration_from_seconds(latency_s + upload_s(parts))};
  record = parts.faults.judge(wait);
  if (record.arrived == kNever) record.ended = now;  // An aggregator may have given up earlier.
  if (record.outcome == WorkOutcome::late) ++parts.exchange.shortfalls().late_sums;
  parts.book.enter_sum(round, record);
}

void SumRequests::begin(Post& post, VirtualTime now) {
  first_tag_ = parts_.exchange.last_tag() + 1;
  if (parts_.setup.protocol.has_heartbeats()) longest_upload_s_ = longest_renewed_upload_s(now);
  if (parts_.leadership) post.remind({.key = kLeaderGivenUp, .due = std::max(parts_.leadership->given_up_at(), now)});
  std::vector<Errand> errands;
  errands.reserve(sums_.size());
  for (std::uint32_t slot = 0; slot < sums_.size(); ++slot) errands.push_back(open(slot, post, now));
  post.send(*this, errands);
}

// Returns the longest upload whose deadline heartbeats may renew. Without a limit, one slow link would delay all.
double SumRequests::longest_renewed_upload_s(VirtualTime now) const {
  constexpr double kTimesMedian = 3;
  std::vector<std::pair<double, double>> uploads;
  uploads.reserve(sums_.size());
  for (const MinerSum& sum : sums_) uploads.emplace_back(sum.upload_s(parts_), static_cast<double>(sum.shards));
  return std::max(seconds(now - round_.began), kTimesMedian * median_by_weight(std::move(uploads)));
}

// The tag is a key of the random draws for faults. The k-th requests of all miners share a tag, so that one miner's
// faults do not depend on how often the others were asked.
Errand SumRequests::open(std::uint32_t slot, Post& post, VirtualTime now) {
  MinerSum& sum = sums_[slot];
  OpenRequest& request = requests_[slot];
  const std::uint64_t tag = first_tag_ + request.retries;
  if (tag > parts_.exchange.last_tag()) {
    (void)parts_.exchange.next_tag();
    ++round_.record.requests;
  }
  sum.wait = {.node = sum.miner, .tag = tag, .sent = now};
  sum.reached = kNever;
  request.is_open = true;
  request.goodbye = parts_.presence.given_up_at(sum.miner, now);
  ++open_;
  set_timer(slot, post, now);
  return {.id = errands_++,
          .target = actor_of(sum.miner),
          .slot = slot,
          .tag = tag,
          .rank = slot,
          .kind = MessageKind::new_request,
          .is_served_by_node = false,
          .may_be_cancelled = true};
}

void SumRequests::set_timer(std::uint32_t slot, Post& post, VirtualTime now) const {
  const std::optional<Duration> deadline = parts_.setup.protocol.deadline();
  const VirtualTime due = deadline ? later(now, *deadline) : kNever, goodbye = requests_[slot].goodbye;
  post.remind(goodbye < due ? Reminder{slot, goodbye, actor_of(sums_[slot].miner)} : Reminder{slot, due});
}

void SumRequests::on_response(const Errand& errand, Post& /*post*/, VirtualTime now) {
  if (now >= parts_.faults.leader_fails()) return;
  sums_[errand.slot].wait.arrived = now;
  close(errand.slot, now);
}

void SumRequests::on_reminder(std::uint64_t key, Post& post, VirtualTime now) {
  has_given_up_leader_ = key == kLeaderGivenUp;
  const auto slot = static_cast<std::uint32_t>(key);
  if (has_given_up_leader_ || !requests_[slot].is_open || now >= parts_.faults.leader_fails()) return;
  if (renews_deadline(slot, post, now)) return set_timer(slot, post, now);
  (void)post.cancel(*this, slot);
  close(slot, now);
  if (sums_[slot].record.outcome != WorkOutcome::lost || requests_[slot].retries++ == parts_.setup.protocol.reassign)
    return;
  const Errand again = open(slot, post, now);
  post.send(*this, {&again, 1});
}

bool SumRequests::renews_deadline(std::uint32_t slot, const Post& post, VirtualTime now) {
  MinerSum& sum = sums_[slot];
  sum.wait.ended = now;
  return parts_.setup.protocol.has_heartbeats() && sum.upload_s(parts_) <= longest_upload_s_ &&
         !post.has_lost(*this, slot) && parts_.faults.reports_progress(sum.wait);
}

void SumRequests::close(std::uint32_t slot, VirtualTime now) {
  MinerSum& sum = sums_[slot];
  requests_[slot].is_open = false;
  --open_;
  sum.conclude(parts_, round_, now);
  parts_.path.add_round_trip({.miner = sum.miner,
                              .has_arrived = sum.wait.arrived != kNever,
                              .tag = sum.wait.tag,
                              .response_bytes = sum.bytes,
                              .sent = sum.wait.sent,
                              .reached = sum.reached,
                              .done = sum.wait.times.done,
                              .returned = sum.wait.arrived,
                              .ended = now});
}

void SumRequests::end(Post& post, VirtualTime now) {
  for (std::uint32_t slot = 0; slot < sums_.size(); ++slot) {
    if (!requests_[slot].is_open) continue;
    (void)post.cancel(*this, slot);
    close(slot, now);
  }
}

std::optional<Duration> SumRequests::serve(const Errand& errand, VirtualTime arrival) {
  return arrival < parts_.faults.leader_fails() ? sums_[errand.slot].serve(parts_.faults, arrival) : std::nullopt;
}

std::optional<network::TcpConnections> SumRequests::connection(const Errand& errand) const {
  if (parts_.setup.tcp.config == nullptr || !parts_.setup.protocol.dispatch) return std::nullopt;
  const MinerSum& sum = sums_[errand.slot];
  return parts_.connection_of_chunk(sum.miner, {}, {0, static_cast<double>(sum.bytes)});
}

}  // namespace stakemine::protocol
