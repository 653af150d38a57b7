// SPDX-License-Identifier: Apache-2.0
/// At the end of each epoch, lets the validators rate each miner's latest update of the epoch. For miners outside its
/// sample, a validator's earlier ratings count. The consensus (Yuma) computes the rewards of miners and validators from
/// these ratings. Some validators rate all miners in every epoch, by a record or by the skills of matches.hpp.
#pragma once

#include "stakemine/consensus/consensus_rule.hpp"
#include "stakemine/protocol/population.hpp"

#include "protocol/round_stage.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/stages/epoch_updates.hpp"
#include "protocol/stages/matches.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class RateMiners final : public RoundStage {
 public:
  static constexpr bool kReadsSingleResults = true;

  /// \param parts must outlive this.
  explicit RateMiners(RunParts& parts);

  [[nodiscard]] std::string_view name() const override { return "rate_miners"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override;
  std::optional<Duration> respond(RoundState& round, std::size_t target, VirtualTime now) override;
  void serialize(Archive& archive) override;
  void report(const RoundState& round, RunOutcome& outcome) const override;

  /// Size of a rating on the wire, in bytes: the miner's index and a number.
  static constexpr std::uint64_t kRatingBytes = 12;

 private:
  /// The work of a validator in this epoch, and its response.
  struct Task {
    /// Indices into the epoch's updates, or into its players if the validator keeps skills; ascending.
    std::vector<std::uint32_t> sample;
    std::vector<MinerIndex> miners;      ///< of the sample; empty if it has all updates
    std::size_t evaluated = 0;           ///< number of updates that it receives and evaluates
    bool is_done = false;                ///< a request that arrives twice must not change skills twice
    std::vector<double> ratings;         ///< [rated_miners()]
    std::span<const double> published;   ///< [miners] consensus of an earlier epoch, for validators that copy it
  };
  /// The last ratings that have arrived from a validator.
  struct Ratings {
    std::vector<std::uint32_t> miners;
    std::vector<double> weights;
    Round round = 0;                  ///< 0: none so far
    std::uint64_t silent_epochs = 0;  ///< since then

    void serialize(Archive& archive) { archive(miners, weights, round, silent_epochs); }
  };
  /// A rating that counts until the validator rates the miner again.
  struct LastingRating {
    MinerIndex miner = 0;
    double weight = 0;
    Round round = 0;
    void serialize(Archive& archive) { archive(miner, weight, round); }
  };
  using QualityKey = std::pair<EvaluationMethod, bool>;  ///< with rates_whole_epoch()
  /// The ratings that count, as consensus::SparseRows has them.
  struct RatingRows {
    std::vector<std::uint64_t> row_begin;
    std::vector<std::uint32_t> column;
    std::vector<double> weight;
  };
  struct Message {
    std::vector<engine::ActorId> targets;
    std::vector<std::uint64_t> bytes, response_bytes;  ///< [targets]
  };
  /// Chooses the validator's sample, and prepares its message. \param order The indices of all updates or players,
  /// unchanged afterwards.
  void assign(std::uint32_t validator, Round round, std::vector<std::uint32_t>& order);
  /// The miners that the validator rates in this epoch, ascending.
  [[nodiscard]] std::span<const MinerIndex> rated_miners(std::uint32_t validator) const;
  [[nodiscard]] Division validators_of_ranks() const;
  void rate(const RoundState& round, std::uint32_t validator);
  /// Whether the validator's ratings grow with the work that a miner has done in the epoch.
  [[nodiscard]] bool rates_whole_epoch(std::uint32_t validator) const;
  /// The qualities of these updates of the epoch, divided by their mean.
  [[nodiscard]] std::vector<double> evaluate(const RoundState& round, std::uint32_t validator,
                                             std::span<const std::uint32_t> updates) const;
  /// Validators that evaluate all updates without test rows of their own find the same qualities. Returns a key of
  /// these. A sample of recomputed updates takes its values from them too: divided by the sample's own mean, no rating
  /// could exceed the size of the sample, however much work it stands for.
  [[nodiscard]] std::optional<QualityKey> common_quality_key(std::uint32_t validator) const;
  /// Empty if there are too few ratings for threads.
  [[nodiscard]] BlockRunner runner_for_ratings(engine::Context& context) const;
  void store_ratings(const RoundState& round, std::uint32_t validator, VirtualTime arrival);
  /// Adds the validator's earlier ratings of this epoch's miners to its new ones, and remembers these.
  void add_lasting_ratings(std::size_t validator, Round round);
  /// Counts the round for the validators' stakes, and against the miners that are not admitted in it.
  void count_standing();
  [[nodiscard]] double admitted_share(MinerIndex miner) const;  ///< of the epoch's rounds
  void record_new_identities(const RoundState& round);
  /// [validators, nodes] 1: the validator's last ratings are older than the miner's identity. Empty if there are none.
  [[nodiscard]] std::vector<std::uint8_t> outdated_ratings() const;
  void collect_rows(VirtualTime now, const BlockRunner& runner);
  /// Computes the rewards of the epoch from the latest ratings.
  void compute_consensus_rewards(RoundState& round, const BlockRunner& runner);

  RunParts& parts_;
  const ValidatorPopulation& validators_;
  consensus::RatingOptions options_;
  consensus::Yuma yuma_;
  std::vector<Task> tasks_;  // [validators]
  Message message_;
  std::vector<Ratings> ratings_;  // [validators]
  EpochUpdates epoch_;
  Matches matches_;
  RatingRows rows_;
  std::map<QualityKey, std::vector<double>> common_qualities_;  // [updates] of this epoch
  std::vector<MinerIndex> updated_;  // the miners of the epoch's updates
  std::vector<MinerIndex> ratable_;  // miners that have an update or may work; empty unless a validator rates all
  std::vector<std::uint8_t> has_update_;             // [miners] in the epoch that is being rated
  std::vector<std::vector<LastingRating>> lasting_;  // [validators] in the order of the miners; empty without a sample
  // [miners] the round in which each took its current identity; empty if all still have their first.
  std::vector<Round> identity_since_;
  std::vector<MinerIndex> new_identities_;     // miners that have taken a new identity since the last epoch
  std::deque<std::vector<double>> published_;  // [miners] consensus of past epochs, latest first
  std::size_t remembered_ = 0;                 // number of past epochs to keep, for validators that copy them
  incentive::AccruedShares stakes_;            // of the validators in this epoch
  std::vector<Round> excluded_rounds_;         // [miners] in this epoch; empty if there are none
  ValidatorTotals totals_;
};

}  // namespace stakemine::protocol
