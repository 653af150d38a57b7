// SPDX-License-Identifier: Apache-2.0
// Lists the moves that hand out work in chunks, or tune how that is done.
#include "stakemine/network/graph.hpp"

#include "protocol/dispatch/queue_properties.hpp"
#include "study/scale/changes/settings.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// On links that both directions share, the cost of simulating a message grows with the number of miners.
double affordable_chunks(const experiment::ExperimentConfig& config) {
  constexpr double kMostOfRun = 5e6, kMostOfRound = 2e5, kOnSharedLinks = 1e8;
  const auto* const graph = config.network.options_as<network::Graph::Options>();
  const bool is_linear = graph == nullptr || std::ranges::count(graph->links, network::GraphSharing::shared,
                                                                &network::GraphLinkConfig::sharing) == 0;
  const double of_run =
      is_linear ? kMostOfRun : std::min(kMostOfRun, kOnSharedLinks / static_cast<double>(config.miner_count()));
  return std::min(kMostOfRound, of_run / static_cast<double>(config.rounds));
}

class QueueMoves {
 public:
  QueueMoves(const MoveContext& context, Moves& moves)
      : context_(context),
        config_(context.config),
        rules_(config_.protocol.dispatch.value_or(protocol::DispatchConfig{})),
        is_guided_(protocol::queue_of(config_.protocol).sizes_chunks),
        moves_(moves),
        protection_(protection()) {}

  void add_queues() {
    constexpr double kTurnsOfGuided = 12;
    const double guided_chunks =
        std::min(context_.base.shards, kTurnsOfGuided * static_cast<double>(config_.miner_count()));
    if (is_guided_) {
      const double factor = rules_.factor.value_or(3);
      add_queue("larger factor", {tuning("factor", 2 * factor), tuning("factor", 4 * factor)}, 0).relieves = imbalance_;
      if (factor > 1) add_queue("factor 1", {tuning("factor", 1)}, 0).relieves = overhead_;
    } else {
      const Change guided = guided_queue() + backups() + protection_;
      add_queue(
          "guided",
          {guided, guided + tuning("factor", 1), rules_.prefetch == 0 ? guided + tuning("prefetch", 1) : Change{}},
          guided_chunks);
      if (!config_.protocol.accumulate)
        add_queue("guided with sums", {guided + accumulation(config_)}, guided_chunks).role = role_of_sums();
    }
    add_queue("one chunk", {fixed_chunks(1)}, 0).relieves = config_.protocol.dispatch ? overhead_ : imbalance_;
    const double chunks = context_.base.shards / chunk_for_turns(4);
    const bool affords_more = context_.base.shards / chunk_for_turns(32) <= affordable_chunks(config_);
    add_queue("fixed chunks", {fixed_chunks(4), affords_more ? fixed_chunks(32) : Change{}}, chunks).relieves =
        chunk_for_turns(4) > static_cast<double>(rules_.chunk) && config_.protocol.dispatch ? overhead_ : imbalance_;
  }

  void add_tunings() {
    static const config::FieldOptions kProbe{.relief = config::becomes("", "the loss of every overdue miner")},
        kPerCore{.relief = config::becomes("", "the wait for each chunk's slowest shard")};
    const auto add = [&](const char* name, std::vector<Change> variants, std::vector<std::string_view> limits) {
      moves_.push_back(
          {.name = name, .variants = std::move(variants), .needs = MoveFeature::queue, .relieves = std::move(limits)});
    };
    if (!rules_.per_core && std::ranges::any_of(config_.miners, [](const auto& group) { return group.cores > 1; }))
      add("per core", {settings(kPerCore, {{"/protocol/dispatch/per_core", true}})}, {});
    if (rules_.prefetch == 0)
      add("prefetch", {tuning("prefetch", 1), config_.protocol.dispatch ? tuning("prefetch", 4) : Change{}},
          {name_of(Limit::latency), name_of(Limit::links)});
    add("backups", {backups()}, {"slow miners", "faults"});
    if (!config_.protocol.dispatch) return;
    if (!rules_.steal) add("steal", {tuning("steal", true)}, imbalance_);
    if (!config_.protocol.deadline_s || rules_.heartbeat) return;
    add("heartbeats", {protection_}, {"faults"});
    if (!rules_.probe) add("probe", {settings(kProbe, {{"/protocol/dispatch/probe", true}})}, {});
  }

  void add_sums() {
    static const config::FieldOptions kNoSums{
        .relief = config::becomes("", "the wait for sums", "Each chunk then uploads a result of its own.")};
    const protocol::ProtocolConfig& protocol = config_.protocol;
    if (protocol.accumulate) {
      moves_.push_back({"no sums", {settings(kNoSums, {{"/protocol/accumulate", false}})}});
    } else {
      moves_.push_back(
          {.name = "sums",
           .variants = {accumulation(config_)},
           .role = role_of_sums(),
           .needs = protocol.reassign > 0 || protocol.verification ? MoveFeature::none : MoveFeature::queue,
           .relieves = {name_of(Limit::hub), name_of(Limit::links)}});
    }
  }

 private:
  // A user who hands out single shards may need a result for each.
  [[nodiscard]] MoveRole role_of_chunks() const {
    return config_.protocol.dispatch && !is_guided_ && rules_.chunk == 1 ? MoveRole::trade_off : MoveRole::setting;
  }

  // A crash after the last chunk destroys a sum, and no retry replaces it.
  [[nodiscard]] MoveRole role_of_sums() const {
    return std::ranges::any_of(config_.faults.churn, &network::ChurnConfig::can_lose) ? MoveRole::trade_off
                                                                                      : role_of_chunks();
  }

  Move& add_queue(const char* name, std::vector<Change> variants, double chunks) {
    chunks = std::max(chunks, std::min(context_.base.shards, static_cast<double>(config_.miner_count())));
    return moves_.emplace_back(
        Move{.name = name,
             .variants = std::move(variants),
             .slots = {MoveSlot::queue},
             .role = role_of_chunks(),
             .gives = MoveFeature::queue,
             .is_too_slow = chunks > std::max(context_.base.messages / 2, affordable_chunks(config_))});
  }

  [[nodiscard]] static Change tuning(const std::string& key, config::Value value) {
    static const config::FieldOptions kSetting{.relief = config::becomes("", "the way of handing out work")};
    return settings(kSetting, {{"/protocol/dispatch/" + key, std::move(value)}});
  }

  [[nodiscard]] Change backups() const { return rules_.backups == 0 ? tuning("backups", 4) : Change{}; }

  // Without heartbeats, a long chunk would miss a deadline that is short enough to notice a crash.
  [[nodiscard]] Change protection() const {
    const Change retries = config_.faults.can_lose() ? more_retries(context_) : Change{};
    return config_.protocol.deadline_s && !rules_.heartbeat ? tuning("heartbeat", true) + retries : retries;
  }

  [[nodiscard]] Change guided_queue() const {
    static const config::FieldOptions kQueue{.relief = config::becomes("", kMismatchLimit)};
    Change change = settings(kQueue, {{"/protocol/dispatch/queue", "guided"}});
    if (rules_.chunk > 1) change = change + tuning("chunk", 1);
    if (!rules_.steal) change = change + tuning("steal", true);
    if (config_.protocol.dispatch && !rules_.probe) change = change + tuning("probe", true);
    return change;
  }

  // Returns the size of a chunk at which the mean core gets at most so many.
  [[nodiscard]] double chunk_for_turns(double turns) const {
    double cores = 0;
    for (const experiment::MinerGroup& group : config_.miners)
      cores += static_cast<double>(group.nodes()) * static_cast<double>(group.cores);
    return std::ceil(std::clamp(context_.base.shards / cores / turns, 1.0, 1e9));
  }

  [[nodiscard]] Change fixed_chunks(double turns) const {
    static const config::FieldOptions kChunk{.relief = config::becomes("", "the division of the work")};
    const auto chunk = static_cast<std::uint64_t>(chunk_for_turns(turns));
    if (config_.protocol.dispatch && !is_guided_ && chunk == rules_.chunk) return {};
    Change change = settings(kChunk, {{"/protocol/dispatch/chunk", chunk}});
    if (is_guided_) change = change + tuning("queue", "by_stake");
    if (rules_.factor) change = change + tuning("factor", {});
    // A single chunk differs from a plain assignment mainly by its backups.
    return (turns == 1 && !config_.protocol.dispatch ? change + backups() : change) + protection_;
  }

  const MoveContext& context_;
  const experiment::ExperimentConfig& config_;
  protocol::DispatchConfig rules_;
  bool is_guided_;
  Moves& moves_;
  Change protection_;
  std::vector<std::string_view> imbalance_{name_of(Limit::stake), "slow miners", "faults"},
      overhead_{name_of(Limit::messages), name_of(Limit::latency), name_of(Limit::hub), name_of(Limit::links)};
};

}  // namespace

Change accumulation(const experiment::ExperimentConfig& config) {
  static const config::FieldOptions kSums{
      .relief = config::becomes("", "large messages",
                                "Results must add up, and a miner that crashes loses all its work of the round.")};
  return config.protocol.accumulate ? Change{} : settings(kSums, {{"/protocol/accumulate", true}});
}

void add_queue_moves(const MoveContext& context, Moves& moves) {
  if (context.config.task.make()->miners_hold_data() || context.config.protocol.is_asynchronous()) return;
  QueueMoves queues{context, moves};
  queues.add_queues();
  queues.add_tunings();
  queues.add_sums();
}

}  // namespace stakemine::study
