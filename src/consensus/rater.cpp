// SPDX-License-Identifier: Apache-2.0
#include "stakemine/consensus/rater.hpp"

#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"
#include "consensus/rater/ranking_rater.hpp"
#include "consensus/rater/recorded_rater.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::consensus {

void Rater::rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const {
  STAKEMINE_ASSERT(ratings.size() == view.miners.size(), "expected one rating per miner");
  STAKEMINE_ASSERT(!evaluates() || keeps_skills() || view.quality.size() == ratings.size(),
                   "a validator that evaluates needs one result per miner");
  config::call_member(*this, [&] { do_rate(view, random, ratings); });
  for (const double rating : ratings)
    if (!(rating >= 0 && std::isfinite(rating)))
      config::refuse_result(*this, "gave the rating {}; expected a finite number ≥ 0", rating);
}

const config::Family<Rater>& Rater::family() {
  using config::member;
  static const config::Family<Rater> all{
      "validator_behavior",
      "How a validator determines its ratings and votes.",
      {
          member<HonestRater, Rater>(
              "honest",
              "Rates by its own evaluation, plus noise. Miner i gets max(0, q_i + `evaluation_noise` · mean(q) · Z), "
              "where Z is a standard normal draw. Here q_i is the validator's evaluation of the miner, divided by the "
              "mean of its positive evaluations.",
              "the protocol"),
          member<LazyRater, Rater>("lazy",
                                   "Gives all miners that sent an update the same rating, without evaluation. This "
                                   "moves pay towards equality.",
                                   "free riding"),
          member<FavourRater, Rater>(
              "favour",
              "Favours a group of miners in its ratings. The fraction `share` of the ratings is divided evenly among "
              "that group's miners, and the rest among all other miners. Noise does not change these two totals.",
              "cabals: Opentensor Foundation 2022, \"Yuma consensus\""),
          member<WeightCopierRater, Rater>(
              "weight_copier",
              "Copies the consensus of some epochs ago. It rates like `lazy` until that consensus exists.",
              "Opentensor Foundation 2024, \"Weight copying in Bittensor\""),
          member<RandomRater, Rater>("random", "Gives uniform random ratings. They lie in [0, 1).", "a null model"),
          member<LateRater, Rater>("late", "Honest, but its ratings and votes are late.", "slow nodes"),
          member<SilentRater, Rater>("silent", "Sends neither ratings nor votes.", "crash faults"),
          member<EquivocatingRater, Rater>(
              "equivocating",
              "Rates honestly, but sends contradicting votes. It tells one half of the honest validators (by stake) "
              "that it supports the aggregate, and sends a different vote to the other half.",
              "Lamport, Shostak and Pease 1982, \"The Byzantine Generals Problem\""),
          member<RecordedRater, Rater>("recorded",
                                       "Gives the ratings of a table in every epoch. If the command `scale` adds "
                                       "miners, the table's ratings are reused for them.",
                                       "the weights that validators of a real network have published"),
          member<RankingRater, Rater>("ranking", "Ranks its sample in each epoch, and rates by the skills that follow.",
                                      "Weng and Lin 2011; Lidin et al. 2025, arXiv:2505.21684"),
      }};
  return all;
}

}  // namespace stakemine::consensus
