// SPDX-License-Identifier: Apache-2.0
/// Reads a sample of the rows in the way in which a run of a proposal would read them.
#pragma once

#include "stakemine/learning/csv_proposal.hpp"

#include "learning/data/csv_files_source.hpp"
#include "learning/data/csv_tables.hpp"

namespace stakemine::learning {

/// So many values of a column are in the sample, if the rows in use have as many.
inline constexpr std::size_t kSampledValuesOfColumn = 5;

/// The section "data" of the proposal. Its `path` is the first of its `paths`.
[[nodiscard]] CsvFilesSource::Options data_of_proposal(const ProposalRequest& request, const CsvProposal& proposal);

/// All rows of a small table. Of a large one, some thousand evenly spaced rows, and the first rows of every class and
/// holder. The ledger of each file counts all its rows, and the files are compared. The indices of the columns are
/// those of the profile. \throws UserError as a run would.
[[nodiscard]] CsvTable read_sample(const CsvFilesSource::Options& data, const CsvProposal& proposal);

/// Removes the columns that are no longer features of the proposal.
void keep_features(const CsvProposal& proposal, CsvTable& sample);

}  // namespace stakemine::learning
