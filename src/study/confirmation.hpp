// SPDX-License-Identifier: Apache-2.0
/// The best of many candidates looks better than it is, so every study tests its choice on seeds that it has not used.
#pragma once

#include <cstdint>
#include <functional>
#include <span>

namespace stakemine::study {

inline constexpr std::uint64_t kMostNewSeeds = 20;

/// Consecutive repetitions. The study's first seed is repetition 0.
struct SeedRange {
  std::uint64_t first = 0, count = 1;

  [[nodiscard]] std::uint64_t end() const { return first + count; }
};

/// Says how well some seeds support a claim. Several claims together have the least of their values.
enum class Evidence : std::uint8_t {
  missing,    ///< the study was interrupted
  refuted,    ///< the mean is on the wrong side
  undecided,  ///< the mean is on the right side, but an end of its 95 % interval is not
  held,
};

/// \param margins [seeds] by how much the claim holds; negative where it fails. Every seed counts: a margin that is not
/// finite stands for a run without a result, and refutes the claim. A single seed decides alone.
[[nodiscard]] Evidence evidence_of(std::span<const double> margins);

/// Tests a candidate on `seeds`, and doubles them up to `most_seeds` while it is undecided. Unless it holds, `retreat`
/// may replace it by a safer one and return true. The seeds so far have chosen that one, so it gets the next ones.
/// \return the evidence of the last test.
Evidence confirm(SeedRange seeds, std::uint64_t most_seeds, const std::function<Evidence(SeedRange)>& test,
                 const std::function<bool()>& retreat = {});

}  // namespace stakemine::study
