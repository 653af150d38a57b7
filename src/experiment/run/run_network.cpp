// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/input_files.hpp"
#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/input/units.hpp"
#include "stakemine/protocol/network_transport.hpp"

#include "aggregation/pre/pre_aggregators.hpp"
#include "config/interpreter.hpp"
#include "config/unlisted_choices.hpp"
#include "core/interruption.hpp"
#include "engine/workers.hpp"
#include "experiment/config/check_workload.hpp"
#include "experiment/config/conflicts.hpp"
#include "experiment/config/defaults.hpp"
#include "experiment/config/leaders.hpp"
#include "experiment/config/stop_condition.hpp"
#include "experiment/config/weight_source.hpp"
#include "experiment/joining/joining_run.hpp"
#include "experiment/resources/compared_updates.hpp"
#include "experiment/resources/feature_memory.hpp"
#include "experiment/resources/memory_watch.hpp"
#include "experiment/run/faulty_network.hpp"
#include "experiment/run/member_mistakes.hpp"
#include "experiment/run/network_run.hpp"
#include "experiment/run/own_work_run.hpp"
#include "experiment/run/population.hpp"
#include "experiment/run/run_keeper.hpp"
#include "experiment/run/run_stop.hpp"
#include "experiment/run/streaming.hpp"
#include "experiment/run/tree_run.hpp"
#include "experiment/run/wall_run.hpp"
#include "experiment/setup/carried_privacy.hpp"
#include "experiment/setup/common_grid.hpp"
#include "experiment/setup/coordinator_machine.hpp"
#include "experiment/setup/steering.hpp"
#include "experiment/setup/tcp_pauses.hpp"
#include "experiment/summary/long_shards.hpp"
#include "experiment/summary/places.hpp"
#include "experiment/summary/shared_links.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "network/changing_hub.hpp"
#include "network/rings/region_hops.hpp"
#include "protocol/protocol_run.hpp"

#include <algorithm>
#include <limits>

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

// A deadline shorter than the minimum latency could never be met.
void check_deadline(const ExperimentConfig& config, std::string_view field, std::optional<double> deadline_s,
                    const network::Network& links) {
  if (!deadline_s || duration_from_seconds(*deadline_s) >= links.lookahead()) return;
  throw UserError(fmt::format("{}: {}: {} is below the minimum latency of the network; expected at least {}",
                              config.file, field, config::format_quantity(*deadline_s, config::Dimension::duration),
                              config::format_quantity(seconds(links.lookahead()), config::Dimension::duration)));
}

void check_deadlines(const ExperimentConfig& config, const consensus::ConsensusRule* consensus,
                     const network::Network& links) {
  check_deadline(config, "/protocol/deadline", config.protocol.deadline_s, links);
  if (consensus == nullptr) return;
  const bool has_ratings = consensus->ratings().has_value();
  if (has_ratings && consensus->ratings()->deadline)
    check_deadline(config, "/consensus/rating_deadline", seconds(*consensus->ratings()->deadline), links);
  if (consensus->vote_options())
    check_deadline(config, has_ratings ? "/consensus/quorum/timeout" : "/consensus/timeout",
                   consensus->vote_options()->timeout_s, links);
  if (const auto votes = consensus->vote_options(); votes && votes->leader)
    check_deadline(config, has_ratings ? "/consensus/quorum/leader/timeout" : "/consensus/leader/timeout",
                   votes->leader->timeout_s, links);
}

std::unique_ptr<network::Network> build_links_with(const network::HubConfig* hub, const Network& network,
                                                   const network::TcpConnections& tcp) {
  const protocol::Population& population = network.population;
  network::LinkColumns links{.latency_s = population.latency_s,
                             .bandwidth_bps = population.bandwidth_bps,
                             .upload_bps = population.upload_bps,
                             .seed = network.config.seed,
                             .tcp = tcp,
                             .hub = hub};
  if (network.model->places().empty()) return network.model->build(links);
  const NodeColumns nodes{population};
  links.group = nodes.group;
  links.groups = nodes.names;
  links.listed_place = nodes.places;
  return network.model->build(links);
}

std::unique_ptr<network::Network> build_links(const Network& network, const network::TcpConnections& tcp) {
  if (!leaders_use_own_links(network.config)) return build_links_with(nullptr, network, tcp);
  return std::make_unique<network::ChangingHub>(
      static_cast<std::uint32_t>(network.population.latency_s.size()),
      [&network, tcp](const network::HubConfig* hub) { return build_links_with(hub, network, tcp); });
}

std::optional<network::RegionHops> region_hops_of(const Network& network) {
  const auto* const regions = network.config.network.options_as<network::Regions::Options>();
  if (regions == nullptr || !network.config.exchange.is_direct()) return std::nullopt;
  return network::RegionHops{*regions, places_of_nodes(network)};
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

/// The objects that the protocol of one run uses.
struct Parts {
  std::unique_ptr<protocol::Workload> workload;
  std::unique_ptr<protocol::Verification> verification;
  std::unique_ptr<consensus::ConsensusRule> consensus;
  std::unique_ptr<aggregation::Aggregator> aggregator;
  protocol::ValidatorPopulation validators;
  std::optional<protocol::PrivacySetup> privacy;
  std::optional<network::RegionHops> region_hops;
  std::optional<TcpPauses> tcp{};
  std::shared_ptr<network::TreeNetwork> tree{};
};

Parts build_parts(const Network& network, const SimulateOptions& options) {
  const ExperimentConfig& config = network.config;
  Parts parts{.workload = build_workload(network, options),
              .verification = config.protocol.verification ? config.protocol.verification.make() : nullptr,
              .consensus = config.consensus ? config.consensus.make() : nullptr,
              .aggregator = config.aggregation.make(),
              .validators = {},
              .privacy = continued_privacy_setup(network),
              .region_hops = region_hops_of(network)};
  if (options.inputs != nullptr) options.inputs->check_unchanged();
  check_joining(network, *options.ranks);
  check_chunks(network, *parts.workload);
  check_timers(network, options.ranks->count());
  check_compared_updates(network, *parts.workload);
  check_workload(config, *network.reward, parts.verification.get(), *parts.workload);
  parts.validators = choose_evaluations(config, *parts.workload, network.population.validators);
  parts.tcp.emplace(network, *parts.workload);
  parts.tree = build_tree(network, parts.tcp->connections());
  if (parts.tree != nullptr && parts.validators.size() > 0)
    parts.tree->attach(build_links(network, parts.tcp->connections()));
  return parts;
}

// The protocol needs a tree from its beginning. Other links are built after it.
std::shared_ptr<network::Network> links_of(const Network& network, const Parts& parts) {
  if (parts.tree != nullptr) return parts.tree;
  return build_links(network, parts.tcp->connections());
}

std::optional<config::Condition> end_of(const ExperimentConfig& config, const SimulateOptions& options) {
  if (!options.last_round) return stop_condition(config);
  return config::Condition{.figure = "round", .limit = static_cast<double>(*options.last_round)};
}

// A step before "best_rated" may need all updates.
std::optional<std::uint64_t> best_rated_count(const aggregation::AggregationConfig& aggregation) {
  if (aggregation.pre.empty()) return std::nullopt;
  const auto* const options = aggregation.pre.front().options_as<aggregation::BestRated::Options>();
  if (options == nullptr) return std::nullopt;
  return options->count;
}

protocol::ProtocolSetup setup_of(const Network& network, const Parts& parts, const SimulateOptions& options) {
  const ExperimentConfig& config = network.config;
  return {.seed = config.seed,
          .rounds = config.rounds,
          .population = &network.population,
          .validators = &parts.validators,
          .apportionment = network.apportionment.get(),
          .allocation_weights = network.allocation_weights(),
          .stake_weighting = network.stake_weighting.get(),
          .aggregator = parts.aggregator.get(),
          .aggregation_weight_source = weight_source_of(config),
          .hostile = config.aggregation.hostile(),
          .payroll = payroll_setup(config, network.population, *network.reward),
          .protocol = resolved_protocol(config, network.population),
          .exchange = config.exchange,
          .verification = parts.verification.get(),
          .privacy = parts.privacy ? &*parts.privacy : nullptr,
          .consensus = parts.consensus.get(),
          .attack_meter = config.report.attack_baselines ? protocol::AttackMeter::on : protocol::AttackMeter::off,
          .storage = options.storage == protocol::UpdateStorage::stored ? options.storage : update_storage(config),
          .observers = options.observers,
          .work_observers = options.work_observers,
          .wanted_rounds = options.wanted_rounds,
          // A privacy budget can make any round the last one, and a condition may read its evaluation.
          .first_evaluated_round = options.needs_curves || config.privacy || config.stop_when ? 1 : config.rounds,
          .region_hops = parts.region_hops ? &*parts.region_hops : nullptr,
          .stop_when = end_of(config, options),
          .tree = parts.tree.get(),
          .allocation_speed = config.allocation_or_default().speed_source(),
          .tcp = parts.tcp->connections(),
          .merger = parts.workload->merger(),
          .allocation_policy = config.allocation_or_default().has_policy() ? config.allocation->policy
                                                                           : config::Choice<stake::AllocationPolicy>{},
          .best_rated_count = best_rated_count(config.aggregation)};
}

// Some errors can only be found with the data. They name the field, and this function adds the file.
protocol::ProtocolRun build_protocol(const ExperimentConfig& config, const protocol::ProtocolSetup& setup,
                                     protocol::Workload& workload) {
  try {
    return protocol::ProtocolRun{setup, workload};
  } catch (const UserError& error) {
    throw UserError(fmt::format("{}: {}", config.file, error.what()));
  }
}

// The digest covers all events and the model of every round, so it shows if any rank has computed other bits.
void compare_ranks(Ranks& ranks, const engine::RunReport& report) {
  if (report.interrupted()) return ranks.disconnect();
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

void warn_of_cut_times(NetworkRun& run) {
  const Duration longest = duration_from_seconds(std::numeric_limits<double>::infinity());
  if (!run.failure.empty() || run.report.end_time - VirtualTime{} < longest) return;
  add_warning(run.warnings, "time_overflow",
      "the run has reached 292 years, the limit of simulated time, and any longer task or message was cut to that "
      "length; check the lengths of shards, the speeds and their units");
}

// Says why an unfinished run has no further rounds. A run without a single round has no result.
void check_end(NetworkRun& run, Round rounds) {
  if (run.report.interrupted() || run.totals.rounds() == rounds) return run.failure.clear();
  if (run.report.ending == engine::Ending::quiescent) run.failure = explain_standstill(run.report, run.clock);
  if (run.totals.rounds() == 0) throw RunError(fmt::format("no round could be finished: {}", run.failure));
}

}  // namespace

std::unique_ptr<network::Network> build_links_to_hub(const Network& network, const network::TcpConnections& tcp) {
  return build_links_with(nullptr, network, tcp);
}

std::vector<std::uint32_t> places_of_nodes(const Network& network) {
  if (network.model->places().empty()) return {};
  const NodeColumns nodes{network.population};
  return network.model->place_of_nodes({.latency_s = network.population.latency_s,
                                        .bandwidth_bps = network.population.bandwidth_bps,
                                        .group = nodes.group,
                                        .groups = nodes.names,
                                        .listed_place = nodes.places});
}

std::unique_ptr<protocol::Workload> build_workload(const Network& network, const SimulateOptions& options) {
  check_conflicts(ConflictStep::model, network.config);
  const protocol::Population& population = network.population;
  std::vector<double> stakes;
  for (MinerIndex miner = 0; miner < population.size(); ++miner) stakes.push_back(population.stake.tokens(miner));
  const auto* const gossip = network.config.exchange.pattern.options_as<network::GossipOptions>();
  const auto& verification = network.config.protocol.verification;
  tasks::TaskRequest request{
      .file = network.config.file,
      .seed = network.config.seed,
      .miners = population.size(),
      .stakes = stakes,
      .population = &population,
      .runner = engine::block_runner(network.config.runtime.threads),
      .loaded = options.data,
      .compressor = compressor_of_task(network.config),
      .sharing = network.config.exchange.sharing(),
      .measures_leakage = options.measures_leakage || network.config.privacy,
      .memory_limit_bytes = network.config.runtime.memory_limit_bytes,
      .ranks = options.ranks,
      .work_weights = network.allocation_weights(),
      .draws_test_rows = !network.config.validators.empty() || network.reward->measure() != nullptr,
      .needs_auc = config::figure_of_condition(network.config.stop_when.value_or("")) == "test_auc",
      .gossip = gossip != nullptr ? std::optional{*gossip} : std::nullopt,
      .is_audited = verification && verification.make()->recomputes(),
      .download_compressor = network.config.exchange.download_compressor(),
      .runs_in_real_time = network.config.runtime.clock == Clock::wall,
      .held_out_rows_steer = held_out_rows_steer(network)};
  protect_updates(network, request);
  return network.task->build(request);
}

void check_run(const Network& network) {
  const ExperimentConfig& config = network.config;
  const Parts parts = build_parts(network, {});
  const FaultyNetwork faulty{config, *network.model, network.population};
  (void)build_protocol(config, setup_of(network, parts, {}), *parts.workload);
  if (config.runtime.clock == Clock::wall) return;
  const auto links = links_of(network, parts);
  check_deadlines(config, parts.consensus.get(), *links);
}

NetworkRun run_network(const Network& network, const SimulateOptions& options, const std::string& name,
                       protocol::LaneLog* lanes) {
  const ExperimentConfig& config = network.config;
  const protocol::Population& population = network.population;
  const std::shared_ptr<void> scope = begin_run(config);
  // The wall clock cannot be set back, so it has no checkpoints.
  Checkpoints* const checkpoints = config.runtime.clock == Clock::simulated ? options.checkpoints : nullptr;
  RunStop stop{options.stop, checkpoints != nullptr ? kPatience : Duration{0}};
  const Interruptible interruptible{stop.abandoned()};
  const Parts parts = build_parts(network, options);
  prepare_own_work(config, *parts.workload);
  FaultyNetwork faulty{config, *network.model, population, options.strikes};
  protocol::RunInfo info = faulty.run_info();
  info.is_synchronous = !config.protocol.is_asynchronous() && !config.protocol.dispatch;
  for (protocol::WorkObserver* observer : options.work_observers) observer->run_begins(info);
  RunKeeper keeper{checkpoints, name, stop, *options.ranks};

  protocol::ProtocolSetup setup = setup_of(network, parts, options);
  setup.availability = faulty.of_miners();
  setup.known_availability = faulty.known();
  setup.message_faults = &faulty.faults_by_request();
  setup.ring_faults = &faulty.faults_by_request();
  setup.messages = faulty.of_messages();
  setup.history = options.history;
  setup.lanes = lanes;
  setup.check_memory = [&](double bytes) { end_unless_admitted(bytes, options.stop, stop); };
  double repeated_bytes = 0;  // on the wall clock
  setup.take_uncounted_bytes = [&](VirtualTime now) {
    return faulty.take_uncounted_bytes(now) + std::exchange(repeated_bytes, 0);
  };
  std::shared_ptr<network::Network> links;  // The wall clock has none.
  setup.links = [&links] { return links.get(); };
  if (config.runtime.clock == Clock::simulated)
    setup.replace_hub = [&links](const network::HubConfig& hub) { links->replace_hub(hub); };
  auto real_time = real_time_of(config, options, faulty.faults_by_request(), stop.token());
  setup.real_time = real_time ? &*real_time : nullptr;
  setup.recording = options.recording;
  CoordinatorMachine machine{config, faulty, setup};
  if (real_time) real_time->queue_times = machine.queue_times();
  std::uint64_t waits_for_threads = 0;
  if (real_time) real_time->waits_for_threads = &waits_for_threads;
  if (real_time) real_time->repeated_bytes = &repeated_bytes;
  // The spool is first, so that it has the round when a checkpoint is saved.
  if (options.spool != nullptr) setup.observers.insert(setup.observers.begin(), options.spool);
  if (keeper.saves()) setup.checkpoints = &keeper;
  protocol::ProtocolRun protocol = build_protocol(config, setup, *parts.workload);

  engine::RuntimeOptions runtime = runtime_options(config, options);
  runtime.stop = stop.token();
  MemberMistakes mistakes{config, *options.ranks, runtime};
  NetworkRun run;
  run.clock = config.runtime.clock;
  run.weighting = setup.aggregation_weight_source;
  if (config.runtime.clock == Clock::wall) {
    run.report = run_under_wall_clock(protocol, setup, runtime, options);
  } else {
    engine::Program program;
    protocol.add_actors(program);
    links = links_of(network, parts);
    protocol::NetworkTransport transport{*links};
    check_deadlines(config, parts.consensus.get(), *links);
    const auto queued = [&](engine::Transport& inner) -> engine::Transport& { return machine.connect(*links, inner); };
    engine::Transport& whole_transport =
        parts.tree != nullptr ? faulty.within(*parts.tree, transport, queued) : queued(faulty.around(transport));
    runtime.begin = keeper.begin({.workload = parts.workload.get(),
                                  .protocol = &protocol,
                                  .faulty = &faulty,
                                  .links = links.get(),
                                  .transport = &transport,
                                  .observers = options.work_observers,
                                  .spool = options.spool,
                                  .history = options.history,
                                  .machine = &machine});
    run.report = engine::make_virtual_runtime(runtime, whole_transport)->run(program);
    if (run.report.interrupted() && fault_of_work(*parts.workload).empty() && !mistakes.has_happened())
      keeper.restore_latest(run.report);
    run.hub = links->traffic();
    keep_bytes_of_nodes(*links, run);
    keep_busiest_links(network, *links, run);
    links.reset();  // The summary needs the memory.
  }
  const Interruptible to_the_end{nullptr};
  compare_ranks(*options.ranks, run.report);
  static_cast<protocol::RunOutcome&>(run) = mistakes.outcome_of(protocol);
  note_fault_of_work(*parts.workload, run);
  mistakes.note(config, run);
  if (options.throws_member_errors) mistakes.throw_if_any(run);
  check_end(run, config.rounds);
  if (run.failure.empty()) run.failure = mistakes.in_last_payment();
  if (parts.tree != nullptr) {
    run.tree = report_tree(*parts.tree, run.rounds.empty() ? 0 : run.rounds.back()["virtual_time_s"].value_or(0));
    run.late_in_tree = explain_late_updates(config, *parts.tree, run.totals["participants"].sum.value());
    run.imbalance_of_aggregators = imbalance_of_aggregators(*parts.tree, run.results);
    run.messages_of_aggregators = parts.tree->messages_of_aggregators();
  }
  // A run that does not evaluate each round relies on its last configured round, which a failed run has not reached.
  if (!run.failure.empty() && !mistakes.has_happened() && !run.rounds.back()["parameter_norm"])
    evaluate_last_round(*parts.workload, run.rounds.back().metrics);
  if (config.prices)
    run.absent_s = faulty.absent_s(VirtualTime{duration_from_seconds(run.totals["virtual_time_s"].last)});
  faulty.note_absences(VirtualTime{duration_from_seconds(run.totals["virtual_time_s"].last)},
                       parts.tree != nullptr ? parts.tree->shape().aggregators() : 0);
  run.messages = faulty.tally();
  run.faults_by_request = faulty.faults_by_request();
  for (RoundRecord& round : run.rounds) protocol::note(run.faults_by_request, round);
  for (const protocol::ValidatorGroup& group : parts.validators.groups) run.rating_methods.push_back(group.evaluation);
  run.holders = report_holders(population, run);
  run.delegation = report_delegation(config, population, *run.payroll);
  run.slashed.assign(run.payroll->slashed().begin(), run.payroll->slashed().end());
  run.payroll = nullptr;  // it ends with the protocol
  run.parameters.assign(parts.workload->parameters().begin(), parts.workload->parameters().end());
  run.results_table = parts.workload->results();
  run.leakage = parts.workload->leakage();
  run.has_work = run.work_flops > 0 || parts.workload->flops(0, {.first = 0, .count = parts.workload->shards()}) > 0;
  run.lengths = report_lengths(population, parts.workload->lengths());
  run.warnings = find_warnings(network, run, *parts.workload);
  add_warning(run.warnings, "hub_link_left_out", missing_hub_link(config, population, run).value_or(""));
  warn_of_cut_times(run);
  add_wall_warnings(config, waits_for_threads, run);
  finish_own_work(*parts.workload, run);
  return run;
}

}  // namespace stakemine::experiment
