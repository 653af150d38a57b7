// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/page_commands.hpp"

#include "stakemine/core/owned_folder.hpp"
#include "stakemine/input/value.hpp"

#include "config/python_name.hpp"
#include "core/normal_path.hpp"
#include "core/shell_command.hpp"
#include "report/page_data/page_paths.hpp"
#include "report/store/library_command.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

namespace stakemine::report {
namespace {

// All other options of a command that writes a page take one value.
constexpr auto kOptionsWithoutValue = std::to_array<std::string_view>(
    {"--", "--force", "--history", "--json", "--no-advice", "--quiet", "--resume", "--trace", "--verbose"});
// These options do not change a result. Without them, the repetition gets a free name.
constexpr auto kOptionsOfOutput = std::to_array<std::string_view>(
    {"--", "--figures", "--force", "--json", "--out", "--quiet", "--replay", "--resume", "--watchdog"});

struct TypedOption {
  std::string name;
  std::optional<std::string> value{};
};

struct TypedCommand {
  std::string program = "stakemine";  // without its folder
  std::string subcommand{};           // empty if the caller was no shell
  std::vector<std::string> paths{};
  std::vector<TypedOption> options{};
};

TypedCommand read_typed_command(std::span<const std::string> words) {
  TypedCommand typed;
  if (words.size() < 2 || words[0] == kPythonCaller || words[0] == kLibraryCaller) return typed;
  typed.program = std::filesystem::path{words[0]}.filename().string();
  typed.subcommand = words[1];
  bool awaits_value = false;
  for (const std::string& word : words.subspan(2)) {
    const std::size_t equals = word.find('=');
    if (awaits_value) {
      typed.options.back().value = word;
      awaits_value = false;
    } else if (!word.starts_with("--")) {
      typed.paths.push_back(word);
    } else if (equals != std::string::npos) {
      typed.options.push_back({word.substr(0, equals), word.substr(equals + 1)});
    } else {
      typed.options.push_back({word});
      awaits_value = std::ranges::count(kOptionsWithoutValue, word) == 0;
    }
  }
  return typed;
}

// A config that lies in the folder of its own result has the name of that folder.
std::string name_of_config(const TypedCommand& typed) {
  const std::filesystem::path file = typed.paths.front();
  const auto out = std::ranges::find(typed.options, "--out", &TypedOption::name);
  if (file.filename() == "config.json" && out != typed.options.end() && out->value == file.parent_path().string())
    return file.parent_path().filename();
  return file.extension() == ".json" ? file.stem() : file.filename();
}

struct RepeatCommand {
  std::vector<std::string> words;
  config::Value::Array shown_paths{}, missing{};

  void add_options(std::span<const TypedOption> options) {
    for (const TypedOption& option : options) {
      if (std::ranges::count(kOptionsOfOutput, option.name) > 0) continue;
      words.push_back(option.name);
      if (option.value) words.push_back(*option.value);
    }
  }

  void add_path(const std::filesystem::path& page_folder, const std::string& typed) {
    if (!path_exists(typed)) {  // It names a config that comes with the program.
      words.push_back(typed);
    } else if (const std::optional<std::string> path = path_from_page(page_folder, typed)) {
      words.push_back(*path);
      shown_paths.emplace_back(*path);
    } else {
      words.push_back(full_path(std::filesystem::path{typed} / "").parent_path().filename().string());
      missing.emplace_back(words.back());
    }
  }
};

// A what-if page and a comparison have no folder of their own, so their commands name the user's files.
RepeatCommand repeat_with_own_files(const TypedCommand& typed) {
  std::filesystem::path page = "page.html";
  for (const TypedOption& option : typed.options)
    if (option.name == "--out" && option.value) page = *option.value;
  RepeatCommand repeat{{typed.program, typed.subcommand}};
  for (const std::string& path : typed.paths) repeat.add_path(full_path(page).parent_path(), path);
  repeat.add_options(typed.options);
  return repeat;
}

// The stored config has the changes of `--set`. For a run and for a sweep file, it has those of all options.
RepeatCommand repeat_with_stored_files(PageKind kind, TypedCommand typed) {
  if (kind == PageKind::run) return {{typed.program, "run", "config.json"}};
  if (kind == PageKind::sweep) return {{typed.program, "sweep", "sweep.json"}};
  if (kind == PageKind::sizing) return {{typed.program, "plan", "plan.json"}};
  RepeatCommand repeat{{typed.program, typed.subcommand, "config.json"}};
  std::erase_if(typed.options, [](const TypedOption& option) { return option.name == "--set"; });
  repeat.add_options(typed.options);
  return repeat;
}

bool names_python_objects(const config::Value& data) {
  const config::Value* const text = data.find("config");
  return text != nullptr && text->is_string() && text->string().find(config::kPythonMark) != std::string::npos;
}

}  // namespace

std::optional<std::string> path_from_page(const std::filesystem::path& page_folder, const std::filesystem::path& file) {
  std::error_code ignored;
  const std::filesystem::path whole = full_path(file / "").parent_path();
  // Follow symbolic links, because ".." does so too.
  const std::filesystem::path real = weakly_canonical(whole.parent_path(), ignored) / whole.filename();
  std::string path = real.lexically_relative(weakly_canonical(full_path(page_folder), ignored)).string();
  std::string_view names = path;
  while (names.starts_with("../")) names.remove_prefix(3);
  const std::string typed = (file / "").lexically_normal().parent_path().string();
  const bool names_no_folder = names.find('/') == std::string_view::npos;
  const bool names_typed_folders = !reveals_folders(typed) && typed.ends_with(names);
  if (names_no_folder || names_typed_folders) return path;
  return std::nullopt;
}

void add_repeat_command(config::Value& data, PageKind kind, std::span<const std::string> command_line) {
  const TypedCommand typed = read_typed_command(command_line);
  if (typed.subcommand != "report" && !typed.paths.empty()) data.set("config_name", name_of_config(typed));
  if (typed.subcommand.empty() && (kind != PageKind::run || names_python_objects(data))) return;
  const bool has_folder = typed.subcommand != "report" && typed.subcommand != "whatif";
  RepeatCommand repeat = has_folder ? repeat_with_stored_files(kind, typed) : repeat_with_own_files(typed);
  if (typed.program.ends_with(".py")) repeat.missing.emplace_back(typed.program);
  data.set("repeat", config::Value::make_object({{"command", shell_command(repeat.words)},
                                                 {"shown_paths", repeat.shown_paths},
                                                 {"missing", repeat.missing}}));
}

}  // namespace stakemine::report
