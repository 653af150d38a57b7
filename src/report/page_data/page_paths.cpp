// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/page_paths.hpp"

#include "stakemine/core/error.hpp"

#include "core/printable.hpp"
#include "core/shell_command.hpp"
#include "input/json/json.hpp"
#include "input/json/own_json.hpp"
#include "report/store/stored_summary.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <ranges>
#include <system_error>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr std::string_view kWordBounds = " \n\t\"'`=,;:()[]{}\\";
constexpr std::size_t kNowhere = std::string_view::npos;

// The texts of these keys stay as they are. "shown_paths" are those that path_from_page() has allowed.
constexpr auto kKeysOfNames =
    std::to_array<std::string_view>({"name", "names", "class", "classes", "positive_class", "group", "groups", "region",
                                     "regions", "from", "to", "shown_paths"});
// The values of these keys and options begin with a JSON pointer, or are sentences.
constexpr auto kKeysWithoutPaths =
    std::to_array<std::string_view>({"pointer", "field", "metric", "metrics", "require", "least", "most", "fail-if",
                                     "stop_when", "description", "warnings", "not_modelled"});
// No JSON pointer begins like this.
constexpr auto kUsualRoots = std::to_array<std::string_view>(
    {"/home/", "/Users/", "/root/", "/tmp/", "/var/", "/usr/", "/opt/", "/srv/", "/mnt/", "/media/", "/scratch/"});

bool is_word_bound(char character) {
  return kWordBounds.find(character) != kNowhere;
}

std::string_view first_word_of(std::string_view text) {
  return text.substr(0, text.find_first_of(kWordBounds));
}

std::string_view without_last_slashes(std::string_view path) {
  return path.substr(0, path.find_last_not_of('/') + 1);
}

std::string_view last_name_of(std::string_view path) {
  path = without_last_slashes(path);
  return path.substr(path.rfind('/') + 1);
}

// Pointers below /task may end with the name of a column, such as "Sepal.Width".
bool has_file_extension(std::string_view word) {
  const std::string_view name = last_name_of(word);
  const std::size_t dot = name.find('.');
  const bool has_letter = dot < name.size() - 1 && std::isalpha(static_cast<unsigned char>(name[dot + 1])) != 0;
  return has_letter && !word.starts_with("/task/");
}

std::string inside_json_string(std::string_view text) {
  const std::string literal = config::to_json(text);
  return literal.substr(1, literal.size() - 2);
}

std::string inside_shell_word(const std::string& text) {
  const std::string word = shell_word(text);
  if (!word.ends_with('\'')) return text;
  const std::size_t begin = word.find('\'') + 1;
  return word.substr(begin, word.size() - begin - 1);
}

// A path may stand in a message, in the text of a config, in a command, or in JSON within a command.
std::set<std::string> spellings_of_path(std::string_view path) {
  const std::string plain{path};
  const std::string in_json = inside_json_string(path);
  return {plain, printable(path), in_json, inside_shell_word(plain), inside_shell_word(in_json)};
}

std::string unescaped_json_string(std::string_view inside) {
  if (inside.find('\\') == kNowhere) return std::string{inside};
  try {
    return config::parse_own_json(fmt::format("\"{}\"", inside), "a config").string();
  } catch (const UserError&) {  // The text is cut off within an escape.
    return std::string{inside};
  }
}

// Each text of a JSON value, with the key under which it stands. \param key that of the value itself.
std::vector<std::pair<std::string, std::string>> keyed_texts_of(std::string_view json, std::string key) {
  std::vector<std::pair<std::string, std::string>> texts;
  for (std::size_t begin = json.find('"'); begin != kNowhere;) {
    const std::size_t end = end_of_json_string(json, begin);
    const std::string text = unescaped_json_string(json.substr(begin + 1, end - begin - 1));
    const std::size_t next = json.find_first_not_of(" \t\r\n", end + 1);
    if (next != kNowhere && json[next] == ':') {
      key = last_name_of(text);  // The keys of "set" are pointers.
    } else {
      texts.emplace_back(key, text);
    }
    begin = json.find('"', end + 1);
  }
  return texts;
}

// A command may say "../data/a.csv" for the file that the stored config calls "/home/data/a.csv".
std::string absolute_form_of(const std::string& path, const std::vector<std::string>& others) {
  if (path.starts_with('/')) return path;
  const std::string tail = '/' + path.substr(std::min(path.find_first_not_of("~./"), path.size()));
  const auto is_form = [&](const std::string& other) { return other.starts_with('/') && other.ends_with(tail); };
  const auto found = std::ranges::find_if(others, is_form);
  return found == others.end() ? path : *found;
}

// Whether a path ends where this text begins. A full stop may end the sentence, and a slash continues below the path.
bool can_follow_path(std::string_view after) {
  if (after.starts_with('.')) after.remove_prefix(1);
  return after.empty() || after.front() == '/' || is_word_bound(after.front());
}

}  // namespace

std::size_t end_of_json_string(std::string_view json, std::size_t begin) {
  std::size_t end = begin + 1;
  while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2U : 1U;
  return std::min(end, json.size());
}

bool reveals_folders(std::string_view path) {
  path = without_last_slashes(path);
  if (path.starts_with('/')) return true;
  const std::string_view folders = path.substr(0, path.size() - last_name_of(path).size());
  const bool leaves = folders.starts_with('~') || folders.starts_with("../") || folders.find("/../") != kNowhere;
  return leaves && folders.find_first_not_of("~./") != kNowhere;
}

void PagePaths::add_path(std::string_view path) {
  if (!reveals_folders(path)) return;
  path = without_last_slashes(path);
  const KnownPath known{.name = std::string{last_name_of(path)},
                        .identity = std::filesystem::path{path}.lexically_normal().string()};
  std::vector<std::string>& namesakes = namesakes_[known.name];
  if (std::ranges::count(namesakes, known.identity) == 0) namesakes.push_back(known.identity);
  for (const std::string& spelling : spellings_of_path(path)) {
    paths_.emplace(spelling, KnownPath{std::string{last_name_of(spelling)}, known.identity});
    for (std::size_t slash = spelling.find('/', 1); slash != kNowhere; slash = spelling.find('/', slash + 1))
      folders_.insert(spelling.substr(0, slash + 1));
  }
}

void PagePaths::add_if_name(std::string_view key, std::string_view text) {
  if (reveals_folders(text) && std::ranges::count(kKeysOfNames, key) > 0) names_.emplace(first_word_of(text));
}

// The options of a user's own class may have a path under any key.
void PagePaths::add_value(std::string_view key, std::string_view text) {
  add_if_name(key, text);
  if (std::ranges::count(kKeysOfNames, key) == 0 && std::ranges::count(kKeysWithoutPaths, key) == 0) add_path(text);
}

void PagePaths::add_config(std::string_view json) {
  for (const auto& [key, text] : keyed_texts_of(json, "")) {
    add_value(key, text);
    if (has_file_extension(text)) plain_names_.insert(text);
  }
}

void PagePaths::add_assignment(std::string_view pointer, std::string_view values) {
  const std::string key{last_name_of(pointer)};
  for (const auto& [inner_key, text] : keyed_texts_of(values, key)) add_value(inner_key, text);
  // A text needs no quotes, and a comma may be part of a path or separate the values of --vary.
  const std::size_t comma = std::min({values.find(",/"), values.find(",../"), values.find(",~")});
  add_value(key, values.substr(0, comma));
  if (comma != kNowhere) add_assignment(pointer, values.substr(comma + 1));
}

void PagePaths::add_command(std::span<const std::string> words) {
  std::string_view option;
  for (std::string_view word : words) {
    if (word.starts_with("--")) {
      const std::size_t equals = std::min(word.find('='), word.size());
      option = word.substr(2, equals - 2);
      word.remove_prefix(std::min(equals + 1, word.size()));
    }
    const std::size_t equals = word.find('=');
    if ((option == "set" || option == "vary") && equals != kNowhere) {
      add_assignment(word.substr(0, equals), word.substr(equals + 1));
    } else if (has_file_extension(word)) {  // The config may follow any option.
      add_path(word);
    } else {
      add_value(option, word);
    }
  }
}

void PagePaths::add_configs_in(const std::filesystem::path& folder) {
  for (const char* name : {"config.json", "stored-base.json"}) {
    std::error_code ignored;
    if (is_regular_file(folder / name, ignored)) add_config(text_of(folder / name));
  }
}

void PagePaths::add_compared(std::span<const std::string> folders) {
  for (const std::string& folder : folders) {
    add_path(folder);
    add_configs_in(folder);
  }
}

std::string PagePaths::shown_name(const KnownPath& path) const {
  const std::string name{last_name_of(path.identity)};
  const auto namesakes = namesakes_.find(name);
  if (namesakes == namesakes_.end()) return path.name;
  std::vector<std::string> files = namesakes->second;
  std::erase_if(files, [&](const std::string& file) { return absolute_form_of(file, namesakes->second) != file; });
  if (files.size() == 1 && !plain_names_.contains(name)) return path.name;
  const auto place = std::ranges::find(files, absolute_form_of(path.identity, namesakes->second));
  return fmt::format("folder-{}/{}", place - files.begin() + 1, path.name);
}

PagePaths::Found PagePaths::known_path_at(std::string_view rest) const {
  for (const auto& [spelling, path] : paths_ | std::views::reverse)  // A longer path comes before its beginning.
    if (rest.starts_with(spelling) && can_follow_path(rest.substr(spelling.size())))
      return {.length = spelling.size(), .shown = shown_name(path)};
  return {};
}

// A known folder shows how far a path reaches that has spaces or quotes.
PagePaths::Found PagePaths::other_path_at(std::string_view rest) const {
  std::string_view folder;
  for (const std::string& known : folders_)
    if (rest.starts_with(known)) folder = known;
  const std::string_view word = rest.substr(0, rest.find_first_of(kWordBounds, folder.size()));
  const bool is_in_url = word.starts_with("//");
  const bool is_assigned = rest.substr(word.size()).starts_with('=');
  if (!reveals_folders(word) || is_in_url || is_assigned || names_.contains(first_word_of(word))) return {};
  const auto is_root = [&](std::string_view root) { return word.starts_with(root); };
  const bool is_in_known_folder = std::ranges::count(folder, '/') > 2;
  const bool may_be_pointer = word.starts_with('/') && !is_in_known_folder && !has_file_extension(word) &&
                              std::ranges::none_of(kUsualRoots, is_root);
  if (may_be_pointer) return {};
  return {.length = word.size(), .shown = std::string{last_name_of(word)}};
}

std::string PagePaths::shorten(std::string_view text) const {
  std::string shortened;
  while (text.find('/') != kNowhere) {
    const std::string_view word = first_word_of(text);
    Found found;
    if (word.find('/') != kNowhere) {
      found = known_path_at(text);
      Found other = other_path_at(text);
      if (other.length > found.length + 1) found = std::move(other);  // The word may have a final slash or full stop.
    }
    if (found.length == 0) found = {.length = word.size() + 1, .shown = std::string{text.substr(0, word.size() + 1)}};
    shortened += found.shown;
    text.remove_prefix(std::min(found.length, text.size()));
  }
  return shortened.append(text);
}

}  // namespace stakemine::report
