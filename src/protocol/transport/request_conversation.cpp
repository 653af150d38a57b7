// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/request_conversation.hpp"

#include "core/tie_rank.hpp"
#include "protocol/shared_metrics.hpp"
#include "protocol/transport/planned_updates.hpp"
#include "protocol/waits/critical_path.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

constexpr std::uint64_t kDeadlineKey = ~std::uint64_t{0};  // The other reminders have the index of a target.

}  // namespace

void RequestConversation::begin(Post& post, VirtualTime now) {
  const Request& request = round_.request;
  open_ = request.targets.size();
  arrivals_.assign(open_, kNever);
  is_open_.assign(open_, true);
  responses_ = 0;
  tag_ = request.tag;
  // With set-ups, each errand has a deadline of its own.
  const std::optional<Duration> own_timeout = request.awaits_setups ? request.timeout : std::nullopt;
  due_ = request.timeout && !own_timeout ? later(now, *request.timeout) : kNever;
  is_complete_ = false;
  post.remind({.key = kDeadlineKey, .due = due_});

  std::vector<Errand> errands;
  errands.reserve(open_);
  const bool has_drawn_order = request.tie_seed != 0;
  for (std::uint32_t target = 0; target < open_; ++target) {
    const std::uint64_t rank = has_drawn_order ? tie_rank(request.tie_seed, request.targets[target]) : target;
    errands.push_back({.id = target,
                       .target = request.targets[target],
                       .slot = target,
                       .tag = tag_,
                       .bytes = request.bytes[target],
                       .timeout = own_timeout,
                       .rank = rank,
                       .travelling = request.travelling,
                       .body = engine::Body::of(engine::ScatterItem{tag_, target})});
  }
  post.send(*this, errands);

  // Set a reminder for each target that will be given up before the deadline.
  for (std::size_t target = 0; target < request.given_up.size(); ++target) {
    const VirtualTime given_up = request.given_up[target];
    if (given_up < due_) post.remind({.key = target, .due = given_up, .sender = request.targets[target]});
  }
}

std::optional<std::uint32_t> RequestConversation::target_of(const Errand& errand) const {
  if (errand.tag != tag_) return std::nullopt;
  const auto targets = round_.request.targets;
  // The engine's post does not give the slot back, so its errands need a search.
  if (errand.slot < targets.size() && targets[errand.slot] == errand.target) return errand.slot;
  return static_cast<std::uint32_t>(std::ranges::lower_bound(targets, errand.target) - targets.begin());
}

void RequestConversation::close(std::uint32_t target, std::optional<VirtualTime> really_done) {
  is_open_[target] = false;
  --open_;
  if (open_ == 0) is_complete_ = true;
  if (!really_done) return;
  if (round_.request.asks_for_updates) round_.assignments.really_done[target] = *really_done;
  round_.path->note_real_end(target, *really_done);
}

void RequestConversation::on_response(const Errand& errand, Post& post, VirtualTime now) {
  const std::optional<std::uint32_t> target = target_of(errand);
  if (!target || !is_open_[*target]) return;
  const Request& request = round_.request;
  arrivals_[*target] = now;
  close(*target, errand.really_done);
  const bool meets_condition = request.condition != nullptr && request.condition->is_met_by(*target);
  ++responses_;
  const bool has_enough = responses_ == request.required || meets_condition;
  if (!has_enough) return;

  // If the order of simultaneous responses was drawn, this response is the last that counts.
  const bool has_drawn_order = request.tie_seed != 0;
  if (has_drawn_order) is_complete_ = true;
  if (is_complete_) return;

  // Otherwise all responses of this moment count, as in the engine's scatter. Move the deadline to the next nanosecond.
  const VirtualTime next = later(now, Duration{1});
  if (next >= due_) return;
  due_ = next;
  post.remind({.key = kDeadlineKey, .due = due_});
}

void RequestConversation::on_overdue(const Errand& errand, Post& /*post*/, VirtualTime /*now*/) {
  close(errand.slot, errand.really_done);
}

void RequestConversation::on_reminder(std::uint64_t key, Post& post, VirtualTime now) {
  if (key == kDeadlineKey) {
    if (now == due_) is_complete_ = true;  // Otherwise it is the deadline of an earlier request.
    return;
  }
  const auto target = static_cast<std::uint32_t>(key);  // Any other key is the index of a target to give up.
  if (is_open_[target]) give_up(target, post);
}

void RequestConversation::give_up(std::uint32_t target, Post& post) {
  const std::optional<VirtualTime> really_done = post.cancel(*this, target);
  close(target, really_done);
}

void RequestConversation::end(Post& post, VirtualTime /*now*/) {
  for (std::uint32_t target = 0; target < is_open_.size(); ++target)
    if (is_open_[target]) give_up(target, post);
  tag_ = 0;
}

std::optional<Duration> RequestConversation::serve(const Errand& errand, VirtualTime arrival) {
  const std::optional<std::uint32_t> target = target_of(errand);
  if (!target) return std::nullopt;
  const std::optional<Duration> busy = stages_[round_.stage]->respond(round_, *target, arrival);
  round_.path->note_visit(*target, arrival, busy);
  return busy;
}

std::uint64_t RequestConversation::response_bytes(const Errand& errand) const {
  const auto sizes = round_.request.response_bytes;
  if (sizes.size() == 1) return sizes.front();  // All responses are equal.
  // An errand of an earlier request has no index among the targets, and takes the first size.
  return sizes[target_of(errand).value_or(0)];
}

IndexRange RequestConversation::updates_of(std::uint32_t target) const {
  return {round_.assignments.first_update_of(target), round_.assignments.end_of(target)};
}

Conversation::Computation RequestConversation::computation(const Errand& errand) {
  return round_.request.asks_for_updates ? compute_planned(workload_, round_.plan, updates_of(errand.slot)) : nullptr;
}

void RequestConversation::take_values(const Errand& errand, std::vector<double>& values) {
  deliver_planned(round_.updates, updates_of(errand.slot), values);
}

void RequestConversation::take(Traffic traffic) {
  traffic_ = std::move(traffic);
  const Request& request = round_.request;
  if (request.awaits_setups) gate_->keep_downloads(std::exchange(traffic_.message_ends, {}));
  if (request.conversation == nullptr && !request.awaits_setups) return;
  round_.record.metrics.add(kMessages, traffic_.messages);
  if (request.conversation != nullptr) round_.record.metrics.add(kLateMessages, traffic_.late_messages);
  round_.record.metrics.add(kBytes, traffic_.bytes);
}

engine::Responses RequestConversation::responses() const {
  if (round_.request.targets.empty()) return {};
  engine::Responses responses{.tag = round_.request.tag,
                              .count = responses_,
                              .arrivals = arrivals_,
                              .cancelled = traffic_.late_messages,
                              .cut = traffic_.cut};
  responses.cut.message_ends = traffic_.message_ends;
  return responses;
}

}  // namespace stakemine::protocol
