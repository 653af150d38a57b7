// SPDX-License-Identifier: Apache-2.0
/// Sets up a run: the stages of its rounds, and the actors that execute them.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"
#include "stakemine/aggregation/config.hpp"
#include "stakemine/config/condition.hpp"
#include "stakemine/consensus/consensus_rule.hpp"
#include "stakemine/core/archive.hpp"
#include "stakemine/engine/program.hpp"
#include "stakemine/incentive/payroll.hpp"
#include "stakemine/network/availability.hpp"
#include "stakemine/network/tcp_config.hpp"
#include "stakemine/protocol/exchange_config.hpp"
#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/update_store.hpp"
#include "stakemine/protocol/workload.hpp"
#include "stakemine/stake/allocation_config.hpp"
#include "stakemine/stake/apportionment.hpp"
#include "stakemine/stake/weighting.hpp"

#include "protocol/attack_meter.hpp"
#include "protocol/checkpoint_sink.hpp"
#include "protocol/privacy_setup.hpp"
#include "protocol/run_outcome.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::network {
struct HubConfig;
class Network;
class RegionHops;
class TreeNetwork;
}  // namespace stakemine::network

namespace stakemine::protocol {

class LaneLog;
struct MessageTally;
struct RealTime;
class Recording;
struct VirtualCarrier;
class QueueTimes;

/// Everything that this refers to must outlive the run.
struct ProtocolSetup {
  std::uint64_t seed = 0;
  Round rounds = 0;
  const Population* population = nullptr;
  const ValidatorPopulation* validators = nullptr;  ///< null or empty: no validators

  const stake::Apportionment* apportionment = nullptr;
  std::span<const std::uint64_t> allocation_weights;  ///< [n] by which the apportionment divides the shards
  /// Computes new allocation weights when stakes change; null if they do not.
  const stake::Weighting* stake_weighting = nullptr;
  const aggregation::Aggregator* aggregator = nullptr;
  /// Determines how much an update counts in the aggregate.
  aggregation::WeightSource aggregation_weight_source = aggregation::WeightSource::samples;
  aggregation::HostileWeight hostile;
  incentive::PayrollSetup payroll;
  ProtocolConfig protocol{};
  ExchangeConfig exchange{};
  const Verification* verification = nullptr;           ///< null: updates are not verified
  const PrivacySetup* privacy = nullptr;                ///< null: updates are not protected
  const consensus::ConsensusRule* consensus = nullptr;  ///< null: validators neither rate nor vote
  AttackMeter attack_meter = AttackMeter::off;
  UpdateStorage storage = UpdateStorage::stored;

  network::Availability* availability = nullptr;  ///< when nodes are down, for the nodes' side; null: never
  /// The same schedule for the coordinator's thread, which does not assign work to miners that have left; null: never.
  network::Availability* known_availability = nullptr;
  /// RequestFaults of the transport (faulty_transport.hpp), which counts them during the run; null: none.
  const std::map<std::uint64_t, MessageTally>* message_faults = nullptr;
  std::vector<RoundObserver*> observers = {};  ///< are told of each round in this order
  WorkObservers work_observers = {};
  CheckpointSink* checkpoints = nullptr;  ///< may be null
  std::vector<Round> wanted_rounds{};     ///< ascending; the history always keeps them
  Round first_evaluated_round = 1;        ///< earlier rounds have no loss and no accuracy
  const network::RegionHops* region_hops = nullptr;  ///< null: the hops of a ring cross no regions
  std::optional<config::Condition> stop_when{};      ///< on a column of rounds.csv; the run ends once it holds
  network::TreeNetwork* tree = nullptr;              ///< carries the messages of the exchange "tree"; else null
  stake::SpeedSource allocation_speed = stake::SpeedSource::none;  ///< multiplies the allocation weights
  network::TcpConnections tcp{};                                   ///< of the miners, and then the validators
  ResultMerger* merger = nullptr;                                  ///< Workload::merger()
  std::map<std::uint64_t, MessageTally>* ring_faults = nullptr;    ///< `message_faults`, for rings to add theirs
  network::MessageFaults* messages =
      nullptr;                         ///< those of the transport, to tell why a response is missing; may be null
  HistoryObserver* history = nullptr;  ///< may be null
  /// Network::replace_hub(), for leaders that use their own links; may be null.
  std::function<void(const network::HubConfig&)> replace_hub{};
  std::function<double(VirtualTime)> take_uncounted_bytes{};  ///< as in FaultyTransport; may be null
  /// Under the wall clock, for runs in which time decides something; else null. The library sets this and the next.
  const RealTime* real_time = nullptr;
  Recording* recording = nullptr;  ///< of a stress test; may be null
  const VirtualCarrier* carrier = nullptr;  ///< required by `protocol.dispatch` in virtual time
  const QueueTimes* queue_times = nullptr;  ///< to tell whether the coordinator has delayed a node; may be null
  std::function<const network::Network*()> links{};  ///< returns null under the wall clock; may be null
  config::Choice<stake::AllocationPolicy> allocation_policy{};  ///< each run makes its own; may be absent
  LaneLog* lanes = nullptr;                                     ///< set by the library; may be null
  /// Is called before the run fills so many further bytes. Throws Interrupted if they do not fit; may be null.
  std::function<void(double bytes)> check_memory{};
  /// If aggregation begins with the step "best_rated": the number of miners whose updates it keeps.
  std::optional<std::uint64_t> best_rated_count{};
};

/// Whether a stage of the run needs individual updates (it declares kReadsUpdates), so that they must be stored. Does
/// not use the setup's references to the population and the network.
[[nodiscard]] bool reads_updates(const ProtocolSetup& setup);

class ProtocolRun {
 public:
  /// \param workload must outlive this. \throws UserError that names a field of the config.
  ProtocolRun(const ProtocolSetup& setup, Workload& workload);
  ~ProtocolRun();

  /// Adds the coordinator, the miners and the validators.
  void add_actors(engine::Program& program);
  /// Replays the setup's recording on this thread, in the place of a runtime. \return whether the run came to its end.
  [[nodiscard]] bool replay();
  /// Saves or restores the state between two rounds.
  void serialize(Archive& archive);
  /// Results of the run, collected from the stages after its end. Refers to this object.
  [[nodiscard]] RunOutcome outcome() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace stakemine::protocol
