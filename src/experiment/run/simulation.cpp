// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/simulation.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/protocol/network_transport.hpp"

#include "config/interpreter.hpp"
#include "config/unlisted_choices.hpp"
#include "experiment/resources/memory_watch.hpp"
#include "experiment/run/own_work_run.hpp"
#include "experiment/run/tree_run.hpp"
#include "experiment/summary/long_shards.hpp"
#include "experiment/summary/places.hpp"
#include "experiment/summary/service.hpp"
#include "experiment/summary/shared_links.hpp"
#include "protocol/dispatch/push_window.hpp"
#include "tasks/setup_of_task.hpp"

#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Time that the current round may still take after a stop request.
constexpr Duration kPatience = std::chrono::milliseconds{250};

engine::MailboxPolicy policy_of(WhenFull when_full) {
  switch (when_full) {
    case WhenFull::block:
      return engine::MailboxPolicy::block;
    case WhenFull::refuse:
      return engine::MailboxPolicy::refuse;
    case WhenFull::drop_oldest:
      return engine::MailboxPolicy::drop_oldest;
  }
  STAKEMINE_ASSERT(false, "all values of WhenFull are handled");
}

engine::RuntimeOptions runtime_options(const ExperimentConfig& config, const SimulateOptions& options) {
  engine::RuntimeOptions runtime;
  runtime.threads = config.runtime.threads;
  runtime.seed = config.seed;
  runtime.lp_size = options.lp_size;
  runtime.observer = options.events;
  runtime.mailbox = {.capacity = config.runtime.mailbox.capacity,
                     .policy = policy_of(config.runtime.mailbox.when_full)};
  return runtime;
}

// The digest covers all events and the model of every round, so it shows if any rank has computed other bits.
void compare_ranks(Ranks& ranks, const engine::RunReport& report) {
  if (report.interrupted()) {
    ranks.disconnect();
    return;
  }
  const std::string own = report.totals.digest.text();
  ranks.share(
      [&](std::size_t rank, Archive& archive) {
        std::string digest = own;
        archive(digest);
        if (digest != own)
          throw RunError(fmt::format("rank {} has computed other numbers than rank 0; use equal machines", rank));
      },
      ShareWith::first_rank);
}

void evaluate_last_round(const protocol::Workload& workload, protocol::MetricRow& metrics) {
  const protocol::Evaluation evaluation = workload.evaluate({});
  metrics.set(protocol::MetricId{"train_loss"}, evaluation.train_loss);
  metrics.set(protocol::MetricId{"test_accuracy"}, evaluation.test_accuracy);
  metrics.set(protocol::MetricId{"test_rmse"}, evaluation.test_rmse);
  metrics.set(protocol::MetricId{"parameter_norm"}, evaluation.parameter_norm);
}

std::shared_ptr<void> begin_run(const ExperimentConfig& config) {
  if (const auto in_interpreter = config::interpreter().begin_run.load())
    return in_interpreter(config::unlisted_choices(ExperimentConfig::description(), &config));
  return config.begin_run ? config.begin_run() : nullptr;
}

void end_unless_admitted(double bytes, const std::stop_token& of_watch, RunStop& stop) {
  if (MemoryWatch::admits(of_watch, bytes)) return;
  stop.end_now();
  throw Interrupted{};
}

// Says why an unfinished run has no further rounds. A run without a single round has no result.
void check_end(NetworkRun& run, Round rounds) {
  if (run.report.interrupted() || run.totals.rounds() == rounds) {
    run.failure.clear();
    return;
  }
  if (run.report.ending == engine::Ending::quiescent) run.failure = explain_standstill(run.report, run.clock);
  if (run.totals.rounds() == 0) throw RunError(fmt::format("no round could be finished: {}", run.failure));
}

// The wall clock cannot be set back, so it has no checkpoints.
Checkpoints* checkpoints_of(const ExperimentConfig& config, const SimulateOptions& options) {
  return config.runtime.clock == Clock::simulated ? options.checkpoints : nullptr;
}

NetworkParts prepared_parts(const Network& network, const SimulateOptions& options) {
  NetworkParts parts = build_parts(network, options);
  prepare_own_work(network.config, *parts.workload);
  return parts;
}

}  // namespace

Simulation::Simulation(const Network& network, const SimulateOptions& options, const std::string& name,
                       protocol::LaneLog* lanes)
    : network_(network),
      config_(network.config),
      options_(options),
      scope_of_users_code_(begin_run(config_)),
      stop_(options.stop, checkpoints_of(config_, options) != nullptr ? kPatience : Duration{0}),
      interruptible_(stop_.abandoned()),
      parts_(prepared_parts(network, options)),
      faulty_(config_, *network.model, network.population, options.strikes),
      keeper_(checkpoints_of(config_, options), name, stop_, *options.ranks),
      setup_(setup_of(network, parts_, options)),
      protocol_(build_protocol(config_, connected_setup(lanes), *parts_.workload)),
      runtime_(runtime_options(config_, options)),
      mistakes_(config_, *options.ranks, runtime_) {
  runtime_.stop = stop_.token();
}

const protocol::ProtocolSetup& Simulation::connected_setup(protocol::LaneLog* lanes) {
  setup_.history = options_.history;
  setup_.recording = options_.recording;
  setup_.lanes = lanes;
  setup_.check_memory = [this](double bytes) { end_unless_admitted(bytes, options_.stop, stop_); };
  connect_faults();
  connect_clock();
  // The spool is first, so that it has the round when a checkpoint is saved.
  if (options_.spool != nullptr) setup_.observers.insert(setup_.observers.begin(), options_.spool);
  if (keeper_.saves()) setup_.checkpoints = &keeper_;
  return setup_;
}

void Simulation::connect_faults() {
  protocol::RunInfo info = faulty_.run_info();
  info.is_synchronous = !config_.protocol.is_asynchronous() && !config_.protocol.dispatch;
  for (protocol::WorkObserver* observer : options_.work_observers) observer->run_begins(info);
  setup_.availability = faulty_.of_miners();
  setup_.known_availability = faulty_.known();
  setup_.message_faults = &faulty_.faults_by_request();
  setup_.ring_faults = &faulty_.faults_by_request();
  setup_.messages = faulty_.of_messages();
  setup_.take_uncounted_bytes = [this](VirtualTime now) {
    return faulty_.take_uncounted_bytes(now) + std::exchange(repeated_bytes_, 0);
  };
}

void Simulation::connect_clock() {
  setup_.links = [this] { return links_.get(); };
  if (config_.runtime.clock == Clock::simulated)
    setup_.replace_hub = [this](const network::HubConfig& hub) { links_->replace_hub(hub); };
  if (auto real_time = real_time_of(config_, options_, faulty_.faults_by_request(), stop_.token()))
    setup_.real_time = &real_time_.emplace(std::move(*real_time));
  machine_.emplace(config_, faulty_, setup_);
  if (!real_time_) return;
  real_time_->queue_times = machine_->queue_times();
  real_time_->waits_for_threads = &run_.waits_for_threads;
  real_time_->repeated_bytes = &repeated_bytes_;
}

void Simulation::run() {
  run_.clock = config_.runtime.clock;
  run_.weighting = setup_.aggregation_weight_source;
  if (config_.runtime.clock == Clock::wall) {
    run_.report = run_under_wall_clock(protocol_, setup_, runtime_, options_);
  } else {
    run_in_virtual_time();
  }
}

void Simulation::run_in_virtual_time() {
  engine::Program program;
  protocol_.add_actors(program);  // the coordinator, and the miners and validators

  // Messages pass the links, the faults, and the coordinator's queue.
  links_ = links_of(network_, parts_);
  protocol::NetworkTransport over_links{*links_};
  check_deadlines(config_, parts_.consensus.get(), *links_);
  const auto queued = [this](engine::Transport& inner) -> engine::Transport& {
    return machine_->connect(*links_, inner);
  };
  engine::Transport& transport =
      parts_.tree != nullptr ? faulty_.within(*parts_.tree, over_links, queued) : queued(faulty_.around(over_links));

  runtime_.begin = keeper_.begin({.workload = parts_.workload.get(),
                                  .protocol = &protocol_,
                                  .faulty = &faulty_,
                                  .links = links_.get(),
                                  .transport = &over_links,
                                  .observers = options_.work_observers,
                                  .spool = options_.spool,
                                  .history = options_.history,
                                  .machine = &*machine_});
  run_.report = engine::make_virtual_runtime(runtime_, transport)->run(program);
  if (run_.report.interrupted() && fault_of_work(*parts_.workload).empty() && !mistakes_.has_happened())
    keeper_.restore_latest(run_.report);

  run_.hub = links_->traffic();
  keep_bytes_of_nodes(*links_, run_);
  keep_busiest_links(network_, *links_, run_);
  links_.reset();  // The summary needs the memory.
}

NetworkRun Simulation::outcome() {
  const Interruptible to_the_end{nullptr};
  compare_ranks(*options_.ranks, run_.report);
  static_cast<protocol::RunOutcome&>(run_) = mistakes_.outcome_of(protocol_);
  collect_ending();
  collect_tree();
  collect_faults();
  collect_pay();
  collect_work();
  run_.warnings = find_warnings(network_, run_, *parts_.workload);
  report_service(network_, *parts_.workload, run_);
  finish_own_work(*parts_.workload, run_);
  return std::move(run_);
}

void Simulation::collect_ending() {
  note_fault_of_work(*parts_.workload, run_);
  mistakes_.note(config_, run_);
  if (options_.throws_member_errors) mistakes_.throw_if_any(run_);
  check_end(run_, config_.rounds);
  if (run_.failure.empty()) run_.failure = mistakes_.in_last_payment();
  // A run that does not evaluate each round relies on its last configured round, which a failed run has not reached.
  if (!run_.failure.empty() && !mistakes_.has_happened() && !run_.rounds.back()["parameter_norm"])
    evaluate_last_round(*parts_.workload, run_.rounds.back().metrics);
}

void Simulation::collect_tree() {
  if (parts_.tree == nullptr) return;
  const double end_s = run_.rounds.empty() ? 0 : run_.rounds.back()["virtual_time_s"].value_or(0);
  run_.tree = report_tree(*parts_.tree, end_s);
  run_.late_in_tree = explain_late_updates(config_, *parts_.tree, run_.totals["participants"].sum.value());
  run_.imbalance_of_aggregators = imbalance_of_aggregators(*parts_.tree, run_.results);
  run_.messages_of_aggregators = parts_.tree->messages_of_aggregators();
}

void Simulation::collect_faults() {
  const VirtualTime end{duration_from_seconds(run_.totals["virtual_time_s"].last)};
  if (config_.prices) run_.absent_s = faulty_.absent_s(end);
  if (run_.service) {
    const VirtualTime last_arrival{duration_from_seconds(run_.service->totals.arrivals_s)};
    const auto held_work_s = [this](MinerIndex miner) {
      return protocol::held_work_s(config_.protocol, network_.population, *parts_.workload, miner);
    };
    run_.working_shares =
        working_shares(faulty_, network_.population, tasks::setup_of(config_.task), last_arrival, held_work_s);
  }
  faulty_.note_absences(end, parts_.tree != nullptr ? parts_.tree->shape().aggregators() : 0);
  run_.messages = faulty_.tally();
  run_.faults_by_request = faulty_.faults_by_request();
  for (RoundRecord& round : run_.rounds) protocol::note(run_.faults_by_request, round);
}

void Simulation::collect_pay() {
  for (const protocol::ValidatorGroup& group : parts_.validators.groups)
    run_.rating_methods.push_back(group.evaluation);
  run_.holders = report_holders(network_.population, run_);
  run_.delegation = report_delegation(config_, network_.population, *run_.payroll);
  run_.slashed.assign(run_.payroll->slashed().begin(), run_.payroll->slashed().end());
  run_.payroll = nullptr;  // It ends with the protocol.
}

void Simulation::collect_work() {
  const protocol::Workload& workload = *parts_.workload;
  run_.parameters.assign(workload.parameters().begin(), workload.parameters().end());
  run_.results_table = workload.results();
  run_.leakage = workload.leakage();
  run_.has_work = run_.work_flops > 0 || workload.flops(0, {.first = 0, .count = workload.shards()}) > 0;
  run_.lengths = report_lengths(network_.population, workload.lengths());
}

}  // namespace stakemine::experiment
