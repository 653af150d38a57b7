// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/input_notes.hpp"

#include "stakemine/config/changes.hpp"

#include "core/input_notes.hpp"
#include "core/normal_path.hpp"
#include "core/printable.hpp"
#include "core/quoted_cells.hpp"

#include <algorithm>
#include <filesystem>

namespace stakemine::experiment {
namespace {

// A result does not depend on the place of its inputs, so it names a file's folder only beside a namesake.
std::string name_in_result(const std::filesystem::path& file, const ExperimentConfig& config) {
  const auto is_namesake = [&](const config::NamedFile& named) {
    const std::filesystem::path other{named.file.path};
    return other.filename() == file.filename() && full_path(other) != full_path(file);
  };
  const bool needs_folder = std::ranges::any_of(config.files, is_namesake);
  return (needs_folder ? file.parent_path().filename() / file.filename() : file.filename()).string();
}

std::string warning_in_result(const std::string& file, const std::string& what, const ExperimentConfig& config) {
  const std::string stored = without_quoted_cells(what);
  return printable(file == config.file ? stored : name_in_result(file, config) + ": " + stored);
}

using WarningsCodec = config::Codec<std::vector<std::string>>;
constexpr std::string_view kListedMark = " (from /warnings)";

std::vector<std::string> listed_warnings(const void* config) {
  std::vector<std::string> texts;
  for (const std::string& warning : static_cast<const ExperimentConfig*>(config)->input_warnings)
    if (warning.ends_with(kListedMark)) texts.push_back(warning.substr(0, warning.size() - kListedMark.size()));
  return texts;
}

}  // namespace

WarningsField::WarningsField()
    : Field("warnings",
            "Sentences that every result repeats as warnings. `inspect` lists its guesses here; remove each one when "
            "you have checked it.",
            {}) {}

void WarningsField::read(void*, const config::Value& value, config::Reader& reader) const {
  std::vector<std::string> texts;
  WarningsCodec::read(texts, value, options(), reader);
  for (const std::string& text : texts) warn_of_input(reader.file(), text + std::string{kListedMark});
}

void WarningsField::write(const void* object, config::JsonWriter& writer) const {
  WarningsCodec::write(listed_warnings(object), options(), writer);
}

bool WarningsField::present(const void* object) const {
  return !listed_warnings(object).empty();
}

config::Value WarningsField::schema(config::SchemaBuilder& builder) const {
  return WarningsCodec::schema(options(), builder);
}

std::string WarningsField::type_text() const {
  return WarningsCodec::type_text(options());
}

std::vector<std::string> with_input_warnings(std::vector<std::string> known, const InputWarnings& found,
                                             const ExperimentConfig& config) {
  constexpr std::size_t kMaxWarnings = 50;  // A study stores them for each run.
  for (const auto& [file, what] : found.list()) {
    if (known.size() == kMaxWarnings)
      known.emplace_back("the inputs have more warnings than these; `stakemine validate` prints all");
    if (known.size() > kMaxWarnings) break;
    std::string warning = warning_in_result(file, what, config);
    if (std::ranges::count(known, warning) == 0) known.push_back(std::move(warning));
  }
  return known;
}

Warnings warnings_of_inputs(const InputWarnings& found, const ExperimentConfig& config) {
  std::map<std::string, std::string> kinds;
  for (const auto& [file, what] : found.list()) kinds[warning_in_result(file, what, config)] = found.kinds().at(what);
  Warnings warnings;
  for (const std::string& text : with_input_warnings(config.input_warnings, found, config))
    add_warning(warnings, kinds.try_emplace(text, kInputWarning).first->second, text);
  return warnings;
}

// A resolved config has some numbers without the units that the user wrote. Their warnings begin with a pointer.
std::vector<std::string> input_warnings_after(const std::vector<config::Override>& edits,
                                              const ExperimentConfig& config, const ExperimentConfig& edited) {
  std::vector<std::string> all = config.input_warnings;
  std::erase_if(all, [&](const std::string& warning) {
    return warning.ends_with(kListedMark) && std::ranges::count(edited.input_warnings, warning) == 0;
  });
  for (const std::string& warning : edited.input_warnings) {
    const auto is_cause = [&](const config::Override& edit) {
      return warning.starts_with(config::pointer_of(edit.path));
    };
    const bool is_true =
        !warning.starts_with('/') || warning.ends_with(kListedMark) || std::ranges::any_of(edits, is_cause);
    if (is_true && std::ranges::count(all, warning) == 0) all.push_back(warning);
  }
  return all;
}

}  // namespace stakemine::experiment
