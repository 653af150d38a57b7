// SPDX-License-Identifier: Apache-2.0
/// Runs a config with changes as on the command line: whole, up to its refusal, or interrupted and resumed.
#pragma once

#include "stakemine/core/error.hpp"

#include "experiment/run/checkpoints.hpp"
#include "experiment/small_network.hpp"
#include "support/scratch_path.hpp"

#include <stop_token>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::experiment::small_network {

[[nodiscard]] inline ExperimentConfig changed(const std::string& text, const Changes& changes) {
  std::vector<config::Override> overrides;
  for (const std::string& change : Changes{"/runtime/threads=1", "/report/attack_baselines=false"} + changes)
    overrides.push_back(config::Override::parse(change));
  return read_config_text(text, "net.json", ".", overrides);
}

[[nodiscard]] inline std::string refusal_of(const std::string& text, const Changes& changes) {
  try {
    (void)simulate(changed(text, changes));
  } catch (const UserError& error) {
    return error.what();
  }
  return "accepted";
}

/// Interrupts the run after this round, and finishes it from its checkpoint.
[[nodiscard]] inline RunResult resumed_after(Round round, const ExperimentConfig& config) {
  struct Interrupter final : protocol::RoundObserver {
    void round_finished(const RoundRecord& record) override {
      if (first == 0) first = record.round;
      if (record.round == last) stop.request_stop();
    }
    Round first = 0, last = 0;
    std::stop_source stop;
  };
  const test::ScratchPath scratch;
  const auto run = [&](Interrupter& interrupter) {
    Checkpoints checkpoints{scratch.file("checkpoints"), "id", 0, [](const std::string&) {}};
    return simulate(config,
                    {.stop = interrupter.stop.get_token(), .observers = {&interrupter}, .checkpoints = &checkpoints});
  };
  Interrupter before, after;
  before.last = round;
  const Round finished = run(before).summary.rounds;
  RunResult result = run(after);
  // The run notices the request on another thread, so it may finish more rounds.
  EXPECT_EQ(after.first, finished < config.rounds ? finished + 1 : 0);
  return result;
}

}  // namespace stakemine::experiment::small_network
