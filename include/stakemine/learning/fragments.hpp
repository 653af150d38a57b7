// SPDX-License-Identifier: Apache-2.0
/// Models that are exchanged in fragments, and taken over while the miners go on computing (Douillard et al. 2025,
/// arXiv:2501.18512). Each miner then has parameters of its own between rounds.
#pragma once

#include "stakemine/core/ids.hpp"

#include <cstdint>
#include <span>

namespace stakemine::learning {

class Training;
struct ServerStep;

/// Parameters [begin, end).
struct ParameterRange {
  std::uint64_t begin = 0, end = 0;
  [[nodiscard]] std::uint64_t size() const { return end - begin; }
};

struct ModelSharing {
  std::uint64_t fragments = 1;      ///< P in [1, 1e9]; each round exchanges one fragment, in turn
  std::uint64_t overlap_steps = 0;  ///< steps that a miner makes before it takes over the result of an exchange
  double keep = 0;                  ///< in [0, 1]: share of its own parameters that it keeps then

  /// Whether miners have parameters of their own between rounds.
  [[nodiscard]] bool has_own_models() const { return fragments > 1 || overlap_steps > 0 || keep > 0; }
  /// The fragment that a round exchanges: number p = (round − 1) mod P of N parameters, from ⌊p N / P⌋ up to, not
  /// including, ⌊(p + 1) N / P⌋. \param round from 1.
  [[nodiscard]] ParameterRange fragment(Round round, std::uint64_t parameters) const {
    if (fragments == 1) return {0, parameters};  // This saves five divisions for each miner.
    const std::uint64_t number = (round - 1) % fragments;
    return {first_of(number, parameters), first_of(number + 1, parameters)};
  }
  /// What the miners do not know yet after this round: the fragment that it exchanged, or the whole model before the
  /// first round.
  [[nodiscard]] ParameterRange news_after(Round round, std::uint64_t parameters) const {
    return round == 0 ? ParameterRange{0, parameters} : fragment(round, parameters);
  }

 private:
  // ⌊p N / P⌋ without overflow: with N = q P + r it is p q + ⌊p r / P⌋.
  [[nodiscard]] std::uint64_t first_of(std::uint64_t number, std::uint64_t parameters) const {
    return number * (parameters / fragments) + number * (parameters % fragments) / fragments;
  }
};

/// A miner's own parameters in a round, and the result of an earlier exchange that it takes over meanwhile.
struct OwnModel {
  std::span<double> parameters;      ///< [p]
  std::span<const double> result{};  ///< the shared fragment; empty: it takes over none
  std::uint64_t begin = 0;           ///< the fragment's first parameter
  std::uint64_t after_steps = 0;     ///< number of steps of this round that it makes before
  double keep = 0;                   ///< as in ModelSharing

  /// own ← keep · own + (1 − keep) · shared, for the fragment.
  void take_over(std::span<double> own) const;
};

/// Training::server_step for a fragment: moves its parameters, and uses its part of the method's state, which holds
/// some numbers for each parameter. \param step for all parameters [p].
void step_fragment(const Training& training, const ParameterRange& fragment, const ServerStep& step,
                   std::span<double> parameters);

}  // namespace stakemine::learning
