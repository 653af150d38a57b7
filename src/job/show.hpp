// SPDX-License-Identifier: Apache-2.0
/// `stakemine show`: what happened in a round of a stored run, or to one of its miners.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <iosfwd>
#include <optional>
#include <string>

namespace stakemine::report {

struct ShowOptions {
  std::filesystem::path run;
  std::optional<std::uint64_t> round{}, miner{};  ///< without both: the slowest round
  std::function<void(const std::string& line)> notify = [](const std::string&) {};
  std::string miner_name{};  ///< instead of `miner`: its name, or that of its group
};

/// Writes the waits, and then the assignments. \throws UserError if the run lacks the round or the miner, or, after the
/// waits, if its assignments are neither stored nor repeatable.
void show_run(const ShowOptions& options, std::ostream& out);

}  // namespace stakemine::report
