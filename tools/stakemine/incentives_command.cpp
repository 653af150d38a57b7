// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/interruption.hpp"
#include "stakemine/engine/signals.hpp"
#include "stakemine/engine/workers.hpp"
#include "stakemine/game/play.hpp"
#include "stakemine/report/advice.hpp"
#include "stakemine/report/incentives_report.hpp"
#include "stakemine/report/wording.hpp"

#include <chrono>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <set>
#include <stop_token>
#include <string>
#include <string_view>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

// Prints each part of the report when it is found.
class Printer {
 public:
  Printer(const StudyArguments& arguments, std::FILE* out)
      : out_(arguments.quiet ? nullptr : out), progress_(STDERR_FILENO, progress_style(arguments), 0) {}

  // Prints what is certain before the table of deviations is.
  void found_so_far(const game::Report& report) {
    if (const std::string failure = report::describe_failure(report); !failure.empty() && !has_failure_) {
      print(failure + " The gains below are those in this network, which fails even if all are honest.\n");
      has_failure_ = true;
    }
    if (!report.honesty || has_verdict_) return;
    print(line("so far", "honest work " + report::describe_honesty(report)));
    has_verdict_ = true;
  }

  void found(const game::Report& report) {
    std::string text;
    if (!has_deviations_) text += report::deviations_text(report);
    has_deviations_ = true;
    for (; coalitions_ < report.coalitions.size(); ++coalitions_) {
      const game::CoalitionReport& coalition = report.coalitions[coalitions_];
      const bool is_known = coalition.members == 1 && !groups_with_enough_.insert(coalition.group).second;
      if (!is_known) text += line("coalition", report::describe_coalition(coalition));
    }
    if (report.dynamics && !has_dynamics_) text += line("in the end", report::describe_end(report));
    has_dynamics_ = report.dynamics.has_value();
    for (; repairs_ < report.repairs.size(); ++repairs_)
      text += line("repair", report::describe_repair(report.repairs[repairs_]));
    for (; combined_ < report.combined_repairs.size(); ++combined_)
      text += line("repair", report::describe_repair(report.combined_repairs[combined_]));
    print(text);
  }

  void begin(const std::string& part) { part_ = part; }
  void show_progress(std::uint64_t runs) { progress_.note(fmt::format("{}: {}", part_, report::plural(runs, "run"))); }

  // An interrupted study may know gains that were not printed yet.
  void finish(const game::Report& report) {
    progress_.finish();
    if (!report.deviations.empty()) found(report);
    if (const auto advised = report::advised_repairs(report); !advised.empty())
      print(line("advice", report::set_arguments(advised.front()->changes())));
  }

 private:
  static std::string line(std::string_view label, const std::string& phrase) {
    return fmt::format("  {:<12} {}\n", label, phrase);
  }
  void print(const std::string& text) {
    if (out_ == nullptr) return;
    progress_.finish();
    std::fputs(text.c_str(), out_);
    std::fflush(out_);
  }

  std::FILE* out_;
  report::Progress progress_;
  std::string part_;
  bool has_failure_ = false, has_verdict_ = false, has_deviations_ = false, has_dynamics_ = false;
  std::size_t coalitions_ = 0, repairs_ = 0, combined_ = 0;
  std::set<std::string> groups_with_enough_;  // in which one member is enough
};

experiment::ExperimentConfig config_of(const IncentivesArguments& arguments) {
  std::vector<config::Override> overrides = parse_overrides(arguments.sets);
  if (arguments.seed) overrides.push_back({{"seed"}, *arguments.seed});
  return experiment::read_config(arguments.config, overrides);
}

}  // namespace

int incentives_command(const IncentivesArguments& arguments) {
  const auto began = std::chrono::steady_clock::now();
  const experiment::ExperimentConfig config = config_of(arguments);
  const config::InputFiles inputs{config.files};
  game::check_changes(config);
  std::stop_source interrupt;
  const engine::InterruptHandler handler{interrupt};
  game::PlayOptions options;
  options.threads = engine::worker_count(arguments.threads.value_or(config.runtime.threads));
  options.stop = interrupt.get_token();
  try {
    game::check_pay(config, options);
  } catch (const Interrupted&) {
    return kInterrupted;
  }
  report::Manifest manifest = report::begin_manifest(arguments.study.command_line);
  manifest.seed = config.seed;
  manifest.inputs = inputs.hashes();
  report::StudyDirectory directory =
      study_directory(arguments.study, std::filesystem::path{arguments.config}.stem().string() + "-incentives");
  std::vector<NamedHash> identity = game::identity_of(config);
  for (const NamedHash& file : inputs.hashes()) identity.push_back(file);
  study::Journal journal = directory.open(std::move(identity));
  if (!directory.set_aside().empty()) fmt::print(stderr, "{}\n", directory.set_aside());

  Printer printer{arguments.study, arguments.json ? stderr : stdout};
  options.journal = &journal;
  options.found = [&](const game::Report& report) { printer.found(report); };
  options.found_so_far = [&](const game::Report& report) { printer.found_so_far(report); };
  options.begins = [&](const std::string& part) { printer.begin(part); };
  options.progress = [&](std::uint64_t runs) { printer.show_progress(runs); };
  const game::Report report = game::play(config, options);
  printer.finish(report);
  journal.sync();

  manifest.threads = options.threads;
  manifest.finished = report::current_time_utc();
  report::write_incentives_advice(directory, report, config, manifest);
  report::write_incentives_files(directory, report, experiment::resolved_text(config), manifest);
  if (arguments.json) report::write_incentives_json(std::cout, report);
  if (!arguments.study.quiet) {
    const double wall_s = std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
    fmt::print(stderr, "  tried        {} in {}, {} on {}\n  report       {}\n",
               report::plural(report.deviations.size(), "deviation"), report::plural(report.runs, "run"),
               report::format_duration(wall_s), report::plural(options.threads, "thread"),
               (directory.path() / "report.html").string());
  }
  if (report.is_complete) return kDone;
  std::fputs(resume_hint(directory.path()).c_str(), stderr);
  return kInterrupted;
}

}  // namespace stakemine::tools
