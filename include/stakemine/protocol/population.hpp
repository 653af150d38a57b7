// SPDX-License-Identifier: Apache-2.0
/// A table of all miners with one column per property, built once before a run.
#pragma once

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/network/slowdown.hpp"
#include "stakemine/protocol/validator_population.hpp"
#include "stakemine/stake/stake_table.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace stakemine::protocol {

/// Properties of a group's machines, besides their speed.
struct HostTraits {
  double cores = 1;                                   ///< ≥ 1; each core has the miner's speed
  double background = 0;                              ///< in [0, 1): share of every core that other programs use
  std::shared_ptr<const network::Slowdown> slowdown;  ///< null: none
  double work_share = 1;                              ///< in [0, 1]: share of its assigned work that a miner does

  [[nodiscard]] bool is_plain() const {
    return cores == 1 && background == 0 && slowdown == nullptr && work_share == 1;
  }
};

/// The work of a miner in a round.
struct Computing {
  MinerIndex miner = 0;
  Round round = 0;           ///< from 1
  double flops = 0;          ///< total that it really does, in flop
  std::uint64_t shards = 0;  ///< number of shards, of about equal work
};

/// Describes the updates of a dishonest group. It decides which copies agree if a task's updates have no numbers.
struct Forgery {
  std::uint64_t fingerprint = 0;  ///< equal for groups that send equal updates; 0: the behaviour's name decides
  bool differs_by_miner = false;  ///< each miner draws its own random numbers
  bool is_valid = true;           ///< all numbers are finite
};

/// The miners of one entry of the config, with indices [first, first + count).
struct PopulationGroup {
  std::string name;
  MinerIndex first = 0;
  MinerIndex count = 0;
  std::shared_ptr<const adversary::Behavior> behavior;
  std::string behavior_name;
  HostTraits host{};
  bool whitewashes = false;  ///< its miners take a new identity whenever verification finds one of their updates wrong
  MinerIndex identities = 1;  ///< so many consecutive miners have one owner
  Forgery forgery{};
};

/// Stake that delegators lend to a miner or a validator (a holder). Miner i is holder i, and validator v is holder n +
/// v.
struct DelegatedStake {
  std::uint32_t holder = 0;
  double commission = 0;
  std::vector<std::uint64_t> units;  ///< [delegators] delegated stake, in the units of the stake table
  std::vector<std::uint32_t> group;  ///< [delegators] index into Population::delegator_groups; ascending
};

/// Columns have one entry for each of the n miners, unless stated otherwise. Immutable during a run.
struct Population {
  std::vector<PopulationGroup> groups;
  std::vector<std::uint32_t> group;  ///< index into groups
  std::vector<std::string> names;    ///< identifiers of the miners' owners; empty if no miner has one
  std::vector<std::string> places{};  ///< [miners + validators] as tables of nodes name them; empty if none does
  stake::StakeTable stake;           ///< own plus delegated stake, as also for the validators
  /// 1 for identities that could not pay their registration, or hold less than the minimum stake; empty if there are
  /// none. They get no work.
  std::vector<std::uint8_t> refused;
  std::vector<DelegatedStake> delegated;      ///< by holder, ascending
  std::vector<std::string> delegator_groups;  ///< names
  std::vector<double> speed_flops;            ///< flop/s per core, > 0
  std::vector<double> work_cost;              ///< units of money per shard; empty if work costs nothing
  std::vector<double> registration_paid;      ///< tokens; empty if identities cost nothing
  std::vector<double> latency_s;              ///< ≥ 0; [n + validators]
  /// bit/s, > 0; [n + validators]. To the node, and from it if `upload_bps` is empty.
  std::vector<double> bandwidth_bps;
  std::vector<double> upload_bps;  ///< from the node; [n + validators]
  ValidatorPopulation validators;
  std::uint64_t seed = 0;       ///< for draws in each round, such as slowdowns
  bool has_plain_hosts = true;  ///< whether every group's host is_plain()
  std::vector<double> capacity{};   ///< proven compute, ≥ 0; empty: 1 for every miner
  std::vector<double> confirmed{};  ///< the compute that later checks confirm, ≥ 0; empty: the capacity
  std::vector<double> refused_stake{};  ///< tokens that each refused identity lost besides; empty if none is refused

  /// Time that a node's own link takes for messages of these sizes, one after the other, without latencies.
  struct LinkBytes {
    double to_node = 0, from_node = 0;
  };
  [[nodiscard]] double transmission_s(std::uint32_t node, const LinkBytes& bytes) const {
    constexpr double kBitsPerByte = 8;
    const double down_bps = bandwidth_bps[node];
    if (upload_bps.empty()) return kBitsPerByte * (bytes.to_node + bytes.from_node) / down_bps;
    return kBitsPerByte * bytes.to_node / down_bps + kBitsPerByte * bytes.from_node / upload_bps[node];
  }

  [[nodiscard]] MinerIndex size() const { return static_cast<MinerIndex>(group.size()); }
  [[nodiscard]] const adversary::Behavior& behavior(MinerIndex miner) const { return *groups[group[miner]].behavior; }

  /// Share of its assigned work that a miner does, unless it pauses its behaviour.
  [[nodiscard]] double work_share(MinerIndex miner) const {
    return has_plain_hosts ? 1 : groups[group[miner]].host.work_share;
  }
  /// The speed of all cores of a miner without slowdowns: speed · cores · (1 − background).
  [[nodiscard]] double nominal_speed_flops(MinerIndex miner) const {
    if (has_plain_hosts) return speed_flops[miner];
    const HostTraits& host = groups[group[miner]].host;
    return speed_flops[miner] * host.cores * (1 - host.background);
  }
  /// Computing time in simulated seconds: ⌈shards / cores⌉ · (flops / shards) / (speed · (1 − background)), times the
  /// slowdown factor drawn for (seed, miner, round). Each core works on one shard at a time. Thread-safe.
  [[nodiscard]] double compute_s(const Computing& work) const {
    return has_plain_hosts ? work.flops / speed_flops[work.miner] : host_compute_s(work) * slowdown(work);
  }
  /// The same without the slowdown of the round.
  [[nodiscard]] double usual_compute_s(const Computing& work) const {
    return has_plain_hosts ? work.flops / speed_flops[work.miner] : host_compute_s(work);
  }

 private:
  [[nodiscard]] double host_compute_s(const Computing& work) const;
  [[nodiscard]] double slowdown(const Computing& work) const;
};

}  // namespace stakemine::protocol
