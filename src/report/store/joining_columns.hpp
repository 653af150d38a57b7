// SPDX-License-Identifier: Apache-2.0
/// The columns that /task/compare adds to miners.csv.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "report/store/csv_writer.hpp"

#include <filesystem>

namespace stakemine::report {

void write_joining_header(CsvWriter& csv);
void write_joining_cells(CsvWriter& csv, const experiment::MinerJoining& miner);

/// Reads what the page's chart needs: each miner's rows, and its three figures by the measure. Does nothing if the
/// summary has no comparison. \throws UserError if the file is damaged.
void read_joining_columns(const std::filesystem::path& file, experiment::RunResult& result);

}  // namespace stakemine::report
