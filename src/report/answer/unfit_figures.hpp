// SPDX-License-Identifier: Apache-2.0
/// Finds why a better figure may not mean a better design. Rankings, goals and plans share these checks.
/// Each function returns nothing if there is nothing to say.
#pragma once

#include "stakemine/study/sweep.hpp"

#include "report/answer/finding.hpp"

#include <string_view>

namespace stakemine::report {

/// Says that the sweep varies models for which this figure means different things.
[[nodiscard]] Clause unlike_models_sentence(const study::Sweep& sweep, std::string_view path);
/// Measures of inequality count identities, so they improve under a rule that favours an owner with many.
[[nodiscard]] bool counts_identities(std::string_view path);
/// Such as "counts an owner in `sybil` as 6 separate miners", with a second sentence on the remedy.
[[nodiscard]] Clause split_owner_words(const experiment::ExperimentConfig& config);
/// The same as a warning after a choice, if this figure counts identities.
[[nodiscard]] Clause split_owner_sentence(const experiment::ExperimentConfig& config, const std::string& path);
/// Whether the axis varies who may take part.
[[nodiscard]] bool varies_admission(const config::Axis& axis);
/// Says that the run of this config shuts out honest miners. Many figures improve by that.
[[nodiscard]] Clause shut_out_sentence(const experiment::ExperimentConfig& config, const std::string& name);

}  // namespace stakemine::report
