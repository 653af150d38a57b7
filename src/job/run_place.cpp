// SPDX-License-Identifier: Apache-2.0
#include "job/run_place.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/report/difference.hpp"
#include "stakemine/report/stored_run.hpp"
#include "stakemine/report/stress_report.hpp"

#include "config/json_file.hpp"
#include "core/normal_path.hpp"
#include "core/python_code.hpp"
#include "core/shell_command.hpp"
#include "experiment/config/data_audience.hpp"
#include "experiment/config/identity_text.hpp"
#include "experiment/config/old_formats.hpp"
#include "experiment/run/checkpoints.hpp"
#include "experiment/summary/assumed_values.hpp"
#include "input/json/json.hpp"
#include "report/store/implied_defaults.hpp"
#include "report/store/old_formats.hpp"
#include "report/store/replacing.hpp"
#include "report/store/unfinished_run.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

fs::path numbered(const std::string& name, std::uint64_t number) {
  return fs::path{"runs"} / fmt::format("{}-{}", name_of_folder(name), number);
}

bool has_run(const fs::path& target) {
  return path_exists(target) || experiment::Checkpoints::exist_in(checkpoints_of(target));
}

bool is_free(const fs::path& target) {
  const fs::path checkpoints = checkpoints_of(target);
  return !has_run(target) && (!path_exists(checkpoints) || OwnedFolder::is_marked(checkpoints));
}

// Returns the run with the highest number, to resume it.
fs::path last_target(const std::string& name) {
  std::uint64_t number = 1;
  while (has_run(numbered(name, number + 1))) ++number;
  return numbered(name, number);
}

RunPlace place_at(const fs::path& target, const Audience& audience) {
  return {.target = target,
          .directory = std::make_unique<RunDirectory>(target, audience),
          .checkpoints = checkpoints_of(target)};
}

// Whether the two values are the paths of one input, before and after it was moved together with the config.
bool is_moved_input(const ConfigDifference& field, const config::NamedFile& input) {
  std::string name = fs::path{input.file.written}.lexically_normal().string();
  while (name.starts_with("../")) name.erase(0, 3);
  const std::string end = config::to_json("/" + name).substr(1);
  return field.values[0].ends_with(end) &&
         field.values[1] == config::to_json(full_path(input.file.path).string());
}

// Threads and the memory limit change no result, nor does the place of inputs whose content is the same. An
// unchanged file is still that of the run if a release has changed a default.
bool is_run_of(const StoredRun& stored, const experiment::ExperimentConfig& config, std::string_view changed_input) {
  const config::Value before =
      config::parse_json(current_config_text(stored), (stored.directory / "config.json").string());
  const config::Value now = config::parse_json(experiment::resolved_text(config), config.file);
  const config::Value unbound = config::parse_json(experiment::text_without_bound_arguments(config), config.file);
  const std::vector<ConfigDifference> bound = config_differences({&unbound, &now});
  const bool has_old_defaults = experiment::had_old_defaults(stored.manifest.results_version);
  return std::ranges::all_of(network_differences({&before, &now}), [&](const ConfigDifference& field) {
    if (has_old_defaults && experiment::has_new_default(field.pointer) &&
        !experiment::is_written(config, field.pointer))
      return true;
    const auto is_moved = [&](const config::NamedFile& input) { return is_moved_input(field, input); };
    return field.pointer == "/runtime/threads" || field.pointer == "/runtime/memory_limit" ||
           std::ranges::count(bound, field.pointer, &ConfigDifference::pointer) > 0 ||
           (changed_input.empty() && std::ranges::any_of(config.files, is_moved));
  });
}

enum class Stored { no_run, interrupted_run, complete_run };

// Tells whether the directory contains a run of this config.
Stored stored_in(const fs::path& target, const experiment::ExperimentConfig& config,
                 const std::vector<NamedHash>& inputs) {
  if (!is_run_directory(target) || is_stress_directory(target)) return Stored::no_run;
  const StoredRun stored = read_run_directory(target);
  const bool is_complete = !stored.result.summary.interrupted;
  const std::string changed = changed_part(stored.manifest.inputs, inputs);
  if (is_complete && !changed.empty() && has_input_hashes(stored.manifest))
    throw UserError(
        fmt::format("{}: its run has ended, and {} has changed since; name another --out, or start again with --force",
                    target.string(), changed));
  if (!is_run_of(stored, config, changed)) return Stored::no_run;
  return is_complete ? Stored::complete_run : Stored::interrupted_run;
}

bool has_run_of_other_code(const fs::path& target, const std::vector<std::string>& python_code) {
  if (python_code.empty() || !is_run_directory(target) || is_stress_directory(target)) return false;
  const std::vector<std::string> stored = read_manifest(target / "manifest.json").python_code;
  return !stored.empty() && stored != python_code;
}

// A finished run has no checkpoint, and its noise and schedules were made for its number of rounds.
void refuse_more_rounds(const fs::path& target, const experiment::ExperimentConfig& config) {
  if (!is_run_directory(target) || !path_exists(target / "model.json")) return;
  const config::Value stored = config::parse_json_file((target / "config.json").string());
  const config::Value* const rounds = stored.find("rounds");
  if (rounds == nullptr || !rounds->is_unsigned_integer() || rounds->unsigned_integer() >= config.rounds) return;
  throw UserError(fmt::format(
      "{}: contains a run of {} rounds, to which --resume cannot add any; to go on from its model, name another --out "
      "and add {}",
      target.string(), rounds->unsigned_integer(),
      shell_command({"--set", "/task/start_from=" + full_path(target).string(), "--rounds",
                     std::to_string(config.rounds - rounds->unsigned_integer())})));
}

}  // namespace

RunPlace place_run(const experiment::ExperimentConfig& config, const fs::path& out, RunStart start,
                   const std::vector<NamedHash>& inputs, const std::vector<std::string>& python_code) {
  const bool resumes = start == RunStart::resume;
  if (resumes && config.runtime.clock == experiment::Clock::wall)
    throw UserError("--resume: a run on the wall clock can't be resumed; expected the clock \"virtual\"");
  const std::string name = fs::path{config.file}.stem().string();
  const Audience audience = experiment::audience_of_data(config);
  if (out.empty() && !resumes) return place_numbered_run(name, audience);
  RunPlace place = place_at(out.empty() ? last_target(name) : resolve_own_link(out), audience);
  experiment::Checkpoints::adopt_unmarked(place.checkpoints);
  experiment::Checkpoints::check_folder(place.checkpoints);
  const bool has_checkpoints = experiment::Checkpoints::exist_in(place.checkpoints);
  if (has_checkpoints && start == RunStart::fresh)
    throw UserError(
        fmt::format("{}: a run was interrupted here; resume it with --resume, start again with --force, or name "
                    "another --out",
                    place.target.string()));
  Stored stored = Stored::no_run;
  if (resumes && !has_checkpoints) {
    refuse_more_rounds(place.target, config);
    place.has_other_code = has_run_of_other_code(place.target, python_code);
    stored = place.has_other_code ? Stored::interrupted_run : stored_in(place.target, config, inputs);
  }
  place.is_complete = stored == Stored::complete_run;
  if (place.is_complete && OwnedFolder::is_marked(place.target)) {
    OwnedFolder finished;  // A process was killed after it had named the folder, but before it removed its mark.
    if (finished.adopt(place.target) == OwnedFolder::Claim::taken) finished.give_to_user();
  }
  // An interrupted run without checkpoints starts again.
  const bool replaces = start == RunStart::replace || has_checkpoints || stored == Stored::interrupted_run;
  if (!place.is_complete) place.directory->check_target(replaces ? Overwrite::replace : Overwrite::refuse);
  if (replaces) check_replacement(place.directory->target(), FolderKind::run, config.files);
  if (place.is_complete) audience.close_folder(place.target);
  audience.close_folder(place.checkpoints);
  // Removes the checkpoints of a run that starts again, and files of a run that was killed while it removed them.
  if (!has_checkpoints || start == RunStart::replace) experiment::Checkpoints::remove_from(place.checkpoints);
  if (start == RunStart::replace && experiment::Checkpoints::exist_in(place.checkpoints))
    throw InUseError(fmt::format("{}: another process is working on this run", place.checkpoints.string()));
  return place;
}

RunPlace place_numbered_run(const std::string& name, const Audience& audience) {
  for (std::uint64_t number = 1;; ++number) {
    const fs::path target = numbered(name, number);
    if (!is_free(target)) continue;
    try {
      RunPlace place = place_at(target, audience);
      if (is_free(target)) return place;
    } catch (const InUseError&) {
      continue;
    }
  }
}

fs::path publish(const RunPlace& place, const std::function<void(const std::string& line)>& notify) {
  const fs::path written = place.directory->publish();
  if (const fs::path& left = place.directory->left_behind(); !left.empty())
    notify(fmt::format("{}: has files of yours that could not be moved into {}", left.string(), place.target.string()));
  if (written == place.directory->target()) return place.target;
  notify(fmt::format("{}: something else took this name during the run; the result is in {}", place.target.string(),
                     written.string()));
  return written;
}

fs::path place_for_old_run(const fs::path& target) {
  for (std::uint64_t number = 1;; ++number)
    if (fs::path old = working_folder_of(target, fmt::format(".old-{}", number));
        !path_exists(old) && !path_exists(checkpoints_of(old)))
      return old;
}

std::string run_identity(experiment::ExperimentConfig config, const Manifest& build) {
  config.runtime.threads = 0;
  config.runtime.memory_limit_bytes.reset();
  std::vector<NamedHash> parts{{"config", fmt::format("{:016x}", hash_text(experiment::identity_text(config)))},
                               hash_of(build)};
  parts.insert(parts.end(), build.inputs.begin(), build.inputs.end());
  add_python_code(parts, build.python_code);
  for (NamedHash& part : results_identity()) parts.push_back(std::move(part));
  return join_hashes(parts);
}

}  // namespace stakemine::report
