// SPDX-License-Identifier: Apache-2.0
#include "stress/load_state.hpp"

#include "stakemine/core/digest.hpp"

#include "stress/time_limit.hpp"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

constexpr std::int64_t kStakeOfEach = 1000;

// The address of a thread-local variable identifies the thread.
const void* this_thread() noexcept {
  static thread_local char mark = 0;
  return &mark;
}

std::int64_t now_of(const engine::Context& context) {
  return context.now().time_since_epoch().count();
}

// The last round gets most of the extra time of a test. The rest is for emptying the mailboxes.
Duration time_for_last_round(Duration duration) {
  constexpr double kShare = 0.6;
  return duration_from_seconds(kShare * (TimeLimit::longest_s(seconds(duration)) - seconds(duration)));
}

}  // namespace

LoadState::LoadState(const LoadRequest& request, std::vector<Channel> channels)
    : request_(request),
      messages_(std::move(channels), request.seed, request.losses, verdicts_),
      turns_(request.actors, verdicts_),
      waiting_(request.actors),
      latencies_(request.actors),
      state_(request.actors),
      received_(request.actors),
      cut_after_ns_(time_for_last_round(request.duration).count()) {
  for (ActorState& actor : state_) actor.stake = kStakeOfEach;
}

Duration LoadState::time_for_timers(std::int64_t now_ns) const noexcept {
  if (request_.duration == Duration::max()) return Duration::max();
  return std::max(Duration{}, request_.duration + std::chrono::milliseconds{100} - Duration{now_ns});
}

bool LoadState::cuts_round(std::int64_t now_ns) noexcept {
  if (now_ns - request_.duration.count() < cut_after_ns_) return false;
  if (!is_cut_.load() && !is_cut_.exchange(true)) {
    const std::uint64_t woken = woken_;  // In so short a part of a round, these messages would distort the rate.
    rate_before_cut_ = static_cast<double>(latencies_.count() - woken) / seconds(Duration{now_ns});
  }
  return true;
}

bool LoadState::post(std::uint32_t channel, Kind kind, engine::Context& context, std::int64_t now_ns) {
  const Channel& ends = messages_.channel(channel);
  std::int64_t& stake = state_[ends.sender].stake;
  const Stamp stamp = messages_.send(channel, now_ns, static_cast<std::uint32_t>(std::min<std::int64_t>(stake, 3)));
  if (context.send(ends.receiver, kind, engine::Body::of(stamp), sizeof stamp) == engine::Sent::refused) {
    messages_.cancel_send(channel);
    return false;
  }
  waiting_.sent(ends.receiver);
  stake -= stamp.amount;
  return true;
}

const Stamp* LoadState::receive(const engine::Message& message, std::int64_t now_ns) {
  Stamp& stamp = received_[message.target];
  stamp = message.body.as<Stamp>();
  if (!messages_.receive(message.target, stamp)) return nullptr;
  waiting_.received(message.target);
  state_[message.target].stake += stamp.amount;
  latencies_.record(message.target, now_ns - stamp.sent_ns);
  if (message.kind == kWake) ++woken_;
  const std::array<std::uint32_t, 2> which{stamp.channel, stamp.number};
  fold(message.target, hash_bytes(std::as_bytes(std::span{which})));
  return &stamp;
}

void LoadState::begin_turn(std::uint32_t actor) {
  turns_.begin(actor);
  ActorState& state = state_[actor];
  if (const void* const here = this_thread(); state.thread != here) {
    if (state.thread != nullptr) ++state.moves;
    state.thread = here;
  }
}

void LoadState::close(std::uint64_t lost) {
  messages_.close(lost);
  verdicts_.checked(Invariant::one_at_a_time, messages_.received());
  if (lost > 0) return;  // the stake of lost messages is lost, too
  std::int64_t sum = 0;
  for (const ActorState& actor : state_) sum += actor.stake;
  const std::int64_t before = kStakeOfEach * static_cast<std::int64_t>(state_.size());
  verdicts_.expect(Invariant::stake_conserved, sum == before,
                   [&] { return fmt::format("{} tokens of stake at the start, {} at the end", before, sum); });
}

std::uint64_t LoadState::result() const {
  std::vector<std::uint64_t> folds;
  for (const ActorState& actor : state_) folds.push_back(actor.fold);
  return hash_bytes(std::as_bytes(std::span{folds}));
}

std::uint64_t LoadState::moves() const {
  std::uint64_t sum = 0;
  for (const ActorState& actor : state_) sum += actor.moves;
  return sum;
}

void LoadActors::start(engine::Context& context) {
  load_state_.begin_turn(context.self());
  on_start(context, now_of(context));
  load_state_.end_turn(context.self());
}

void LoadActors::receive(const engine::Message& message, engine::Context& context) {
  load_state_.begin_turn(message.target);
  on_message(message, context, now_of(context));
  load_state_.end_turn(message.target);
}

void LoadActors::on_gathered(const engine::Responses& responses, engine::Context& context) {
  load_state_.begin_turn(context.self());
  on_responses(responses, context, now_of(context));
  load_state_.end_turn(context.self());
}

}  // namespace stakemine::stress
