// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/request_queue.hpp"

#include "protocol/dispatch/queue_properties.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

RequestQueue::RequestQueue(const ProtocolConfig& protocol, Traffic traffic, std::span<const ShardRange> allocation,
                           const WorkerPool& workers)
    : traffic_(std::move(traffic)),
      is_shared_(queue_of(protocol).is_shared),
      steals_(protocol.dispatch->steal),
      common_line_(static_cast<std::uint32_t>(allocation.size())),
      chunks_(protocol, std::vector<ShardRange>(allocation.size()), Source::backup, workers),
      lines_(allocation.size() + 1, traffic_.arrivals.size()) {
  if (is_shared_)
    for (const ShardRange& shards : allocation) allocation_left_.push_back(shards.count);
  window_.response_times.reserve(traffic_.arrivals.size());
}

void RequestQueue::admit_next() {
  const auto request = static_cast<std::uint32_t>(arrived_);
  ++arrived_;
  line_up(request, is_shared_ ? std::nullopt : traffic_.router.route());
  if (arrived_ == traffic_.arrivals.size() / 2) window_.totals.middle_backlog = backlog();
  window_.totals.last_backlog = backlog();
}

void RequestQueue::line_up(std::uint32_t request, std::optional<std::uint32_t> place) {
  // If the miner's line is not empty, the miner has no room anyway.
  if (place && lines_.is_empty(*place)) called_.push_back(*place);
  lines_.push(place.value_or(common_line_), request);
}

void RequestQueue::share_waiting_requests() {
  std::vector<std::uint32_t> requests;
  for (std::uint32_t line = 0; line <= common_line_; ++line)
    while (!lines_.is_empty(line)) requests.push_back(lines_.pop(line));
  std::ranges::sort(requests);
  for (const std::uint32_t request : requests) lines_.push(common_line_, request);
}

std::optional<std::uint32_t> RequestQueue::line_for(const Requester& requester) {
  if (lines_.size() == 0) return std::nullopt;
  const bool has_own_requests = !lines_.is_empty(requester.place);
  if (requester.reach == Reach::allocated) {
    if (is_shared_ && allocation_left_[requester.place] > 0) return common_line_;
    if (!has_own_requests) return std::nullopt;
    const bool older_ones_wait = pushes() && !lines_.is_empty(common_line_);
    return older_ones_wait ? common_line_ : requester.place;
  }
  if (!lines_.is_empty(common_line_)) return common_line_;
  if (pushes()) return std::nullopt;
  return has_own_requests ? requester.place : lines_.line_of_oldest();
}

bool RequestQueue::has_work_for(const Requester& requester) {
  if (line_for(requester)) return true;
  // A miner whose own requests wait gets no backup.
  const bool has_own_requests = !lines_.is_empty(requester.place);
  return chunks_.has_work_for({requester.place, has_own_requests ? Reach::waiting : requester.reach});
}

bool RequestQueue::has_spare_work(const Requester& like) {
  const bool has_spare_requests = steals_ ? lines_.size() > 0 : !lines_.is_empty(common_line_);
  return has_spare_requests || chunks_.has_spare_work(like);
}

// A retry comes first, because its request is the oldest. A backup comes last.
WorkQueue::Lease RequestQueue::take(const Requester& requester, std::uint64_t most) {
  const bool has_retry = requester.reach != Reach::allocated && chunks_.has_work_for({requester.place, Reach::waiting});
  const std::optional<std::uint32_t> line = line_for(requester);
  if (has_retry || !line) return chunks_.take(requester, most);

  bool is_own = *line == requester.place;
  if (is_shared_ && allocation_left_[requester.place] > 0) {
    --allocation_left_[requester.place];
    is_own = true;
  }
  const ShardRange request{.first = lines_.pop(*line), .count = 1};
  return chunks_.adopt(request, is_own ? Source::allocated : Source::stolen, requester.place);
}

void RequestQueue::on_unavailable(std::uint32_t place) {
  traffic_.router.exclude(place);
  if (steals_) return;  // Others take its requests anyway.
  while (!lines_.is_empty(place)) {
    const std::uint32_t request = lines_.pop(place);
    line_up(request, traffic_.router.route_again(request, /*from=*/place));
  }
}

void RequestQueue::on_alive(std::uint32_t place) {
  if (is_shared_) return;
  traffic_.router.include(place);
  if (pushes() && !lines_.is_empty(place)) called_.push_back(place);
}

std::optional<std::uint32_t> RequestQueue::next_called() {
  if (called_.empty()) return std::nullopt;
  const std::uint32_t place = called_.front();
  called_.pop_front();
  return place;
}

void RequestQueue::note_answer(const Lease& lease, VirtualTime now, double alone_s) {
  constexpr double kRounding_s = 1e-8;
  const Duration response = now - traffic_.arrivals[lease.shards.first];
  const double waiting_s = seconds(response) - alone_s;
  window_.response_times.push_back(response);
  window_.totals.response_s += seconds(response);
  if (waiting_s > kRounding_s) window_.totals.waiting_s += waiting_s;
}

ServiceWindow RequestQueue::finish(VirtualTime now) {
  window_.totals.requests = traffic_.arrivals.size();
  window_.totals.answered = window_.response_times.size();
  window_.totals.arrivals_s = seconds(traffic_.arrivals.back() - traffic_.begin);
  window_.totals.duration_s = seconds(now - traffic_.begin);
  if (!is_shared_) window_.routing = traffic_.router.routing();
  return std::move(window_);
}

}  // namespace stakemine::protocol
