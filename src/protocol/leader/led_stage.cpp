// SPDX-License-Identifier: Apache-2.0
#include "protocol/leader/led_stage.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> LedStage::begin(RoundState& round, engine::Context& context) {
  if (!leadership_.round.leader) return std::nullopt;
  return pass_on(stage_->begin(round, context), round, context);
}

std::optional<Duration> LedStage::respond(RoundState& round, std::size_t target, VirtualTime now) {
  if (now >= leadership_.round.fails && round.request.timeout && engine::requests_travel(round.request.travelling))
    return std::nullopt;
  return stage_->respond(round, target, now);
}

std::optional<Request> LedStage::on_responses(RoundState& round, const engine::Responses& responses,
                                              engine::Context& context) {
  engine::Responses seen = responses;
  if (!leadership_.round.has_leader_at(context.now())) {
    arrivals_.assign(responses.arrivals.begin(), responses.arrivals.end());
    for (VirtualTime& arrival : arrivals_)
      if (arrival >= leadership_.round.fails && std::exchange(arrival, kNever) != kNever) --seen.count;
    seen.arrivals = arrivals_;
  }
  return pass_on(stage_->on_responses(round, seen, context), round, context);
}

std::optional<Request> LedStage::pass_on(std::optional<Request> request, RoundState& round, engine::Context& context) {
  const VirtualTime now = context.now();
  if (!leadership_.round.has_leader_at(now)) return end_without_leader(request, round, context);
  const bool waits = request && (request->timeout || !request->targets.empty());
  if (waits && leadership_.given_up_at() != kNever)
    request->timeout = std::min(request->timeout.value_or(Duration::max()), leadership_.given_up_at() - now);
  return request;
}

// A failed leader sends nothing and spends no time, so its requests end at once. A stage that sets its timer again
// waits for something else, such as the return of a miner.
std::optional<Request> LedStage::end_without_leader(std::optional<Request> request, RoundState& round,
                                                    engine::Context& context) {
  bool has_skipped_timer = false;
  while (request) {
    if (request->targets.empty() && request->conversation == nullptr && std::exchange(has_skipped_timer, true)) break;
    round.request = *request;
    round.request_sent = context.now();
    arrivals_.assign(request->targets.size(), kNever);
    request = stage_->on_responses(round, {.tag = request->tag, .arrivals = arrivals_}, context);
  }
  return request;
}

}  // namespace stakemine::protocol
