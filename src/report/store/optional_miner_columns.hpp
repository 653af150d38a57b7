// SPDX-License-Identifier: Apache-2.0
/// The columns of miners.csv that only some runs have. Writing and reading share this list, so that `report` draws its
/// page from the same data as `run`.
#pragma once

namespace stakemine::report {

/// Calls `see(name, values)` for each such column of a MinerTable, in the order of the file.
void for_each_optional_column(auto& miners, const auto& see) {
  see("profit", miners.profit);
  see("stake_at_end", miners.stake_at_end);
  see("contribution", miners.contribution);
  see("contribution_error", miners.contribution_error);
  see("reputation", miners.reputation);
  see("delegated", miners.delegated);
  see("epsilon", miners.epsilon);
  see("selected", miners.selected);
  see("vesting", miners.vesting);
  see("upload_bps", miners.upload_bps);
  see("path_latency_s", miners.path_latency_s);
  see("slashed", miners.slashed);
}

}  // namespace stakemine::report
