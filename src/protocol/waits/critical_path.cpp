// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/critical_path.hpp"

#include "stakemine/core/now_ns.hpp"
#include "stakemine/network/tree_network.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/books/lane_log.hpp"
#include "protocol/live/real_time.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/transport/queue_times.hpp"
#include "protocol/transport/virtual_carrier.hpp"
#include "protocol/waits/full_links.hpp"
#include "protocol/waits/trip_chain.hpp"

#include <tuple>
#include <utility>

namespace stakemine::protocol {
namespace {

std::uint64_t response_bytes_of(const Request& request, std::size_t target) {
  return request.response_bytes[request.response_bytes.size() == 1 ? 0 : target];
}

}  // namespace

CriticalPath::CriticalPath(const RunParts& parts) : parts_(parts) {
  if (parts.setup.protocol.dispatch && parts.setup.availability != nullptr) outages_ = *parts.setup.availability;
}

void CriticalPath::enter(const RoundState& round) {
  if (std::exchange(round_, round.number) != round.number) tally_.begin(round.began);
}

QueueTimes* CriticalPath::queue() const {
  return parts_.setup.carrier != nullptr ? parts_.setup.carrier->queue_times : nullptr;
}

void CriticalPath::begin_request(const RoundState& round) {
  const Request& request = round.request;
  const ProtocolSetup& setup = parts_.setup;
  enter(round);
  tally_.extend({WaitKind::coordinator, round.request_sent});
  asks_miners_ = !request.targets.empty() && miner_of(request.targets.front()) < parts_.population.size();
  measures_visits_ = asks_miners_ && setup.real_time == nullptr && setup.links && setup.links() == nullptr;
  if (measures_visits_) {
    origin_ns_ = now_ns() - round.request_sent.time_since_epoch().count();
    visits_.assign(request.targets.size(), {round.request_sent, round.request_sent});
  } else if (asks_miners_) {
    if (request.may_end_early()) visits_.clear();  // Otherwise, each target will write its entry.
    visits_.resize(request.targets.size());
  }
}

void CriticalPath::note_measured_visit(std::size_t target, std::int64_t began_ns) {
  visits_[target] = {VirtualTime{Duration{began_ns - origin_ns_}}, VirtualTime{Duration{now_ns() - origin_ns_}}};
}

void CriticalPath::propose(std::vector<Stretch> stretches) {
  if (stretches.empty()) return;
  if (proposed_.empty() || stretches.back().until > proposed_.back().until) proposed_ = std::move(stretches);
}

void CriticalPath::allow_several_trips() {
  has_several_trips_ = true;
  if (queue() != nullptr) queue()->keep_all();
}

void CriticalPath::note_wait_for_thread(MinerIndex miner, Duration wait) {
  waits_for_threads_.resize(parts_.population.size());
  waits_for_threads_[miner] = wait;
}

void CriticalPath::complete(RoundTrip& trip) {
  trip.departed = trip.sent;
  if (!waits_for_threads_.empty() && waits_for_threads_[trip.miner] > Duration{0}) {
    trip.held += waits_for_threads_[trip.miner];
    if (trip.reached == kNever) trip.reached = trip.ended - trip.held;  // No thread has taken it from the mailbox.
  }
  if (queue() == nullptr) return;
  const auto [delay, returned] = queue()->take(trip.miner, trip.tag);
  trip.departed = later(trip.sent, delay);
  if (returned <= trip.ended) trip.returned = std::min(trip.returned, returned);
}

void CriticalPath::add_assignment(const RoundTrip& trip) {
  complete(trips_.add(trip));
  of_assignment_.begin(trip.sent);
  RoundTripDivider{parts_, of_assignment_, trips_.back(), {}}.add_until(std::min(trip.returned, trip.ended));
  of_assignment_.extend({WaitKind::coordinator, trip.ended});
  const RoundWaits waits =
      of_assignment_.finish(parts_.setup.real_time != nullptr ? parts_.setup.real_time->factor() : 1);
  for (RoundObserver* observer : parts_.setup.observers) observer->assignment_divided(waits);
}

// If responses are missing at a deadline, it is the one that would have completed the request.
std::size_t CriticalPath::awaited_target(const Request& request, const engine::Responses& responses,
                                         VirtualTime now) const {
  if (measures_visits_)
    return static_cast<std::size_t>(std::ranges::max_element(visits_, {}, &Visit::done) - visits_.begin());
  if (parts_.setup.tree != nullptr)
    if (const auto index = parts_.setup.tree->awaited_index()) return *index;
  const std::span<const VirtualTime> arrivals = responses.arrivals;
  for (std::size_t target = arrivals.size(); target-- > 0;)
    if (arrivals[target] == now) return target;

  std::vector<std::size_t> missing;
  std::optional<std::size_t> last;
  for (std::size_t target = 0; target < arrivals.size(); ++target) {
    if (arrivals[target] == kNever) {
      missing.push_back(target);
    } else if (!last || arrivals[target] >= arrivals[*last]) {
      last = target;
    }
  }
  const std::uint64_t required = request.required > 0 ? request.required : arrivals.size();
  if (last && (responses.count >= required || now - arrivals[*last] <= Duration{1})) return *last;
  if (!request.given_up.empty()) {
    const auto given_up = [&](std::size_t target) { return std::min(now, request.given_up[target]); };
    const VirtualTime latest = given_up(std::ranges::max(missing, {}, given_up));
    std::erase_if(missing, [&](std::size_t target) { return given_up(target) < latest; });
  }
  const auto needed =
      missing.begin() + static_cast<std::ptrdiff_t>(std::min(missing.size(), required - responses.count) - 1);
  std::ranges::nth_element(missing, needed, {}, [&](std::size_t target) {
    return std::tuple{visits_[target].done, visits_[target].reached, target};
  });
  return *needed;
}

// The updates of a tree reach the coordinator together, so their times are estimated at the miners' aggregators.
Duration CriticalPath::lag_of(std::size_t target, const Request& request, const engine::Responses& responses,
                              VirtualTime now) const {
  const auto arrival = [&](std::size_t index) {
    if (parts_.setup.tree == nullptr) return responses.arrivals[index];
    const MinerIndex miner = miner_of(request.targets[index]);
    const auto bytes = static_cast<double>(response_bytes_of(request, index));
    return later(visits_[index].done,
                 duration_from_seconds(parts_.population.latency_s[miner] +
                                       parts_.population.transmission_s(miner, {.from_node = bytes})));
  };
  if (request.targets.size() < 2 || measures_visits_) return {};
  VirtualTime others{};
  for (std::size_t index = 0; index < request.targets.size(); ++index)
    if (index != target) others = std::max(others, arrival(index));
  return std::min(now, arrival(target)) - std::min(now, others);
}

void CriticalPath::note_lag_of_last_trip() {
  for (std::size_t index = trips_.size(); index-- > 0;)
    if (const RoundTrip other = trips_[index]; other.miner != trips_.back().miner) {
      tally_.add_lag(trips_.back().miner, trips_.back().ended - other.ended);
      return;
    }
}

void CriticalPath::follow_target(const RoundState& round, const engine::Responses& responses, VirtualTime now) {
  const Request& request = round.request;
  const std::size_t target = awaited_target(request, responses, now);
  const auto trip_of = [&](std::size_t index) {
    return RoundTrip{.miner = miner_of(request.targets[index]),
                     .tag = request.tag,
                     .bytes = request.bytes[index],
                     .response_bytes = response_bytes_of(request, index),
                     .sent = round.request_sent,
                     .departed = round.request_sent,
                     .reached = visits_[index].reached,
                     .done = visits_[index].done,
                     .returned = responses.arrivals[index],
                     .ended = now};
  };
  RoundTrip trip = trip_of(target);
  complete(trip);
  tally_.add_lag(trip.miner, lag_of(target, request, responses, now));
  if (measures_visits_) {
    trip.departed = trip.reached;
    trip.returned = trip.done;
  }
  if (request.asks_for_updates) {
    const AssignedWork work = assigned_work(round.plan, round.assignments, target, parts_.workload);
    tally_.add_work(work.miner, work.shards, work.flops);
    if (parts_.setup.lanes != nullptr) parts_.setup.lanes->note_awaited(work.miner);
  }
  std::vector<LinkWait> delays;
  const RoundTripDivider::Options options{
      request.travelling, request.waits_for == WaitKind::upload ? WaitKind::upload : WaitKind::download, &delays};
  RoundTripDivider divider{parts_, tally_, trip, options};
  const VirtualTime until = std::min(now, parts_.faults.leader_fails());
  if (parts_.setup.tree == nullptr) {
    divider.add_until(until);
    if (!delays.empty()) name_full_links(delays, {request.targets.size(), trip_of}, *parts_.setup.links(), tally_);
    return;
  }
  const network::TreePath path = parts_.setup.tree->path_of(trip.miner, now);
  note_depth(path.deepest_queue);
  divider.add_until(until, path.steps);
}

// The time of a transfer alone depends on the pause of its chunk.
void CriticalPath::restore_pause(const RoundTrip& trip) const {
  if (!parts_.setup.protocol.dispatch || parts_.setup.links() == nullptr) return;
  const network::UsualBytes bytes{static_cast<double>(trip.bytes), static_cast<double>(trip.response_bytes)};
  parts_.setup.carrier->links->set_pause(trip.miner, parts_.connection_of_chunk(trip.miner, trip.shards, bytes));
}

void CriticalPath::follow_trips() {
  if (trips_.empty()) return;
  // An asynchronous round has only a few of the trips that share the links, but their traffic is steady.
  std::vector<LinkWait> delays;
  const RoundTripDivider::Options options{.delays = parts_.setup.protocol.is_asynchronous() ? nullptr : &delays,
                                          .outages = outages_ ? &*outages_ : nullptr};
  const VirtualTime leader_fails = parts_.faults.leader_fails();
  const FailedShards failed{std::exchange(failures_, {})};
  for (const ChainLink& link : chain_of_last(trips_, tally_.covered())) {
    const RoundTrip trip = trips_[link.trip];
    RoundTripDivider divider{parts_, tally_, trip, options};
    divider.add_wait_for_miner();
    restore_pause(trip);
    const Duration before = tally_.computing();
    divider.add_until(std::min(link.until, leader_fails));
    if (parts_.setup.protocol.accumulate && trip.shards.count == 0) continue;  // A sum is no work.
    if (failed.is_retry(trip.shards, trip.sent)) tally_.count_retry(tally_.computing() - before);
    tally_.add_work(trip.miner, trip.shards.count, parts_.workload.flops(trip.miner, trip.shards));
  }
  if (!delays.empty()) {
    const RequestTrips all{trips_.size(), [this](std::size_t index) { return trips_[index]; },
                           has_several_trips_ || !trips_.have_all_arrived()};
    name_full_links(delays, all, *parts_.setup.links(), tally_);
  }
  trips_.clear();
}

std::optional<std::uint32_t> CriticalPath::cut_after_last_trip(VirtualTime now) const {
  network::MessageFaults* const faults = parts_.setup.messages;
  if (faults == nullptr || trips_.empty()) return std::nullopt;
  return faults->first_lasting_cut(faults->hop_of(trips_.back().miner), {trips_.back().ended, now}).entry;
}

void CriticalPath::follow_timer(const Request& request, VirtualTime now) {
  if (request.asks_for_updates || request.waits_for == WaitKind::queue) {
    tally_.extend_without_miners(now);
    return;
  }
  for (Stretch stretch : std::exchange(proposed_, {})) {
    stretch.until = std::min(stretch.until, now);
    if (request.waits_for == WaitKind::upload) tally_.extend(stretch);
  }
  tally_.extend({request.waits_for, now, {}, WorkOutcome::down});
}

// The column `upload_s` has always included exchanges among miners, so they are named as parts of it.
void CriticalPath::name_exchange(Duration time) {
  if (parts_.setup.exchange.is_direct()) {
    tally_.count_exchange(time);
  } else if (asks_miners_) {
    tally_.count_fetch(time);
  }
}

void CriticalPath::end_request(const RoundState& round, const engine::Responses& responses, VirtualTime now) {
  const Request& request = round.request;
  const std::uint64_t kind = request.tag & kStageTag;
  const Duration earlier_uploads = tally_.uploads();
  std::optional<std::uint32_t> cut;
  if (request.conversation != nullptr) {
    cut = cut_after_last_trip(now);
    note_lag_of_last_trip();
    if (parts_.setup.lanes != nullptr && !trips_.empty()) parts_.setup.lanes->note_awaited(trips_.back().miner);
    follow_trips();
  } else if (asks_miners_) {
    const Duration before = tally_.computing();
    follow_target(round, responses, now);
    if (request.asks_for_updates && parts_.exchange.is_reassigning()) tally_.count_retry(tally_.computing() - before);
    constexpr std::size_t kMostKeptVisits = 100'000;
    if (visits_.size() > kMostKeptVisits) visits_ = std::vector<Visit>();  // Other stages can use this memory.
  } else if (!request.targets.empty() || kind == kVoteTag || kind == kRatingTag) {
    tally_.extend({WaitKind::votes, now});
  } else {
    follow_timer(request, now);
  }
  if (request.waits_for == WaitKind::upload) name_exchange(tally_.uploads() - earlier_uploads);
  // The leader has failed, or probes have found no miner.
  tally_.extend({WaitKind::timeout,
                 now,
                 {},
                 now > parts_.faults.leader_fails() ? WorkOutcome::down : WorkOutcome::lost,
                 {},
                 cut});
}

void CriticalPath::end_collection(const RoundState& round, VirtualTime now) {
  enter(round);
  follow_trips();
  tally_.extend({WaitKind::queue, now});
}

RoundWaits CriticalPath::end_round(const RoundState& round, VirtualTime now) {
  enter(round);
  tally_.extend({WaitKind::coordinator, now});
  proposed_.clear();
  RoundWaits waits = tally_.finish(parts_.setup.real_time != nullptr ? parts_.setup.real_time->factor() : 1);
  if (queue() != nullptr) note_depth(queue()->depth().take(now));
  waits.deepest_queue = std::exchange(deepest_, 0U);
  return waits;
}

}  // namespace stakemine::protocol
