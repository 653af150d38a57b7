// SPDX-License-Identifier: Apache-2.0
/// Differential privacy: how much somebody who sees everything that was published can learn about one unit, such as a
/// patient or a hospital.
///
/// In each round a unit takes part with probability q, independently of all others. A sum over the units that take part
/// is published after normal noise has been added. Rényi divergences of rounds add up, and the best of them gives
/// epsilon (Mironov, Talwar, Zhang 2019, arXiv:1908.10530; Canonne, Kamath, Steinke 2020, arXiv:2004.00010).
#pragma once

#include <span>
#include <vector>

namespace stakemine::privacy {

/// What has been published about a unit.
struct Exposure {
  double rate = 1;              ///< q in [0, 1]
  double noise_multiplier = 0;  ///< z ≥ 0: standard deviation of the noise, divided by the most that the unit can add
  double rounds = 0;            ///< number of published sums, ≥ 0
};

/// The Rényi divergence of one round, of an order > 1:
///
///     1/(α − 1) · ln E[(1 − q + q · exp(x/z − 1/(2z²)))^α],   x standard normal
///
/// with a relative error below 1e-7. It is 0 for q = 0, and infinite for z = 0 and q > 0.
[[nodiscard]] double renyi_divergence(double rate, double noise_multiplier, double order);

/// 1.1, 1.2, …, 10.9, 11, 12, …, 64, 128, 256, 512, 1024.
[[nodiscard]] std::span<const double> default_orders();

struct PrivacyLoss {
  double epsilon = 0;               ///< may be infinite
  double best_guess = 0.5;          ///< see below
  std::vector<double> divergences;  ///< [orders] summed over the rounds
};

/// \param delta in (0, 1): the probability with which epsilon may fail. \param orders at least one, each > 1.
[[nodiscard]] PrivacyLoss measure_loss(const Exposure& exposure, double delta,
                                       std::span<const double> orders = default_orders());

/// Returns the epsilon of measure_loss() with the default orders, but computes only a dozen divergences.
[[nodiscard]] double epsilon_of(const Exposure& exposure, double delta);

/// The share of right answers, at most, of somebody who sees everything that was published, knows all other units, and
/// guesses whether this one took part; 0.5 is a coin toss. \param first_divergence of the order 1.1, over all rounds.
/// (Pinsker's inequality; Kairouz, Oh, Viswanath 2015, arXiv:1311.0776.)
[[nodiscard]] double best_guess(double epsilon, double delta, double first_divergence);

/// The smallest epsilon that the default orders can prove for a unit that is not absent in all rounds.
[[nodiscard]] double least_epsilon(double delta);

/// The least noise multiplier, within 1e-6 of itself, for which epsilon_of() does not exceed `epsilon`. \param epsilon
/// must be above least_epsilon(delta), and above the epsilon of `earlier`. \param earlier [default orders] divergences
/// that are added to those of the rounds; empty: 0.
[[nodiscard]] double required_noise(double rate, double rounds, double epsilon, double delta,
                                    std::span<const double> earlier = {});

}  // namespace stakemine::privacy
