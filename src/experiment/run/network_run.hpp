// SPDX-License-Identifier: Apache-2.0
/// Runs a network once and reports on the run. simulate() and run_variants() share these functions.
#pragma once

#include "stakemine/engine/runtime.hpp"
#include "stakemine/protocol/population.hpp"

#include "experiment/run/variants.hpp"
#include "experiment/run/working_shares.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "protocol/faulty_transport.hpp"
#include "protocol/run_outcome.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// Everything that is built from a config before it runs.
struct Network {
  const ExperimentConfig& config;
  std::unique_ptr<network::NetworkModel> model;
  protocol::Population population;
  std::vector<std::uint64_t> weights;  ///< [miners] for the apportionment; empty if they equal the stakes
  std::unique_ptr<stake::Weighting> stake_weighting;
  std::unique_ptr<stake::Apportionment> apportionment;
  std::unique_ptr<incentive::RewardRule> reward;
  std::shared_ptr<tasks::Task> task;  ///< shared by variants of the config, together with its data

  [[nodiscard]] std::span<const std::uint64_t> allocation_weights() const {
    return weights.empty() ? population.stake.units : weights;
  }
};
[[nodiscard]] Network build_network(const ExperimentConfig& config, std::shared_ptr<tasks::Task> task);
/// Loads the data if the task has none yet. \throws Interrupted
[[nodiscard]] std::unique_ptr<protocol::Workload> build_workload(const Network& network,
                                                                 const SimulateOptions& options);

/// A link that miners share, and the time that its bytes need at its full bandwidth.
struct LinkLoad {
  std::string name{};
  double busy_s = 0;
};

/// The outcome of one run, from which the reports are made.
struct NetworkRun : protocol::RunOutcome {
  Clock clock = Clock::simulated;
  aggregation::WeightSource weighting = aggregation::WeightSource::samples;
  engine::RunReport report;
  std::vector<double> parameters;  ///< the model; empty if the task has none
  protocol::ResultTable results_table;
  std::optional<tasks::OwnWorkReport> own_work;
  std::shared_ptr<tasks::ShardCode> work;
  std::optional<protocol::Leakage> leakage;  ///< if it was measured
  std::vector<protocol::EvaluationMethod>
      rating_methods;  ///< [groups of validators] as configured, or chosen for the task
  HolderTable holders;
  std::optional<DelegationReport> delegation;  ///< absent without delegators
  std::optional<network::HubTraffic> hub;      ///< virtual clock only
  protocol::MessageTally messages;             ///< counts of message faults
  protocol::RequestFaults faults_by_request;   ///< the same for each request
  bool has_work = false;                       ///< whether the task's shards take any computing
  Warnings warnings;           ///< as in the summary
  std::optional<TreeReport> tree;              ///< with the exchange "tree"
  std::string late_in_tree;                    ///< as explain_late_updates() words it
  std::uint64_t waits_for_threads = 0;         ///< of miners, under the wall clock
  double imbalance_of_aggregators = 1;
  std::optional<std::uint64_t> messages_of_aggregators;
  std::optional<LengthReport> lengths;         ///< as in the summary
  std::optional<ServiceReport> response_time;  ///< as in the summary
  std::vector<double> slashed{};               ///< as from Payroll::slashed()
  std::vector<double> absent_s{};              ///< [groups] with prices: the sum of the times for which miners had left
  std::vector<WorkingShare> working_shares{};  ///< [miners] in a service with outages, while its requests arrive
  std::vector<std::uint64_t> bytes_to_nodes, bytes_from_nodes;  ///< as Network::bytes_of_nodes() counts them
  LinkLoad busiest_link, upload_link;                           ///< the busiest with all messages, and with uploads
  std::vector<std::pair<MinerIndex, double>> upload_latencies_s;  ///< of a sample of the miners behind `upload_link`
};
/// [miners + validators] the region or place of each; empty if the network has none.
[[nodiscard]] std::vector<std::uint32_t> places_of_nodes(const Network& network);
/// Builds idle links between the config's hub and all nodes, whatever the exchange is.
[[nodiscard]] std::unique_ptr<network::Network> build_links_to_hub(const Network& network,
                                                                   const network::TcpConnections& tcp);
/// Returns Summary::warnings.
[[nodiscard]] Warnings find_warnings(const Network& network, const NetworkRun& run, const protocol::Workload& workload);
/// Builds the options of the payroll. \param reward must outlive the result.
[[nodiscard]] incentive::PayrollSetup payroll_setup(const ExperimentConfig& config,
                                                    const protocol::Population& population,
                                                    const incentive::RewardRule& reward);
/// How the protocol and the task protect updates; nothing without the section "privacy".
[[nodiscard]] std::optional<protocol::PrivacySetup> privacy_setup(const ExperimentConfig& config);
/// Adds the protection of updates to a request that is otherwise complete. It loads the task, because the noise for a
/// budget depends on the groups of rows and on the starting model. \throws UserError if no budget is left.
void protect_updates(const Network& network, tasks::TaskRequest& request);
/// Reports what the run protected; nullopt without the section "privacy".
[[nodiscard]] std::optional<PrivacyReport> report_privacy(const Network& network, const NetworkRun& run);
/// Calls the miners of rounds that were given up by their names, once the result has those of the data.
void name_missing_miners(const Network& network, RunResult& result);
/// Runs the network without the section "privacy"; nullopt if there is none or the comparison is not wanted.
[[nodiscard]] std::optional<UnprotectedRun> run_unprotected(const Network& network, const RunResult& run,
                                                            const SimulateOptions& options);
/// Builds all parts of a run without running it. \throws UserError as a Simulation would. \throws Interrupted
void check_run(const Network& network);
/// Simulates the network once, and summarises that run. \param name identifies the run's checkpoints.
[[nodiscard]] RunResult result_of_network(const Network& network, const SimulateOptions& options, const std::string& name);
/// As in variants.hpp. \param loaded the config's task if it has already loaded its data with the config's seed, or
/// null.
void run_variants(const ExperimentConfig& config, std::shared_ptr<tasks::Task> loaded,
                  std::span<const Variant> variants, std::span<const std::uint64_t> seeds,
                  const SimulateOptions& options, const VariantObserver& see);

/// Reports what each miner and validator earned. \param run with a payroll.
[[nodiscard]] HolderTable report_holders(const protocol::Population& population, const protocol::RunOutcome& run);
/// Reports what delegators earned; nullopt without delegators.
[[nodiscard]] std::optional<DelegationReport> report_delegation(const ExperimentConfig& config,
                                                                const protocol::Population& population,
                                                                const incentive::Payroll& payroll);

/// Reports rewards, fees and slashing. \param miners as in the result.
[[nodiscard]] MoneyReport report_money(const NetworkRun& run, const MinerTable& miners);

/// Reports ratings and earnings of validators; nullopt without validators.
[[nodiscard]] std::optional<ConsensusReport> report_consensus(const Network& network, const NetworkRun& run);

/// Each of these three functions reports on one part of the protocol; nullopt if the config does not use it.
[[nodiscard]] std::optional<VerificationReport> report_verification(const ExperimentConfig& config,
                                                                    const NetworkRun& run);
[[nodiscard]] std::optional<ReputationReport> report_reputation(const Network& network, const NetworkRun& run);
[[nodiscard]] std::optional<QuorumReport> report_quorum(const Network& network, const NetworkRun& run);

/// Writes the run to the result, except for comparisons with other runs. Moves the columns of miners and holders out of
/// `run`.
void summarise(const Network& network, NetworkRun& run, RunResult& result);

/// Reports the effect of attackers; nullopt if all miners are honest. Runs the baselines if the config enables them.
/// \throws Interrupted
[[nodiscard]] std::optional<AttackReport> report_attack(const Network& network, const RunResult& run,
                                                        const SimulateOptions& options);
/// Measures the cost of faults: runs the network without any and, if there are several kinds, without each kind.
/// Returns nothing if there are no faults or the config does not enable these baselines. \throws Interrupted
[[nodiscard]] std::vector<FaultBaseline> report_fault_costs(const Network& network, const RunResult& run,
                                                            const SimulateOptions& options);
/// Whether the config enables the comparison, and some miners have several identities.
[[nodiscard]] bool compares_splitting(const ExperimentConfig& config);
/// Measures the gain from several identities over `report.split_pairs` pairs of runs. \throws Interrupted
[[nodiscard]] std::vector<SplitGain> report_splits(const Network& network, const RunResult& run,
                                                   const SimulateOptions& options);

}  // namespace stakemine::experiment
