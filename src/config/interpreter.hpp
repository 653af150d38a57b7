// SPDX-License-Identifier: Apache-2.0
/// Lets the Python module bring members whose code is not part of the program. All is empty in other programs.
#pragma once

#include "stakemine/config/description.hpp"

#include <atomic>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::config {

struct Interpreter {
  /// The member that a name means at a JSON pointer, with its default options; nothing if it has no such member.
  std::optional<UnlistedChoice> (*find)(const FamilyBase& family, const std::string& name,
                                        const std::string& pointer) = nullptr;
  /// Each run calls it first, with the unlisted choices of its config, and holds the result until it ends.
  std::atomic<std::shared_ptr<void> (*)(const UnlistedChoices& choices)> begin_run = nullptr;
  std::vector<InputFile> scripts{};        ///< take the place of the program among the inputs of a run
  std::string shipped_configs{};           ///< their folder
  std::vector<std::string> python_code{};  ///< the hashes of a script's code, as in a manifest
  /// Whether this thread writes a config without the arguments that are bound in Python objects.
  static inline thread_local bool omits_bound_arguments = false;
};

[[nodiscard]] inline Interpreter& interpreter() {
  static Interpreter only;
  return only;
}

/// Returns the hashes of a job's Python code: those that its caller has given, or else those of the running script.
[[nodiscard]] inline const std::vector<std::string>& python_code_of_job(const std::vector<std::string>& given) {
  return given.empty() ? interpreter().python_code : given;
}

}  // namespace stakemine::config
