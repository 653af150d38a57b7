// SPDX-License-Identifier: Apache-2.0
/// Compares the runs of a network without and with a change, under the same seeds.
#pragma once

#include "stakemine/study/limit_search.hpp"

#include "study/judge/long_run.hpp"
#include "study/runs/scale_record.hpp"

#include <utility>

namespace stakemine::study {

/// Holds two runs under the same seed: first the one without the change, and then the one with it.
using ProbePair = std::pair<Probe, Probe>;

/// A figure of summary.json that tells the gain.
struct ComparedFigure {
  std::string_view metric;
  double before = 0;
  double after = 0;
  double gain = 0;  ///< 0 if the change misses a target that was reached
};
/// Measures the factor by which a change speeds up a run. It compares the two times, or rates if the work differs.
[[nodiscard]] ComparedFigure compare(const Probe& before, const Probe& after);
/// Returns the geometric mean with its interval, so that twice as fast and half as fast cancel out.
[[nodiscard]] SpeedFactor mean_of_factors(std::vector<double> factors);
/// Returns the geometric mean of the gains. Absent if no pair has done work.
[[nodiscard]] std::optional<SpeedFactor> mean_factor(std::span<const ProbePair> pairs);

/// Whether the run with the change has a good outcome. A change is not blamed for a model that learns nothing, if the
/// unchanged network learns nothing either.
[[nodiscard]] bool has_not_failed(const Probe& before, const Probe& after);
/// Whether the change keeps all the work and all the decisions of a round. *Decisions* are the changes of the model,
/// the committed rounds, and the ratings that arrive in time.
[[nodiscard]] bool keeps_everything(const Probe& before, const Probe& after);
/// Whether the changed network loses notably more of its job. It may then be faster only because it gives up sooner.
[[nodiscard]] bool gives_up_sooner(std::span<const ProbePair> pairs);
/// The share of its useful work or of its decisions, whichever is less, that a network keeps on other hardware.
/// \param described its runs on the hardware of the config.
[[nodiscard]] double kept_share(std::span<const Probe> described, std::span<const Probe> other);
/// Whether the change does too little work in the mean, or its useful share under one seed is ten points too low.
[[nodiscard]] bool loses_work(std::span<const ProbePair> pairs);
/// Whether the change gives a worse model. \param pairs at least one.
[[nodiscard]] bool learns_less(std::span<const ProbePair> pairs);
/// Returns the aim that the change achieves with the best ruling, and the constraint that holds the evidence. Under
/// each seed, the *margin* of an aim says by how much the change achieves it; it is negative if the change falls short.
[[nodiscard]] std::pair<AdviceAim, Constraint> best_aim(std::span<const ProbePair> pairs);

/// Returns a remedy, which is an entry of the advice. Only its factor, its means and its `check` are set.
/// \param pairs at least one.
[[nodiscard]] Remedy remedy_of_means(std::span<const ProbePair> pairs, std::uint64_t nodes);
/// Adds the figures that advice.json has of the first seed.
void add_first_seed(const ProbePair& first, Remedy& remedy);

/// Whether the gain of a change lasts in longer runs. `remedy` gets the figures that differ there. If the gain grows,
/// its factor and interval grow with it.
[[nodiscard]] bool lasts_in_longer_runs(const LongRun& before, const LongRun& after, Remedy& remedy);

/// The share of the miners that have no work in a round.
[[nodiscard]] double idle_share_of(const Probe& run, std::uint64_t nodes);

}  // namespace stakemine::study
