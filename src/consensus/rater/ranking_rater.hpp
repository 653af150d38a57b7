// SPDX-License-Identifier: Apache-2.0
/// The validator behaviour `ranking`: ratings that grow and fall over many epochs, as those of players do. It is the
/// Plackett-Luce model of OpenSkill (Weng and Lin 2011, "A Bayesian approximation method for online ranking"), as
/// Gauntlet uses it (Lidin et al. 2025, arXiv:2505.21684).
#pragma once

#include "stakemine/consensus/rater.hpp"

#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::consensus {

/// Tests whether a miner trains on its own rows. Skill::own_data, m, moves by rate · (b − m) in each match of the
/// miner. b is 1 if its gain on its own rows exceeds that on held-out rows, otherwise −1.
struct OwnDataTest {
  double rate = 0.05;  ///< in (0, 1]
  double minimum = 0;  ///< in [0, 1]; the score is multiplied by m, or by 0 if m is below this
  static const config::ObjectDescription& description();
};

/// The miners of a match are ordered by their gains; missing and wrong updates tie for the last place. With two or more
/// players, v_i = σ_i² + tau², c = √Σ(v_i + beta²), e_i = exp(μ_i / c), and p_iq = e_i / Σ e_j over the players j whose
/// gain is at most q's. A_q players have q's gain. Summed over the players q whose gain is at least i's,
///   Ω = Σ ([q = i] − p_iq) / A_q,   Δ = Σ p_iq (1 − p_iq) / A_q.
/// μ_i grows by Ω v_i / c, and σ_i² becomes v_i · max(1 − Δ (√v_i / c)³, 0.0001). A match takes O(k log k).
/// A miner's score is max(0, μ − 3σ), and is its rating unless there is a list `by_rank`.
class RankingRater final : public Rater {
 public:
  struct Options {
    double beta = 25.0 / 6;   ///< in [1e-6, 1e6]
    double tau = 25.0 / 300;  ///< in [0, 1e6]
    std::optional<OwnDataTest> own_data{};
    /// The k-th best positive score gets entry k as its rating, and the others 0. Ties go to the lower index.
    std::vector<double> by_rank{};
    static const config::ObjectDescription& description();
  };
  explicit RankingRater(Options options) : options_(std::move(options)) {}

  [[nodiscard]] bool evaluates() const override { return true; }
  [[nodiscard]] bool rates_all() const override { return true; }
  [[nodiscard]] bool keeps_skills() const override { return true; }
  [[nodiscard]] bool tests_own_data() const override { return options_.own_data.has_value(); }
  void learn(const Match& match, std::span<Skill> skills) const override;

 private:
  [[nodiscard]] double score(const Skill& skill) const;
  void do_rate(const RaterView& view, KeyedRandom& random, std::span<double> ratings) const override;
  Options options_;
};

}  // namespace stakemine::consensus
