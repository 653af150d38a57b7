// SPDX-License-Identifier: Apache-2.0
/// Lays out the help texts in the same way with every version of CLI11. Its newer versions break the lines of a
/// description anew, which destroys our tables.
#pragma once

#include "stakemine/shard_work.hpp"

#include <cstddef>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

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
    std::string group;
    for (const CLI::App* command :
         app->get_subcommands([](const CLI::App* subcommand) { return !subcommand->get_group().empty(); })) {
      if (std::exchange(group, command->get_group()) != command->get_group()) commands += "\n" + group + ":\n";
      const std::string description = command->get_description();
      commands += row(command->get_name(), description.substr(0, description.find('\n')), kCommandColumn);
    }
    if (app->get_parent() != nullptr && app->get_name() == "scale") usage = scale_examples(name) + usage;
    return app->get_description() + "\n" + (commands.empty() ? usage : examples(name) + usage + " SUBCOMMAND") + "\n" +
           section("Positionals", positionals) + commands + section("Options", options) + "\n" +
           (commands.empty() ? "" : kManual);
  }

 private:
  static constexpr std::size_t kOptionColumn = 30, kCommandColumn = 14;
  static constexpr const char* kManual =
      "The manual begins at README.md, in the source tree or in share/stakemine of an installation.\n";

  static std::string examples(const std::string& name) {
    // The shipped configs have their own tasks, so a program with a custom workload needs another network.
    constexpr const char* kOwnWork = R"(  $ echo '{{"seed": 1, "rounds": 3, "miners": [{{"count": 8}}]}}' >example.json
  $ {0} run example.json
  $ {0} scale example.json --nodes 10,100 --repetitions 1
  $ {0} stress example.json --duration 2
)";
    constexpr const char* kShipped = R"(  $ {0} run quickstart
  $ {0} scale stake-mine --nodes 10,100,1000
  $ {0} stress stress/many-to-one --duration 2
)";
    const bool has_own_work = tasks::WorkScope::current() != nullptr;
    return section("Examples", has_own_work ? fmt::format(kOwnWork, name) : fmt::format(kShipped, name)) + "\n";
  }

  // \param name of the program and the command.
  static std::string scale_examples(const std::string& name) {
    constexpr const char* kOwnWork = R"(  $ echo '{{"seed": 1, "rounds": 3, "miners": [{{"count": 8}}]}}' >example.json
  $ {0} scale example.json --nodes 4,16 --repetitions 1 --out sizes
)";
    constexpr const char* kShipped = "  $ {0} scale star-scaling --nodes 10,30,100 --out sizes\n";
    const std::string program = name.substr(0, name.rfind(' '));
    const bool has_own_work = tasks::WorkScope::current() != nullptr;
    const std::string study = has_own_work ? fmt::format(kOwnWork, program) : fmt::format(kShipped, program);
    return section("Examples", study + "  $ " + program + " run sizes/decision.json\n") + "\n";
  }

  std::string value_of(const CLI::Option* option) const {
    std::string text = make_option_opts(option);
    const std::string in_brackets = " [" + option->get_default_str() + "] ";
    if (const std::size_t position = text.find(in_brackets); position != std::string::npos)
      text.replace(position, in_brackets.size(), "=" + option->get_default_str());
    return text;
  }

  static std::string section(const std::string& title, const std::string& rows) {
    return rows.empty() ? "" : "\n" + title + ":\n" + rows;
  }

  static std::string row(const std::string& name, const std::string& description, std::size_t column = kOptionColumn) {
    const std::string next_line = "\n" + std::string(column, ' ');
    std::string text = "  " + name;
    text += text.size() < column ? std::string(column - text.size(), ' ') : next_line;
    for (const char letter : description) text += letter == '\n' ? next_line : std::string(1, letter);
    return text + "\n";
  }
};

}  // namespace stakemine::tools
