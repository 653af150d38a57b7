// SPDX-License-Identifier: Apache-2.0
#include "stress/own/member_check.hpp"

#include "stakemine/core/error.hpp"

#include "config/unlisted_choices.hpp"
#include "core/platform/now_ns.hpp"
#include "experiment/run/checkpoints.hpp"
#include "stress/simulate_trial.hpp"

#include <algorithm>
#include <bit>
#include <filesystem>
#include <memory>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::stress {
namespace {

// Such as `policy "a" or reward "b"`. A user's task has checks of its own.
std::string name_users_members(const experiment::ExperimentConfig& config) {
  std::string names;
  for (const auto& [pointer, choice] : config::users_choices(experiment::ExperimentConfig::description(), &config))
    if (const std::string name = fmt::format(R"({} "{}")", choice.family->name(), choice.member->name);
        pointer != "/task" && names.find(name) == std::string::npos)
      names += (names.empty() ? "" : " or ") + name;
  return names;
}

// Stops after the rounds 1, 2, 4, 8 and so on, and before the last one.
struct PlannedStop final : protocol::RoundObserver {
  void round_finished(const protocol::RoundRecord& record) override {
    if (record.round < rounds && (std::has_single_bit(record.round) || record.round + 1 == rounds))
      source.request_stop();
  }
  Round rounds = 0;
  std::stop_source source;
};

experiment::Summary simulate_with_stops(const experiment::ExperimentConfig& config,
                                        const experiment::SimulateOptions& options) {
  constexpr double kNeverDueS = 1e6;  // So only a state that is too large for memory is written.
  const auto folder = std::filesystem::temp_directory_path() / fmt::format("stakemine-{}-{}", ::getpid(), now_ns());
  experiment::Checkpoints checkpoints{folder, "stress", kNeverDueS, [](const std::string&) {}};
  const std::shared_ptr<void> removal{nullptr, [&](void*) { checkpoints.remove(); }};
  experiment::Summary summary;
  for (Round part = 0; part < config.rounds && !options.stop.stop_requested(); ++part) {
    PlannedStop planned;
    planned.rounds = config.rounds;
    const std::stop_callback forward{options.stop, [&] { planned.source.request_stop(); }};
    const experiment::SimulateOptions resuming{
        .stop = planned.source.get_token(), .observers = {&planned}, .checkpoints = &checkpoints, .data = options.data};
    summary = simulate_trial(config, resuming).summary;
    if (!summary.interrupted) break;
  }
  return summary;
}

}  // namespace

std::optional<MemberFault> find_fault_of_members(experiment::ExperimentConfig config,
                                                 const experiment::SimulateOptions& options) {
  constexpr Round kMaxResumedRounds = 200;
  const std::string names = name_users_members(config);
  if (names.empty()) return std::nullopt;
  config.rounds = std::min(config.rounds, kMaxResumedRounds);
  config.runtime.clock = experiment::Clock::simulated;
  config.runtime.threads = 1;
  const experiment::Summary straight = simulate_trial(config, options).summary;
  // The last payment of an asynchronous run comes after the digest.
  const auto differs = [&](const experiment::Summary& other) {
    return !options.stop.stop_requested() && !other.interrupted &&
           (other.digest != straight.digest || other.rewards.gini != straight.rewards.gini);
  };
  std::string error;
  try {
    if (!differs(simulate_with_stops(config, options))) return std::nullopt;
  } catch (const std::runtime_error& failure) {
    error = fmt::format(". That run failed: {}", failure.what());
  }
  if (differs(simulate_trial(config, options).summary))
    return MemberFault{Invariant::work_repeats,
                       fmt::format("Your {} gave two results for one seed. It must use only the random numbers that "
                                   "it is given, and keep nothing from an earlier run",
                                   names)};
  if (options.stop.stop_requested()) return std::nullopt;
  return MemberFault{Invariant::policy_resumes,
                     fmt::format("Your {} gave another result after it was saved and loaded, as by `--resume`. Its "
                                 "`serialize`, `serialize_memory` or `Memory` must have all that it keeps between "
                                 "rounds; in Python, use `r.state`{}",
                                 names, error)};
}

}  // namespace stakemine::stress
