// SPDX-License-Identifier: Apache-2.0
/// One config, run in several ways that must not change its result.
#pragma once

#include "stakemine/core/random.hpp"

#include "support/program.hpp"

#include <chrono>
#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

namespace stakemine::test {

/// In which way a run differs from the reference, which is undisturbed and has one thread.
enum class Variation { threads, trace, kills, interrupts, fewer_rounds, other_build };
[[nodiscard]] std::string_view name_of(Variation variation);

struct Builds {
  std::string reference, tested;  ///< paths of the program; the same unless two builds are compared
  std::set<std::string> ignored;  ///< files, columns and members of JSON files that may differ between the two
};

/// Whether a run that did not succeed is no fault of the program: its config is refused, or leaves nobody who can work.
[[nodiscard]] bool is_legal_end(const Outcome& outcome);

class Trial {
 public:
  /// \param folder is made, or emptied, and gets the config and the results. The config's data lie in ../inputs.
  Trial(std::filesystem::path folder, const nlohmann::json& config, const Builds& builds);

  /// Runs the reference. Unless its status is 0 there is no result to compare with.
  [[nodiscard]] Outcome run_reference();
  /// Runs the tested build on a config that the reference has refused. Returns what is wrong; "" if it refuses the
  /// same places. Errors with a line were found while the file was read; a build may find some of them after the
  /// others.
  [[nodiscard]] std::string compare_refusal(const Outcome& reference) const;
  /// Runs the config in another way. Returns what is wrong; "" if nothing is.
  [[nodiscard]] std::string try_variation(Variation variation, KeyedRandom random);

  [[nodiscard]] int signals_sent() const { return signals_sent_; }  ///< SIGKILL and SIGINT, to runs in progress

 private:
  struct Disturbance {
    int signal = 0, times = 0;
  };
  [[nodiscard]] std::vector<std::string> arguments(const std::string& name, std::uint64_t threads) const;
  [[nodiscard]] std::string run_disturbed(const std::string& name, Disturbance disturbance, KeyedRandom& random);
  [[nodiscard]] std::string compare_fewer_rounds(KeyedRandom& random) const;
  [[nodiscard]] std::string compare(const std::string& name, const std::set<std::string>& ignored) const;

  std::filesystem::path folder_;
  const Builds& builds_;
  std::uint64_t rounds_;
  bool is_asynchronous_, noise_depends_on_rounds_;
  bool skips_evaluations_;  // The last round is evaluated in any case, so a shorter run has more figures in it.
  bool may_stop_early_;
  std::chrono::milliseconds duration_{0};  ///< of the reference
  int signals_sent_ = 0;
};

/// Removes parts of a config, the large ones first, as long as it `still_fails`. Begins no attempt after `time`.
[[nodiscard]] nlohmann::json smaller_config(nlohmann::json config,
                                            const std::function<bool(const nlohmann::json&)>& still_fails,
                                            std::chrono::seconds time);

}  // namespace stakemine::test
