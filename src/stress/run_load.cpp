// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/engine/runtime.hpp"
#include "stakemine/stress/stress.hpp"

#include "stress/engine_checks.hpp"
#include "stress/load/loads.hpp"
#include "stress/load_state.hpp"
#include "stress/result_checks.hpp"
#include "stress/time_limit.hpp"
#include "stress/usage.hpp"
#include "stress/watchdog.hpp"

#include <algorithm>
#include <memory>
#include <utility>

namespace stakemine::stress {
namespace {

// Enough messages for every actor, and few enough to take less than a second.
constexpr std::uint64_t kComparisonMessages = 20'000;

engine::MailboxPolicy policy_of(experiment::WhenFull when_full) {
  switch (when_full) {
    case experiment::WhenFull::refuse:
      return engine::MailboxPolicy::refuse;
    case experiment::WhenFull::drop_oldest:
      return engine::MailboxPolicy::drop_oldest;
    case experiment::WhenFull::block:
      break;
  }
  return engine::MailboxPolicy::block;
}

LoadRequest request_of(const StressConfig& config) {
  LoadRequest request;
  request.actors = static_cast<std::uint32_t>(config.actors);
  request.seed = config.seed;
  if (config.runtime.mailbox.when_full == experiment::WhenFull::drop_oldest) request.losses = Losses::counted;
  return request;
}

std::uint64_t rounds_for(const Load& load, std::uint64_t messages, std::uint64_t actors) {
  const std::uint64_t each = load.messages_a_round(static_cast<std::uint32_t>(actors));
  return std::max<std::uint64_t>(1, messages / each + (messages % each == 0 ? 0 : 1));
}

engine::RuntimeOptions runtime_of(const StressConfig& config, std::stop_token stop) {
  engine::RuntimeOptions runtime;
  runtime.threads = config.runtime.threads;
  runtime.seed = config.seed;
  runtime.mailbox = {.capacity = config.runtime.mailbox.capacity,
                     .policy = policy_of(config.runtime.mailbox.when_full)};
  runtime.stop = std::move(stop);
  return runtime;
}

std::unique_ptr<engine::Runtime> wall_runtime(const engine::RuntimeOptions& runtime, const StressOptions& options) {
  return options.chaos ? engine::make_chaotic_wall_runtime(runtime, *options.chaos)
                       : engine::make_wall_runtime(runtime);
}

// Sums up the engine's reports of all mailboxes.
QueueFigures figures_of(const engine::RunReport& report) {
  QueueFigures figures;
  std::vector<std::uint64_t> deepest;
  for (const engine::MailboxReport& mailbox : report.mailboxes) {
    deepest.push_back(mailbox.counters.high_water);
    figures.blocked += mailbox.counters.blocked;
    figures.refused += mailbox.counters.refused;
    figures.dropped += mailbox.counters.dropped;
    figures.overflowed += mailbox.counters.overflowed;
  }
  std::ranges::sort(deepest);
  figures.processes = deepest.size();
  figures.deepest = deepest.back();
  figures.median_deepest = deepest[deepest.size() / 2];
  return figures;
}

void report_latencies(const LoadRun& load_run, StressCell& cell) {
  const Histogram seen = load_run.latencies().sum();
  cell.latencies = seen.count();
  const std::uint64_t count = std::max<std::uint64_t>(1, seen.count());
  // The interval between two messages of a sender if all messages were evenly spread over senders and time.
  const double interval_s = cell.elapsed_s * static_cast<double>(load_run.senders()) / static_cast<double>(count);
  const auto* const basic = dynamic_cast<const BasicLoadRun*>(&load_run);
  const LatencyRecorder* const since_due = basic != nullptr ? basic->latencies_since_due() : nullptr;
  const Histogram corrected =
      since_due != nullptr ? since_due->sum()
                           : seen.corrected(std::max<std::int64_t>(1, duration_from_seconds(interval_s).count()));
  for (std::size_t i = 0; i < kQuantiles.size(); ++i) {
    cell.latency_s[i] = 1e-9 * static_cast<double>(seen.quantile_ns(kQuantiles[i]));
    cell.corrected_s[i] = std::max(cell.latency_s[i], 1e-9 * static_cast<double>(corrected.quantile_ns(kQuantiles[i])));
  }
  cell.longest_wait_s = 1e-9 * static_cast<double>(load_run.latencies().longest_ns());
}

template <class Options>
void limit_option(config::Choice<Load>& load, auto Options::*option, auto most) {
  const Options* const given = load.options_as<Options>();
  if (given == nullptr || given->*option <= most) return;
  Options limited = *given;
  limited.*option = most;
  load = load.with_options(std::make_shared<const Options>(limited));
}

// The same pattern with few messages and short waits, since one round of a load may take hours.
StressConfig short_version_of(StressConfig config) {
  constexpr std::uint64_t kMostEach = 512, kMostInRound = 100'000;
  constexpr double kLongestWork_s = 2e-6, kLongestWait_s = 1e-3;
  limit_option(config.load, &Burst::Options::size, kMostEach);
  limit_option(config.load, &SlowConsumer::Options::size, kMostEach);
  limit_option(config.load, &SlowConsumer::Options::work_s, kLongestWork_s);
  limit_option(config.load, &FullMailbox::Options::size, kMostEach);
  limit_option(config.load, &FullMailbox::Options::gap_s, kLongestWait_s);
  limit_option(config.load, &FullMailbox::Options::work_s, kLongestWork_s);
  limit_option(config.load, &Churn::Options::size, kMostEach);
  limit_option(config.load, &Churn::Options::stay_s, kLongestWait_s);
  limit_option(config.load, &Timers::Options::each, kMostEach);
  limit_option(config.load, &Timers::Options::spread_s, kLongestWait_s);
  const auto load = config.load.make();
  while (config.actors >= 4 && load->messages_a_round(static_cast<std::uint32_t>(config.actors)) > kMostInRound)
    config.actors /= 2;
  return config;
}

// Runs the same few rounds under both clocks and compares the results.
void compare_clocks(const StressConfig& config, const StressOptions& options, Verdicts& verdicts) {
  constexpr std::uint64_t kMostRounds = 100;
  const auto load = config.load.make();
  LoadRequest request = request_of(config);
  if (request.losses != Losses::none || config.runtime.mailbox.when_full != experiment::WhenFull::block) return;
  request.rounds =
      rounds_for(*load, std::min(config.messages.value_or(kComparisonMessages), kComparisonMessages), config.actors);
  request.rounds = std::min(request.rounds, kMostRounds);
  const auto simulated = load->build(request), real = load->build(request);
  const engine::ConstantDelay delay{std::chrono::microseconds{10}};
  (void)engine::make_virtual_runtime(runtime_of(config, options.stop), delay)->run(simulated->program());
  const Watchdog watchdog{options, verdicts, [&] { return real->latencies().count(); }};
  (void)wall_runtime(runtime_of(config, watchdog.stop()), options)->run(real->program());
  if (watchdog.stop().stop_requested()) return;
  compare_loads(*real, *simulated, request.rounds, verdicts);
}

// Each message was checked when it arrived. Everything else shows only when all have.
void close_interrupted(LoadRun& load_run, StressCell& cell) {
  for (const Invariant invariant : {Invariant::not_duplicated, Invariant::not_invented, Invariant::not_torn,
                                    Invariant::in_order, Invariant::one_at_a_time})
    load_run.verdicts().checked(invariant, load_run.received());
  cell.unchecked = {"lost messages", "the sum of the stakes", "the bounds of mailboxes", "the end of the run"};
}

// Stops a run that outlasts its time. It does so only while messages arrive, since it would else hide a stuck engine.
std::function<void(std::uint64_t, double)> tick_until_limit(const StressOptions& options, const LoadRun& load_run,
                                                            double duration_s, std::stop_source stop) {
  return [&options, &load_run, duration_s, stop = std::move(stop), began_ns = now_ns(), seen = std::uint64_t{0}](
             std::uint64_t messages, double ticked_s) mutable {
    const double elapsed_s = seconds(Duration{now_ns() - began_ns}), longest_s = TimeLimit::longest_s(duration_s);
    // The speed of a round that was cut is not that of the load.
    if (elapsed_s < (duration_s + longest_s) / 2) {
      if (options.tick) options.tick(messages, ticked_s);
      const std::uint64_t counted = load_run.progress();
      if (options.progress) options.progress({counted, elapsed_s, counted, elapsed_s, load_run.counts_timers()});
    }
    if (std::exchange(seen, messages) != messages && elapsed_s > longest_s) stop.request_stop();
  };
}

void report_cut(const StressConfig& config, const LoadRun& load_run, StressCell& cell) {
  const auto* const basic = dynamic_cast<const BasicLoadRun*>(&load_run);
  if (const std::optional<double> rate = basic != nullptr ? basic->rate_before_cut() : std::nullopt) {
    // After the cut, a slow consumer no longer works on its messages.
    const auto* const steady = config.load.options_as<FullMailbox::Options>();
    if (config.load.options_as<SlowConsumer::Options>() != nullptr || (steady != nullptr && steady->work_s > 0))
      cell.messages_a_second = *rate;
    cell.is_out_of_time = !cell.interrupted;
  }
  if (cell.is_out_of_time)
    cell.unchecked.emplace_back(
        "the rest of the last round, so the true latencies may be longer (`--messages` runs whole rounds)");
}

}  // namespace

bool StressCell::clean() const {
  return std::ranges::all_of(outcomes, [](const Outcome& outcome) { return outcome.broken == 0; });
}

// Threads that mostly sleep wait about as long as they run, even on an idle machine. So the loss must also be large.
std::optional<double> StressCell::low_cpu_share() const {
  constexpr double kLeastMissingCores = 0.25;
  if (messages_a_second < 1 || missing_cpu_s <= std::max(cpu_s / 2, kLeastMissingCores * elapsed_s)) return {};
  return cpu_s / (cpu_s + missing_cpu_s);
}

StressCell run_load(const StressConfig& config, const StressOptions& options) {
  const std::int64_t began_ns = now_ns();
  const auto load = config.load.make();
  LoadRequest request = request_of(config);
  if (config.messages) request.rounds = rounds_for(*load, *config.messages, config.actors);
  if (config.duration_s || !config.messages)
    request.duration = duration_from_seconds(config.duration_s.value_or(kUsualDurationS));
  const auto load_run = load->build(request);
  compare_clocks(short_version_of(config), options, load_run->verdicts());

  StressCell cell;
  cell.nodes = config.actors;
  cell.asked_messages = config.messages;
  cell.asked_s = config.duration_s;
  UsageMeter meter;
  std::stop_source stop;
  const std::stop_callback forward{options.stop, [&stop] { stop.request_stop(); }};
  StressOptions limited = options;
  limited.stop = stop.get_token();
  limited.tick = tick_until_limit(options, *load_run, seconds(request.duration), stop);
  const Watchdog watchdog{limited, load_run->verdicts(), [&] { return load_run->latencies().count(); }};
  const engine::RuntimeOptions runtime = runtime_of(config, watchdog.stop());
  const engine::RunReport report = wall_runtime(runtime, options)->run(load_run->program());
  cell.threads = report.threads;
  meter.report(cell);
  cell.elapsed_s = seconds(report.end_time);
  cell.messages = load_run->progress();
  cell.counts_timers = load_run->counts_timers();
  cell.offered_a_second = load_run->offered_rate();
  cell.queues = figures_of(report);
  if (const auto* const basic = dynamic_cast<const BasicLoadRun*>(load_run.get()))
    cell.queues->dropped -= std::min(cell.queues->dropped, basic->lost_wakes());
  // The last burst of a steady load stands for a whole gap, even if the test ends earlier.
  const double scheduled_s =
      cell.offered_a_second ? static_cast<double>(cell.messages + cell.queues->dropped) / *cell.offered_a_second : 0;
  cell.messages_a_second = static_cast<double>(cell.messages) / std::max(cell.elapsed_s, scheduled_s);
  const bool is_stopped = report.interrupted() && !watchdog.stuck();
  cell.interrupted = is_stopped && options.stop.stop_requested();
  cell.is_out_of_time = is_stopped && !cell.interrupted;
  if (cell.interrupted) cell.elapsed_s = seconds(Duration{now_ns() - began_ns});
  if (is_stopped) {
    close_interrupted(*load_run, cell);
  } else {
    compare_books(report, *load_run);
    cell.queues->bounds = check_mailboxes(report, runtime.mailbox, *load_run);
  }
  cell.moves = load_run->moves();
  report_latencies(*load_run, cell);
  report_cut(config, *load_run, cell);
  cell.outcomes = load_run->verdicts().outcomes();
  return cell;
}

}  // namespace stakemine::stress
