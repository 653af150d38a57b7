// SPDX-License-Identifier: Apache-2.0
/// Shrinks a large network to a *miniature*, which has the same fraction of its miners, of its shards and of each
/// capacity that miners share. A miner then has the same work, and a link the same load (Pan, Prabhakar, Psounis and
/// Wischik 2003, "SHRiNK"). But a miniature has milder extremes and fewer rare faults, so it can only propose a design.
#pragma once

#include "stakemine/study/scale.hpp"

#include "study/runs/scale_record.hpp"

#include <cstdint>
#include <span>

namespace stakemine::study {

/// Says which network answers a question. A size without a miniature answers both kinds itself.
enum class Fidelity : std::uint8_t { real, miniature };

/// Whether the largest size has at least twice the miners of a miniature, even if this config cannot shrink.
[[nodiscard]] bool is_large(const ScaleStudy& study);
/// The same for any size.
[[nodiscard]] bool is_large(const ScaleStudy& study, std::uint64_t nodes);
/// Returns the miners of the miniature of a size, which are `nodes` if it has none.
[[nodiscard]] std::uint64_t miners_of_miniature(const ScaleStudy& study, std::uint64_t nodes);
/// Whether a network that can shrink still can after these changes.
[[nodiscard]] bool keeps_miniature(std::span<const config::Override> changes);

/// \param miners from miners_of_miniature(). \throws UserError if the config is not legal with so few.
[[nodiscard]] experiment::ExperimentConfig miniature_of(experiment::ExperimentConfig config, std::uint64_t miners);
/// Returns the run of a miniature with the amounts of a network that is so many times as large.
[[nodiscard]] Probe enlarged(Probe run, double times);

}  // namespace stakemine::study
