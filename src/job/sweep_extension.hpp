// SPDX-License-Identifier: Apache-2.0
/// Continues a stored sweep with more repetitions.
#pragma once

#include "stakemine/report/study_directory.hpp"
#include "stakemine/report/sweep_job.hpp"

namespace stakemine::report {

/// If the folder has this sweep with fewer repetitions, its journal becomes that of `sweep`, and its tables and its
/// page are removed. \param identity of `sweep` and its input files. \return whether it did so; sweep.json must then be
/// written again. \throws UserError that names what has changed, if the folder has another grid.
[[nodiscard]] bool extend_stored_sweep(const StudyDirectory& directory, const study::Sweep& sweep,
                                       const SweepOptions& how, const std::vector<NamedHash>& identity);

}  // namespace stakemine::report
