// SPDX-License-Identifier: Apache-2.0
/// Runs the scheduling policies of a run: the user's (/allocation/policy), and the queue "guided". It tells them what
/// the coordinator knows, and checks their answers.
#pragma once

#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/protocol_config.hpp"
#include "stakemine/protocol/round_record.hpp"
#include "stakemine/stake/allocation_policy.hpp"
#include "stakemine/stake/uint128.hpp"

#include "protocol/dispatch/guided_chunks.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::protocol {

class Reputations;

/// Only the coordinator's thread may use this class.
class Scheduler final : public HistoryObserver {
 public:
  struct Setup {
    std::uint64_t seed = 0;
    std::uint64_t shards = 0;
    const Population* population = nullptr;          ///< must outlive the run
    config::Choice<stake::AllocationPolicy> policy;  ///< may be absent
    std::optional<DispatchConfig> dispatch;
  };
  explicit Scheduler(const Setup& setup);

  /// Whether there is a user's policy, which needs the record of every assignment.
  [[nodiscard]] bool has_users_policy() const { return policy_ != nullptr; }
  void assignments_ended(Round round, std::span<const AssignmentRecord> records) override;
  /// The number of assignments that have ended since the last call of weigh().
  [[nodiscard]] std::size_t unseen() const { return ended_.size(); }
  void serialize(Archive& archive) override;

  struct Occasion {
    Round round = 0;
    Round draw = 0;  ///< keys the random numbers
    VirtualTime now{};
    std::span<const std::uint64_t> stakes;    ///< [n] in units
    std::span<const double> reputation;       ///< [n] or empty
    std::span<const std::uint8_t> absent;     ///< [n] or empty
    const Reputations* weighed_by = nullptr;  ///< the reputations that have multiplied the weights; may be null
  };
  /// Begins an allocation, and lets the user's policy change the weights. A weight of 0 stays 0.
  /// \param[in,out] weights has an entry for every miner, because absent miners may come back.
  void weigh(const Occasion& occasion, std::span<std::uint64_t> weights);
  /// Returns the miner's weight after the latest call of weigh(), or 0 before the first call.
  [[nodiscard]] std::uint64_t weight(MinerIndex miner) const { return weights_[miner]; }

  // The following functions are for rounds with chunks.
  [[nodiscard]] bool sizes_chunks() const { return guided_ || chunk_policy_ != nullptr; }
  /// Starts a round in which these miners take part. Each counts as absent until count_worker() adds a worker for it.
  void begin_chunks(std::span<const MinerIndex> miners);
  /// Records that a worker of the miner has become usable (`change` is 1) or unusable (−1).
  void count_worker(MinerIndex miner, int change);
  /// Whether the present weight has fallen by more than a quarter from its peak. A true result resets the peak.
  [[nodiscard]] bool has_lost_much_weight();
  /// Returns the size of the free miner's next chunk. It fills in `free.share` itself. `free.usual` is the size by the
  /// built-in rule, which a user's policy sees and may replace.
  /// \param of_round has the records of this round so far.
  /// \param least_usual is a lower limit for the built-in rule, but not for a user's policy.
  [[nodiscard]] std::uint64_t chunk(stake::FreeMiner free, std::uint64_t least_usual,
                                    std::span<const AssignmentRecord> of_round, VirtualTime now);
  /// Loads the data for a coming call of chunk() into the CPU's cache.
  [[gnu::always_inline]] void prefetch(MinerIndex miner) const {
    __builtin_prefetch(&weights_[miner]);
    __builtin_prefetch(&cores_[miner]);
  }
  /// Returns the speed that the miner would have at the median speed per weight.
  [[nodiscard]] double expected_speed_flops(MinerIndex miner);
  /// Ends the run with an error. \param what continues a sentence whose subject is the user's policy.
  [[noreturn]] void fail(std::string_view what) const;

 private:
  /// Returns what a policy may know of the latest allocation.
  [[nodiscard]] stake::AllocationRound known(std::span<const stake::PastAssignment> ended, VirtualTime now);
  /// Shows the user's policy the miners' shares, checks its answer, and stores it in `weights_`.
  void ask_for_weights(VirtualTime now);
  /// Sets `plain_weights_` to the weights without the factors of these reputations.
  void remove_reputation(const Reputations& reputations);

  Setup setup_;
  std::unique_ptr<stake::AllocationPolicy> policy_;
  stake::ChunkPolicy* chunk_policy_;          // the same object, or null
  std::optional<GuidedChunks> guided_;        // sizes the chunks of the queue "guided"; else absent
  std::optional<GuidedChunks> plain_guided_;  // the same rule with `plain_weights_`, if there are any
  std::vector<stake::PastAssignment> ended_;  // not yet shown to the policy's weigh()

  // These members describe the latest allocation. The vectors have an entry for each miner.
  Round round_ = 0;
  KeyedRandom random_;
  std::vector<double> tokens_;
  std::vector<double> cores_;
  std::span<const double> reputation_;
  std::vector<std::uint8_t> present_;
  std::vector<std::uint64_t> weights_;
  std::vector<std::uint64_t> plain_weights_;  // before reputation; empty if that is no part of `weights_`
  std::vector<int> workers_;                  // the number of the miner's usable workers
  stake::Uint128 present_weight_ = 0;
  stake::Uint128 most_weight_ = 0;      // the peak of `present_weight_`
  std::optional<double> median_speed_;  // per weight; it is computed on demand
  std::size_t shown_ = 0;               // records of this round that chunk() has passed on
};

}  // namespace stakemine::protocol
