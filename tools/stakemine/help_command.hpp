// SPDX-License-Identifier: Apache-2.0
/// Help, the man page and completion in shells. All follow from the definition of the command line in main.cpp.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace stakemine::tools {

struct HelpArguments {
  std::string command;  ///< empty: all
  bool man = false;     ///< print the man page instead
};
int help_command(const CLI::App& app, const HelpArguments& arguments);

/// \throws UserError if the word is not a command. It names the command that was probably meant.
void check_command(const CLI::App& app, const std::string& word);

/// Prints the script that makes a shell complete commands of this program. \param shell bash, zsh or fish.
int completion_command(const std::string& shell);

/// For these scripts: prints what can follow, one word a line. The line `<files>` stands for the names of files.
/// \param words the words after `stakemine`, of which the last one is incomplete.
int complete_command(const CLI::App& app, const std::vector<std::string>& words);

}  // namespace stakemine::tools
