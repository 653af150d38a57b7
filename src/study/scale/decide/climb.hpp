// SPDX-License-Identifier: Apache-2.0
/// Searches sizes and settings by hill climbing from one start. It counts the settings that differ from that start as
/// changes, so a climb from the defaults is the same whatever the user has written.
#pragma once

#include "study/scale/evaluate/screening.hpp"

#include <vector>

namespace stakemine::study {

class Climb {
 public:
  /// A veto rejects a design whatever its time, for example because it gives a worse model.
  enum class Vetoes : std::uint8_t { ignored, obeyed };
  enum class Sizes : std::uint8_t { all, only_first };

  /// \param start against which changes are counted. \param role the last DesignRole that its designs may have.
  /// \param account pays for its runs, and must outlive this.
  Climb(Screening& screening, ScaleDesign start, DesignRole role, Vetoes vetoes, Account& account)
      : screening_(screening), start_(std::move(start)), role_(role), vetoes_(vetoes), account_(account) {}

  /// Takes the best values, and then the best size, until nothing changes or the account is spent. Returns the design
  /// at which it ends.
  Screened from(const ScaleDesign& first, Sizes sizes = Sizes::all);
  /// Returns all designs with a result.
  [[nodiscard]] const std::vector<Screened>& seen() const { return seen_; }

 private:
  /// Returns the best of these that the climb may take, and adds the others to seen(). The earlier one wins a tie.
  [[nodiscard]] Screened best_of(Screened best, std::vector<Screened> others);
  [[nodiscard]] Screened best_of(const Screened& best, const std::vector<ScaleDesign>& others);
  [[nodiscard]] Screened with_best_values(const Screened& from);
  [[nodiscard]] Screened without_idle_values(Screened from);
  [[nodiscard]] Screened at_best_size(const Screened& from);

  Screening& screening_;
  ScaleDesign start_;
  DesignRole role_;
  Vetoes vetoes_;
  Account& account_;
  std::vector<Screened> seen_;
};

}  // namespace stakemine::study
