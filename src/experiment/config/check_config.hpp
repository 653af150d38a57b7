// SPDX-License-Identifier: Apache-2.0
/// Completes a config, and checks its names, its counts, and that its options have an effect. Each function reports
/// errors to the reader. Features that exclude each other are in conflicts.hpp.
#pragma once

#include "stakemine/config/reader.hpp"
#include "stakemine/experiment/config.hpp"

#include <cstdint>
#include <string_view>

namespace stakemine::experiment {

/// Sets the defaults that depend on several sections, and what follows from the groups' files.
void complete(ExperimentConfig& config, config::Reader& reader);
/// Makes all checks below, unless the reader has errors already.
void check_sections(const ExperimentConfig& config, config::Reader& reader);

/// Checks that compression has an effect, and that a grid has room for all miners.
void check_exchange(const ExperimentConfig& config, config::Reader& reader);
/// Checks that the sections "faults" and "protocol" fit together and to the rest of the config. Reads the files of
/// outage traces.
void check_faults(const ExperimentConfig& config, std::uint64_t miners, config::Reader& reader);
/// Checks that the groups in "incentives" exist, and that all options have an effect.
void check_incentives(const ExperimentConfig& config, config::Reader& reader);
/// Checks that the protection is possible.
void check_privacy(const ExperimentConfig& config, std::uint64_t miners, config::Reader& reader);
/// Checks the section's delta against the number of protected units. \param name of the units, in the plural.
void check_delta(const ExperimentConfig& config, std::uint64_t units, std::string_view name, config::Reader& reader);
/// Checks that validators, the consensus and the reward rule fit together.
void check_validators(const ExperimentConfig& config, config::Reader& reader);

/// Checks that the groups in "game" exist.
void check_game(const ExperimentConfig& config, config::Reader& reader);
/// Placing nodes allocates memory for each. Larger networks are checked when they are built, after the check of their
/// memory.
inline constexpr std::uint64_t kMaxPlacedAhead = 100'000'000;
/// Checks that the network's places fit the number of nodes.
void check_network(const ExperimentConfig& config, config::Reader& reader);

/// Divides the rows of CSV files with stakes among the groups that read them: sets the `rows` of these groups, and
/// their counts. Groups that were divided before keep their rows.
void divide_rows(ExperimentConfig& config, config::Reader& reader);
/// Lets the seed draw the rows of a group that has longer lists than miners.
void shuffle_rows(MinerGroup& group);

}  // namespace stakemine::experiment
