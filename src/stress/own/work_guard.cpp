// SPDX-License-Identifier: Apache-2.0
#include "stress/own/work_guard.hpp"

#include "stress/own/work_checks.hpp"
#include "tasks/own/own_work_task.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <ctime>
#include <exception>
#include <utility>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

// A stronger order would synchronise the calls, and so hide their races from ThreadSanitizer.
constexpr std::memory_order kUnordered = std::memory_order_relaxed;
constexpr double kGuardTick_s = 0.05;
constexpr const char* kMissingShardsNote =
    ". In that run, `apply` got a result with missing shards; faults, deadlines and `--chaos` cause these";

struct alignas(64) CallSlot {
  std::atomic<const char*> function{nullptr};  // null: the slot is free
  std::atomic<std::uint64_t> first{0}, count{0}, applied{0}, ticks{0}, finished_shards{0}, most_ticks{0};
  std::atomic<bool> has_missed_shards{false};
  double first_cpu_s = 0;  // of the process, at the first tick of the call; only the ticker uses it

  [[nodiscard]] bool is_running() const { return function.load(kUnordered) != nullptr; }
  [[nodiscard]] std::string sentence(const std::string& event) const {
    const char* const name = function;
    return fmt::format("Your `{}`{} {}, after {} of `apply`{}", name != nullptr ? name : "compute",
                       count > 0 ? fmt::format(" of shards {} to {}", first.load(), first + count - 1) : "", event,
                       applied == 1 ? "1 call" : fmt::format("{} calls", applied.load()),
                       has_missed_shards ? kMissingShardsNote : "");
  }
};

// The calls of all copies of a work. It has no lock, since a thread may crash or fork at any time.
class RunningCalls {
 public:
  CallSlot& claim(const char* function) {
    for (thread_local std::size_t index = 0;; index = (index + 1) % slots_->size())
      if (const char* none = nullptr; (*slots_)[index].function.compare_exchange_strong(none, function, kUnordered))
        return (*slots_)[index];
  }
  [[nodiscard]] auto count() const { return std::ranges::count_if(*slots_, &CallSlot::is_running); }

  [[nodiscard]] std::string describe(const platform::CrashCatcher::Crash& crash) const {
    constexpr const char* kAdvice = ". A debugger or -fsanitize=address shows the line";
    for (const CallSlot& slot : *slots_)
      if (&slot == crash.mark) return slot.sentence(fmt::format("crashed with {}", crash.cause)) + kAdvice;
    if (const auto slot = std::ranges::find_if(*slots_, &CallSlot::is_running); slot != slots_->end())
      return slot->sentence(fmt::format("was running when another thread crashed with {}", crash.cause)) + kAdvice;
    return fmt::format("The program crashed with {} between your calls, which may have damaged its memory{}",
                       crash.cause, kAdvice);
  }

  // It counts ticks instead of reading the clock, since the whole process may be suspended. Empty if no call hangs.
  std::string tick(double patience_s) {
    constexpr double kSlowerFactor = 4, kFirstRoundFactor = 30, kMinCpuShare = 0.05;
    const double cpu_s = static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
    double shards = 0, most_ticks = 0;
    for (const CallSlot& slot : *slots_) {
      shards += static_cast<double>(slot.finished_shards);
      most_ticks = std::max(most_ticks, static_cast<double>(slot.most_ticks));
    }
    const double ticks_per_shard = shards > 0 ? static_cast<double>(finished_ticks) / shards : 0;
    const auto running = static_cast<double>(count());  // They may share one core.
    for (CallSlot& slot : *slots_) {
      if (!slot.is_running()) continue;
      const double usual_s = kGuardTick_s * std::max(most_ticks, ticks_per_shard * static_cast<double>(slot.count));
      const double waited_s = kGuardTick_s * static_cast<double>(++slot.ticks);
      if (waited_s <= kGuardTick_s) slot.first_cpu_s = cpu_s;
      // Until a round has ended, nothing shows how long a call should take.
      const bool may_be_slow = !has_applied.load(kUnordered) && cpu_s - slot.first_cpu_s > kMinCpuShare * waited_s;
      if (waited_s > (may_be_slow ? kFirstRoundFactor : 1) * patience_s + (kSlowerFactor + running) * usual_s)
        return slot.sentence(fmt::format("did not return within {:.0f} s", waited_s)) +
               ". Look for a deadlock or an endless loop. If the call is only slow, give ten times its time as "
               "`--duration`";
    }
    return {};
  }

  // Follows tick(). Empty unless a call has just reached the patience.
  std::string long_call(double patience_s) {
    const auto ticks = static_cast<std::uint64_t>(patience_s / kGuardTick_s);
    for (CallSlot& slot : *child_slots_)
      if (slot.is_running()) ++slot.ticks;
    for (const Slots* slots : {slots_.get(), child_slots_.get()})
      for (const CallSlot& slot : *slots)
        if (slot.is_running() && slot.ticks == ticks)
          return slot.sentence(fmt::format("has run for {:.0f} s", patience_s)) +
                 ". Unless it is that slow, look for an endless loop or a deadlock.";
    return {};
  }
  void enter_child() { slots_ = child_slots_; }
  void forget_child() {
    for (CallSlot& slot : *child_slots_) {
      slot.function = nullptr;
      slot.ticks = 0;
    }
  }

  std::atomic<std::uint64_t> finished_ticks{0};  // of `compute`
  std::atomic<bool> threw_after_missing{false}, has_applied{false};

 private:
  using Slots = std::array<CallSlot, 2048>;  // twice the most threads of a test
  std::shared_ptr<Slots> slots_ = std::make_shared<Slots>(), child_slots_ = platform::share_with_children<Slots>();
};

class WatchedCode final : public tasks::ShardCode {
 public:
  using Result = tasks::ShardResult;

  explicit WatchedCode(std::shared_ptr<ShardCode> code) : code_(std::move(code)) {}
  [[nodiscard]] RunningCalls& calls() const { return *calls_; }

  [[nodiscard]] std::string name() const override { return code_->name(); }
  [[nodiscard]] std::shared_ptr<ShardCode> copy() const override {
    const Call call{*this, "copy constructor"};
    auto made = std::make_shared<WatchedCode>(*this);
    made->code_ = code_->copy();
    return made;
  }
  [[nodiscard]] std::uint64_t shards() const override {
    const Call call{*this, "shards"};
    return code_->shards();
  }
  [[nodiscard]] Result compute(protocol::ShardRange range) const override {
    const Call call{*this, "compute", range};
    return code_->compute(range);
  }
  void merge(const Result& all, const Result& next) const override {
    const Call call{*this, "merge"};
    code_->merge(all, next);
  }
  void apply(const Result& all, const std::vector<protocol::ShardRange>& missing) override {
    has_missed_shards_ = has_missed_shards_ || !missing.empty();
    const Call call{*this, "apply"};
    code_->apply(all, missing);
    ++applied_;
    calls_->has_applied.store(true, kUnordered);
  }
  [[nodiscard]] std::string result_bytes(const Result& result) const override {
    const Call call{*this, "serialize"};
    return code_->result_bytes(result);
  }
  [[nodiscard]] std::string state_bytes() const override {
    const Call call{*this, "serialize"};
    return code_->state_bytes();
  }
  [[nodiscard]] Result read_result(std::string_view bytes) const override {
    const Call call{*this, "serialize"};
    return code_->read_result(bytes);
  }
  void start(WorkStart& run) override {
    const Call call{*this, "on_work_start"};
    code_->start(run);
  }
  void set_metrics(WorkRound& round) const override {
    const Call call{*this, "on_work_round"};
    code_->set_metrics(round);
  }
  [[nodiscard]] std::optional<std::string> save_state() const override { return code_->save_state(); }
  void load_state(std::string_view saved) override { code_->load_state(saved); }
  double write_result(const Result& result, config::JsonWriter& json) const override {
    return code_->write_result(result, json);
  }
  void write_state(config::JsonWriter& json) const override { code_->write_state(json); }
  [[nodiscard]] BlockRunner worker_runner() const override { return code_->worker_runner(); }
  [[nodiscard]] bool has_start() const override { return code_->has_start(); }
  [[nodiscard]] bool has_metrics() const override { return code_->has_metrics(); }
  void finish(const WorkFinish& run) const override { code_->finish(run); }

 private:
  class Call {
   public:
    Call(const WatchedCode& code, const char* function, protocol::ShardRange range = {})
        : calls_(*code.calls_), slot_(calls_.claim(function)) {
      slot_.first.store(range.first, kUnordered);
      slot_.count.store(range.count, kUnordered);
      slot_.applied.store(code.applied_, kUnordered);
      slot_.has_missed_shards.store(code.has_missed_shards_, kUnordered);
      platform::CrashCatcher::mark_thread(&slot_);
    }
    Call(const Call&) = delete;
    Call& operator=(const Call&) = delete;
    ~Call() {
      platform::CrashCatcher::mark_thread(nullptr);
      if (std::uncaught_exceptions() > 0) calls_.threw_after_missing = slot_.has_missed_shards.load();
      const std::uint64_t ticks = slot_.ticks.exchange(0, kUnordered), shards = slot_.count.load(kUnordered);
      if (ticks > slot_.most_ticks.load(kUnordered)) slot_.most_ticks.store(ticks, kUnordered);
      if (ticks > 0 && shards > 0) calls_.finished_ticks.fetch_add(ticks, kUnordered);
      slot_.finished_shards.fetch_add(shards, kUnordered);
      slot_.function.store(nullptr, kUnordered);
    }

   private:
    RunningCalls& calls_;
    CallSlot& slot_;
  };

  std::shared_ptr<ShardCode> code_;
  std::shared_ptr<RunningCalls> calls_ = std::make_shared<RunningCalls>();
  std::uint64_t applied_ = 0;
  bool has_missed_shards_ = false;
};

RunningCalls* running_calls_of(const config::Choice<tasks::Task>& task) {
  const tasks::OwnWorkTask::Options* const own_work = tasks::own_work_of(task);
  const auto* const code = own_work != nullptr ? dynamic_cast<const WatchedCode*>(own_work->code.get()) : nullptr;
  return code != nullptr ? &code->calls() : nullptr;
}

}  // namespace

void watch_calls(config::Choice<tasks::Task>& task) {
  const tasks::OwnWorkTask::Options* const own_work = tasks::own_work_of(task);
  if (own_work != nullptr && own_work->code != nullptr && own_work->code->can_race() &&
      running_calls_of(task) == nullptr)
    tasks::bind_code(task, std::make_shared<WatchedCode>(own_work->code->copy()));
}

bool has_running_call(const config::Choice<tasks::Task>& task) {
  const RunningCalls* const calls = running_calls_of(task);
  return calls != nullptr && calls->count() > 0;
}

std::string note_on_exception(const config::Choice<tasks::Task>& task) {
  const RunningCalls* const calls = running_calls_of(task);
  return calls != nullptr && calls->threw_after_missing ? kMissingShardsNote : "";
}

platform::ChildEnd run_in_watched_child(const config::Choice<tasks::Task>& task,
                                        const std::function<std::string()>& act,
                                        const std::function<bool(const platform::ChildTimes&)>& may_go_on) {
  RunningCalls* const calls = running_calls_of(task);
  if (calls == nullptr) return platform::run_in_child(act, may_go_on);
  const auto watched = [&] {
    calls->enter_child();
    return act();
  };
  platform::ChildEnd end = platform::run_in_child(watched, may_go_on);
  calls->forget_child();
  return end;
}

WorkGuard::WorkGuard(const NetworkStress& network, const StressOptions& options,
                     std::function<void(StressCell)> end_process, std::function<void(const std::string&)> notify) {
  RunningCalls* const calls = running_calls_of(network.config.task);
  if (calls == nullptr) return;
  const double long_s = seconds(options.patience), patience_s = std::max(long_s, network.duration_s.value_or(0) / 10);
  catcher_.emplace();
  ticker_.emplace(duration_from_seconds(kGuardTick_s),
                  [calls, long_s, patience_s, say = std::move(notify), cell = unchecked_cell(network),
                   end = std::move(end_process)]() mutable {
                    cell.elapsed_s += kGuardTick_s;
                    const auto crash = platform::CrashCatcher::first_crash();
                    const std::string fault = crash ? calls->describe(*crash) : calls->tick(patience_s);
                    if (const std::string line = calls->long_call(long_s); !line.empty()) say(line);
                    if (fault.empty()) return;
                    blame_work(cell, Invariant::work_ends, fault);
                    end(cell);
                  });
}

}  // namespace stakemine::stress
