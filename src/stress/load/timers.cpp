// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/core/random.hpp"

#include "stress/load/loads.hpp"
#include "stress/load_state.hpp"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::stress {
namespace {

using config::Description;
using config::Dimension;

enum class Cancel { none, one_for_each };

struct TimerName {
  std::uint32_t slot = 0, number = 0;
};

class TimerGroup final : public LoadActors {
 public:
  TimerGroup(LoadState& load_state, TimerBook& book, const Timers::Options& options, Cancel cancel)
      : LoadActors(load_state),
        book_(book),
        each_(options.each),
        spread_s_(options.spread_s),
        cancel_(cancel),
        state_(load_state.request().actors),
        slots_(load_state.request().actors * options.each) {}

 private:
  struct State {
    std::uint64_t settled = 0;  ///< timers that have fired or were cancelled
    std::uint64_t fired = 0;
    bool has_end_timer = false;
  };
  struct Slot {
    std::uint32_t number = 0;
    bool pending = false;
    engine::TimerId id;
  };

  void on_start(engine::Context& context, std::int64_t) override {
    for (std::uint32_t actor = 0; actor < load_state().request().actors; ++actor) context.send(actor, kTick, {}, 0);
  }

  void on_message(const engine::Message& message, engine::Context& context, std::int64_t now_ns) override {
    if (message.origin == engine::Origin::message) {
      if (load_state().cuts_round(now_ns)) return;
      for (std::uint32_t slot = 0; slot < each_; ++slot) set(slot, context, now_ns);
      return;
    }
    if (message.kind == kEnd) return cancel_rest(context);
    const auto name = message.body.as<TimerName>();
    if (state_[context.self()].fired++ % each_ == 0) count_expired(context.self(), now_ns);
    book_.fired(context.self() * each_ + name.slot, name.number, now_ns);
    settle(name.slot, context, now_ns, now_ns - message.time.time_since_epoch().count());
    if (cancel_ == Cancel::one_for_each) cancel_another(name.slot, context, now_ns);
  }

  // A timer waits for its actor from the moment at which it expires.
  void count_expired(std::uint32_t actor, std::int64_t now_ns) {
    const auto has_expired = [&](const Slot& slot) {
      return slot.pending && slot.id.due.time_since_epoch().count() <= now_ns;
    };
    load_state().waiting().counted(actor,
                                   std::ranges::count_if(std::span{slots_}.subspan(actor * each_, each_), has_expired));
  }

  void cancel_another(std::uint32_t slot, engine::Context& context, std::int64_t now_ns) {
    const auto other = static_cast<std::uint32_t>((slot + 1) % each_);
    Slot& chosen = slots_[context.self() * each_ + other];
    // A timer that has already expired cannot be cancelled; it will fire.
    if (!chosen.pending || !context.cancel(chosen.id)) return;
    book_.cancelled(context.self() * each_ + other, chosen.number);
    settle(other, context, now_ns, 0);
  }

  void cancel_rest(engine::Context& context) {
    for (std::uint64_t index = context.self() * each_; index < (context.self() + 1) * each_; ++index) {
      Slot& slot = slots_[index];
      if (!slot.pending || !context.cancel(slot.id)) continue;
      slot.pending = false;
      book_.cancelled(index, slot.number);
    }
  }

  void settle(std::uint32_t slot, engine::Context& context, std::int64_t now_ns, std::int64_t late_ns) {
    State& state = state_[context.self()];
    slots_[context.self() * each_ + slot].pending = false;
    load_state().latencies().record(context.self(), late_ns);
    load_state().fold(context.self(), ++state.settled);
    set(slot, context, now_ns);
  }

  // Sets the next timer of a slot, unless the load has ended. A slot uses one timer per round.
  void set(std::uint32_t slot, engine::Context& context, std::int64_t now_ns) {
    Slot& timer = slots_[context.self() * each_ + slot];
    if (!load_state().may_begin(timer.number + 1, now_ns)) return;
    ++timer.number;
    timer.pending = true;
    KeyedRandom random{load_state().request().seed, kStressDraws, context.self() * each_ + slot, timer.number};
    const Duration after = duration_from_seconds(spread_s_ * random.uniform());
    book_.set(context.self() * each_ + slot, timer.number, now_ns + after.count());
    timer.id = context.set_timer(after, kTick, engine::Body::of(TimerName{slot, timer.number}));
    const Duration left = load_state().time_for_timers(now_ns);
    if (after > std::max(left, kShortDelay) && !std::exchange(state_[context.self()].has_end_timer, true))
      context.set_timer(left, kEnd, {});
  }

  static constexpr std::uint32_t kEnd = kRetry + 1;  // cancels the timers that would outlast the test
  static constexpr Duration kShortDelay = std::chrono::milliseconds{100};
  TimerBook& book_;
  std::uint64_t each_;
  double spread_s_;
  Cancel cancel_;
  std::vector<State> state_;
  std::vector<Slot> slots_;
};

class TimerRun final : public BasicLoadRun {
 public:
  TimerRun(const LoadRequest& request, const Timers::Options& options, Cancel cancel)
      : BasicLoadRun(request, {}),
        book_(request.actors * options.each, load_state().verdicts()),
        group_(load_state(), book_, options, cancel) {
    load_state().waiting().expect(1, Waiting::Excess::timers);
  }

  [[nodiscard]] engine::Program program() override {
    engine::Program program;
    program.add(load_state().request().actors, group_, engine::Placement::arena);
    return program;
  }
  void close(std::uint64_t lost) override {
    BasicLoadRun::close(lost);
    load_state().verdicts().checked(Invariant::one_at_a_time, load_state().latencies().count());
    book_.close();
  }
  [[nodiscard]] bool counts_timers() const override { return true; }

 private:
  TimerBook book_;
  TimerGroup group_;
};

}  // namespace

const config::ObjectDescription& Timers::Options::description() {
  static const auto described =
      Description<Options>("timers", "Timers of the actors.")
          .field("each", &Options::each, "Number of pending timers per actor.", {.range = config::between(1, 1e5)})
          .field("spread", &Options::spread_s, "Largest delay of a timer. Delays are random.",
                 {.dimension = Dimension::duration, .range = config::between(1e-6, 10)});
  return described;
}

std::unique_ptr<LoadRun> Timers::do_build(const LoadRequest& request) const {
  return std::make_unique<TimerRun>(request, options_, Cancel::none);
}

std::unique_ptr<LoadRun> CancelStorm::do_build(const LoadRequest& request) const {
  return std::make_unique<TimerRun>(request, options_, Cancel::one_for_each);
}

}  // namespace stakemine::stress
