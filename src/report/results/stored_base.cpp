// SPDX-License-Identifier: Apache-2.0
#include "report/results/stored_base.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/stored_run.hpp"

#include "config/json_file.hpp"
#include "config/python_name.hpp"
#include "core/normal_path.hpp"
#include "experiment/config/old_formats.hpp"
#include "input/json/json.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/stored_summary.hpp"
#include "study/old_identity.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

fs::path base_named_in(const fs::path& definition) {
  const config::Value sweep = config::parse_json_file(definition);
  const config::Value* const base = sweep.find("base");
  return base != nullptr && base->is_string() ? fs::absolute(definition).parent_path() / base->string() : fs::path{};
}

bool holds_document(const fs::path& file, const config::Value& document) {
  try {
    std::error_code ignored;
    return fs::is_regular_file(file, ignored) &&
           config::to_json(config::parse_json_file(file)) == config::to_json(document);
  } catch (const UserError&) {
    return false;
  }
}

// The file that commands name, and at which the paths of data begin. If the study has moved together with its project,
// the base is below one of the folders above it.
fs::path present_path_of_base(const fs::path& definition, const config::Value& base) {
  fs::path named = base_named_in(definition);
  if (holds_document(named, base)) return named;
  const fs::path folder = full_path(definition).parent_path();
  for (fs::path above = folder; above.has_relative_path(); above = above.parent_path())
    for (fs::path old = named.parent_path(); old.has_relative_path(); old = old.parent_path())
      if (fs::path moved = above / named.lexically_relative(old); holds_document(moved, base)) return moved;
  return path_exists(named) && !read_manifest(folder / "manifest.json").inputs.empty() ? named
                                                                                       : folder / kStoredBaseName;
}

study::SweepConfig read_definition(const fs::path& definition, const std::vector<config::Override>& changes) {
  study::SweepConfig sweep = study::read_sweep_config(definition, changes);
  sweep.has_old_defaults = experiment::has_old_defaults(definition);
  return sweep;
}

study::Sweep sweep_with_stored_base(const fs::path& definition, const fs::path& copy) {
  const config::Value base = config::parse_json_file(copy);
  return {read_definition(definition, {{{"base"}, present_path_of_base(definition, base).string()}}), base};
}

}  // namespace

void store_base(const StudyDirectory& directory, const config::Value& base) {
  directory.write(kStoredBaseName,
                  [&](std::ostream& out) { out << config::to_json(base, config::Layout::indented) << '\n'; });
}

void list_stored_base(const StudyDirectory& directory, Manifest& manifest) {
  if (!directory.path().empty() && directory.has(kStoredBaseName))
    manifest.files.push_back({kStoredBaseName, hash_file(directory.path() / kStoredBaseName)});
}

study::Sweep read_stored_sweep(const fs::path& definition) {
  const fs::path folder = definition.parent_path(), copy = folder / kStoredBaseName;
  const std::vector<NamedHash> stored = study::Journal::read(folder / kJournalName).identity;  // refuses a newer format
  study::Sweep sweep =
      path_exists(copy) ? sweep_with_stored_base(definition, copy) : study::Sweep{read_definition(definition, {})};
  // The identity of a sweep with objects of Python on an axis does not follow from its files.
  if (text_of(definition).find(config::kPythonMark) != std::string::npos) return sweep;
  const std::string base = path_exists(copy) ? copy.string() : sweep.sweep_config().base.path;
  for (const NamedHash& part : sweep.identity()) {
    const bool is_base = part.name == "base config";
    const auto known = std::ranges::find(stored, part.name, &NamedHash::name);
    if (is_base && known != stored.end() && *known == study::base_hash_with_resources(sweep)) continue;
    // read_trials() checks the grid of a sweep.
    if (known != stored.end() && *known != part && (is_base || sweep.sweep_config().has_goal()))
      throw UserError(fmt::format(
          "{}: was changed after the runs in {} (changed since: {}); undo the change, or run the study again",
          is_base ? base : definition.string(), folder.string(), part.name));
  }
  return sweep;
}

experiment::ExperimentConfig config_with_seed_of(const config::Value& base, std::vector<config::Override> changes) {
  const std::vector<std::string> path{"seed"};
  std::erase_if(changes, [&](const config::Override& change) { return change.path != path; });
  if (const config::Value* const seed = base.find("seed")) changes.insert(changes.begin(), {path, *seed});
  return experiment::read_config_text(R"({"seed": 0, "rounds": 1, "task": "synthetic", "miners": [{"count": 1}]})",
                                      kStoredBaseName, ".", changes);
}

std::optional<study::Sweep> grid_of_python_sweep(const fs::path& definition) {
  const fs::path copy = fs::absolute(definition).parent_path() / kStoredBaseName;
  if (!fs::exists(copy) || (text_of(definition) + text_of(copy)).find(config::kPythonMark) == std::string::npos)
    return std::nullopt;
  const study::SweepConfig sweep = study::read_sweep_config(definition, {{{"base"}, copy.string()}});
  const config::Value base = config::parse_json_file(copy);
  const study::Sweep grid{sweep, base, [base](std::uint64_t) { return config_with_seed_of(base, {}); }};
  return study::Sweep{sweep, base,
                      [base, grid](std::uint64_t cell) { return config_with_seed_of(base, grid.changes(cell)); }};
}

std::string describe_edited_base(const fs::path& definition) {
  const fs::path copy = definition.parent_path() / kStoredBaseName;
  if (!path_exists(copy)) return {};
  const fs::path named = base_named_in(definition);
  if (!path_exists(named) || holds_document(named, config::parse_json_file(copy))) return {};
  return fmt::format("{}: was changed after the runs; to repeat one of them, use the config in {}", named.string(),
                     copy.string());
}

}  // namespace stakemine::report
