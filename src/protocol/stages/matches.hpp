// SPDX-License-Identifier: Apache-2.0
/// The matches of validators that keep skills: who takes part in an epoch, and what each validator has learned. In a
/// match, a validator compares the gains of some miners' updates, and adjusts its estimates of their skills.
#pragma once

#include "stakemine/consensus/rater.hpp"
#include "stakemine/core/archive.hpp"

#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/stages/epoch_updates.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// Has no memory and does nothing if no validator keeps skills. play() may run in parallel for different validators.
class Matches {
 public:
  /// A miner that had work in the epoch.
  struct Player {
    MinerIndex miner = 0;
    const EpochUpdate* update = nullptr;  ///< null: none has arrived, or one was found wrong
  };

  /// \param parts must outlive this.
  explicit Matches(const RunParts& parts);

  /// Notes the missing and wrong updates of a round. Forgets all about identities that the round has replaced.
  void add(const RoundState& round);
  /// Lists the players, and begins the next epoch. \param updates must stay valid as long as players() is used.
  void end_epoch(std::span<const EpochUpdate> updates);
  /// Returns the players of the epoch that has ended, in the order of the miners.
  [[nodiscard]] std::span<const Player> players() const { return players_; }
  /// Lets the validator evaluate some players and learn from that. \param sample indices into players().
  void play(std::uint32_t validator, Round round, std::span<const std::uint32_t> sample);

  /// [miners] empty if the validator keeps none.
  [[nodiscard]] std::span<const consensus::Skill> skills(std::uint32_t validator) const;
  void serialize_skills(std::size_t validator, Archive& archive);
  void serialize(Archive& archive);

 private:
  /// The worst that a miner has done in the epoch.
  enum class Failure : std::uint8_t { none, missing, wrong };

  /// Notes a failure for each miner that had shards in the round, has no accepted work, and has no excuse.
  void note_missing_updates(const RoundState& round);
  /// Resets the miner's failure, and what all validators have learned about it.
  void forget(MinerIndex miner);
  /// Returns the update's gain on a sample of its own miner's training rows, or NaN if there are no such rows.
  [[nodiscard]] double gain_on_own_rows(std::uint32_t validator, Round round, const EpochUpdate& update) const;

  const RunParts& parts_;
  std::vector<std::vector<consensus::Skill>> skills_;  // [validators, miners]
  std::vector<Failure> failures_;                      // [miners]
  std::vector<ShardRange> shards_;  // [miners] of each one's latest update; empty unless own data is tested
  std::vector<Player> players_;
};

}  // namespace stakemine::protocol
