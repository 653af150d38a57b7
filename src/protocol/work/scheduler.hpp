// SPDX-License-Identifier: Apache-2.0
/// Runs the scheduling policies of a run: the user's (/allocation/policy), and the queue "guided". It tells them what
/// the coordinator knows, and checks their answers.
#pragma once

#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/round_record.hpp"
#include "stakemine/stake/allocation_policy.hpp"
#include "stakemine/stake/uint128.hpp"

#include "protocol/work/guided_chunks.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::protocol {

class Reputations;

/// For the coordinator's thread.
class Scheduler final : public HistoryObserver {
 public:
  struct Setup {
    std::uint64_t seed = 0, shards = 0;
    const Population* population = nullptr;          ///< must outlive the run
    config::Choice<stake::AllocationPolicy> policy;  ///< may be absent
    std::optional<DispatchConfig> dispatch;
  };
  explicit Scheduler(const Setup& setup);

  /// Whether it wants the record of every assignment.
  [[nodiscard]] bool has_users_policy() const { return policy_ != nullptr; }
  void assignments_ended(Round round, std::span<const AssignmentRecord> records) override;
  /// The number of assignments that have ended since the last call of weigh().
  [[nodiscard]] std::size_t unseen() const { return ended_.size(); }
  void serialize(Archive& archive) override;

  struct Occasion {
    Round round = 0, draw = 0;  ///< `draw` keys the random numbers
    VirtualTime now{};
    std::span<const std::uint64_t> stakes;    ///< [n] in units
    std::span<const double> reputation;       ///< [n] or empty
    std::span<const std::uint8_t> absent;     ///< [n] or empty
    const Reputations* weighed_by = nullptr;  ///< whose factors are part of the weights; may be null
  };
  /// Begins an allocation. \param[in,out] weights [n], also of the absent miners, who may come back. A weight of 0
  /// stays 0.
  void weigh(const Occasion& occasion, std::span<std::uint64_t> weights);
  /// The result of the latest call of weigh(); 0 before the first.
  [[nodiscard]] std::uint64_t weight(MinerIndex miner) const { return weights_[miner]; }

  // The rest is for the chunks of a round.
  [[nodiscard]] bool sizes_chunks() const { return guided_ || chunk_policy_ != nullptr; }
  /// Nobody is present after this call, until count_worker() says so. \param miners that take part in the round.
  void begin_chunks(std::span<const MinerIndex> miners);
  /// \param change 1 if one more worker of the miner can get chunks, −1 if one fewer can.
  void count_worker(MinerIndex miner, int change);
  /// Whether a quarter of the weights has failed or left since this last returned true.
  [[nodiscard]] bool has_lost_much_weight();
  /// \param free all but its share. \param of_round the records of this round so far.
  [[nodiscard]] std::uint64_t chunk(stake::FreeMiner free, std::span<const AssignmentRecord> of_round, VirtualTime now);
  /// Only for speed: chunk() will follow soon.
  [[gnu::always_inline]] void prefetch(MinerIndex miner) const {
    __builtin_prefetch(&weights_[miner]);
    __builtin_prefetch(&cores_[miner]);
  }
  /// The speed that the miner would have at the median speed per weight.
  [[nodiscard]] double expected_speed_flops(MinerIndex miner);
  /// The speed that the miner would have at the mean speed per weight, before reputation. The median would be that of a
  /// slow miner with half of the weights.
  [[nodiscard]] double promised_speed_flops(MinerIndex miner);
  /// Ends the run with an error. \param what continues a sentence whose subject is the user's policy.
  [[noreturn]] void fail(std::string_view what) const;

 private:
  [[nodiscard]] stake::AllocationRound known(std::span<const stake::PastAssignment> ended, VirtualTime now);
  void ask_for_weights(VirtualTime now);
  void remove_reputation(const Reputations& reputations);
  [[nodiscard]] std::span<const std::uint64_t> weights_before_reputation() const {
    return plain_weights_.empty() ? weights_ : plain_weights_;
  }

  Setup setup_;
  std::unique_ptr<stake::AllocationPolicy> policy_;
  stake::ChunkPolicy* chunk_policy_;                   // the same object, or null
  std::optional<GuidedChunks> guided_, plain_guided_;  // The second one uses `plain_weights_`.
  std::vector<stake::PastAssignment> ended_;

  // These members describe the latest allocation. The vectors have an entry for each miner.
  Round round_ = 0;
  KeyedRandom random_;
  std::vector<double> tokens_, cores_;
  std::span<const double> reputation_;
  std::vector<std::uint8_t> present_;
  std::vector<std::uint64_t> weights_;
  std::vector<std::uint64_t> plain_weights_;  // before reputation; empty if that is no part of `weights_`
  std::vector<int> workers_;                  // that can get chunks
  stake::Uint128 present_weight_ = 0, most_weight_ = 0;
  std::optional<double> median_speed_, mean_speed_;  // per weight; they are computed on demand
  std::size_t shown_ = 0;                            // records of this round that chunk() has passed on
};

}  // namespace stakemine::protocol
