// SPDX-License-Identifier: Apache-2.0
#include "protocol/waits/critical_path.hpp"

#include "core/platform/now_ns.hpp"
#include "network/tree/tree_network.hpp"
#include "protocol/books/lane_log.hpp"
#include "protocol/live/real_time.hpp"
#include "protocol/messages.hpp"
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
  const bool are_all_equal = request.response_bytes.size() == 1;
  return request.response_bytes[are_all_equal ? 0 : target];
}

// Keeps only the targets for which the coordinator has waited longest before it gave them up.
template <class EndOfWait>
void keep_last_given_up(std::vector<std::size_t>& targets, const EndOfWait& end_of_wait) {
  const std::size_t last = std::ranges::max(targets, {}, end_of_wait);
  const VirtualTime latest = end_of_wait(last);
  std::erase_if(targets, [&](std::size_t target) { return end_of_wait(target) < latest; });
}

// The retry of a check counts as a retry.
WorkPurpose purpose_of(bool is_retry, bool is_check) {
  if (is_retry) return WorkPurpose::retry;
  return is_check ? WorkPurpose::check : WorkPurpose::work;
}

}  // namespace

CriticalPath::CriticalPath(const RunParts& parts) : parts_(parts), is_service_(parts.workload.has_arrivals()) {
  if (parts.setup.protocol.dispatch && parts.setup.availability != nullptr) outages_ = *parts.setup.availability;
}

void CriticalPath::enter(const RoundState& round) {
  if (round_ == round.number) return;
  round_ = round.number;
  tally_.begin(round.began);
}

double CriticalPath::time_factor() const {
  return parts_.setup.real_time != nullptr ? parts_.setup.real_time->factor() : 1;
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
  // A run under the wall clock has no network model, so `setup.links` returns null. Measure its visits, unless it has
  // `real_time`: then its errands report their own times.
  measures_visits_ = asks_miners_ && setup.real_time == nullptr && setup.links && setup.links() == nullptr;
  if (measures_visits_) {
    origin_ns_ = now_ns() - round.request_sent.time_since_epoch().count();
    visits_.assign(request.targets.size(), {round.request_sent, round.request_sent});
  } else if (asks_miners_) {
    // Reset the old entries only if the request may end early. Otherwise each target will write its entry.
    if (request.may_end_early()) visits_.clear();
    visits_.resize(request.targets.size());
  }
}

void CriticalPath::note_measured_visit(std::size_t target, std::int64_t began_ns) {
  const VirtualTime reached{Duration{began_ns - origin_ns_}};
  const VirtualTime done{Duration{now_ns() - origin_ns_}};
  visits_[target] = {reached, done};
}

void CriticalPath::propose(std::vector<Stretch> stretches) {
  if (stretches.empty()) return;
  const bool ends_last = proposed_.empty() || stretches.back().until > proposed_.back().until;
  if (ends_last) proposed_ = std::move(stretches);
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
  trip.departed = parts_.miner_setups ? parts_.miner_setups->hold_at(trip.miner, trip.sent).until : trip.sent;
  const bool has_waited_for_thread = !waits_for_threads_.empty() && waits_for_threads_[trip.miner] > Duration{0};
  if (has_waited_for_thread) {
    trip.held += waits_for_threads_[trip.miner];
    // If no thread has taken the request, it has waited in the miner's mailbox until the trip ended.
    if (trip.reached == kNever) trip.reached = trip.ended - trip.held;
  }
  if (queue() == nullptr) return;

  // Add the request's delay in the coordinator's queue, and the time at which the response reached that queue.
  const auto [delay, returned] = queue()->take(trip.miner, trip.tag);
  trip.departed = later(trip.departed, delay);
  if (returned <= trip.ended) trip.returned = std::min(trip.returned, returned);
}

void CriticalPath::forget_trip(const RoundTrip& trip) const {
  if (queue() != nullptr) (void)queue()->take(trip.miner, trip.tag);
}

void CriticalPath::add_assignment(const RoundTrip& trip) {
  complete(trips_.add(trip));
  // Divide the whole time of the assignment for the observers. The time after its return counts as the coordinator's.
  of_assignment_.begin(trip.sent);
  const RoundTripDivider::Options options{};
  RoundTripDivider divider{parts_, of_assignment_, trips_.back(), options};
  divider.add_until(std::min(trip.returned, trip.ended));
  of_assignment_.extend({WaitKind::coordinator, trip.ended});
  const RoundWaits waits = of_assignment_.finish(time_factor());
  for (RoundObserver* observer : parts_.setup.observers) {
    observer->path_divided(of_assignment_.shares());
    observer->assignment_divided(waits);
  }
}

VirtualTime CriticalPath::given_up_at(const RoundState& round, std::size_t target) const {
  const Request& request = round.request;
  const VirtualTime notice = request.given_up.empty() ? kNever : request.given_up[target];
  if (!request.awaits_setups || !request.timeout) return notice;
  const MinerSetups::Hold hold = parts_.miner_setups->hold_at(miner_of(request.targets[target]), round.request_sent);
  return std::min(notice, later(hold.until, *request.timeout));
}

std::size_t CriticalPath::awaited_target(const RoundState& round, const engine::Responses& responses,
                                         VirtualTime now) const {
  const Request& request = round.request;
  if (measures_visits_) {
    const auto slowest = std::ranges::max_element(visits_, {}, &Visit::done);
    return static_cast<std::size_t>(slowest - visits_.begin());
  }
  if (parts_.setup.tree != nullptr) {
    const auto awaited = parts_.setup.tree->awaited_index();
    if (awaited) return *awaited;  // It is absent if the aggregators only relay responses.
  }
  // Look for a response that has arrived just now, from the last target backwards.
  const std::span<const VirtualTime> arrivals = responses.arrivals;
  for (std::size_t target = arrivals.size(); target-- > 0;)
    if (arrivals[target] == now) return target;

  // List the missing responses, and find the last one that has arrived.
  std::vector<std::size_t> missing;
  std::optional<std::size_t> last;
  for (std::size_t target = 0; target < arrivals.size(); ++target) {
    if (arrivals[target] == kNever) {
      missing.push_back(target);
    } else if (!last || arrivals[target] >= arrivals[*last]) {
      last = target;
    }
  }

  // Take that response if it has completed the request. If it has met a condition, the end may follow 1 ns later.
  const std::uint64_t required = request.required > 0 ? request.required : arrivals.size();
  const bool has_enough = responses.count >= required;
  if (last && (has_enough || now - arrivals[*last] <= Duration{1})) return *last;

  // Otherwise take the missing response that would have completed the request: if n are lacking, the nth to come.
  if (!request.given_up.empty() || request.awaits_setups)
    keep_last_given_up(missing, [&](std::size_t target) { return std::min(now, given_up_at(round, target)); });
  const std::size_t lacking = std::min(missing.size(), required - responses.count);
  const auto completing = missing.begin() + static_cast<std::ptrdiff_t>(lacking - 1);
  const auto expected_order = [&](std::size_t target) {
    return std::tuple{visits_[target].done, visits_[target].reached, target};
  };
  std::ranges::nth_element(missing, completing, {}, expected_order);
  return *completing;
}

Duration CriticalPath::lag_of(std::size_t target, const Request& request, const engine::Responses& responses,
                              VirtualTime now) const {
  if (request.targets.size() < 2) return Duration{0};
  if (measures_visits_) return Duration{0};  // The wall clock times only some targets, so the lag is unknown.
  const auto arrival_of = [&](std::size_t index) {
    if (parts_.setup.tree == nullptr) return responses.arrivals[index];
    // Estimate the arrival at the miner's aggregator, because the updates of a tree reach the coordinator together.
    const MinerIndex miner = miner_of(request.targets[index]);
    const auto bytes = static_cast<double>(response_bytes_of(request, index));
    const double transmission_s = parts_.population.transmission_s(miner, {.from_node = bytes});
    const Duration upload = duration_from_seconds(parts_.population.latency_s[miner] + transmission_s);
    return later(visits_[index].done, upload);
  };
  VirtualTime last_of_others{};
  for (std::size_t index = 0; index < request.targets.size(); ++index)
    if (index != target) last_of_others = std::max(last_of_others, arrival_of(index));
  return std::min(now, arrival_of(target)) - std::min(now, last_of_others);
}

void CriticalPath::note_lag_of_last_trip() {
  for (std::size_t index = trips_.size(); index-- > 0;) {
    const RoundTrip other = trips_[index];
    const RoundTrip& last = trips_.back();
    if (other.miner == last.miner) continue;
    tally_.add_lag(last.miner, last.ended - other.ended);
    return;
  }
}

RoundTrip CriticalPath::trip_of_target(const RoundState& round, const engine::Responses& responses, std::size_t target,
                                       VirtualTime now) const {
  const Request& request = round.request;
  return {.miner = miner_of(request.targets[target]),
          .tag = request.tag,
          .bytes = request.bytes[target],
          .response_bytes = response_bytes_of(request, target),
          .sent = round.request_sent,
          .departed = round.request_sent,
          .reached = visits_[target].reached,
          .done = visits_[target].done,
          .returned = responses.arrivals[target],
          .ended = now};
}

void CriticalPath::follow_target(const RoundState& round, const engine::Responses& responses, VirtualTime now) {
  const Request& request = round.request;
  const std::size_t target = awaited_target(round, responses, now);
  RoundTrip trip = trip_of_target(round, responses, target, now);
  complete(trip);
  tally_.add_lag(trip.miner, lag_of(target, request, responses, now));
  if (measures_visits_) {
    // Give the transfers no time, because there are no links.
    trip.departed = trip.reached;
    trip.returned = trip.done;
  }
  if (request.asks_for_updates) {
    tally_.set_purpose(purpose_of(parts_.exchange.is_reassigning(), round.stage == stage_of_checks_));
    const AssignedWork work = assigned_work(round.plan, round.assignments, target, parts_.workload);
    tally_.add_work(work.miner, work.shards, work.flops);
    if (LaneLog* const lanes = parts_.setup.lanes) {
      lanes->note_awaited(work.miner);
      const bool has_quorum = request.required > 0 && responses.count >= request.required;
      if (has_quorum) lanes->note_quorum();
    }
  }

  // Divide the trip into its causes, up to the end of the request or the failure of the leader.
  std::vector<LinkWait> delays;  // The divider lists here the transfers that others have delayed.
  // The way to the miner is a download, but counts as an upload if it is part of an exchange among miners.
  const WaitKind outward = request.waits_for == WaitKind::upload ? WaitKind::upload : WaitKind::download;
  const RoundTripDivider::Options options{.travelling = request.travelling, .outward = outward, .delays = &delays};
  RoundTripDivider divider{parts_, tally_, trip, options};
  const VirtualTime until = std::min(now, parts_.faults.leader_fails());
  if (parts_.setup.tree != nullptr) {
    const network::TreePath path = parts_.setup.tree->path_of(trip.miner, now);
    note_depth(path.deepest_queue);
    divider.add_until(until, path.steps);
    return;
  }
  divider.add_until(until);
  if (delays.empty()) return;

  // Find the full links that have caused those delays, from the traffic of all trips of the request.
  const auto trip_at = [&](std::size_t index) { return trip_of_target(round, responses, index, now); };
  const RequestTrips all{.count = request.targets.size(), .at = trip_at};
  name_full_links(delays, all, *parts_.setup.links(), tally_);
}

void CriticalPath::restore_pause(const RoundTrip& trip) const {
  if (!parts_.setup.protocol.dispatch || parts_.setup.links() == nullptr) return;
  const network::UsualBytes bytes{static_cast<double>(trip.bytes), static_cast<double>(trip.response_bytes)};
  const auto connection = parts_.connection_of_chunk(trip.miner, trip.shards, bytes);
  parts_.setup.carrier->links->set_pause(trip.miner, connection);
}

void CriticalPath::follow_trips(const RoundState& round) {
  if (trips_.empty()) return;
  // Let the divider list the transfers that others have delayed. An asynchronous round needs no such list: it knows
  // only a few of the trips that share the links, so it uses the steady traffic of the whole run.
  std::vector<LinkWait> delays;
  RoundTripDivider::Options options;
  if (!parts_.setup.protocol.is_asynchronous()) options.delays = &delays;
  if (outages_) options.outages = &*outages_;
  const VirtualTime leader_fails = parts_.faults.leader_fails();
  const FailedShards failed{std::exchange(failures_, {})};

  // Divide each trip of the chain into its causes, for as long as the next trip has waited for it.
  for (const ChainLink& step : chain_of_last(trips_, tally_.covered())) {
    const RoundTrip trip = trips_[step.trip];
    RoundTripDivider divider{parts_, tally_, trip, options};
    divider.add_wait_for_miner();
    restore_pause(trip);
    const bool is_sum = parts_.setup.protocol.accumulate && trip.shards.count == 0;
    const bool is_retry = !is_sum && failed.is_retry(trip.shards, trip.sent);
    tally_.set_purpose(purpose_of(is_retry, trip.holds_author || round.stage == stage_of_checks_));
    divider.add_until(std::min(step.until, leader_fails));
    if (is_sum) continue;  // The trip only fetches the sum of earlier results.
    tally_.add_work(trip.miner, trip.shards.count, parts_.workload.flops(trip.miner, trip.shards));
  }

  // Find the full links that have caused the delays, from the traffic of all trips.
  if (!delays.empty()) {
    const auto trip_at = [this](std::size_t index) { return trips_[index]; };
    const bool share_own_links = has_several_trips_ || !trips_.have_all_arrived();
    name_full_links(delays, {.count = trips_.size(), .at = trip_at, .share_own_links = share_own_links},
                    *parts_.setup.links(), tally_);
  }
  trips_.clear();
}

std::optional<std::uint32_t> CriticalPath::cut_after_last_trip(VirtualTime now) const {
  network::MessageFaults* const faults = parts_.setup.messages;
  if (faults == nullptr || trips_.empty()) return std::nullopt;
  const RoundTrip& last = trips_.back();
  const network::MessageHop hop = faults->hop_of(last.miner);
  return faults->first_lasting_cut(hop, {last.ended, now}).entry;
}

void CriticalPath::follow_timer(const Request& request, VirtualTime now) {
  // A request for work has no targets only if no miner could take it.
  const bool lacks_miners = request.asks_for_updates || request.waits_for == WaitKind::queue;
  if (lacks_miners) {
    tally_.extend_without_miners(now);
    return;
  }
  // Use the proposed causes for an exchange among miners. Any other wait discards them.
  const std::vector<Stretch> proposed = std::exchange(proposed_, {});
  if (request.waits_for == WaitKind::upload) {
    for (Stretch stretch : proposed) {
      stretch.until = std::min(stretch.until, now);
      tally_.extend(stretch);
    }
  }
  // Give the rest the request's own cause. If that is a timeout, `missing` blames it on a node that is down.
  tally_.extend({.kind = request.waits_for, .until = now, .missing = WorkOutcome::down});
}

void CriticalPath::count_exchange_time(Duration time) {
  if (parts_.setup.exchange.is_direct()) {
    tally_.count_exchange(time);
  } else if (asks_miners_) {
    tally_.count_fetch(time);
  }
}

void CriticalPath::end_request(const RoundState& round, const engine::Responses& responses, VirtualTime now) {
  const Request& request = round.request;
  const std::uint64_t stage_tag = request.tag & kStageTag;
  const bool asks_validators = !request.targets.empty() && !asks_miners_;
  const bool waits_for_votes = asks_validators || stage_tag == kVoteTag || stage_tag == kRatingTag;
  const Duration earlier_uploads = tally_.uploads();
  std::optional<std::uint32_t> cut;  // the partition or outage that explains a timeout
  if (request.conversation != nullptr && is_service_) {
    tally_.extend({WaitKind::queue, now});
  } else if (request.conversation != nullptr) {
    // The stage has sent single messages, such as chunks, and has added their trips.
    cut = cut_after_last_trip(now);
    note_lag_of_last_trip();
    if (parts_.setup.lanes != nullptr && !trips_.empty()) parts_.setup.lanes->note_awaited(trips_.back().miner);
    follow_trips(round);
  } else if (asks_miners_) {
    follow_target(round, responses, now);
    // Free a large array of visits, so that other stages can use its memory.
    constexpr std::size_t kMaxKeptVisits = 100'000;
    if (visits_.size() > kMaxKeptVisits) visits_ = std::vector<Visit>();
  } else if (waits_for_votes) {
    tally_.extend({WaitKind::votes, now});
  } else {
    follow_timer(request, now);
  }
  tally_.set_purpose(WorkPurpose::work);

  // An exchange among miners counts as `upload_s`. Note which part of that column it is.
  const bool is_exchange = request.waits_for == WaitKind::upload;
  if (is_exchange) count_exchange_time(tally_.uploads() - earlier_uploads);
  // Count the time that is left as a timeout. Either the leader has failed, or probes have found no miner.
  const WorkOutcome missing = now > parts_.faults.leader_fails() ? WorkOutcome::down : WorkOutcome::lost;
  tally_.extend({.kind = WaitKind::timeout, .until = now, .missing = missing, .cut = cut});
}

void CriticalPath::end_collection(const RoundState& round, VirtualTime now) {
  enter(round);
  follow_trips(round);
  tally_.extend({WaitKind::queue, now});
}

RoundWaits CriticalPath::end_round(const RoundState& round, VirtualTime now) {
  enter(round);
  tally_.extend({WaitKind::coordinator, now});
  proposed_.clear();
  RoundWaits waits = tally_.finish(time_factor());
  if (queue() != nullptr) note_depth(queue()->depth().take(now));
  waits.deepest_queue = deepest_;
  deepest_ = 0;
  for (RoundObserver* observer : parts_.setup.observers) observer->path_divided(tally_.shares());
  return waits;
}

}  // namespace stakemine::protocol
