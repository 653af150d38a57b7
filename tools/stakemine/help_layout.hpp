// SPDX-License-Identifier: Apache-2.0
/// Lays out the help texts in the same way with every version of CLI11. Its newer versions break the lines of a
/// description anew, which destroys our tables.
#pragma once

#include <cstddef>
#include <string>

#include <CLI/CLI.hpp>

namespace stakemine::tools {

class HelpLayout final : public CLI::Formatter {
 public:
  std::string make_help(const CLI::App* app, std::string name, CLI::AppFormatMode /*mode*/) const override {
    std::string usage = "Usage: " + name + " [OPTIONS]", positionals, options, commands;
    for (const CLI::Option* option : app->get_options()) {
      if (option->get_group().empty()) continue;
      const bool is_positional = option->get_positional();
      if (is_positional) usage += " " + make_option_usage(option);
      (is_positional ? positionals : options) +=
          row(option->get_name(is_positional, !is_positional) + value_of(option), option->get_description());
    }
    for (const CLI::App* command : app->get_subcommands([](const CLI::App* one) { return !one->get_group().empty(); }))
      commands += row(command->get_name(), command->get_description());
    return app->get_description() + "\n" + usage + (commands.empty() ? "\n" : " SUBCOMMAND\n") +
           section("Positionals", positionals) + section("Options", options) + section("Subcommands", commands) + "\n";
  }

 private:
  std::string value_of(const CLI::Option* option) const {
    std::string text = make_option_opts(option);
    const std::string in_brackets = " [" + option->get_default_str() + "] ";
    if (const std::size_t place = text.find(in_brackets); place != std::string::npos)
      text.replace(place, in_brackets.size(), "=" + option->get_default_str());
    return text;
  }

  static std::string section(const std::string& title, const std::string& rows) {
    return rows.empty() ? "" : "\n" + title + ":\n" + rows;
  }

  static std::string row(const std::string& name, const std::string& description) {
    constexpr std::size_t kColumn = 30;
    const std::string next_line = "\n" + std::string(kColumn, ' ');
    std::string text = "  " + name;
    text += text.size() < kColumn ? std::string(kColumn - text.size(), ' ') : next_line;
    for (const char letter : description) text += letter == '\n' ? next_line : std::string(1, letter);
    return text + "\n";
  }
};

}  // namespace stakemine::tools
