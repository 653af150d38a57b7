// SPDX-License-Identifier: Apache-2.0
#include "protocol/live/live_request.hpp"

#include "stakemine/protocol/messages.hpp"

#include "protocol/live/real_time.hpp"

namespace stakemine::protocol {

void LiveRequest::Surroundings::ask_for_updates(LiveErrand& errand, IndexRange updates) const {
  Workload& workload = parts.workload;
  const std::size_t size = workload.update_size();
  if (size == 0 || workload.computes_in_order()) return;
  const auto planned = std::span{round.plan.shards}.subspan(updates.begin, updates.size());
  errand.compute = [&workload, size, miner = errand.node,
                    ranges = std::vector(planned.begin(), planned.end())](std::vector<double>& values) {
    values.resize(ranges.size() * size);
    for (std::size_t i = 0; i < ranges.size(); ++i)
      workload.compute(miner, ranges[i], std::span{values}.subspan(i * size, size));
  };
}

void LiveRequest::Surroundings::take_updates(LiveErrand& errand, IndexRange updates) const {
  if (!errand.compute) return;
  if (errand.done > agenda.now()) {
    // The real computation may have been faster than the miner that it stands for.
    if (errand.is_collected) errand.undo(parts.workload);
    return;
  }
  const std::vector<double> values = std::exchange(errand.values, {});
  const std::size_t size = values.size() / updates.size();
  for (std::size_t i = 0; i < updates.size(); ++i)
    round.updates.deliver(updates.begin + i, std::span{values}.subspan(i * size, size));
}

IndexRange LiveRequest::updates_of(std::size_t target) const {
  return {around_.round.assignments.first_update_of(target), around_.round.assignments.end_of(target)};
}

LiveNetwork::Handle LiveRequest::make_errand(std::size_t target) {
  const Request& request = around_.round.request;
  auto errand = std::make_shared<LiveErrand>();
  errand->node = miner_of(request.targets[target]);
  errand->tag = request.tag;
  errand->bytes = request.bytes[target];
  errand->response_bytes = request.response_bytes[request.response_bytes.size() == 1 ? 0 : target];
  errand->travelling = request.travelling;
  errand->serve = [this, target](VirtualTime arrival) {
    return around_.stages[around_.round.stage]->respond(around_.round, target, arrival);
  };
  errand->on_response = [this, target](const LiveErrand& own, VirtualTime arrival) {
    if (!own.is_cancelled) take_response(target, arrival);
  };
  if (request.asks_for_updates) around_.ask_for_updates(*errand, updates_of(target));
  return errand;
}

void LiveRequest::open() {
  const Request& request = around_.round.request;
  arrivals_.assign(request.targets.size(), kNever);
  responses_ = 0;
  deadline_ = {};
  if (request.timeout) {
    const RealTime& time = *around_.parts.setup.real_time;
    const bool is_real = (request.tag & kStageTag) == kRatingTag && !time.paces_rating_deadline;
    const Duration limit =
        is_real ? duration_from_seconds(seconds(*request.timeout) / time.factor()) : *request.timeout;
    deadline_ = around_.agenda.at(later(around_.agenda.now(), limit), [this](VirtualTime) { close(); });
  }
  for (std::size_t target = 0; target < arrivals_.size(); ++target) errands_.push_back(make_errand(target));
  around_.network.send_all(errands_, {request.tag, request.tie_seed});
}

void LiveRequest::take_response(std::size_t target, VirtualTime arrival) {
  const Request& request = around_.round.request;
  arrivals_[target] = arrival;
  const bool is_met = request.condition != nullptr && request.condition->is_met_by(target);
  if (++responses_ == (request.required > 0 ? request.required : arrivals_.size()) || is_met) close();
}

void LiveRequest::close() {
  RoundState& round = around_.round;
  around_.agenda.cancel(deadline_);
  std::uint64_t cancelled = 0;
  for (std::size_t target = 0; target < errands_.size(); ++target) {
    LiveErrand& errand = *errands_[target];
    if (errand.is_under_way) ++cancelled;
    around_.network.cancel(errands_[target]);
    if (!round.request.asks_for_updates) continue;
    round.assignments.really_done[target] = errand.done;
    around_.take_updates(errand, updates_of(target));
  }
  errands_.clear();
  const std::vector<VirtualTime> arrivals = std::exchange(arrivals_, {});
  around_.on_end({.tag = round.request.tag, .count = responses_, .arrivals = arrivals, .cancelled = cancelled});
}

}  // namespace stakemine::protocol
