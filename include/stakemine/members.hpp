// SPDX-License-Identifier: Apache-2.0
/// Adds your own members to the families, and gives your program the commands of stakemine (docs/code/cpp.md):
///
///     int main(int argc, char** argv) {
///       stakemine::add_member<Root, stakemine::stake::Weighting>("root", "A root of the stake.");
///       return stakemine::run_main(argc, argv);
///     }
///
/// Also include the header of the family, and config/description.hpp if the member has options.
///
/// You can also put a member into a config without adding it to its family. Its options may then hold values that JSON
/// cannot, such as a pointer to your data:
///
///     static const auto root = config::member<Root, stake::Weighting>("root", "A root of the stake.", "");
///     network.allocation.emplace().weighting = {root, std::make_shared<Root::Options>(Root::Options{.degree = 3})};
///
/// The object `root` must outlive the config. The config keeps this member when `edit_config`, a baseline or a study
/// changes other values. However, a program that reads the run's stored `config.json` must first register a member of
/// the same name with `add_member`.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"

#include <string>
#include <type_traits>
#include <utility>

namespace stakemine {
namespace detail {

/// The command line of stakemine. \param mpi_plug_in a further place of that file; may be empty.
int run_commands(int argc, char** argv, const char* mpi_plug_in);
/// The same for a user's program, whose name then appears in help and advice.
int run_commands_of_program(int argc, char** argv, const char* mpi_plug_in);

}  // namespace detail

/// Adds the class M to the family Base. Configs can then choose it by this name, and `list`, `explain` and `schema`
/// show it. M is constructed from M::Options, which need a description(), or without arguments if it has no Options.
/// Call it before configs are read, and before other threads use the library.
/// \param name a letter, followed by letters, digits, `_`, `-` and `.`. \param summary one sentence. \param source the
/// paper that it comes from. \throws UserError if the name is taken or illegal, or after 100 members of one family.
template <class M, class Base>
void add_member(std::string name, std::string summary, std::string source = "—") {
  static_assert(std::is_convertible_v<M*, Base*>, "add_member<M, Base>: M must derive publicly from the family Base");
  Base::family().add(config::member<M, Base>(std::move(name), std::move(summary), std::move(source)));
}

/// Gives your program all commands of stakemine. \return the exit status.
[[nodiscard]] inline int run_main(int argc, char** argv) {
#ifdef STAKEMINE_MPI_PLUG_IN  // The CMake target defines it.
  return detail::run_commands_of_program(argc, argv, STAKEMINE_MPI_PLUG_IN);
#else
  return detail::run_commands_of_program(argc, argv, "");
#endif
}

}  // namespace stakemine
