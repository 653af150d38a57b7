// SPDX-License-Identifier: Apache-2.0
#include "stakemine/help_command.hpp"

#include "stakemine/command_parts.hpp"
#include "stakemine/commands.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/catalog.hpp"

#include "core/did_you_mean.hpp"
#include "core/nearest_name.hpp"

#include <algorithm>
#include <string_view>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

namespace stakemine::tools {
namespace {

constexpr std::string_view kExitStatuses[][2] = {
    {"0", "The command is done."},
    {"1", "The command failed, a limit was exceeded, or two results differ."},
    {"2", "The command line, a config or its data is wrong. Nothing was written."},
    {"130", "The command was interrupted. What was finished is kept."}};

// The subcommands that users should know.
std::vector<const CLI::App*> commands_of(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App* command) { return !command->get_group().empty(); });
}

std::vector<std::string> names_of(const std::vector<const CLI::App*>& commands) {
  std::vector<std::string> names;
  for (const CLI::App* command : commands) names.push_back(command->get_name());
  return names;
}

std::vector<const CLI::Option*> options_of(const CLI::App& command) {
  return command.get_options([](const CLI::Option* option) { return !option->get_group().empty(); });
}

// Escapes text for roff, where a hyphen is not a minus sign, and a dot begins a request.
std::string roff(std::string_view text) {
  std::string escaped;
  for (const char letter : text) {
    if (letter == '-' || letter == '\\') escaped += '\\';
    if ((letter == '.' || letter == '\'') && (escaped.empty() || escaped.back() == '\n')) escaped += "\\&";
    escaped += letter == '\\' ? 'e' : letter;
    if (letter == '\n') escaped += ".br\n";
  }
  return escaped;
}

void print_options(const CLI::App& command) {
  for (const CLI::Option* option : options_of(command)) {
    const std::string type = option->get_type_size_max() > 0 ? option->get_type_name() : "";
    const std::string name = option->get_positional() && option->get_lnames().empty()
                                 ? fmt::format("\\fI{}\\fR", roff(type.empty() ? option->get_name() : type))
                                 : fmt::format("\\fB{}\\fR{}", roff(option->get_name(false, true)),
                                               type.empty() ? "" : fmt::format(" \\fI{}\\fR", roff(type)));
    fmt::print(".TP\n{}\n{}\n", name, roff(option->get_description()));
  }
}

void print_man_page(const CLI::App& app) {
  fmt::print(
      ".TH STAKEMINE 1 \"\" \"stakemine {}\" \"User Commands\"\n.SH NAME\nstakemine \\- simulator of stake\\-weighted, "
      "decentralised machine learning\n.SH SYNOPSIS\n.B stakemine\n\\fICOMMAND\\fR [\\fIOPTION\\fR...]\n"
      ".SH DESCRIPTION\n{}\n.PP\nA \\fICONFIG\\fR is a JSON file, or the name of a config that is installed with the "
      "program, such as quickstart.\n.SH OPTIONS\n",
      STAKEMINE_VERSION, roff(app.get_description()));
  print_options(app);
  fmt::print(".SH COMMANDS\n");
  for (const CLI::App* command : commands_of(app)) {
    fmt::print(".SS stakemine {}\n{}\n", roff(command->get_name()), roff(command->get_description()));
    print_options(*command);
  }
  fmt::print(".SH EXIT STATUS\n");
  for (const auto& [status, meaning] : kExitStatuses) fmt::print(".TP\n{}\n{}\n", status, roff(meaning));
}

constexpr std::string_view kBash = R"(_stakemine() {
  local word=${COMP_WORDS[COMP_CWORD]} found
  found=$(stakemine complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null) || return
  mapfile -t COMPREPLY < <(compgen -W "${found//<files>/}" -- "$word")
  if [[ $found == *'<files>'* ]]; then
    compopt -o filenames 2>/dev/null
    mapfile -t -O "${#COMPREPLY[@]}" COMPREPLY < <(compgen -f -- "$word")
  fi
}
complete -F _stakemine stakemine
)";

constexpr std::string_view kZsh = R"(#compdef stakemine
_stakemine() {
  local -a found
  found=("${(@f)$(stakemine complete -- "${(@)words[2,CURRENT]}" 2>/dev/null)}")
  (( ${found[(Ie)<files>]} )) && _files
  compadd -- "${(@)found:#<files>}"
}
if [[ $funcstack[1] == _stakemine ]]; then
  _stakemine "$@"
else
  compdef _stakemine stakemine
fi
)";

constexpr std::string_view kFish = R"(function __stakemine_complete
    set -l word (commandline -ct)
    set -l before (commandline -opc)
    for found in (stakemine complete -- $before[2..] "$word" 2>/dev/null)
        if test $found = '<files>'
            __fish_complete_path "$word"
        else
            echo $found
        end
    end
end
complete -c stakemine -f -a '(__stakemine_complete)'
)";

// What an option or a positional argument accepts. Its type is a list of values ("bash|zsh") or says what it is.
std::vector<std::string> values_of(const CLI::App& app, const std::string& type) {
  constexpr std::string_view kFiles = "<files>";
  if (type.find('|') != std::string::npos) return CLI::detail::split(type, '|');
  if (type == "COMMAND") return names_of(commands_of(app));
  if (type == "FAMILY") return report::list_names();
  if (type == "TOPIC") return calc_topic_names();
  std::vector<std::string> values;
  if (type.starts_with("CONFIG") || type == "SWEEP" || type == "SHIPPED")
    for (config::ShippedConfig& shipped : config::list_shipped_configs(shipped_folder()))
      values.push_back(std::move(shipped.name));
  if (type == "SHIPPED") return values;
  if (!values.empty() || type.starts_with("DIR") || type == "FILE") values.emplace_back(kFiles);
  return values;
}

}  // namespace

int help_command(const CLI::App& app, const HelpArguments& arguments) {
  if (arguments.man) {
    print_man_page(app);
    return kDone;
  }
  if (arguments.command.empty()) {
    fmt::print("{}", app.get_formatter()->make_help(&app, app.get_name(), CLI::AppFormatMode::Normal));
    return kDone;
  }
  check_command(app, arguments.command);
  fmt::print("{}", app.get_subcommand(arguments.command)->help(app.get_name()));
  return kDone;
}

void check_command(const CLI::App& app, const std::string& word) {
  const std::vector<std::string> names = names_of(commands_of(app));
  if (std::ranges::find(names, word) != names.end()) return;
  const std::vector<std::string_view> legal{names.begin(), names.end()};
  std::string meant;
  if (word.ends_with(".json") || config::find_config(word, shipped_folder()) != word) {
    meant = "run " + word;
  } else if (const auto near = nearest_name(word, legal)) {
    meant = *near;
  }
  throw UserError(fmt::format("stakemine: no command \"{}\"; {}", word,
                              meant.empty() ? "expected " + quoted_list(legal) : did_you_mean(meant)));
}

int completion_command(const std::string& shell) {
  if (shell != "bash" && shell != "zsh" && shell != "fish")
    throw UserError(fmt::format("completion: \"{}\" is not legal; expected bash, zsh or fish", shell));
  fmt::print("{}", shell == "bash" ? kBash : shell == "zsh" ? kZsh : kFish);
  return kDone;
}

int complete_command(const CLI::App& app, const std::vector<std::string>& words) {
  const CLI::App* command = &app;
  const CLI::Option* unfinished = nullptr;  // an option whose value comes next
  std::size_t arguments = 0;
  const std::string current = words.empty() ? "" : words.back();
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    const std::string& word = words[i];
    if (unfinished != nullptr) {
      unfinished = nullptr;
    } else if (word.starts_with('-')) {
      const CLI::Option* const option = command->get_option_no_throw(word);
      if (option != nullptr && option->get_type_size_max() > 0) unfinished = option;
    } else if (command != &app) {
      ++arguments;
    } else {
      const std::vector<const CLI::App*> commands = commands_of(app);
      const auto named = std::ranges::find(commands, word, &CLI::App::get_name);
      if (named == commands.end()) return kDone;
      command = *named;
    }
  }
  std::vector<std::string> found;
  if (unfinished != nullptr) {
    found = values_of(app, unfinished->get_type_name());
  } else if (current.starts_with('-')) {
    for (const CLI::Option* option : options_of(*command))
      for (const std::string& name : option->get_lnames()) found.push_back("--" + name);
  } else if (command == &app) {
    found = names_of(commands_of(app));
  } else {
    std::vector<const CLI::Option*> positional = options_of(*command);
    std::erase_if(positional, [](const CLI::Option* option) { return !option->get_positional(); });
    if (!positional.empty() && (arguments < positional.size() || positional.back()->get_items_expected_max() > 1))
      found = values_of(app, positional[std::min(arguments, positional.size() - 1)]->get_type_name());
  }
  for (const std::string& word : found) fmt::print("{}\n", word);
  return kDone;
}

}  // namespace stakemine::tools
