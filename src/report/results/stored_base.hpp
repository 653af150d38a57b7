// SPDX-License-Identifier: Apache-2.0
/// The copy of the base config in the folder of a sweep, or of a plan over a sweep file. Its defaults are not spelt
/// out, because they may depend on the axes.
#pragma once

#include "stakemine/report/manifest.hpp"
#include "stakemine/report/study_directory.hpp"
#include "stakemine/study/sweep.hpp"

namespace stakemine::report {

void store_base(const StudyDirectory& directory, const config::Value& base);
/// Adds the copy to the files of the manifest, if the folder has one.
void list_stored_base(const StudyDirectory& directory, Manifest& manifest);

/// Reads the sweep.json or plan.json of a folder, with the base that its runs had. \throws UserError if that is lost.
[[nodiscard]] study::Sweep read_stored_sweep(const std::filesystem::path& definition);

/// A trivial network that stands in for one that cannot be read. It has the seed that the base and the changes give.
[[nodiscard]] experiment::ExperimentConfig config_with_seed_of(const config::Value& base,
                                                               std::vector<config::Override> changes);

/// Reads the grid and the seeds of a sweep whose configs have parts that were written in Python, without these parts.
/// Absent for any other sweep. Its configs have only their seeds, so it serves for tables, but not for an answer or a
/// page. \param definition its sweep.json.
[[nodiscard]] std::optional<study::Sweep> grid_of_python_sweep(const std::filesystem::path& definition);

/// A line for the user if the base that this definition names differs from the copy; else empty.
[[nodiscard]] std::string describe_edited_base(const std::filesystem::path& definition);

}  // namespace stakemine::report
