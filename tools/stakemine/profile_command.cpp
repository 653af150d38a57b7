// SPDX-License-Identifier: Apache-2.0
#include "stakemine/profile_command.hpp"

#include "stakemine/command_parts.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/profile_job.hpp"
#include "stakemine/study/sweep.hpp"
#include "stakemine/terminal.hpp"

#include "core/interruption.hpp"
#include "core/shell_command.hpp"
#include "input/json/json.hpp"
#include "report/answer/assumed_work.hpp"
#include "report/store/program_name.hpp"

#include <atomic>

#include <CLI/CLI.hpp>
#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

// A path in a config is relative to the folder of that config.
std::string option_for_costs(const std::filesystem::path& costs, const std::filesystem::path& config) {
  const std::filesystem::path path =
      std::filesystem::proximate(std::filesystem::absolute(costs), std::filesystem::absolute(config).parent_path());
  return shell_command({"--set", "/task/costs=" + (costs.is_absolute() ? costs : path).string()});
}

void print_profile_advice(const std::string& file, const experiment::ExperimentConfig& config,
                          const std::string& afterwards) {
  if (!report::assumes_time_of_work(config)) return;
  std::vector<std::string> words{report::program_name(), "profile", file, "--out", "costs.json"};
  if (const auto& options = tasks::own_work_of(config.task)->options)
    words.insert(words.end(), {"--set", "/task/options=" + config::to_json(options->values)});
  print_note("To measure the assumed time of your work: " + shell_command(words));
  print_note(afterwards);
}

bool varies_work_options(const study::Sweep& sweep) {
  for (const config::Axis& axis : sweep.axes())
    for (const config::AxisPoint& point : axis.points)
      for (const config::Override& change : point.changes)
        if (change.path.front() == "task" && (change.path.size() == 1 || change.path[1] == "options")) return true;
  return false;
}

}  // namespace

void add_profile(CLI::App& app, ProfileArguments& arguments) {
  CLI::App& profile =
      *app.add_subcommand("profile", "Measure the costs of a custom workload, so that simulated times follow them.");
  profile.add_option("config", arguments.config, "The config of the network (JSON file)")
      ->required()
      ->type_name("CONFIG");
  profile.add_option("--set", arguments.sets, "Set one value of the config (null: its default); may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
  profile.add_option("--out", arguments.out, "The file for /task/costs")->capture_default_str()->type_name("FILE");
  profile.add_flag("--quiet", arguments.quiet, "Print no progress and no summary");
}

int profile_command(const ProfileArguments& arguments) {
  if (tasks::WorkScope::current() == nullptr)
    throw UserError("profile: measures a custom workload; run it with the program that contains it");
  if (arguments.out.empty()) throw UserError("--out: is empty; expected the name of a file");
  std::vector<std::string> sets = arguments.sets;
  sets.emplace_back("/task/costs=null");  // The config may name the file that is yet to be written.
  const experiment::ExperimentConfig config = read_network(arguments.config, sets, {});

  report::Progress progress{STDERR_FILENO, report::ProgressStyle::detect(STDERR_FILENO), 0};
  report::ProfileOptions options{.out = arguments.out};
  if (!arguments.quiet) options.progress = [&](const std::string& line) { progress.note("measuring " + line); };
  const std::stop_source interrupt;
  const engine::InterruptHandler handler{interrupt};
  std::atomic<bool> is_abandoned = false;
  const std::stop_callback abandon{interrupt.get_token(), [&] { is_abandoned = true; }};
  try {
    const Interruptible scope{&is_abandoned};
    const report::Profile done = report::profile(config, options);
    progress.finish();
    if (arguments.quiet) return kDone;
    std::fputs(done.text.c_str(), stdout);
    std::fflush(stdout);
    print_note("To use these costs, add: " + option_for_costs(arguments.out, arguments.config));
    return kDone;
  } catch (const Interrupted&) {
    progress.finish();
    print_note("Interrupted: nothing was written.");
    return kInterrupted;
  }
}

void advise_profile(const experiment::ExperimentConfig& config) {
  if (tasks::WorkScope::current() != nullptr)
    print_profile_advice(config.file, config, "Then add: " + option_for_costs("costs.json", config.file));
}

void advise_profile(const std::string& file, const std::vector<std::string>& sets) {
  if (tasks::WorkScope::current() == nullptr) return;
  if (!study::is_sweep_file(file)) {
    advise_profile(read_network(file, sets, {}));
    return;
  }
  const study::Sweep sweep{study::read_sweep_config(file, parse_overrides(sets))};
  const std::string costs = std::filesystem::absolute("costs.json").string();
  print_profile_advice(sweep.sweep_config().base.path, sweep.config(sweep.valid_cell()),
                       varies_work_options(sweep)
                           ? "These costs hold only for these options, which an axis changes. Measure each value into "
                             "its own file, and give that axis the files as linked values of /task/costs."
                           : "Then add: " + shell_command({"--set", "/set/~1task~1costs=" + costs}));
}

}  // namespace stakemine::tools
