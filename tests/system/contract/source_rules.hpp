// SPDX-License-Identifier: Apache-2.0
/// Rules for the source tree that no compiler checks: allowed includes between modules, allowed places of libraries,
/// and some conventions (an SPDX line, short files, no random numbers from the standard library, since its
/// implementations differ). The rules are pure functions of path and text, so that they can be tested with invented
/// files.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace stakemine::contract {

/// Module → the modules that it may use.
using ModuleGraph = std::map<std::string, std::set<std::string>>;

struct SourceFile {
  std::string path;  ///< relative to the root of the repository, with slashes: "src/stake/webster.cpp"
  std::string text;
};

/// The layers of the design: all modules that each module is allowed to use.
[[nodiscard]] const ModuleGraph& layers();

/// Parses the list that the build writes, with one line "module: dependency dependency …" per module. \throws
/// std::runtime_error for any other format.
[[nodiscard]] ModuleGraph parse_declared(const std::string& text);

/// The graph with all indirect dependencies added. In a cycle, a module depends on itself.
[[nodiscard]] ModuleGraph transitive(const ModuleGraph& graph);

/// One line per violation: "path:line: description". Empty if the file follows the rule.
using Violations = std::vector<std::string>;

/// Finds declared dependencies that the layers forbid, cycles, and modules that the layers do not contain.
[[nodiscard]] Violations dependency_violations(const ModuleGraph& declared);

/// Finds includes of modules that the layers forbid or that the build does not declare as direct or indirect
/// dependencies.
[[nodiscard]] Violations include_violations(const SourceFile& file, const ModuleGraph& declared);

/// Finds includes against the direction of the subfolders of src/report: `store` uses no other one.
/// A public header belongs to the subfolder that has a source of its name.
[[nodiscard]] Violations report_folder_violations(const std::vector<SourceFile>& files);
/// The same for src/study, whose layers are `batch`, `runs`, `judge`, and the two searches `plan` and `scale`. It also
/// finds wording that includes a search, and a ruling outside the judge.
[[nodiscard]] Violations study_folder_violations(const SourceFile& file);
/// Finds libraries in the wrong modules (nlohmann/json, Asio, TBB), third-party headers in public headers, threads and
/// clocks in families, and a missing header of fmt that only its older versions forgive.
[[nodiscard]] Violations library_violations(const SourceFile& file);

/// Checks the SPDX line, the length of the file and `#pragma once`, and finds notes of unfinished work, random numbers
/// without a key and uses of the time of day.
[[nodiscard]] Violations habit_violations(const SourceFile& file);

/// Finds code that goes around one of three places: `report/store/replacing.hpp`, which decides what may be replaced;
/// `tools/stakemine/terminal.hpp`, which filters what is printed; and `shell_command`, which writes what users paste.
[[nodiscard]] Violations guard_violations(const SourceFile& file);

/// Finds constants, types and functions with the same name in the unnamed namespaces of two sources of a module. Clean
/// builds compile several sources of a module as one, in which such names would clash.
[[nodiscard]] Violations name_violations(const std::vector<SourceFile>& files);

/// Finds a purpose of random draws (core/random.hpp) that several files of the product name, because their draws could
/// get the same numbers. A stream with the literal seed 0 is a placeholder, and does not count.
[[nodiscard]] Violations purpose_violations(const std::vector<SourceFile>& files);

/// Reads all sources, scripts and build files below include/, src/, tests/ and tools/, except npm packages. Sorted by
/// path.
[[nodiscard]] std::vector<SourceFile> read_sources(const std::filesystem::path& root);

}  // namespace stakemine::contract
