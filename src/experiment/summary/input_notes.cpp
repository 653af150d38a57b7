// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/input_notes.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/units.hpp"
#include "stakemine/core/input_notes.hpp"
#include "stakemine/tasks/task.hpp"
#include "stakemine/tasks/timing_task.hpp"

#include "core/printable.hpp"
#include "experiment/summary/assumed_values.hpp"

#include <algorithm>
#include <filesystem>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

void append_input(std::string& list, const std::string& item) {
  list += (list.empty() ? "" : ", ") + item;
}

// A task that states its work as a time does not depend on the default speed.
bool uses_default_speed(const ExperimentConfig& config) {
  for (const char* time : {"/task/step_time", "/task/shard_time", "/task/costs"})
    if (is_written(config, time)) return false;
  for (std::size_t index = 0; index < std::min(config.miners.size(), kWrittenElements); ++index)
    if (const MinerGroup& group = config.miners[index]; group.nodes() > 0 && group.speed.is_constant() &&
                                                        group.speed.constant() == MinerGroup{}.speed.constant() &&
                                                        !is_written(config, fmt::format("/miners/{}/speed", index)))
      return true;
  return false;
}

std::string defaults_of_time(const ExperimentConfig& config) {
  using config::Dimension;
  std::string list;
  if (config.runtime.clock == Clock::wall && config.runtime.delay_scale == 0) return list;
  for (const std::string& item : defaults_of_network(config)) append_input(list, item);
  if (uses_default_speed(config))
    append_input(list, "speed " + config::format_quantity(MinerGroup{}.speed.constant(), Dimension::speed));
  using Synthetic = tasks::SyntheticTask::Options;
  const auto* const task = config.task.options_as<Synthetic>();
  const auto add = [&](const std::string& key, double Synthetic::*member, Dimension dimension) {
    if (task != nullptr && task->*member == Synthetic{}.*member && !is_written(config, "/task/" + key))
      append_input(list, key + " " + config::format_quantity(task->*member, dimension));
  };
  if (!is_written(config, "/task/shard_time")) add("shard_work", &Synthetic::shard_work_flop, Dimension::work);
  add("shard_size", &Synthetic::shard_size_bytes, Dimension::size);
  add("result_size", &Synthetic::result_size_bytes, Dimension::size);
  return list;
}

// A result does not depend on the place of its inputs, so it names a file's folder only beside a namesake.
std::string name_in_result(const std::filesystem::path& file, const ExperimentConfig& config) {
  const auto is_namesake = [&](const config::NamedFile& named) {
    const std::filesystem::path other{named.file.path};
    return other.filename() == file.filename() &&
           absolute(other).lexically_normal() != absolute(file).lexically_normal();
  };
  const bool needs_folder = std::ranges::any_of(config.files, is_namesake);
  return (needs_folder ? file.parent_path().filename() / file.filename() : file.filename()).string();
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
  constexpr std::size_t kMostWarnings = 50;  // A study stores them for each run.
  for (const auto& [file, what] : found.list()) {
    if (known.size() == kMostWarnings)
      known.emplace_back("the inputs have more warnings than these; `stakemine validate` prints all");
    if (known.size() > kMostWarnings) break;
    std::string warning = printable(file == config.file ? what : name_in_result(file, config) + ": " + what);
    if (std::ranges::count(known, warning) == 0) known.push_back(std::move(warning));
  }
  return known;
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

std::string inputs_without_effect(const ExperimentConfig& config, Clock clock) {
  std::string list;
  for (const char* size : {"shard_size", "result_size", "parameters", "number_size"})
    if (clock == Clock::wall && config.runtime.delay_scale == 0 && is_written(config, fmt::format("/task/{}", size)))
      append_input(list, size);
  if (!list.empty()) list += " (real messages carry no bytes; sizes only set the delays of a delay_scale)";
  const auto has_cores = [](const MinerGroup& group) { return group.cores > 1; };
  if (config.task.is<tasks::TimingTask>() && std::ranges::any_of(config.miners, has_cores))
    append_input(list, "cores (under `timing`, a miner is one server)");
  return list;
}

std::vector<RunNote> input_notes_of(const ExperimentConfig& config) {
  std::string defaults = defaults_of_time(config);
  // This default decides whether a rule withstands an attack.
  if (const auto share = config.aggregation.byzantine_share; share && config.aggregation.share_is_assumed)
    append_input(defaults, fmt::format("byzantine_share {:.3g}", *share));
  std::vector<RunNote> notes{{"defaults", defaults},
                             {"no effect", inputs_without_effect(config, config.runtime.clock)}};
  std::erase_if(notes, [](const RunNote& note) { return note.text.empty(); });
  return notes;
}

bool is_input_topic(std::string_view topic) {
  return topic == "defaults" || topic == "no effect" || topic == "step time";
}

}  // namespace stakemine::experiment
