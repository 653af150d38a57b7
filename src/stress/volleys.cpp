// SPDX-License-Identifier: Apache-2.0
#include "stress/volleys.hpp"

#include "stakemine/core/random.hpp"

#include <algorithm>
#include <atomic>
#include <bit>
#include <chrono>

namespace stakemine::stress {
namespace {

using Partner = VolleyPlan::Partner;

constexpr std::int64_t kRetryAfterNs = 20'000;

std::uint32_t partner_of(std::uint32_t actor, std::uint32_t actors, Partner partner) {
  switch (partner) {
    case Partner::first:
      return 0;
    case Partner::next:
      return (actor + 1) % actors;
    case Partner::half_away:
      break;
  }
  return (actor + actors / 2) % actors;
}

// Channel 2a leads from actor a to its partner, 2a + 1 back, and 2N + a from actor 0, which starts all actors, to actor
// a.
std::vector<Channel> channels_of(std::uint32_t actors, Partner partner) {
  std::vector<Channel> channels;
  for (std::uint32_t actor = 0; actor < actors; ++actor) {
    channels.push_back({actor, partner_of(actor, actors, partner)});
    channels.push_back({partner_of(actor, actors, partner), actor});
  }
  for (std::uint32_t actor = 0; actor < actors; ++actor) channels.push_back({0, actor});
  return channels;
}

void work_for(Duration work) {
  const auto until = std::chrono::steady_clock::now() + work;
  while (work.count() > 0 && std::chrono::steady_clock::now() < until) {
  }
}

class Volleys final : public LoadActors {
 public:
  Volleys(LoadState& load_state, const VolleyPlan& plan)
      : LoadActors(load_state), plan_(plan), state_(load_state.request().actors), awake_(state_.size()) {
    if (plan.gap > Duration{}) since_due_.emplace(load_state.request().actors);
  }

  [[nodiscard]] const LatencyRecorder* since_due() const { return since_due_ ? &*since_due_ : nullptr; }
  [[nodiscard]] std::uint64_t wakes() const { return wakes_; }

 private:
  struct State {
    std::uint64_t round = 1, to_send = 0, outstanding = 0;
    std::uint64_t draws = 0;
    std::int64_t began_ns = 0;  ///< when the first volley was due
    bool away = false, done = false;
  };

  void on_start(engine::Context& context, std::int64_t now_ns) override {
    if (context.self() != 0) return;
    started_ns_ = now_ns;
    wake_rest(context, now_ns);
  }

  // Only the first actor of a group is started by the engine. It starts the others.
  void wake_rest(engine::Context& context, std::int64_t now_ns) {
    const std::uint32_t actors = load_state().request().actors;
    for (; woken_ < actors; ++woken_) {
      if (awake_[woken_]) continue;
      if (!load_state().post(2 * actors + woken_, kWake, context, now_ns)) {
        context.set_timer(Duration{kRetryAfterNs}, kWake, {});
        return;
      }
      ++wakes_;
    }
    if (!waits_for_all_actors(now_ns)) return;
    woken_ = 0;
    context.set_timer(Duration{kRetryAfterNs}, kWake, {});
  }

  // A mailbox may drop the message that starts an actor. So actor 0 repeats it, and the load waits for the last actor.
  [[nodiscard]] bool waits_for_all_actors(std::int64_t now_ns) {
    const LoadRequest& request = load_state().request();
    return request.losses != Losses::none && awake_count_ < request.actors && now_ns < request.duration.count();
  }

  void begin_volleys(engine::Context& context, std::int64_t now_ns) {
    if (waits_for_all_actors(now_ns)) {
      // Timers push messages out of a full mailbox. So all expire at the same moments, with ever longer pauses.
      const auto next_ns = static_cast<std::int64_t>(std::bit_ceil(static_cast<std::uint64_t>(now_ns) + 1));
      context.set_timer(Duration{next_ns - now_ns}, kBegin, {});
      return;
    }
    if (plan_.stay) schedule_presence_change(context, now_ns);
    // An actor that an overload has started late is behind its schedule. Only the wait for the others does not count.
    const bool has_waited = load_state().request().losses != Losses::none && awake_count_ == state_.size();
    state_[context.self()].began_ns = has_waited ? now_ns : started_ns_;
    next_volley(context, now_ns);
  }

  // The schedule is fixed, so that a late timer does not lower the offered rate. Volleys count from 0.
  [[nodiscard]] std::int64_t due_ns(std::uint32_t sender, std::uint64_t volley) const {
    return state_[sender].began_ns + static_cast<std::int64_t>(volley) * plan_.gap.value_or(Duration{}).count();
  }

  void on_message(const engine::Message& message, engine::Context& context, std::int64_t now_ns) override {
    switch (message.kind) {
      case kWake:
        if (message.origin == engine::Origin::timer) return wake_rest(context, now_ns);
        if (load_state().receive(message, now_ns) == nullptr || awake_[message.target].exchange(true)) return;
        ++awake_count_;
        return begin_volleys(context, now_ns);
      case kBegin:
        return begin_volleys(context, now_ns);
      case kTick:
        return next_volley(context, now_ns);
      case kRetry:
        return send_rest(context, now_ns);
      case kPresenceChange:
        state_[message.target].away = !state_[message.target].away;
        return schedule_presence_change(context, now_ns);
      default:
        return receive_from_peer(message, context, now_ns);
    }
  }

  void receive_from_peer(const engine::Message& message, engine::Context& context, std::int64_t now_ns) {
    const Stamp* const stamp = load_state().receive(message, now_ns);
    if (stamp == nullptr) return;
    State& state = state_[message.target];
    if (message.kind == kData) {
      if (since_due_)
        since_due_->record(message.target, now_ns - due_ns(stamp->channel / 2, (stamp->number - 1) / plan_.size));
      if (plan_.work.count() > 0 && !load_state().cuts_round(now_ns)) work_for(plan_.work);
      const bool last = stamp->number % plan_.size == 0;
      if (plan_.stay) {
        load_state().post(stamp->channel + 1, state.away ? kReturned : kAcknowledged, context, now_ns);
      } else if (!plan_.gap && last) {
        load_state().post(stamp->channel + 1, kAcknowledged, context, now_ns);
      }
    } else if (--state.outstanding == 0 && state.to_send == 0) {
      next_volley(context, now_ns);
    }
  }

  void next_volley(engine::Context& context, std::int64_t now_ns) {
    State& state = state_[context.self()];
    const bool idle = plan_.partner == Partner::first && context.self() == 0;
    if (idle || !load_state().may_begin(state.round, now_ns)) {
      state.done = true;
      return;
    }
    ++state.round;
    state.to_send = plan_.size;
    state.outstanding = plan_.stay ? plan_.size : 1;
    send_rest(context, now_ns);
  }

  // If the mailbox refuses a message, the rest is sent a little later.
  void send_rest(engine::Context& context, std::int64_t now_ns) {
    State& state = state_[context.self()];
    if (load_state().cuts_round(now_ns)) return;
    for (; state.to_send > 0; --state.to_send) {
      if (load_state().post(2 * context.self(), kData, context, now_ns)) continue;
      context.set_timer(Duration{kRetryAfterNs}, kRetry, {});
      return;
    }
    if (!plan_.gap) return;
    const Duration wait = std::max(Duration{}, Duration{due_ns(context.self(), state.round - 1) - now_ns});
    context.set_timer(std::min(wait, load_state().time_for_timers(now_ns)), kTick, {});
  }

  void schedule_presence_change(engine::Context& context, std::int64_t now_ns) {
    State& state = state_[context.self()];
    if (state.done) return;
    KeyedRandom random{load_state().request().seed, kStressDraws, context.self(), state.draws++};
    const Duration stay = duration_from_seconds(seconds(*plan_.stay) * random.exponential());
    if (stay < load_state().time_for_timers(now_ns)) context.set_timer(stay, kPresenceChange, {});
  }

  static constexpr std::uint32_t kPresenceChange = kRetry + 1, kBegin = kRetry + 2;
  VolleyPlan plan_;
  std::vector<State> state_;
  std::vector<std::atomic<bool>> awake_;
  std::atomic<std::uint32_t> awake_count_{0};
  std::uint32_t woken_ = 0;  ///< number of actors that actor 0 has started
  std::uint64_t wakes_ = 0;  ///< the messages that it has sent for that
  std::int64_t started_ns_ = 0;
  std::optional<LatencyRecorder> since_due_;
};

class VolleyRun final : public BasicLoadRun {
 public:
  VolleyRun(const LoadRequest& request, const VolleyPlan& plan)
      : BasicLoadRun(request, channels_of(request.actors, plan.partner)),
        volleys_(load_state(), plan),
        consumers_(plan.gap && plan.partner == Partner::first ? 1 : 0) {
    load_state().waiting().expect(plan.size,
                                  plan.partner == Partner::first ? Waiting::Excess::none : Waiting::Excess::cycle);
    if (plan.gap > Duration{})
      offered_rate_ = static_cast<double>((request.actors - consumers_) * plan.size) / seconds(*plan.gap);
  }

  // The messages that start the actors are no part of a steady load.
  [[nodiscard]] std::uint64_t progress() const override {
    const std::uint64_t woken = offered_rate_ ? load_state().woken() : 0;
    return std::max(latencies().count(), woken) - woken;
  }
  [[nodiscard]] std::optional<double> offered_rate() const override { return offered_rate_; }
  [[nodiscard]] const LatencyRecorder* latencies_since_due() const override { return volleys_.since_due(); }
  [[nodiscard]] std::uint64_t lost_wakes() const override { return volleys_.wakes() - load_state().woken(); }

  [[nodiscard]] engine::Program program() override {
    engine::Program program;
    // The work of the consumer must not keep the producers from their schedule.
    if (consumers_ > 0) program.add(consumers_, volleys_, engine::Placement::coordinator_thread);
    program.add(load_state().request().actors - consumers_, volleys_, engine::Placement::arena);
    return program;
  }

 private:
  Volleys volleys_;
  std::uint32_t consumers_;  ///< 1 if a steady load has a single receiver, else 0
  std::optional<double> offered_rate_;
};

}  // namespace

std::unique_ptr<LoadRun> make_volleys(const LoadRequest& request, const VolleyPlan& plan) {
  return std::make_unique<VolleyRun>(request, plan);
}

}  // namespace stakemine::stress
