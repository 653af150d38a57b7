// SPDX-License-Identifier: Apache-2.0
/// The best of many candidates looks better than it is, so every study tests its choice on seeds that it has not used.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>

namespace stakemine::experiment {
struct ExperimentConfig;
}

namespace stakemine::study {

inline constexpr std::uint64_t kMostNewSeeds = 20;
/// So many seeds show a fault that strikes 2 % of the runs, with a probability of 96 %.
inline constexpr std::size_t kSeedsWithoutLoss = 160;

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

/// As evidence_of(), but allows for a loss that is too rare to have struck these seeds. The claim must also hold if one
/// further seed misses by `worst_miss`. For seeds without any loss, this is close to the rule of three (Hanley and
/// Lippman-Hand 1983). If no miss is known, or the claim allows none, seeds that agree decide only if they are 160.
/// \param worst_miss the lowest negative margin that chance has caused in a similar run.
[[nodiscard]] Evidence evidence_despite_rare_losses(std::span<const double> margins, std::optional<double> worst_miss);

/// Whether faults or stragglers strike by chance, so that most runs may have none.
[[nodiscard]] bool has_rare_faults(const experiment::ExperimentConfig& config);

/// Tests a candidate on `seeds`, and doubles them up to `most_seeds` while it is undecided. Unless it holds, `retreat`
/// may replace it by a safer one and return true. The seeds so far have chosen that one, so it gets the next ones.
/// \return the evidence of the last test.
Evidence confirm(SeedRange seeds, std::uint64_t most_seeds, const std::function<Evidence(SeedRange)>& test,
                 const std::function<bool()>& retreat = {});

}  // namespace stakemine::study
