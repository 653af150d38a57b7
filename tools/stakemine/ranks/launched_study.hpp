// SPDX-License-Identifier: Apache-2.0
/// Starts the command of a study, on several ranks if a launcher has started them.
#pragma once

#include "stakemine/commands.hpp"

#include <functional>

namespace stakemine::tools {

/// \param arguments those that `command` reads; they are fitted to this rank first. \return the exit status.
[[nodiscard]] int launch_study(StudyArguments& arguments, const std::function<int()>& command);

template <class Arguments>
[[nodiscard]] auto on_launched_ranks(int (*command)(const Arguments&)) {
  return [command](Arguments& arguments) { return launch_study(arguments.study, [&] { return command(arguments); }); };
}

}  // namespace stakemine::tools
