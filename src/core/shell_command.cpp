// SPDX-License-Identifier: Apache-2.0
#include "core/shell_command.hpp"

#include "core/printable.hpp"

#include <string_view>

#include <fmt/format.h>

namespace stakemine {
namespace {

constexpr std::string_view kPlainCharacters =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_./=:,+@%";

// Spells control characters as escapes, so that the word is still right after the terminal's filter.
std::string escaped_word(std::string_view argument) {
  std::string word = "$'";
  for (const char character : argument) {
    const bool is_plain = character == ' ' || kPlainCharacters.find(character) != std::string_view::npos;
    word += is_plain ? std::string{character} : fmt::format("\\{:03o}", static_cast<unsigned char>(character));
  }
  return word + '\'';
}

}  // namespace

std::string shell_word(const std::string& argument) {
  if (!argument.empty() && argument.find_first_not_of(kPlainCharacters) == std::string::npos) return argument;
  if (printable(argument) != argument) return escaped_word(argument);
  std::string word = "'";
  for (const char character : argument) {
    if (character == '\'') word += "'\\'";
    word += character;
  }
  return word + '\'';
}

std::string shell_command(const std::vector<std::string>& arguments) {
  const bool is_script = !arguments.empty() && arguments.front().ends_with(".py");
  std::string command = is_script ? "python3" : "";
  for (const std::string& argument : arguments) {
    if (!command.empty()) command += ' ';
    command += shell_word(argument);
  }
  return command;
}

}  // namespace stakemine
