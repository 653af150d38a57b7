// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/conflicts.hpp"

#include "experiment/config/features.hpp"
#include "experiment/config/refusals.hpp"

#include <set>
#include <string>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace features {
namespace {

std::vector<Conflict> conflict_rows() {
  using enum ConflictKind;
  using Step = ConflictStep;
  constexpr std::string_view
      kHidden = "it needs single updates, which are hidden",
      kHeld = "nobody else can compute their updates",
      kCentral = R"(remove it, or choose the placement "coordinator" of the task "learning")",
      kPlacement = R"(choose a "placement" in "task" in which miners hold the data, or remove it)",
      kOwnModel =
          R"(choose a placement in which miners hold the data and the training "federated_averaging", or remove it)",
      kOwnRowsOnly = "the object keeps its rows to itself",
      kForget = "remove it, or worker_momentum, the kept state of the local_optimizer and error_feedback";
  // clang-format off
  return {
    {Step::reading, {&kQuorum, &kOverProvisioning}, &kAsynchronous, contradicts,
     R"(a round ends when the "buffer" is full)"},
    {Step::reading, {&kReassign, &kCopies, &kCoordinatorSpeed}, &kAsynchronous},
    {Step::reading, {&kReplication}, &kAsynchronous},
    {Step::otherwise, {&kVerification}, &kReplication, not_simulated, "", "choose one of the two"},
    {Step::reading, {&kOverProvisioning}, &kQuorum, contradicts, "both say when a round ends", "choose one of the two"},
    {Step::reading, {&kReassign}, &kTakeMajority},
    {Step::reading, {&kTopK}, &kAllReduce, contradicts, "partial sums of selected numbers have no fixed size"},
    {Step::reading, {&kOwnRows}, &kCentralData, not_simulated, "", kCentralRecords.remedy},

    {Step::privacy, {&kCentralRecords}, &kPrivacy, contradicts, "the coordinator holds the records already"},
    {Step::privacy, {&kBalanced}, &kPrivacy, contradicts,
     "it counts the rows of each class, which epsilon does not cover"},
    {Step::privacy, {&kAsynchronous}, &kPrivacy},
    {Step::privacy, {&kBatchSize}, &kPrivateRecords, not_simulated, "the accounting needs random batch sizes"},
    {Step::privacy, {&kWorkerMomentum}, &kPrivateRecords, not_simulated, "it carries a record into later rounds"},
    {Step::privacy, {&kUnboundedRecords}, &kPrivateRecords, not_simulated, "a record changes every local step"},
    {Step::privacy, {&kPrivateRecords}, &kTaskObject, not_simulated, kOwnRowsOnly,
     R"(expected the unit "miner", or give the task "learning" a stakemine.TorchModel)"},
    {Step::privacy, {&kSecureAggregation, &kCentralNoise}, &kPrivateSteps, not_simulated,
     "each step needs its miner's own noise",
     R"(remove it, or choose the training "distributed_gradient" or the unit "miner")"},
    {Step::privacy, {&kRobustRule}, &kCentralNoise, contradicts, "that noise fits only a sum", "", "/aggregation"},
    {Step::privacy, {&kSteps}, &kCentralNoise, contradicts, "that noise fits only a sum"},
    {Step::privacy, {&kCompression}, &kCentralNoise},
    {Step::privacy, {&kRobustRule}, &kSecureAggregation, contradicts, kHidden, "", "/aggregation"},
    {Step::privacy, {&kSteps, &kYuma, &kPayForUpdates, &kVerification, &kReplication}, &kSecureAggregation,
     contradicts, kHidden},
    {Step::privacy, {&kQuorum, &kOverProvisioning, &kReassign}, &kSecureAggregation, not_simulated,
     "only a deadline ends its phases"},
    {Step::privacy, {&kCompression, &kWallClock}, &kSecureAggregation},
    {Step::privacy, {&kSecureAggregation}, &kTree},
    {Step::otherwise, {&kGossip}, &kPrivacy},
    {Step::otherwise, {&kPeers}, &kSecureAggregation},
    {Step::otherwise, {&kPeers}, &kCentralNoise},
    {Step::otherwise, {&kFragments}, &kPrivacy},
    {Step::otherwise, {&kOverlapSteps, &kOverlapKeep, &kOverlapBackward}, &kPrivacy},

    {Step::allocation, {&kMeasuredSpeed}, &kAsynchronous},
    {Step::allocation, {&kMeasuredSpeed}, &kWallClock, not_simulated, "it would measure the simulator"},

    {Step::tree, {&kVerification, &kReplication, &kReassign, &kAsynchronous, &kWallClock, &kValidators}, &kTree},
    {Step::tree, {&kMesh, &kJitter, &kDuplicates, &kReordering, &kPartitions, &kHubOutage}, &kTree},
    {Step::tree, {&kPausingAggregator, &kOverlapSteps, &kOverlapKeep, &kOverlapBackward}, &kTree},
    {Step::tree, {&kByzantineWeight, &kRuleWithMemory, &kTrustingRule, &kRatedStep}, &kTree},
    {Step::tree, {&kPayForUpdates}, &kTree, not_simulated, "the coordinator gets no single updates"},

    {Step::sections, {&kFragments}, &kOneModel, not_simulated, "", kOwnModel},
    {Step::otherwise, {&kOverlapSteps, &kOverlapKeep}, &kOneModel, not_simulated, "", kOwnModel},
    {Step::sections, {&kClients}, &kFragments},
    {Step::sections, {&kClients}, &kOverlapSteps},
    {Step::sections, {&kSteps}, &kRingSums},
    {Step::otherwise, {&kRobustRule}, &kRingSums},
    {Step::sections, {&kQuorum, &kOverProvisioning, &kReassign, &kReplication, &kVerification}, &kRings},
    {Step::sections, {&kGraph, &kMessageFaults, &kJitter}, &kRings},
    {Step::sections, {&kVotes}, &kGossip, contradicts, "there is no aggregate to vote on"},
    {Step::otherwise, {&kValidators}, &kRings},
    {Step::sections, {&kRegions}, &kGossip},
    {Step::sections, {&kCompression, &kFragments, &kOverlapSteps, &kOverlapKeep}, &kGossipOfModels},
    {Step::sections, {&kUnequalWeights, &kNoAveraging}, &kGossipOfModels},
    {Step::sections, {&kServerOptimizer, &kServerRate}, &kGossipOfModels, contradicts, "there is no server"},
    {Step::sections, {&kProximal}, &kGossipOfModels, contradicts, "miners know no common model"},
    {Step::sections, {&kPeers}, &kCentralData, not_simulated, "", kPlacement},
    {Step::otherwise, {&kOverlapSteps, &kOverlapBackward}, &kCentralData, not_simulated, "", kPlacement},
    {Step::sections, {&kAllReduce}, &kAsynchronous, contradicts, "a ring needs a moment at which all miners take part"},
    {Step::otherwise, {&kPeers}, &kAsynchronous},
    {Step::otherwise, {&kOverlapSteps, &kOverlapBackward}, &kAsynchronous},
    {Step::otherwise, {&kFragments}, &kAsynchronous},
    {Step::otherwise, {&kOverlapKeep}, &kAsynchronous},
    {Step::sections, {&kDownloadCompression}, &kPeers, contradicts, "no coordinator sends the model"},
    {Step::otherwise, {&kDownloadCompression}, &kAsynchronous, not_simulated, "miners have models of different ages"},
    {Step::otherwise, {&kFragments, &kOverlapSteps, &kOverlapKeep, &kOverlapBackward}, &kDownloadCompression},
    {Step::sections, {&kAsynchronous}, &kVotes},
    {Step::sections, {&kIntermittent, &kStopOnFaults}, &kAsynchronous},
    {Step::sections, {&kPeers}, &kWallClock},
    {Step::otherwise, {&kOverlapSteps, &kOverlapBackward}, &kWallClock},
    {Step::sections, {&kFaults}, &kWallClock},
    {Step::otherwise, {&kAsynchronous, &kDeadline, &kQuorum, &kOverProvisioning, &kReplication, &kVerification},
     &kWallClock, not_simulated, "", R"(remove it, or choose the clock "virtual")", "/protocol"},
    {Step::sections, {&kVotes}, &kWallClock, not_simulated, "its timeouts need simulated time"},
    {Step::sections, {&kReassign, &kRecomputation}, &kHeldData, contradicts, kHeld, kCentral},
    {Step::sections, {&kReplication}, &kHeldData, contradicts, kHeld, kCentral, "/protocol/replication/copies"},
    {Step::sections, {&kReassign, &kReplication, &kCopies}, &kTaskObject, contradicts,
     "no other miner has the data of an update"},
    {Step::otherwise, {&kRecomputation}, &kObjectWithMemory, not_simulated, "an audit knows only the shared model",
     "remove it, or error_feedback, fragments and overlap"},
    {Step::otherwise, {&kRecomputation}, &kPrivateObject, contradicts, "an auditor would read the miners' data"},
    {Step::sections, {&kAttackOnRows}, &kTaskObject, not_simulated, kOwnRowsOnly},
    {Step::sections, {&kReassign}, &kMemory, not_simulated, "", kForget},
    {Step::otherwise, {&kRecomputation}, &kMemory, not_simulated, "", kForget},
    {Step::otherwise, {&kReplication}, &kMemory, not_simulated, "", kForget},
    {Step::sections, {&kOwnData}, &kPrivacy, contradicts, "validators would read the miners' records"},
    {Step::sections, {&kRecorded}, &kIdentities, contradicts, "the record has no ratings for new ones"},
    {Step::sections, {&kOtherPay}, &kYuma, contradicts, "both divide the same money"},
    {Step::sections, {&kHoldersWithdraw}, &kCompound, not_simulated, "it turns all pay into stake"},
    {Step::sections, {&kDelegatorsWithdraw}, &kLockedCompound, not_simulated,
     "locked pay becomes the pool's stake later"},

    {Step::model, {&kClassWeights}, &kOwnLoss},

  };
  // clang-format on
}

// A message does not begin with the name that its place ends with.
std::string conflict_message(const Conflict& row, const Feature& refused, std::string_view place) {
  const bool is_named = place.substr(place.rfind('/') + 1) == refused.name;
  return fmt::format("{}{}{} {}{}{}; {}", is_named ? "" : refused.name, is_named ? "" : " ",
                     row.kind == ConflictKind::contradicts ? "contradicts" : "is not simulated with", row.with->name,
                     row.why.empty() ? "" : ": ", row.why, row.remedy.empty() ? refused.remedy : row.remedy);
}

void report_conflicts(ConflictStep step, FeatureFacts facts, config::Reader& reader) {
  std::set<std::string> places;
  bool is_due = false;
  for (const Conflict& row : conflicts()) {
    if (row.step != ConflictStep::otherwise) is_due = row.step == step;
    if (!is_due || !row.with->is_on(facts)) continue;
    for (const Feature* const refused : row.refused)
      for (facts.item = 0; facts.item < (refused->items != nullptr ? refused->items(facts.config) : 1); ++facts.item) {
        if (!refused->is_on(facts)) continue;
        is_due = false;
        const std::string place =
            fmt::format(fmt::runtime(row.pointer.empty() ? refused->pointer : row.pointer), facts.item);
        if (places.insert(place).second) refuse(reader, place, conflict_message(row, *refused, place));
      }
  }
}

}  // namespace
}  // namespace features

std::span<const Conflict> conflicts() {
  static const std::vector<Conflict> rows = features::conflict_rows();
  return rows;
}

void check_conflicts(ConflictStep step, const ExperimentConfig& config, config::Reader& reader) {
  features::report_conflicts(step, {.config = config, .task = *config.task.make()}, reader);
}

void check_conflicts(ConflictStep step, const ExperimentConfig& config) {
  config::Reader reader{config.file, {}};
  features::report_conflicts(step, {.config = config, .task = *config.task.make()}, reader);
  reader.throw_if_errors();
}

}  // namespace stakemine::experiment
