// SPDX-License-Identifier: Apache-2.0
#include "stakemine/engine/chaos.hpp"
#include "stakemine/engine/runtime.hpp"

#include "engine/chaos_points.hpp"
#include "engine/flow_control.hpp"
#include "engine/pool.hpp"
#include "engine/ready_list.hpp"
#include "engine/spin.hpp"
#include "engine/thread_count.hpp"
#include "engine/thread_limits.hpp"
#include "engine/wall_lp.hpp"

#include <atomic>
#include <chrono>
#include <exception>
#include <stop_token>
#include <thread>
#include <utility>

namespace stakemine::engine {
namespace {

using SteadyClock = std::chrono::steady_clock;

/// A longer chain of full mailboxes counts as a cycle. Each thread may add a level to a chain.
constexpr std::uint32_t kLongestChain = 64;

/// One run, on the coordinator's thread. `Chaos` is called at every point where threads may overtake each other
/// (chaos.hpp). NoChaos does nothing and has no cost.
template <class Chaos>
class WallScheduler final : private WallDelivery, private Pool::Job {
 public:
  WallScheduler(const RuntimeOptions& options, const Program& program, const Chaos& chaos);
  WallScheduler(const WallScheduler&) = delete;
  WallScheduler& operator=(const WallScheduler&) = delete;
  ~WallScheduler() override;

  RunReport run_program();

 private:
  void push(std::size_t lp, Chunk* chunk, WallThread& thread, Urgency urgency) override;
  bool deliver_directly(std::size_t lp, Chunk* chunk, WallThread& thread, Urgency urgency) override;
  void schedule(std::size_t lp, WallThread& thread, Urgency urgency);
  void flush_pending_counts(WallThread& thread);
  void push_and_mark(std::size_t sender, std::size_t lp, Chunk* chunk, WallThread& thread) override;
  [[nodiscard, gnu::noinline]] Turn admit(std::size_t lp, WallThread& thread);
  void wake(std::size_t lp);
  void deliver_due(std::span<const Message> due);

  // LPs in the arena.
  void make_ready(std::size_t lp);
  void start_runner() noexcept;
  void run(std::size_t index) override;
  VirtualTime read_clock(WallThread& thread) const;
  void run_lp(std::size_t lp, WallThread& thread);
  void run_until_idle(WallThread& thread);
  void run_claimed(WallThread& thread);

  // LPs on the coordinator's thread.
  void run_coordinator();
  [[nodiscard]] bool run_coordinator_lps();
  void run_claimed_on_coordinator();
  [[nodiscard]] bool help();
  [[nodiscard]] bool cheap(std::size_t lps) const;

  void join_workers() noexcept;
  [[nodiscard]] RunReport report() const;

  [[no_unique_address]] Chaos chaos_;
  LpTable table_;
  WallRun run_;
  ChunkDepot depot_;
  WallTimers timers_;
  std::vector<std::size_t> coordinator_lps_;
  ReadyList<> ready_;
  alignas(64) FlowControl<> flow_;
  std::atomic<std::size_t> tasks_{0};  ///< runners enqueued that have not returned
  std::atomic<double> ns_per_run_{0};  ///< recent cost of running an LP; 0: unknown
  unsigned threads_;
  Pool pool_;
  std::vector<std::unique_ptr<WallThread>> pool_threads_;  ///< by slot of the pool
  WallThread coordinator_, timer_thread_;
  std::stop_token stop_;
  Duration sequential_below_;
  std::function<bool(const std::exception_ptr&)> tolerates_;
};

template <class Chaos>
WallScheduler<Chaos>::WallScheduler(const RuntimeOptions& options, const Program& program, const Chaos& chaos)
    : chaos_(chaos),
      table_(program, options.lp_size),
      timers_(run_.start = SteadyClock::now(), [this](std::span<const Message> due) { deliver_due(due); }),
      ready_(table_.slices().size(), thread_count(options.threads)),
      flow_(table_.slices().size(), kLongestChain + thread_count(options.threads)),
      threads_(thread_count(options.threads)),
      pool_(threads_, Pool::Callers::stay_outside),
      coordinator_(table_.slices().size(), depot_),
      timer_thread_(table_.slices().size(), depot_),
      stop_(options.stop),
      sequential_below_(options.sequential_below),
      tolerates_(options.tolerates) {
  check_use(options.observer == nullptr, "the wall-clock runtime has no commit order to observe");
  check_use(options.mailbox.capacity >= Chunk::kCapacity + 1, "a mailbox must have room for a full chunk");
  run_.seed = options.seed;
  run_.table = &table_;
  run_.timers = &timers_;
  run_.mailbox = options.mailbox;
  run_.room = MailRoom::of(options.mailbox, threads_);
  // Each thread that runs the arena's LPs adds to the excess of a full mailbox, so the coordinator's does not help.
  if (run_.room.is_small) sequential_below_ = Duration{0};
  run_.delay = options.delay;
  run_.delay_scale = options.delay_scale;
  run_.is_punctual = options.is_punctual;
  for (std::size_t slot = 0; slot < pool_.slot_count(); ++slot)
    pool_threads_.push_back(std::make_unique<WallThread>(table_.slices().size(), depot_));
  WallDelivery& delivery = *this;
  for (const LpSlice& slice : table_.slices()) {
    if (slice.placement == Placement::coordinator_thread) coordinator_lps_.push_back(run_.lps.size());
    run_.lps.push_back(std::make_unique<WallLp>(run_.lps.size(), slice, run_, delivery));
  }
}

template <class Chaos>
WallScheduler<Chaos>::~WallScheduler() {
  join_workers();
  for (const auto& lp : run_.lps) lp->discard_mail(coordinator_.outbox.cache());
}

template <class Chaos>
RunReport WallScheduler<Chaos>::run_program() {
  const std::stop_callback on_interrupt(stop_, [this] { run_.activity.end(Ending::interrupted); });
  run_.activity.begin();  // keeps the run alive until all groups are started
  for (std::size_t lp = 0; lp < run_.lps.size(); ++lp) {
    if (!run_.lps[lp]->slice().starts_group || !run_.lps[lp]->claim().take()) continue;
    run_.activity.begin();
    if (run_.lps[lp]->slice().placement == Placement::arena) {
      make_ready(lp);
    } else {
      run_.lps[lp]->ready.store(true, std::memory_order_release);
    }
  }
  run_.activity.done();
  run_coordinator();
  join_workers();
  RunReport made = report();
  if (const std::exception_ptr failure = run_.activity.failure()) {
    if (!tolerates_ || !tolerates_(failure)) std::rethrow_exception(failure);
    made.ending = Ending::interrupted;
  }
  return made;
}

template <class Chaos>
void WallScheduler<Chaos>::push(std::size_t index, Chunk* chunk, WallThread& thread, Urgency urgency) {
  WallLp& lp = *run_.lps[index];
  chaos_.point();
  lp.mailbox().push(chunk);
  chaos_.point();
  if (lp.mailbox().policy() == MailboxPolicy::drop_oldest)
    lp.mailbox().trim([&thread](Chunk* emptied) { thread.outbox.cache().put(emptied); });
  if (lp.claim().take()) schedule(index, thread, urgency);
}

template <class Chaos>
bool WallScheduler<Chaos>::deliver_directly(std::size_t index, Chunk* chunk, WallThread& thread, Urgency urgency) {
  WallLp& lp = *run_.lps[index];
  // The messages that the sender has already pushed must be handled first (see Claim::take_if_free).
  if (!lp.mailbox().empty()) return false;
  chaos_.point();
  if (lp.slice().placement == Placement::coordinator_thread) {
    // Only the coordinator's thread accesses the direct inbox of this LP, whether the LP is claimed or not.
    if (&thread != &coordinator_ || !lp.has_direct_capacity(chunk->weight())) return false;
    lp.deliver_directly(chunk);
    if (lp.claim().take_if_free()) schedule(index, thread, urgency);
    return true;
  }
  if (chunk->weight() > run_.room.direct || !lp.claim().take_if_free()) return false;
  chaos_.point();
  lp.deliver_directly(chunk);
  schedule(index, thread, urgency);
  return true;
}

/// Schedules an LP that has just been claimed.
template <class Chaos>
void WallScheduler<Chaos>::schedule(std::size_t index, WallThread& thread, Urgency urgency) {
  WallLp& lp = *run_.lps[index];
  if (lp.slice().placement == Placement::coordinator_thread) {
    run_.activity.begin();
    lp.ready.store(true, std::memory_order_release);
    run_.activity.bell().ring();
  } else if (urgency == Urgency::now) {
    run_.activity.begin();
    make_ready(index);
  } else {
    ++thread.uncounted_claims;
    thread.claimed.push_back(static_cast<std::uint32_t>(index));
  }
}

/// Adds the thread's pending count to `activity`. Must be called before another thread can run an LP that this thread
/// has claimed, and before the thread pauses. Until then, the claim that this thread holds, or has not yet counted as
/// released, keeps the run alive.
template <class Chaos>
void WallScheduler<Chaos>::flush_pending_counts(WallThread& thread) {
  const std::int64_t claims = std::exchange(thread.uncounted_claims, 0);
  if (claims > 0) run_.activity.begin(static_cast<std::uint64_t>(claims));
  if (claims < 0) run_.activity.done(static_cast<std::uint64_t>(-claims));
}

template <class Chaos>
void WallScheduler<Chaos>::push_and_mark(std::size_t sender, std::size_t index, Chunk* chunk, WallThread& thread) {
  WallLp& lp = *run_.lps[index];
  chaos_.point();
  lp.mailbox().push(chunk);
  chaos_.point();
  flow_.mark(static_cast<std::uint32_t>(sender), static_cast<std::uint32_t>(index),
             [this](std::uint32_t waiting) { wake(waiting); });
  chaos_.point();
  if (lp.claim().take()) schedule(index, thread, Urgency::now);
}

template <class Chaos>
Turn WallScheduler<Chaos>::admit(std::size_t lp, WallThread& thread) {
  flush_pending_counts(thread);  // if the LP waits, another thread may finish it before this one updates the count
  return flow_.admit(
      static_cast<std::uint32_t>(lp), [&](bool is_marked) { return run_.lps[lp]->examine(is_marked, thread); },
      [this](std::uint32_t waiting) { wake(waiting); });
}

/// Schedules an LP that has waited for its turn. It is still claimed.
template <class Chaos>
void WallScheduler<Chaos>::wake(std::size_t lp) {
  chaos_.point();
  if (run_.lps[lp]->slice().placement == Placement::arena) return make_ready(lp);
  run_.lps[lp]->ready.store(true, std::memory_order_release);
  run_.activity.bell().ring();
}

// Delivers timers and delayed messages. Neither can wait for room in a mailbox.
template <class Chaos>
void WallScheduler<Chaos>::deliver_due(std::span<const Message> due) {
  const auto hand_over = [this](std::size_t lp, Chunk* chunk) {
    const std::uint64_t count = chunk->size();
    run_.lps[lp]->mailbox().reserve_always(count);
    push(lp, chunk, timer_thread_, Urgency::now);
    run_.activity.done(count);
  };
  for (const Message& message : due) {
    const std::size_t lp = table_.lp_of(message.target);
    const bool stays = message.origin != Origin::message;
    if (const Chunk& open = timer_thread_.outbox.open(lp); open.size() > 0 && open.stays != stays)
      hand_over(lp, timer_thread_.outbox.take(lp));
    Chunk& chunk = timer_thread_.outbox.open(lp);
    chunk.stays = stays;
    chunk.append({message.time, message.bytes, message.kind, message.origin}, message.source, message.target,
                 message.body);
    if (chunk.full()) hand_over(lp, timer_thread_.outbox.take(lp));
  }
  timer_thread_.outbox.drain(hand_over);
}

template <class Chaos>
void WallScheduler<Chaos>::make_ready(std::size_t lp) {
  const bool start = ready_.add(static_cast<std::uint32_t>(lp));
  chaos_.point();
  if (start) start_runner();
}

// If oneTBB cannot start a thread, it keeps the task, and join_workers() would wait for ever. The process must end.
template <class Chaos>
void WallScheduler<Chaos>::start_runner() noexcept {
  // Release: the task starts with an acquire and sees everything that the starting thread has seen.
  tasks_.fetch_add(1, std::memory_order_release);
  pool_.enqueue(*this, 0);
}

template <class Chaos>
void WallScheduler<Chaos>::run(std::size_t) {
  (void)tasks_.load(std::memory_order_acquire);
  run_until_idle(*pool_threads_.at(Pool::slot()));
  // The task's last access to data of the run. Release: join_workers() sees everything that it did.
  tasks_.fetch_sub(1, std::memory_order_release);
}

template <class Chaos>
void WallScheduler<Chaos>::run_until_idle(WallThread& thread) {
  Spin spin;
  while (!run_.activity.ended()) {
    chaos_.point();
    if (const auto lp = ready_.take()) {
      read_clock(thread);
      run_lp(*lp, thread);
      run_claimed(thread);
      if (chaos_.dies()) return start_runner();  // the new runner takes this one's place in the count
      spin = Spin{};
    } else if (!spin.again() && ready_.leave()) {
      return;
    }
  }
}

/// Runs the LPs that the last LP of this thread has claimed: the first one here, since its messages are in this core's
/// cache, and so on. Any thread may run the others.
template <class Chaos>
void WallScheduler<Chaos>::run_claimed(WallThread& thread) {
  constexpr unsigned kTurnsInARow = 8;
  flush_pending_counts(thread);
  for (unsigned turn = 1; !thread.claimed.empty(); ++turn) {
    chaos_.shuffle(thread.claimed);
    std::uint32_t next = thread.claimed.front();
    for (std::size_t i = 1; i < thread.claimed.size(); ++i) make_ready(thread.claimed[i]);
    thread.claimed.clear();
    // LPs that keep answering each other must not starve those that wait for a thread.
    if (turn % kTurnsInARow == 0)
      if (const auto waiting = ready_.take()) make_ready(std::exchange(next, *waiting));
    read_clock(thread);
    run_lp(next, thread);
    flush_pending_counts(thread);
  }
}

template <class Chaos>
VirtualTime WallScheduler<Chaos>::read_clock(WallThread& thread) const {
  return thread.now = VirtualTime{SteadyClock::now() - run_.start};
}

template <class Chaos>
void WallScheduler<Chaos>::run_lp(std::size_t index, WallThread& thread) {
  constexpr std::uint32_t kSamplePeriod = 32;
  const Turn turn = flow_.is_calm() ? Turn::ordinary : admit(index, thread);
  if (turn == Turn::wait) return;  // the LP stays claimed, and another thread may already be running it
  WallLp& lp = *run_.lps[index];
  // Sample only LPs in the arena that handle messages: starting a group, or running the coordinator, costs a different
  // amount.
  const bool sampled = lp.slice().placement == Placement::arena && (lp.unfinished() || !lp.mailbox().empty()) &&
                       ++thread.runs % kSamplePeriod == 1;
  const auto began = sampled ? SteadyClock::now() : SteadyClock::time_point{};
  chaos_.point();
  lp.work(thread, turn);
  if (sampled) {
    const double ns = std::chrono::duration<double, std::nano>(SteadyClock::now() - began).count();
    const double before = ns_per_run_.load(std::memory_order_relaxed);
    ns_per_run_.store(before == 0 ? ns : 0.75 * before + 0.25 * ns, std::memory_order_relaxed);
  }
  chaos_.point();
  const bool unfinished = lp.unfinished();  // must be read before the claim is released
  const auto has_work = [&] {
    return !run_.activity.ended() && (unfinished || lp.has_mail() || flow_.expects(static_cast<std::uint32_t>(index)));
  };
  if (lp.claim().release(has_work)) {
    if (lp.slice().placement == Placement::coordinator_thread) {
      lp.ready.store(true, std::memory_order_release);
    } else {
      thread.claimed.push_back(static_cast<std::uint32_t>(index));
    }
  } else {
    --thread.uncounted_claims;
  }
}

template <class Chaos>
void WallScheduler<Chaos>::run_coordinator() {
  while (!run_.activity.ended()) {
    const std::uint32_t ticket = run_.activity.bell().ticket();
    if (run_coordinator_lps()) continue;
    Spin spin;
    while (run_.activity.bell().ticket() == ticket && (help() || spin.again())) {
    }
    chaos_.point();
    if (!run_.activity.ended()) run_.activity.bell().wait(ticket);
  }
}

template <class Chaos>
bool WallScheduler<Chaos>::run_coordinator_lps() {
  bool ran = false;
  for (const std::size_t lp : coordinator_lps_) {
    if (!run_.lps[lp]->ready.exchange(false, std::memory_order_acquire)) continue;
    read_clock(coordinator_);
    run_lp(lp, coordinator_);
    run_claimed_on_coordinator();
    ran = true;
  }
  return ran;
}

/// Runs the LPs that the coordinator has just sent to, if that is faster than waking other threads.
template <class Chaos>
void WallScheduler<Chaos>::run_claimed_on_coordinator() {
  constexpr std::size_t kLookEvery = 8;
  auto& claimed = coordinator_.claimed;
  flush_pending_counts(coordinator_);
  chaos_.shuffle(claimed);
  if (cheap(claimed.size())) {
    const VirtualTime began = read_clock(coordinator_);
    for (std::size_t done = 0; done < claimed.size(); ++done) {
      // If the estimate was too low, hand the remaining LPs to the pool.
      if (done % kLookEvery == kLookEvery - 1 && read_clock(coordinator_) - began > sequential_below_) {
        claimed.erase(claimed.begin(), claimed.begin() + static_cast<std::ptrdiff_t>(done));
        break;
      }
      run_lp(claimed[done], coordinator_);
      if (done + 1 == claimed.size()) {
        claimed.clear();
        return flush_pending_counts(coordinator_);
      }
    }
    flush_pending_counts(coordinator_);
  }
  for (const std::uint32_t lp : claimed) make_ready(lp);
  claimed.clear();
}

/// Runs an LP of the arena on the coordinator's thread, which is idle.
template <class Chaos>
bool WallScheduler<Chaos>::help() {
  if (!cheap(1)) return false;
  const auto lp = ready_.take();
  if (!lp) return false;
  read_clock(coordinator_);
  run_lp(*lp, coordinator_);
  run_claimed_on_coordinator();
  return true;
}

template <class Chaos>
bool WallScheduler<Chaos>::cheap(std::size_t lps) const {
  if (run_.is_punctual.load()) return false;
  const double ns = ns_per_run_.load(std::memory_order_relaxed);
  return ns > 0 && ns * static_cast<double>(lps) < static_cast<double>(sequential_below_.count());
}

template <class Chaos>
void WallScheduler<Chaos>::join_workers() noexcept {
  // Tasks return after their current message. A running task stays counted until the tasks that it enqueues are
  // counted. Timers are the only other source of tasks, and are stopped first.
  run_.activity.end(Ending::stopped);
  timers_.stop();
  while (tasks_.load(std::memory_order_acquire) != 0) std::this_thread::sleep_for(std::chrono::microseconds{20});
}

template <class Chaos>
RunReport WallScheduler<Chaos>::report() const {
  RunReport report;
  report.ending = run_.activity.ending();
  report.end_time = VirtualTime{SteadyClock::now() - run_.start};
  report.threads = threads_;
  for (const auto& lp : run_.lps) {
    report.totals.add(lp->published());
    report.mailboxes.push_back({lp->slice().actors, lp->slice().placement, lp->counters()});
    report.dropped += report.mailboxes.back().counters.dropped + lp->lost();
  }
  report.undelivered = report.totals.sent - report.totals.delivered - report.dropped;
  return report;
}

template <class Chaos>
class WallRuntime final : public Runtime {
 public:
  WallRuntime(const RuntimeOptions& options, const Chaos& chaos) : options_(options), chaos_(chaos) {}

  RunReport run(const Program& program) override {
    RunReport report;
    on_coordinators_thread([&] { report = WallScheduler<Chaos>(options_, program, chaos_).run_program(); });
    return report;
  }

 private:
  RuntimeOptions options_;
  [[no_unique_address]] Chaos chaos_;
};

}  // namespace

std::unique_ptr<Runtime> make_wall_runtime(const RuntimeOptions& options) {
  return std::make_unique<WallRuntime<NoChaos>>(options, NoChaos{});
}

std::unique_ptr<Runtime> make_chaotic_wall_runtime(const RuntimeOptions& options, const ChaosOptions& chaos) {
  return std::make_unique<WallRuntime<SeededChaos>>(options, SeededChaos{chaos});
}

}  // namespace stakemine::engine
