// SPDX-License-Identifier: Apache-2.0
/// Decides what may be replaced in a folder, for every kind of result. A new file of a result gets its name here.
#pragma once

#include "stakemine/input/input_file.hpp"
#include "stakemine/report/manifest.hpp"

#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

enum class FolderKind : std::uint8_t {
  free,     ///< nothing, or a folder in which nothing would be replaced
  foreign,  ///< stakemine did not write it
  run,      ///< also a stress test
  sweep,    ///< also a study that was killed before it wrote what it is
  scale,
  plan,
  incentives,
};

/// The name of a config in the name of a folder. Standard input is "-", which commands would take for an option.
[[nodiscard]] inline std::string name_of_folder(std::string_view name) {
  return name == "-" || name.starts_with("--") ? "stdin" + std::string{name.substr(1)} : std::string{name};
}

/// The sorted names of a folder's entries, as far as it can be read.
[[nodiscard]] std::vector<std::string> names_in_folder(const std::filesystem::path& folder);
/// At most so many bytes of a regular file; empty if it cannot be read.
[[nodiscard]] std::string beginning_of(const std::filesystem::path& file, std::size_t bytes);

/// Empty if the manifest is missing or cannot be read.
[[nodiscard]] Manifest manifest_in(const std::filesystem::path& folder);
/// No manifest lists the trace, so it is recognised by the beginning that TraceEvents writes.
[[nodiscard]] bool is_own_trace(const std::filesystem::path& file);

/// Recognises a folder by its content. A symbolic link is foreign.
[[nodiscard]] FolderKind kind_of_folder(const std::filesystem::path& folder);
[[nodiscard]] bool is_study(FolderKind kind);

/// Whether it is one of the fixed names of a result of this kind. Other files belong to the user, except the journal of
/// a study and the bases of advice that it has listed (written_files.hpp).
[[nodiscard]] bool is_file_of(FolderKind kind, std::string_view name);
/// The folders of the runs that a study of this kind has kept in `study`.
[[nodiscard]] std::vector<std::filesystem::path> kept_run_folders(const std::filesystem::path& study, FolderKind kind);

/// \throws UserError if a run of the user has a name such as runs/cell-0-seed-1 in the folder of a sweep.
void check_names_of_cells(const std::filesystem::path& sweep);

/// Checks that the study in this folder can write its tables, and a plan its runs, again without losing a file of the
/// user. Changes nothing. \throws UserError
void check_continuation(const std::filesystem::path& study);

/// Refuses to continue a study of another kind. A sweep and a plan of one file would accept each other's journal.
/// \throws UserError
void check_same_kind(const std::filesystem::path& study, FolderKind wanted);

/// Checks that a result of the kind `wanted` may replace what is in the folder. A run replaces only a run, and a study
/// only a study. Neither replaces a file of the user, or one of its own inputs. Changes nothing. \throws UserError
void check_replacement(const std::filesystem::path& folder, FolderKind wanted,
                       std::span<const config::NamedFile> inputs = {});

/// \throws UserError if the folder belongs to another user. For an empty one that can be written, such as a container's
/// volume, the error advises a subfolder.
void refuse_folder_of_other_owner(const std::filesystem::path& folder);

/// Follows a symbolic link only if it belongs to this user, since another user's link may lead anywhere.
[[nodiscard]] std::filesystem::path resolve_own_link(const std::filesystem::path& path);

}  // namespace stakemine::report
