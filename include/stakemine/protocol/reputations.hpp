// SPDX-License-Identifier: Apache-2.0
/// Scores of miners by the outcomes of verification, and the effects of these scores.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/incentive/reputation.hpp"
#include "stakemine/protocol/population.hpp"

#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// What the scores affect.
enum class AppliesTo {
  allocation,   ///< the weights by which shards are allocated
  aggregation,  ///< the weights of updates in the aggregate
  audit_rate,   ///< the probabilities of audits
};
[[nodiscard]] std::span<const std::pair<std::string_view, AppliesTo>> enum_names(AppliesTo);

struct ReputationConfig {
  config::Choice<incentive::Reputation> rule = incentive::Reputation::family().choose("beta");
  /// At least one value, each at most once.
  std::vector<AppliesTo> applies_to{AppliesTo::allocation, AppliesTo::aggregation};
  double floor = 0.1;  ///< in (0, 1]: factor for a score of 0
  static const config::ObjectDescription& description();
};

/// Multiplies weights by the factor floor + (1 − floor) · score of each miner. Not thread-safe.
class Reputations {
 public:
  /// \param population must outlive this.
  Reputations(const ReputationConfig& config, const Population& population);

  [[nodiscard]] bool applies_to(AppliesTo what) const;
  [[nodiscard]] double factor(MinerIndex miner) const { return floor_ + (1 - floor_) * scores_[miner]; }
  /// [miners] current scores, in [0, 1].
  [[nodiscard]] std::span<const double> scores() const { return scores_; }

  /// False from a failed check until a passed one brings the score back to nearly what it was before. A new
  /// identity needs one passed check.
  [[nodiscard]] bool is_trusted(MinerIndex miner) const { return lost_scores_[miner] < 0; }

  /// Updates the scores by the outcomes of a round's checks. A miner is listed once for each check that it passed or
  /// failed. If a miner that whitewashes has failed one, it takes a new identity, and its record starts again.
  void observe(std::span<const MinerIndex> passed, std::span<const MinerIndex> failed);
  /// Multiplies the weights [miners] by the factors. May also scale all of them by a common number, to reduce rounding
  /// errors. Positive weights stay positive.
  void weigh(std::vector<std::uint64_t>& weights) const;
  /// Changes which updates are audited. An update is audited if its draw is below a probability p. \param draws [n]
  /// uniform in [0, 1), one for each update; \param miners [n] their miners. Afterwards, the probability of a draw
  /// below p is proportional to max(1 − score, 0.02), but at most 1. The expected number of such draws is still np if
  /// `rate` is p; with a lower `rate`, it may be less.
  void weigh_draws(std::span<const MinerIndex> miners, std::span<double> draws, double rate = 0) const;

  /// The miners that took a new identity in the last call of observe(), ascending.
  [[nodiscard]] const std::vector<MinerIndex>& new_identities() const { return new_identities_; }
  /// How many new identities have been taken since the beginning of the run.
  [[nodiscard]] std::uint64_t newcomers() const { return newcomers_; }
  void serialize(Archive& archive) { archive(records_, scores_, newcomers_, lost_scores_); }

 private:
  struct KnownScore {
    incentive::Record record;
    double score = 0;
  };
  [[nodiscard]] double score_of(const incentive::Record& record);

  std::unique_ptr<incentive::Reputation> rule_;
  std::vector<AppliesTo> applies_to_;
  double floor_;
  const Population& population_;
  std::vector<incentive::Record> records_;
  std::vector<double> scores_;
  std::vector<double> lost_scores_;  // [miners] the score before its offences; negative while it is trusted
  std::uint64_t newcomers_ = 0;
  std::vector<MinerIndex> new_identities_;
  std::vector<KnownScore> known_;  // by a hash of the record
};

}  // namespace stakemine::protocol
