// SPDX-License-Identifier: Apache-2.0
#include "core/shell_words.hpp"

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

std::string shell_words(const std::vector<std::string>& arguments) {
  std::string command;
  for (const std::string& argument : arguments) {
    if (!command.empty()) command += ' ';
    if (!argument.empty() && argument.find_first_not_of(kPlainCharacters) == std::string::npos) {
      command += argument;
      continue;
    }
    if (printable(argument) != argument) {
      command += escaped_word(argument);
      continue;
    }
    command += '\'';
    for (const char character : argument) {
      if (character == '\'') command += "'\\'";
      command += character;
    }
    command += '\'';
  }
  return command;
}

}  // namespace stakemine
