// SPDX-License-Identifier: Apache-2.0
#include "report/job/python_sweep.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/config/json.hpp"
#include "stakemine/config/python_name.hpp"

#include "report/store/findings_name.hpp"
#include "report/store/stored_summary.hpp"

#include <string>
#include <vector>

namespace stakemine::report {
namespace {

experiment::ExperimentConfig config_with_seed_of(const config::Value& base, std::vector<config::Override> changes) {
  const std::vector<std::string> path{"seed"};
  std::erase_if(changes, [&](const config::Override& change) { return change.path != path; });
  if (const config::Value* const seed = base.find("seed")) changes.insert(changes.begin(), {path, *seed});
  return experiment::read_config_text(R"({"seed": 0, "rounds": 1, "task": "synthetic", "miners": [{"count": 1}]})",
                                      kStoredBaseName, ".", changes);
}

}  // namespace

std::optional<study::Sweep> grid_of_python_sweep(const std::filesystem::path& definition) {
  const std::filesystem::path copy = std::filesystem::absolute(definition).parent_path() / kStoredBaseName;
  if (!std::filesystem::exists(copy) ||
      (text_of(definition) + text_of(copy)).find(config::kPythonMark) == std::string::npos)
    return std::nullopt;
  const study::SweepConfig sweep = study::read_sweep_config(definition, {{{"base"}, copy.string()}});
  const config::Value base = config::parse_json_file(copy);
  const study::Sweep grid{sweep, base, [base](std::uint64_t) { return config_with_seed_of(base, {}); }};
  return study::Sweep{sweep, base,
                      [base, grid](std::uint64_t cell) { return config_with_seed_of(base, grid.changes(cell)); }};
}

}  // namespace stakemine::report
