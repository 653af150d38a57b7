// SPDX-License-Identifier: Apache-2.0
/// Declares the kinds of arguments that several commands have.
#pragma once

#include "stakemine/command_parts.hpp"
#include "stakemine/commands.hpp"
#include "stakemine/config/shipped_configs.hpp"

#include <limits>
#include <optional>
#include <string>

#include <CLI/CLI.hpp>

namespace stakemine::tools {

// A file, or the name of a config that comes with the program.
template <class Names>
CLI::Option& add_config(CLI::App& command, const std::string& name, Names& names, const std::string& text) {
  return *command.add_option(name, names, text)
              ->required()
              ->type_name("CONFIG")
              ->transform([](const std::string& given) { return config::find_config(given, shipped_folder()); });
}

// CLI11's own options for numbers read 010 as 8 and -1 as 2^64 - 1. \param number may be optional.
template <class Target>
CLI::Option* add_number(CLI::App& app, const std::string& name, Target& number, const std::string& help) {
  using Number = typename decltype(std::optional{number})::value_type;
  const auto read = [&number, name](const CLI::results_t& words) {
    number = static_cast<Number>(parse_count(words.front(), name, std::numeric_limits<Number>::max()));
    return true;
  };
  return app.add_option(name, read, help)->type_name("UINT");
}

template <class Target>
CLI::Option* add_target(CLI::App& app, Target& accuracy, const std::string& help) {
  const auto read = [&accuracy](const std::string& text) { accuracy = parse_target(text); };
  return app.add_option_function<std::string>("--target", read, help)->type_name("FLOAT");
}

}  // namespace stakemine::tools
