// SPDX-License-Identifier: Apache-2.0
/// The command lines of random_runs and random_laws. They share a source, because CLI11 takes long to compile.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::test {

struct Options {
  std::uint64_t seed = 1;
  double seconds = 60;
  std::optional<std::uint64_t> runs, only_case;
  std::uint64_t times = 1;
  std::optional<std::uint64_t> smaller;
  std::string program = STAKEMINE_PROGRAM, against, write, keep = "random_runs.failures";
  std::vector<std::string> ignored, lifted;
  bool digests = false;
};

struct LawOptions {
  std::uint64_t seed = 1, first = 0;
  double seconds = 60;
  std::optional<std::uint64_t> runs;
  std::string program = STAKEMINE_PROGRAM, keep = "random_laws.failures";
};

/// These end the program after `--help`, or with status 2 after a mistake.
[[nodiscard]] Options parse_run_options(int argc, char** argv);
[[nodiscard]] LawOptions parse_law_options(int argc, char** argv);

}  // namespace stakemine::test
