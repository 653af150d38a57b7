// SPDX-License-Identifier: Apache-2.0
#include "stress/own/policy_check.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/stake/allocation_policy.hpp"

#include "config/member_calls.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/core.h>

namespace stakemine::stress {
namespace {

using stake::AllocationPolicy;
using PolicyChoice = config::Choice<AllocationPolicy>;

struct ResumedOptions {
  PolicyChoice policy;
  static const config::ObjectDescription& description() {
    static const auto described = config::Description<ResumedOptions>("resumed", "Is saved and loaded in each round.");
    return described;
  }
};

template <class Base>
class ResumedPolicy : public Base {
 public:
  using Options = ResumedOptions;
  explicit ResumedPolicy(const Options& options) : choice_(options.policy) {}

  void weigh(const stake::AllocationRound& round, std::span<double> weights) override {
    const auto earlier = std::exchange(policy_, choice_.make());
    config::call_member(*policy_, [&] {
      if (earlier != nullptr) {
        Archive saved;
        saved(*earlier);
        Archive loaded{saved.bytes()};
        loaded(*policy_);
      }
      policy_->weigh(round, weights);
    });
  }

 protected:
  [[nodiscard]] AllocationPolicy& policy() { return *policy_; }

 private:
  PolicyChoice choice_;
  std::unique_ptr<AllocationPolicy> policy_;
};

class ResumedChunkPolicy final : public ResumedPolicy<stake::ChunkPolicy> {
 public:
  using ResumedPolicy::ResumedPolicy;

  [[nodiscard]] std::int64_t chunk(const stake::AllocationRound& round, const stake::FreeMiner& free) override {
    return dynamic_cast<stake::ChunkPolicy&>(policy()).chunk(round, free);
  }
};

}  // namespace

std::string find_loss_in_policy(experiment::ExperimentConfig config, const experiment::SimulateOptions& options) {
  constexpr Round kMostResumedRounds = 20;
  if (!config.allocation || !config.allocation->has_policy()) return {};
  const PolicyChoice policy = config.allocation->policy;
  // A Python policy is not listed. Its checkpoints keep all attributes.
  if (!AllocationPolicy::family().lists(policy.info())) return {};
  config.rounds = std::min<Round>(config.rounds, kMostResumedRounds);
  config.runtime.clock = experiment::Clock::simulated;
  config.runtime.threads = 1;
  const experiment::Summary straight = experiment::simulate(config, options).summary;
  const auto row = dynamic_cast<const stake::ChunkPolicy*>(policy.make().get()) != nullptr
                       ? config::member<ResumedChunkPolicy, AllocationPolicy>(policy.name(), "", "")
                       : config::member<ResumedPolicy<AllocationPolicy>, AllocationPolicy>(policy.name(), "", "");
  config.allocation->policy = {row, std::make_shared<const ResumedOptions>(ResumedOptions{policy})};
  std::string error;
  try {
    const auto digest = experiment::simulate(config, options).summary.digest;
    if (digest == straight.digest || options.stop.stop_requested()) return {};
  } catch (const RunError& failure) {
    error = fmt::format(". That run failed: {}", failure.what());
  }
  return fmt::format(R"(Your policy "{}" gave another result after it was saved and loaded, as by `--resume`. Its )"
                     "`serialize` must list all members that it keeps between rounds{}",
                     policy.name(), error);
}

}  // namespace stakemine::stress
