// SPDX-License-Identifier: Apache-2.0
#include "protocol/leader/led_stage.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> LedStage::begin(RoundState& round, engine::Context& context) {
  if (!leadership_.round.leader) return std::nullopt;
  return pass_on(stage_->begin(round, context), round, context);
}

std::optional<Duration> LedStage::respond(RoundState& round, std::size_t target, VirtualTime now) {
  // Drop a message that would cross the network after the leader has failed. Do so only if the request has a timeout,
  // because it would otherwise wait for ever for the response.
  const bool has_leader_failed = now >= leadership_.round.fails;
  if (has_leader_failed && round.request.timeout && engine::requests_travel(round.request.travelling))
    return std::nullopt;
  return stage_->respond(round, target, now);
}

std::optional<Request> LedStage::on_responses(RoundState& round, const engine::Responses& responses,
                                              engine::Context& context) {
  engine::Responses seen = responses;
  if (!leadership_.round.has_leader_at(context.now())) {
    // Hide from the stage the responses that have arrived since the leader failed.
    arrivals_.assign(responses.arrivals.begin(), responses.arrivals.end());
    for (VirtualTime& arrival : arrivals_) {
      if (arrival == kNever || arrival < leadership_.round.fails) continue;
      arrival = kNever;
      --seen.count;
    }
    seen.arrivals = arrivals_;
  }
  return pass_on(stage_->on_responses(round, seen, context), round, context);
}

std::optional<Request> LedStage::pass_on(std::optional<Request> request, RoundState& round, engine::Context& context) {
  const VirtualTime now = context.now();
  if (!leadership_.round.has_leader_at(now)) return end_without_leader(request, round, context);
  // If the leader is going to fail, end any wait at the latest when the nodes give the leader up.
  const bool waits = request && (request->timeout || !request->targets.empty());
  if (waits && leadership_.given_up_at() != kNever) {
    const Duration until_given_up = leadership_.given_up_at() - now;
    request->timeout = std::min(request->timeout.value_or(Duration::max()), until_given_up);
  }
  return request;
}

std::optional<Request> LedStage::end_without_leader(std::optional<Request> request, RoundState& round,
                                                    engine::Context& context) {
  bool has_skipped_timer = false;
  while (request) {
    // Skip only the stage's first timer. A stage that sets a second one needs time to pass, for example until a miner
    // returns. Return that timer, so that the caller waits for it.
    const bool is_timer = request->targets.empty() && request->conversation == nullptr;
    if (is_timer && has_skipped_timer) break;
    if (is_timer) has_skipped_timer = true;

    // End the request at once, because a failed leader sends nothing and spends no time.
    round.request = *request;
    round.request_sent = context.now();
    arrivals_.assign(request->targets.size(), kNever);
    const engine::Responses no_responses{.tag = request->tag, .arrivals = arrivals_};
    request = stage_->on_responses(round, no_responses, context);
  }
  return request;
}

}  // namespace stakemine::protocol
