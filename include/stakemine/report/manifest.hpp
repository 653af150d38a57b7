// SPDX-License-Identifier: Apache-2.0
/// How, where and when a run was made. These data may differ between two runs with the same config and seed, and are
/// therefore not part of the result.
#pragma once

#include "stakemine/core/content_hash.hpp"
#include "stakemine/experiment/result.hpp"

#include <cstdint>
#include <ostream>
#include <string>
#include <vector>

namespace stakemine::report {

struct Manifest {
  std::string version;   ///< of stakemine, e.g. "0.1.0"
  std::string git_id;    ///< `git describe --always --dirty` of the source; "unknown" outside a checkout
  std::string compiler;  ///< with its version and the target's architecture
  std::string host;      ///< the machine's name
  std::string system;    ///< its kernel and architecture
  std::uint64_t seed = 0;
  std::string digest;                     ///< of the finished run
  std::uint64_t threads = 0;              ///< used by the run
  std::uint64_t hardware_threads = 0;     ///< available on the machine
  std::string started;                    ///< UTC, ISO 8601, whole seconds
  std::string finished;                   ///< in the same format; empty while the run is in progress
  std::vector<std::string> command_line;  ///< the name of the program and its arguments
  std::vector<experiment::Phase> phases;  ///< the real time that each phase took
  std::vector<NamedHash> inputs;          ///< the files that the config names, under the same names
  std::vector<NamedHash> files;           ///< the other files of the folder as they were written, except the page
  std::uint32_t format = 0;               ///< of the folder (core/versions.hpp)
  std::uint32_t results_version = 0;      ///< of the numbers in it
  std::string math_library = {};          ///< its hash (core/math_library.hpp); empty in folders of 0.2.0 and before
  std::vector<std::string> python_code = {};  ///< a hash and a name for each part of the user's Python objects
};

/// Creates a manifest with the data known at the start of a run: the build, the machine and the time.
[[nodiscard]] Manifest begin_manifest(std::vector<std::string> command_line);

/// A hash of the build. Journals and checkpoints record it, but other builds may continue them (core/versions.hpp).
[[nodiscard]] NamedHash hash_of(const Manifest& build);

/// The current time in the format of `started` and `finished`.
[[nodiscard]] std::string current_time_utc();

/// Writes manifest.json. Its last member is the hash of the others.
void write_manifest(std::ostream& out, const Manifest& manifest);

}  // namespace stakemine::report
