// SPDX-License-Identifier: Apache-2.0
#include "stakemine/engine/runtime.hpp"

#include "engine/crew.hpp"
#include "engine/event_log.hpp"
#include "engine/phase_clock.hpp"
#include "engine/scatter_runner.hpp"
#include "engine/thread_count.hpp"
#include "engine/thread_limits.hpp"
#include "engine/virtual_lp.hpp"

#include <algorithm>
#include <exception>
#include <optional>
#include <thread>
#include <utility>

namespace stakemine::engine {
namespace {

/// One run. All functions run on the coordinator's thread.
class WindowLoop final : public RunServices {
 public:
  WindowLoop(const RuntimeOptions& options, Transport* transport, const Delay* delay, const Program& program);
  WindowLoop(const WindowLoop&) = delete;
  WindowLoop& operator=(const WindowLoop&) = delete;
  ~WindowLoop() override;

  /// Runs the program to its end. Also returns a report if the run was interrupted.
  RunReport run_program();
  [[nodiscard]] std::optional<RunState> at_rest(const VirtualLp& caller) const override;
  void after_window(const std::function<void(const RunState&)>& save) override { save_ = save; }
  void run_blocks(const VirtualLp& caller, std::size_t count, const BlockWork& work) override;
  void run_beside(const VirtualLp& caller, const std::function<void()>& own,
                  const std::function<void()>& other) override;

 private:
  /// The LPs that have events in the current window.
  struct Active {
    std::vector<std::size_t> coordinator, arena, all;
  };

  /// Whether this is the only LP with events in the current window.
  [[nodiscard]] bool is_alone(const VirtualLp& lp) const {
    return active_.all.size() == 1 && lps_[active_.all.front()].get() == &lp;
  }
  /// The crew's own threads must not call it, and it runs one list at a time.
  [[nodiscard]] bool may_use_crew(const VirtualLp& lp) const {
    return lp.slice().placement == Placement::coordinator_thread && !crew_.is_sharing();
  }
  [[nodiscard]] std::vector<Mailbox*> make_lps();
  RunReport run_windows();
  [[nodiscard]] VirtualTime head_of(std::size_t lp) const { return std::min(heads_[lp], exchange_->earliest_mail(lp)); }
  [[nodiscard]] VirtualTime earliest() const;
  void choose_active();
  void run_active();
  void flush(std::size_t slot);
  /// Commits the results of LPs that have just run.
  template <class Lps>
  void commit(const Lps& lps);
  void observe(VirtualTime before);
  void send_requests();
  [[nodiscard]] std::vector<std::uint64_t> sequences() const;
  void save_state();
  [[nodiscard]] RunReport report(Ending ending);

  RuntimeOptions options_;
  Transport* transport_;
  Duration lookahead_;
  LpTable table_;
  Crew crew_;
  ChunkDepot depot_;
  std::vector<std::unique_ptr<Outbox>> outboxes_;  ///< by slot of the crew
  VirtualRun run_;
  std::vector<std::unique_ptr<VirtualLp>> lps_;
  std::vector<std::size_t> coordinator_lps_;
  std::vector<VirtualTime> heads_;  ///< by LP: time of the earliest event in its queue
  std::unique_ptr<LocalExchange> exchange_;
  std::unique_ptr<ScatterRunner> scatter_runner_;
  Active active_;
  // Starting a group may cost much more or less than handling its messages, so its cost is recorded separately.
  Crew::Cost start_cost_, window_cost_, flush_cost_, blocks_cost_;
  bool begun_ = false;
  std::vector<Message> events_;
  VirtualTime until_{};  ///< end of the current window
  VirtualTime end_time_{};
  VirtualTime stop_at_ = kNever;
  PhaseClock clock_;
  std::function<void(const RunState&)> save_;  ///< wants the state at the end of this window; may be null
};

WindowLoop::WindowLoop(const RuntimeOptions& options, Transport* transport, const Delay* delay, const Program& program)
    : options_(options),
      transport_(transport),
      lookahead_(transport != nullptr ? transport->lookahead() : delay->lookahead()),
      table_(program, options.lp_size),
      crew_(thread_count(options.threads), options.sequential_below) {
  check_use(lookahead_.count() >= 1, "the lookahead of the transport is not positive; expected at least 1 ns");
  const std::size_t lp_count = table_.slices().size();
  std::vector<Outbox*> outboxes;
  for (std::size_t slot = 0; slot < crew_.slot_count(); ++slot) {
    outboxes_.push_back(std::make_unique<Outbox>(lp_count + 1, depot_));
    outboxes.push_back(outboxes_.back().get());
  }
  run_.seed = options.seed;
  run_.table = &table_;
  run_.delay = delay;
  run_.keeps_events = options.observer != nullptr;
  run_.services = this;
  if (options.begin != nullptr) {
    check_use(options.begin->sequences.size() == program.actor_count(), "the state belongs to another program");
    run_.begin = options.begin;
    run_.totals = options.begin->totals;
    end_time_ = options.begin->time;
    stop_at_ = options.begin->stop_at;
  }
  exchange_ = std::make_unique<LocalExchange>(transport, table_, make_lps(), outboxes_.back()->cache());
  run_.exchange = exchange_.get();
  run_.transport_lane = exchange_->transport_lane();
  scatter_runner_ = std::make_unique<ScatterRunner>(run_, program, transport, lps_, std::move(outboxes), crew_);
}

WindowLoop::~WindowLoop() {
  for (const auto& lp : lps_) discard(lp->mailbox().take(), outboxes_.back()->cache());
}

std::vector<Mailbox*> WindowLoop::make_lps() {
  std::vector<Mailbox*> mailboxes;
  for (const LpSlice& slice : table_.slices()) {
    if (slice.placement == Placement::coordinator_thread) coordinator_lps_.push_back(lps_.size());
    lps_.push_back(std::make_unique<VirtualLp>(slice, run_));
    heads_.push_back(lps_.back()->head());
    mailboxes.push_back(&lps_.back()->mailbox());
  }
  return mailboxes;
}

RunReport WindowLoop::run_program() {
  try {
    return run_windows();
  } catch (const Interrupted&) {
    return report(Ending::interrupted);
  } catch (const EndOfTime&) {
    return report(Ending::quiescent);
  } catch (...) {
    if (!options_.tolerates || !options_.tolerates(std::current_exception())) throw;
    return report(Ending::interrupted);
  }
}

RunReport WindowLoop::run_windows() {
  while (true) {
    if (options_.stop.stop_requested()) return report(Ending::interrupted);
    clock_.enter(clock_.deliver_s);
    const VirtualTime start = exchange_->next_window(earliest());
    if (start >= stop_at_ && stop_at_ != kNever) return report(Ending::stopped);
    if (start == kNever) return report(Ending::quiescent);
    // Events of this window send messages that arrive at its end or later, so LPs cannot affect each other within it.
    until_ = std::min(later(start, lookahead_), stop_at_);
    exchange_->deliver(until_);
    choose_active();
    clock_.enter(clock_.compute_s);
    run_active();
    clock_.enter(clock_.gather_s);
    commit(active_.all);
    observe(until_);
    send_requests();
    if (save_) save_state();
  }
}

VirtualTime WindowLoop::earliest() const {
  VirtualTime earliest = kNever;
  for (std::size_t lp = 0; lp < lps_.size(); ++lp) earliest = std::min(earliest, head_of(lp));
  return earliest;
}

void WindowLoop::choose_active() {
  active_.coordinator.clear();
  active_.arena.clear();
  active_.all.clear();
  for (std::size_t lp = 0; lp < lps_.size(); ++lp) {
    if (head_of(lp) >= until_) continue;
    exchange_->forget_earliest(lp);
    (table_.slices()[lp].placement == Placement::arena ? active_.arena : active_.coordinator).push_back(lp);
    active_.all.push_back(lp);
  }
}

void WindowLoop::run_active() {
  std::function<void()> beside;
  if (!active_.coordinator.empty()) {
    beside = [this] {
      for (const std::size_t lp : active_.coordinator) lps_[lp]->run_window(until_, *outboxes_.back());
    };
  }
  // The coordinator starts before the others, because its start may be a whole round that needs the crew.
  if (!begun_ && beside) {
    beside();
    beside = nullptr;
  }
  crew_.run(
      active_.arena.size(),
      [this](std::size_t index, std::size_t slot) {
        const std::size_t lp = active_.arena[index];
        lps_[lp]->run_window(until_, *outboxes_[slot]);
        heads_[lp] = lps_[lp]->head();
      },
      beside, begun_ ? window_cost_ : start_cost_);
  begun_ = true;
  crew_.run(
      outboxes_.size(), [this](std::size_t index, std::size_t) { flush(index); }, {}, flush_cost_);
}

void WindowLoop::flush(std::size_t slot) {
  outboxes_[slot]->drain([this](std::size_t lane, Chunk* chunk) { exchange_->post(lane, chunk); });
}

template <class Lps>
void WindowLoop::commit(const Lps& lps) {
  const VirtualLp* first_failed = nullptr;
  for (const std::size_t index : lps) {
    VirtualLp& lp = *lps_[index];
    if (lp.failure() && (first_failed == nullptr || CommitOrder{}(lp.failed_at(), first_failed->failed_at())))
      first_failed = &lp;
    run_.totals.add(lp.take_totals());
    heads_[index] = lp.head();
    end_time_ = std::max(end_time_, lp.last_time());
    stop_at_ = std::min(stop_at_, later(lp.stop_requested(), lookahead_));
    if (run_.keeps_events) lp.take_events(events_);
  }
  if (first_failed != nullptr) std::rethrow_exception(first_failed->failure());
}

std::optional<RunState> WindowLoop::at_rest(const VirtualLp& caller) const {
  // If other LPs are active in this window, their state is unknown. Otherwise only the caller's LP can change.
  if (!is_alone(caller) || caller.waits()) return std::nullopt;
  for (std::size_t lp = 0; lp < lps_.size(); ++lp)
    if (lp != active_.all.front() && head_of(lp) != kNever) return std::nullopt;
  if (transport_ != nullptr && transport_->next_event() != kNever) return std::nullopt;
  RunState state{
      .time = caller.now(), .totals = run_.totals, .cancelled = scatter_runner_->cancelled(), .sequences = {}};
  state.totals.add(caller.tally());
  state.cancelled += run_.lost;  // A Transport saves its own count, but a Delay has no state.
  const std::uint64_t dropped = transport_ != nullptr ? transport_->dropped() : 0;
  if (state.totals.sent != state.totals.delivered + dropped + state.cancelled) return std::nullopt;
  state.sequences = sequences();
  return state;
}

std::vector<std::uint64_t> WindowLoop::sequences() const {
  std::vector<std::uint64_t> all;
  all.reserve(lps_.back()->slice().actors.first + lps_.back()->sequences().size());
  for (const auto& lp : lps_) all.insert(all.end(), lp->sequences().begin(), lp->sequences().end());
  return all;
}

// Between two windows, the mailboxes are empty: the transport has all messages, and the queues have only timers.
void WindowLoop::save_state() {
  const auto save = std::exchange(save_, nullptr);
  if (transport_ == nullptr || std::ranges::any_of(lps_, [](const auto& lp) { return lp->has_open_request(); })) return;
  (void)exchange_->next_window(kNever);  // This hands the last departures to the transport.
  RunState state{.time = end_time_,
                 .totals = run_.totals,
                 .cancelled = scatter_runner_->cancelled(),
                 .sequences = sequences(),
                 .is_under_way = true,
                 .stop_at = stop_at_};
  for (const auto& lp : lps_) lp->queue().list(state.timers);
  std::sort(state.timers.begin(), state.timers.end(), CommitOrder{});
  save(state);
}

void WindowLoop::run_blocks(const VirtualLp& caller, std::size_t count, const BlockWork& work) {
  if (!may_use_crew(caller)) return stakemine::run_blocks({}, count, work);
  crew_.run_blocks(count, work, blocks_cost_);
}

void WindowLoop::run_beside(const VirtualLp& caller, const std::function<void()>& own,
                            const std::function<void()>& other) {
  if (may_use_crew(caller)) return crew_.run_beside(own, other);
  own();
  other();
}

void WindowLoop::observe(VirtualTime before) {
  if (options_.observer == nullptr) return;
  // A batched request commits events that lie beyond the current window.
  std::sort(events_.begin(), events_.end(), CommitOrder{});
  const auto end = std::ranges::find_if(events_, [before](const Message& event) { return event.time >= before; });
  options_.observer->committed({events_.begin(), end});
  events_.erase(events_.begin(), end);
}

void WindowLoop::send_requests() {
  for (const std::size_t requester : coordinator_lps_) {
    OpenRequest* const open = lps_[requester]->take_unsent_request();
    if (open == nullptr) continue;
    VirtualTime limit = kNever;
    for (const std::size_t lp : coordinator_lps_) limit = std::min(limit, head_of(lp));
    clock_.enter(clock_.deliver_s);
    if (scatter_runner_->run(*open, limit, clock_)) {
      commit(scatter_runner_->active_lps());
      heads_[requester] = lps_[requester]->head();  // The request may have got a deadline.
    } else {
      scatter_runner_->require_time(*open, limit);
      check_use(open->request.late == LateResponses::delivered,
                "late responses can be cancelled only on the batched path");
      run_.depart(*open, *outboxes_.back());
    }
    flush(outboxes_.size() - 1);
  }
}

RunReport WindowLoop::report(Ending ending) {
  clock_.enter(clock_.gather_s);
  observe(kNever);
  RunReport report;
  report.ending = ending;
  report.totals = run_.totals;
  report.dropped = transport_ != nullptr ? transport_->dropped() : run_.lost.load();
  report.dropped += scatter_runner_->cancelled();
  report.undelivered = report.totals.sent - report.totals.delivered - report.dropped;
  report.end_time = end_time_;
  report.threads = crew_.threads();
  report.phases = clock_;
  for (const auto& lp : lps_)
    report.mailboxes.push_back({lp->slice().actors, lp->slice().placement, lp->mailbox().counters()});
  return report;
}

class VirtualRuntime final : public Runtime {
 public:
  VirtualRuntime(const RuntimeOptions& options, Transport* transport, const Delay* delay)
      : options_(options), transport_(transport), delay_(delay) {}

  RunReport run(const Program& program) override {
    RunReport report;
    on_coordinators_thread([&] { report = WindowLoop(options_, transport_, delay_, program).run_program(); });
    return report;
  }

 private:
  RuntimeOptions options_;
  Transport* transport_;
  const Delay* delay_;
};

}  // namespace

std::unique_ptr<Runtime> make_virtual_runtime(const RuntimeOptions& options, Transport& transport) {
  return std::make_unique<VirtualRuntime>(options, &transport, nullptr);
}

std::unique_ptr<Runtime> make_virtual_runtime(const RuntimeOptions& options, const Delay& delay) {
  return std::make_unique<VirtualRuntime>(options, nullptr, &delay);
}

}  // namespace stakemine::engine
