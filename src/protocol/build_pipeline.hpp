// SPDX-License-Identifier: Apache-2.0
/// Builds the list of a round's stages from the config. No other place decides whether a stage is part of the run. Of
/// all stages, only evaluate_model changes the model.
#pragma once

#include "protocol/round_stage.hpp"

namespace stakemine::protocol {

struct ProtocolSetup;
struct RunParts;

/// \param parts must outlive the stages.
[[nodiscard]] RoundPipeline build_pipeline(RunParts& parts);

/// Whether a stage of this run needs an entry in the plan for each chunk (it declares kReadsSingleResults). Otherwise,
/// the plan may have only the number of shards that each miner has delivered.
[[nodiscard]] bool stages_read_single_results(const ProtocolSetup& setup);

/// Whether a stage of this run can write the column of rounds.csv. \param column one of round_metrics().
[[nodiscard]] bool may_have_column(const ProtocolSetup& setup, std::string_view column);

}  // namespace stakemine::protocol
