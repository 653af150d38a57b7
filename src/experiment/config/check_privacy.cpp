// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/reader.hpp"
#include "stakemine/learning/config.hpp"
#include "stakemine/learning/distributed_gradient.hpp"
#include "stakemine/privacy/accounting.hpp"

#include "experiment/config/check_config.hpp"

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

/// Checks that everything that a config contains works on clipped, noisy or summed updates.
class PrivacyCheck {
 public:
  PrivacyCheck(const ExperimentConfig& config, std::uint64_t miners, config::Reader& reader)
      : config_(config), privacy_(*config.privacy), miners_(miners), reader_(reader) {}

  void check() {
    const auto* const learning = config_.task.options_as<learning::LearningTaskConfig>();
    if (learning != nullptr) {
      check_learning(*learning);
      check_noise();
    } else {
      check_other_task();
    }
    if (config_.aggregation.rule.name() != "mean")
      refuse({"aggregation"}, fmt::format("\"{}\" needs single updates without noise, and with privacy there are only "
                                          "sums or noisy updates; expected \"mean\"",
                                          config_.aggregation.rule.name()));
    if (!config_.aggregation.pre.empty())
      refuse({"aggregation", "pre"},
             "needs single updates without noise, and with privacy there are only sums or noisy updates; remove it");
    if (config_.protocol.is_asynchronous())
      refuse({"protocol", "mode"},
             "\"asynchronous\" has rounds of few updates, which have no sum to hide in; expected \"synchronous\"");
    check_exchange();
    if (privacy_.secure_aggregation) check_secure_aggregation(learning);
  }

 private:
  void refuse(std::initializer_list<std::string_view> path, std::string_view message) {
    refuse_from(path.begin(), path.end(), message);
  }
  void refuse_from(const std::string_view* key, const std::string_view* end, std::string_view message) {
    if (key + 1 == end) return reader_.error_at(*key, config::Value{}, message);
    const auto section = reader_.enter(*key);
    refuse_from(key + 1, end, message);
  }

  void check_exchange() {
    const protocol::ExchangeConfig& exchange = config_.exchange;
    if (exchange.pattern.name() != "hub") {
      refuse({"exchange", "type"}, fmt::format("\"{}\" is impossible: noise and masks need whole updates at one place; "
                                               "expected \"hub\"",
                                               exchange.pattern.name()));
    } else if (exchange.fragments > 1) {
      refuse({"exchange", "fragments"}, "is impossible: noise and masks need whole updates; remove it");
    } else if (exchange.has_own_clocks() || exchange.overlap.keep > 0) {
      refuse({"exchange", "overlap"},
             "is impossible: the accounting needs miners that begin each round with the shared model; remove it");
    }
    if (!exchange.compression.empty())
      refuse({"exchange", "compression"}, "is impossible: noise and masks need whole updates; remove it");
  }

  void check_learning(const learning::LearningTaskConfig& task) {
    if (!task.placement.make()->is_miner_held())
      refuse({"task", "placement"},
             "\"coordinator\" means that the coordinator holds the records already; expected a placement in which "
             "miners hold the data, such as \"iid\"");
    if (!privacy_.clip)
      refuse({"privacy"},
             "clip is missing; expected a number > 0: the longest gradient of a record, or the longest "
             "update of a miner");
    if (privacy_.unit != privacy::Unit::record) return;
    const auto* const gradient = task.training.options_as<learning::DistributedGradient::Options>();
    if (gradient != nullptr && gradient->batch_size)
      refuse({"task", "training", "batch_size"},
             "makes batches of a fixed size, which the accounting for records does not cover; use batch_share");
    if (gradient != nullptr && gradient->worker_momentum > 0)
      refuse({"task", "training", "worker_momentum"},
             "carries a record into later rounds, which the accounting for records does not cover; expected 0, or the "
             "privacy unit \"miner\"");
    if (gradient == nullptr && !task.training.make()->record_rate())
      refuse({"privacy", "unit"},
             fmt::format("\"record\" is impossible with \"{}\", where a record changes every local step; expected "
                         "\"miner\", or the training \"distributed_gradient\"",
                         task.training.name()));
  }

  void check_noise() {
    if (privacy_.budget && privacy_.noise_multiplier == 0.0)
      refuse({"privacy", "budget"},
             "cannot be kept without noise; expected a noise_multiplier > 0, or none, which chooses it by the budget");
    if (privacy_.budget && *privacy_.budget <= privacy::least_epsilon(privacy_.delta))
      refuse({"privacy", "budget"},
             fmt::format("{} is so small that no noise proves it with this delta; expected more than {:.3g}",
                         *privacy_.budget, privacy::least_epsilon(privacy_.delta)));
    if (privacy_.unit == privacy::Unit::miner) check_delta(config_, miners_, "miners", reader_);
  }

  void check_other_task() {
    if (config_.task.name() != "synthetic") {
      refuse({"task"}, fmt::format("\"{}\" has no records that miners hold; expected \"learning\", or \"synthetic\" to "
                                   "measure what secure aggregation costs",
                                   config_.task.name()));
      return;
    }
    if (!privacy_.secure_aggregation)
      refuse({"privacy"}, "has no effect, because the task \"synthetic\" has no records; add secure_aggregation");
    const auto refuse_given = [&](std::string_view key, bool is_given) {
      if (is_given) refuse({"privacy", key}, "has no effect, because the task \"synthetic\" has no records; remove it");
    };
    const privacy::PrivacyConfig defaults;
    refuse_given("unit", privacy_.unit != defaults.unit);
    refuse_given("clip", privacy_.clip.has_value());
    refuse_given("budget", privacy_.budget.has_value());
    refuse_given("noise_multiplier", privacy_.noise_multiplier.has_value());
    refuse_given("delta", privacy_.delta != defaults.delta);
    refuse_given("noise_by", privacy_.noise_by != defaults.noise_by);
  }

  void check_secure_aggregation(const learning::LearningTaskConfig* task) {
    const std::string_view why = "looks at single updates, which secure aggregation hides";
    if (config_.consensus && config_.consensus.make()->ratings())
      refuse({"consensus"}, fmt::format("\"{}\" {}; remove it", config_.consensus.name(), why));
    const auto reward = config_.incentives.reward.make();
    if (reward->reads() == incentive::Evidence::quality || reward->measure() != nullptr)
      refuse({"incentives", "reward"},
             fmt::format("\"{}\" {}; expected \"work\" or \"stake\"", config_.incentives.reward.name(), why));
    const protocol::ProtocolConfig& protocol = config_.protocol;
    if (protocol.verification) refuse({"protocol", "verification"}, fmt::format("{}; remove it", why));
    if (protocol.replication.copies > 1) refuse({"protocol", "replication"}, fmt::format("{}; remove it", why));
    const auto refuse_early_end = [&](std::string_view key, bool is_given) {
      if (is_given)
        refuse({"protocol", key},
               "has no effect on the phases of secure aggregation, which only a deadline ends; remove it");
    };
    refuse_early_end("quorum", protocol.quorum.has_value());
    refuse_early_end("over_provisioning", protocol.over_provisioning > 0);
    refuse_early_end("reassign", protocol.reassign > 0);
    if (config_.runtime.clock == Clock::wall)
      refuse({"runtime", "clock"}, "\"wall\" cannot simulate the phases of secure aggregation; expected \"virtual\"");
    check_threshold(task);
  }

  void check_threshold(const learning::LearningTaskConfig* task) {
    const privacy::SecureAggregationConfig& secure = *privacy_.secure_aggregation;
    const auto clients = task != nullptr ? task->training.make()->clients() : std::nullopt;
    const std::uint64_t miners = clients ? std::min(clients->count, miners_) : miners_;
    if (secure.plan(miners)) return;
    if (miners < 3) {
      refuse({"privacy", "secure_aggregation"},
             fmt::format("needs at least 3 miners in a round, and there are {}; add miners, or remove it", miners));
      return;
    }
    refuse({"privacy", "secure_aggregation"},
           fmt::format("has no threshold: of {} miners in a round, {} may drop out and {} collude; expected a smaller "
                       "dropout or colluding",
                       miners, privacy::miners_in_share(secure.dropout, miners),
                       privacy::miners_in_share(secure.colluding, miners)));
  }

  const ExperimentConfig& config_;
  const privacy::PrivacyConfig& privacy_;
  std::uint64_t miners_;
  config::Reader& reader_;
};

}  // namespace

void check_delta(const ExperimentConfig& config, std::uint64_t units, std::string_view name, config::Reader& reader) {
  if (config.privacy->delta * static_cast<double>(units) < 1) return;
  const auto section = reader.enter("privacy");
  reader.error_at("delta", config::Value{},
                  fmt::format("{} would allow publishing everything about one of the {} {}; expected less than {:.3g}",
                              config.privacy->delta, units, name, 1 / static_cast<double>(units)));
}

void check_privacy(const ExperimentConfig& config, std::uint64_t miners, config::Reader& reader) {
  if (config.privacy) PrivacyCheck{config, miners, reader}.check();
}

}  // namespace stakemine::experiment
