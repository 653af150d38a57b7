// SPDX-License-Identifier: Apache-2.0
/// The features that have conflicts: each with its name, its place in the config, and its one definition. A definition
/// asks members for their properties, and never for their names.
#pragma once

#include "adversary/behavior/behaviors.hpp"
#include "aggregation/pre/pre_aggregators.hpp"
#include "consensus/rater/recorded_rater.hpp"
#include "experiment/config/conflicts.hpp"
#include "experiment/config/leaders.hpp"
#include "experiment/config/stop_condition.hpp"
#include "input/opening_old_study.hpp"
#include "learning/training/compressions.hpp"
#include "learning/training/distributed_gradient.hpp"
#include "learning/training/federated_averaging.hpp"

#include <algorithm>

namespace stakemine::experiment::features {

using Of = const FeatureFacts&;
using Averaging = learning::FederatedAveraging::Options;
using Gradient = learning::DistributedGradient::Options;

inline const learning::LearningTaskConfig* learning_of(Of f) {
  return f.config.task.options_as<learning::LearningTaskConfig>();
}
/// Whether the task learns, and its options pass the test.
inline bool task_has(Of f, const auto& test) {
  return learning_of(f) != nullptr && test(*learning_of(f));
}
/// Whether the training has options of this type, and they pass the test.
template <class Options>
bool training_has(Of f, const auto& test) {
  const Options* const options = f.task.training() != nullptr ? f.task.training()->options_as<Options>() : nullptr;
  return options != nullptr && test(*options);
}
inline bool averages(Of f) {
  return training_has<Averaging>(f, [](const auto&) { return true; });
}
inline bool rates(Of f) {
  return f.config.consensus && f.config.consensus.make()->ratings();
}
inline bool protects_records(Of f) {
  return f.config.privacy && f.task.protects_updates() && f.config.privacy->unit == privacy::Unit::record;
}
inline bool withdraws(Of f, const auto& groups) {
  const std::string& name = f.config.incentives.withdrawals[f.item].group;
  return std::ranges::any_of(groups, [&](const auto& group) { return group.name == name; });
}
inline std::size_t withdrawals(const ExperimentConfig& config) {
  return config.incentives.withdrawals.size();
}
inline std::size_t validator_groups(const ExperimentConfig& config) {
  return config.validators.size();
}

// The protocol
constexpr Feature kAsynchronous{R"(the mode "asynchronous")", "/protocol/mode",
                                [](Of f) { return f.config.protocol.is_asynchronous(); }, R"(expected "synchronous")"};
constexpr Feature kQuorum{"quorum", "/protocol/quorum", [](Of f) { return f.config.protocol.quorum.has_value(); }};
constexpr Feature kQuorumOfStake{"a quorum of stake", "/protocol/quorum_of",
                                 [](Of f) { return f.config.protocol.required_stake().has_value(); }};
constexpr Feature kOverProvisioning{"over_provisioning", "/protocol/over_provisioning",
                                    [](Of f) { return f.config.protocol.over_provisioning > 0; }};
constexpr Feature kReassign{"reassign", "/protocol/reassign", [](Of f) { return f.config.protocol.reassign > 0; }};
constexpr Feature kDispatch{"dispatch", "/protocol/dispatch",
                            [](Of f) { return f.config.protocol.dispatch.has_value(); }};
constexpr Feature kPerCore{"per_core", "/protocol/dispatch/per_core",
                           [](Of f) { return kDispatch.is_on(f) && f.config.protocol.dispatch->per_core == true; }};
constexpr Feature kPrefetch{"prefetch", "/protocol/dispatch/prefetch",
                            [](Of f) { return kDispatch.is_on(f) && f.config.protocol.dispatch->prefetch > 0; }};
constexpr Feature kPieces{"pieces", "/protocol/pieces", [](Of f) { return f.config.protocol.pieces; }};
constexpr Feature kNoticeLeave{"notice_leave", "/protocol/notice_leave",
                               [](Of f) { return f.config.protocol.notice_leave.value_or(false); }};
constexpr Feature kReplication{"replication", "/protocol/replication",
                               [](Of f) { return f.config.protocol.replication.copies > 1; }};
constexpr Feature kVerification{"verification", "/protocol/verification",
                                [](Of f) { return static_cast<bool>(f.config.protocol.verification); }};
constexpr Feature kRecomputation{"verification that recomputes", "/protocol/verification", [](Of f) {
                                   return kVerification.is_on(f) && f.config.protocol.verification.make()->recomputes();
                                 }};
constexpr Feature kCopies{
    "verification by copies", "/protocol/verification",
    [](Of f) { return kVerification.is_on(f) && f.config.protocol.verification.make()->maximum_copies() > 1; },
    R"(expected "audit")"};
constexpr Feature kAuditRetries{"a retry after an audit", "/protocol/verification/retries", [](Of f) {
                                  return kVerification.is_on(f) && f.config.protocol.verification.make()->retries() > 0;
                                }};
constexpr Feature kWeightedCopies{
    "a choice of copies by stake or reputation", "/protocol/verification",
    [](Of f) {
      const auto& reputation = f.config.protocol.reputation;
      return kCopies.is_on(f) &&
             (f.config.protocol.verification.make()->checkers() == protocol::Checkers::stake ||
              (reputation && std::ranges::count(reputation->applies_to, protocol::AppliesTo::audit_rate) > 0));
    },
    R"(expected "audit")"};
constexpr Feature kStopOnFaults{"a condition on faults of messages", "/stop_when",
                                [](Of f) { return stops_on_faults(f.config); }, "choose another column"};
constexpr Feature kWallClock{R"(the clock "wall")", "/runtime/clock",
                             [](Of f) { return f.config.runtime.clock == Clock::wall; }, R"(expected "virtual")"};

// The exchange
constexpr Feature kTree{R"(the exchange "tree")", "/exchange/type", [](Of f) { return f.config.exchange.is_tree(); }};
constexpr Feature kPeers{"an exchange among miners", "/exchange/type",
                         [](Of f) { return !f.config.exchange.is_hub() && !f.config.exchange.is_tree(); },
                         R"(expected "hub")"};
constexpr Feature kRings{"an exchange in rings", "/exchange/type", [](Of f) { return f.config.exchange.is_direct(); }};
constexpr Feature kAllReduce{R"(the exchange "all_reduce")", "/exchange/type",
                             [](Of f) { return f.config.exchange.is_all_reduce(); }, R"(expected "hub")"};
constexpr Feature kGossip{R"(the exchange "gossip")", "/exchange/type",
                          [](Of f) { return f.config.exchange.is_gossip(); }, R"(expected "hub")"};
constexpr Feature kGossipOfModels{R"("gossip" in a task that learns)", "/exchange/type",
                                  [](Of f) { return f.config.exchange.is_gossip() && f.task.training() != nullptr; }};
constexpr Feature kCompression{"compression", "/exchange/compression",
                               [](Of f) { return !f.config.exchange.compression.empty(); }};
constexpr Feature kDownloadCompression{"download_compression", "/exchange/download_compression",
                                       [](Of f) { return f.config.exchange.compresses_downloads(); }};
constexpr Feature kTopK{R"(the compression "top_k")", "/exchange/compression",
                        [](Of f) { return f.config.exchange.selects_numbers(); }};
constexpr Feature kFragments{"fragments", "/exchange/fragments", [](Of f) { return f.config.exchange.fragments > 1; }};
constexpr Feature kOverlapSteps{"overlap.steps", "/exchange/overlap",
                                [](Of f) { return f.config.exchange.overlap.steps > 0; }};
constexpr Feature kOverlapKeep{"overlap.keep", "/exchange/overlap",
                               [](Of f) { return f.config.exchange.overlap.keep > 0; }};
constexpr Feature kOverlapBackward{"overlap.backward", "/exchange/overlap",
                                   [](Of f) { return f.config.exchange.overlap.backward > 0; }};

// The network and its faults
constexpr Feature kGraph{R"(the network "graph")", "/network/type",
                         [](Of f) { return !f.config.network.make()->supports_rings(); },
                         R"(expected "star" or "full_mesh")"};
constexpr Feature kMesh{R"(the network "graph" or "full_mesh")", "/network/type",
                        [](Of f) { return !f.config.network.make()->supports_trees(); },
                        R"(expected "star" or "regions")"};

// Aggregation
constexpr Feature kRobustRule{R"(a rule other than "mean")", "/aggregation/type",
                              [](Of f) { return !f.config.aggregation.rule.make()->is_weighted_mean(); },
                              R"(expected "mean")"};
constexpr Feature kSteps{"a step before the rule", "/aggregation/pre",
                         [](Of f) { return !f.config.aggregation.pre.empty(); }};
constexpr Feature kUnequalWeights{"weighting by samples or stake", "/aggregation/weighting", [](Of f) {
                                    return f.config.aggregation.weighting &&
                                           f.config.aggregation.weighting != aggregation::WeightSource::equal;
                                  }};

// The task
constexpr Feature kHeldData{"data that miners hold", "/task/placement",
                            [](Of f) { return f.task.miners_hold_data() && !f.task.supports_audits(); }};
constexpr Feature kTaskObject{"a task object", "/task", [](Of f) { return f.task.hides_rows(); }};
constexpr Feature kObjectWithMemory{"a task object whose miners have memory or models of their own", "/task", [](Of f) {
                                      return f.task.hides_rows() && (f.config.exchange.compressor().has_residual() ||
                                                                     f.config.exchange.sharing().has_own_models());
                                    }};
constexpr Feature kCentralData{"data that the coordinator holds", "/task/placement",
                               [](Of f) { return !f.task.miners_hold_data(); }};
constexpr Feature kCentralRecords{R"(the placement "coordinator")", "/task/placement",
                                  [](Of f) { return f.task.protects_updates() && !f.task.miners_hold_data(); },
                                  R"(expected a placement in which miners hold the data, such as "iid")"};
constexpr Feature kOneModel{"a task in which miners have no models of their own", "/task",
                            [](Of f) { return !f.task.supports_own_models(); }};
constexpr Feature kMemory{"miners with memory on the coordinator's data", "/task", [](Of f) {
                            return kCentralData.is_on(f) &&
                                   (f.task.miners_remember() || f.config.exchange.compressor().has_residual());
                          }};
constexpr Feature kTrainingMemory{"a training with memory on the coordinator's data", "/task",
                                  [](Of f) { return kCentralData.is_on(f) && f.task.miners_remember(); }};
constexpr Feature kAuditedFeedback{"error_feedback with audits", "/exchange/error_feedback", [](Of f) {
                                     return kRecomputation.is_on(f) && f.config.exchange.compressor().has_residual();
                                   }};
constexpr Feature kClients{"clients_per_round", "/task/training/clients_per_round",
                           [](Of f) { return f.task.clients().has_value(); }};
constexpr Feature kOwnRows{R"(the training "scaffold")", "/task/training", [](Of f) {
                             return task_has(f, [](auto& task) { return task.training.make()->needs_own_rows(); });
                           }};
constexpr Feature kNoAveraging{R"(a training other than "federated_averaging")", "/task/training",
                               [](Of f) { return f.task.training() != nullptr && !averages(f); },
                               R"(choose "federated_averaging")"};
constexpr Feature kUnboundedRecords{
    "a training without private steps", "/privacy/unit",
    [](Of f) {
      return !averages(f) && !training_has<Gradient>(f, [](auto&) { return true; }) &&
             task_has(f, [](auto& task) { return !task.training.make()->record_rate(); });
    },
    R"(expected the unit "miner", or the training "federated_averaging" or "distributed_gradient")"};
constexpr Feature kBatchSize{"batch_size", "/task/training/batch_size",
                             [](Of f) {
                               const auto is_given = [](auto& options) { return options.batch_size.has_value(); };
                               return training_has<Averaging>(f, is_given) || training_has<Gradient>(f, is_given);
                             },
                             "use batch_share"};
constexpr Feature kStepsOfBatches{"local_steps with a batch_size", "/task/training/local_steps",
                                  [](Of f) {
                                    if (config::OpeningOldStudy::is_active()) return false;
                                    return training_has<Averaging>(
                                        f, [](auto& options) { return options.local_steps && options.batch_size; });
                                  },
                                  R"(write "local_epochs": 1 instead, which grows with a chunk's rows)"};
constexpr Feature kGradientOfBatch{"the batch_size of a gradient", "/task/training/batch_size",
                                   [](Of f) {
                                     if (config::OpeningOldStudy::is_active()) return false;
                                     return training_has<Gradient>(
                                         f, [](auto& options) { return options.batch_size.has_value(); });
                                   },
                                   R"(write a share of a chunk's rows instead, such as "batch_share": 0.1)"};
constexpr Feature kWorkerMomentum{
    "worker_momentum", "/task/training/worker_momentum",
    [](Of f) { return training_has<Gradient>(f, [](auto& options) { return options.worker_momentum > 0; }); },
    R"(expected 0, or the privacy unit "miner")"};
constexpr Feature kServerOptimizer{"server_optimizer", "/task/training/server_optimizer", [](Of f) {
                                     return training_has<Averaging>(f, [](auto& options) {
                                       return options.server_optimizer != learning::ServerOptimizer::average;
                                     });
                                   }};
constexpr Feature kServerRate{
    "server_learning_rate", "/task/training/server_learning_rate",
    [](Of f) { return training_has<Averaging>(f, [](auto& options) { return options.server_learning_rate != 1; }); }};
constexpr Feature kProximal{"proximal", "/task/training/proximal", [](Of f) {
                              return training_has<Averaging>(f, [](auto& options) { return options.proximal > 0; });
                            }};
constexpr Feature kMatchSpeed{"match_speed", "/task/training/match_speed", [](Of f) {
                                return training_has<Averaging>(f, [](auto& options) { return options.match_speed; });
                              }};
constexpr Feature kBalanced{
    R"("balanced")", "/task/class_weights",
    [](Of f) { return task_has(f, [](auto& task) { return task.class_weights && task.class_weights->is_balanced; }); },
    R"(expected weights from public figures, such as {"died": 10})"};
constexpr Feature kClassWeights{"class_weights", "/task/class_weights", [](Of f) {
                                  return task_has(f, [](auto& task) { return task.class_weights.has_value(); });
                                }};
constexpr Feature kOwnLoss{"a C++ model that does not weigh classes", "/task/model", [](Of f) {
                             return task_has(f, [](auto& task) { return !task.model.make()->weighs_classes(); });
                           }};

// Privacy
constexpr Feature kPrivacy{"privacy", "/privacy", [](Of f) { return f.config.privacy.has_value(); }};
constexpr Feature kPrivateObject{"a task object with privacy", "/privacy",
                                 [](Of f) { return f.task.hides_rows() && kPrivacy.is_on(f); }};
constexpr Feature kSecureAggregation{"secure_aggregation", "/privacy/secure_aggregation",
                                     [](Of f) { return f.config.privacy && f.config.privacy->secure_aggregation; }};
constexpr Feature kCentralNoise{
    "noise by the coordinator", "/privacy/noise_by",
    [](Of f) { return f.config.privacy && f.config.privacy->noise_by == privacy::NoiseBy::coordinator; }};
constexpr Feature kOwnGrid{"a compression without a common grid", "/exchange/compression",
                           [](Of f) {
                             return std::ranges::any_of(
                                 f.config.exchange.compression, [](const config::Choice<learning::Compression>& step) {
                                   const auto* const grid = step.options_as<learning::Quantize::Options>();
                                   return grid == nullptr || grid->block || grid->levels != learning::Levels::even;
                                 });
                           },
                           R"(remove it, or keep only "quantize" with even levels and no block)"};
constexpr Feature kErrorFeedback{"error_feedback", "/exchange/error_feedback",
                                 [](Of f) { return f.config.exchange.compressor().has_residual(); }};
constexpr Feature kUnboundedStep{
    R"(a step other than "norm_clipping")", "/aggregation/pre", [](Of f) {
      return std::ranges::any_of(f.config.aggregation.pre, [](const config::Choice<aggregation::PreAggregator>& step) {
        return step.options_as<aggregation::NormClipping::Options>() == nullptr;
      });
    }};
constexpr Feature kPrivateRecords{"the privacy of records", "/privacy/unit", protects_records};
constexpr Feature kPrivateSteps{"the privacy of records in local steps", "/privacy/unit",
                                [](Of f) { return protects_records(f) && averages(f) && !f.task.hides_rows(); }};

// Validators, attackers and pay
constexpr Feature kYuma{"Yuma", "/consensus", rates};
constexpr Feature kVotes{"a vote of validators", "/consensus",
                         [](Of f) { return f.config.consensus && f.config.consensus.make()->vote_options(); }};
constexpr Feature kLeader{"leader", "/consensus/leader", [](Of f) { return leader_options(f.config).has_value(); }};
constexpr Feature kLeaderCheck{"a check of the leader", "/consensus/leader/check",
                               [](Of f) { return kLeader.is_on(f) && leader_options(f.config)->check > 0; },
                               "expected 0"};
constexpr Feature kCensors{"censors", "/validators/{}/as_leader/censors",
                           [](Of f) {
                             const auto& conduct = f.config.validators[f.item].as_leader;
                             return conduct && !conduct->censors.empty();
                           },
                           "remove it", validator_groups};
constexpr Feature kForges{"forges", "/validators/{}/as_leader/forges",
                          [](Of f) {
                            const auto& conduct = f.config.validators[f.item].as_leader;
                            return conduct && conduct->forges;
                          },
                          "remove it", validator_groups};
constexpr Feature kOwnData{
    R"(a validator with "own_data")", "/validators/{}/behavior",
    [](Of f) { return rates(f) && f.config.validators[f.item].behavior.make()->tests_own_data(); }, "remove it",
    validator_groups};
constexpr Feature kRecorded{
    R"(a "recorded" validator)", "/validators/{}/behavior",
    [](Of f) {
      return rates(f) &&
             f.config.validators[f.item].behavior.options_as<consensus::RecordedRater::Options>() != nullptr;
    },
    R"(expected "identities": 1 in /miners)", validator_groups};
constexpr Feature kIdentities{
    "several identities of a miner", "/miners",
    [](Of f) { return std::ranges::any_of(f.config.miners, [](auto& group) { return group.identities > 1; }); }};
constexpr Feature kIntermittent{"an intermittent attack on the training", "/miners/{}/behavior/behavior",
                                [](Of f) {
                                  const auto& behavior = f.config.miners[f.item].behavior;
                                  return behavior.options_as<adversary::Intermittent::Options>() != nullptr &&
                                         !behavior.make()->computes_honestly();
                                },
                                R"(expected one that only changes what is sent, such as "sign_flip")",
                                [](const ExperimentConfig& config) { return config.miners.size(); }};
constexpr Feature kAttackOnRows{"an attack on the rows", "/miners/{}/behavior",
                                [](Of f) {
                                  const MinerGroup& group = f.config.miners[f.item];
                                  const auto behavior = group.behavior.make();
                                  return group.nodes() > 0 && behavior->work_share() > 0 &&
                                         !behavior->computes_honestly();
                                },
                                R"(choose an attack on updates, or give the task "learning" a stakemine.TorchModel)",
                                [](const ExperimentConfig& config) { return config.miners.size(); }};
constexpr Feature kPayForUpdates{"pay by quality or contribution", "/incentives/reward",
                                 [](Of f) { return f.config.incentives.reward.make()->needs_single_updates(); },
                                 R"(expected "work" or "stake")"};
constexpr Feature kOtherPay{
    R"(a reward other than "consensus")", "/incentives/reward",
    [](Of f) { return f.config.incentives.reward.make()->reads() != incentive::Evidence::consensus; },
    R"(expected "consensus" (not the default))"};
constexpr Feature kCompound{"compound", "/incentives/compound", [](Of f) { return f.config.incentives.compound; }};
constexpr Feature kLockedCompound{"compound and vesting_epochs", "/incentives/compound", [](Of f) {
                                    return f.config.incentives.compound && f.config.incentives.vesting_epochs > 0;
                                  }};
constexpr Feature kHoldersWithdraw{
    "a withdrawal of miners or validators", "/incentives/withdrawals/{}/group",
    [](Of f) { return withdraws(f, f.config.miners) || withdraws(f, f.config.validators); },
    R"(remove "compound", or name a group of delegators)", withdrawals};
constexpr Feature kDelegatorsWithdraw{"a withdrawal of delegators", "/incentives/withdrawals/{}/group",
                                      [](Of f) {
                                        return std::ranges::any_of(f.config.incentives.delegation, [&](auto& pool) {
                                          return withdraws(f, pool.delegators);
                                        });
                                      },
                                      R"(remove "compound" or "vesting_epochs")", withdrawals};

}  // namespace stakemine::experiment::features
