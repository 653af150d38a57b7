// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/config_warnings.hpp"
#include "stakemine/experiment/memory.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/game/play.hpp"
#include "stakemine/report/metrics.hpp"
#include "stakemine/stress/config.hpp"
#include "stakemine/study/sweep.hpp"

#include <cstdio>

namespace stakemine::tools {
namespace {

void check_sweep(const std::string& file, const std::vector<config::Override>& overrides) {
  const study::Sweep sweep{study::read_sweep_config(file, overrides)};
  (void)report::Metrics{sweep.sweep_config()};
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell) (void)sweep.config(cell);
}

void check_network_file(const std::string& file, const std::vector<config::Override>& overrides) {
  constexpr std::size_t kMostGroups = 250'000;  // Building a network takes about 500 bytes for each group.
  const experiment::ExperimentConfig config = experiment::read_config(file, overrides);
  game::check_changes(config);
  if (config.miners.size() <= kMostGroups) experiment::check_data(config);
  for (const std::string& warning : experiment::config_warnings(config))
    std::fprintf(stderr, "%s: warning: %s\n", file.c_str(), warning.c_str());
  if (config.miners.size() <= kMostGroups) return;
  experiment::refuse_if_too_large(config, *config.task.make());
  std::fprintf(stderr,
               "%s: has more than %zu groups, so its network was not built; only `run` finds mistakes that show then\n",
               file.c_str(), kMostGroups);
}

}  // namespace

int validate_command(const ValidateArguments& arguments) {
  const std::vector<config::Override> overrides = parse_overrides(arguments.sets);
  int status = kDone;
  for (const std::string& file : arguments.configs) {
    try {
      if (study::is_sweep_file(file)) {
        check_sweep(file, overrides);
      } else if (stress::is_stress_file(file)) {
        (void)stress::read_stress_config(file, overrides);
      } else {
        check_network_file(file, overrides);
      }
      std::printf("%s: valid\n", file.c_str());
    } catch (const UserError& error) {
      for (const std::string& line : error.lines()) std::fprintf(stderr, "%s\n", line.c_str());
      status = kBadInput;
    }
  }
  return status;
}

}  // namespace stakemine::tools
