// SPDX-License-Identifier: Apache-2.0
#include "experiment/resources/slow_parts.hpp"

#include "experiment/config/check_tree.hpp"
#include "experiment/config/protocol_defaults.hpp"
#include "experiment/run/memory.hpp"
#include "experiment/run/streaming.hpp"
#include "network/readers/whole_graph.hpp"
#include "protocol/exchange/ring_pattern.hpp"

#include <algorithm>
#include <string_view>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// A part is named from so many steps on, which take a few seconds.
constexpr double kManyCostlySteps = 5e7, kManyCheapSteps = 2e8, kManyBytes = 1e10;
// With fewer nodes, no part grows to much more than the work itself.
constexpr double kMinNodes = 1000;
constexpr double kMinersPerWorker = 16;  // "few work" if there are so many

bool has_many_nodes(const ExperimentConfig& config) {
  return static_cast<double>(std::max(config.miner_count(), config.validator_count())) >= kMinNodes;
}

struct Cause {
  bool applies = false;
  std::string_view pointer, what, remedy;
};

class SlowParts {
 public:
  SlowParts(const ExperimentConfig& config, const tasks::TaskNeeds& needs)
      : config_(config),
        needs_(needs),
        task_(config.task.make()),
        miners_(static_cast<double>(config.miner_count())),
        rounds_(static_cast<double>(config.rounds)),
        updates_(std::min(miners_, needs.clients.value_or(needs.drawn_share * miners_))) {
    if (config.protocol.is_asynchronous()) updates_ = static_cast<double>(buffer_size(config));
  }

  std::vector<std::string> find() && {
    check_validators();
    check_pairs();
    check_shared_links();
    if (config_.exchange.is_direct()) check_ring();
    if (kMinersPerWorker * updates_ > miners_) return std::move(lines_);
    check_evaluation();
    check_visits();
    return std::move(lines_);
  }

 private:
  void add(std::string_view pointer, std::string_view what, double steps, std::string_view unit,
           std::string_view remedy) {
    lines_.push_back(
        fmt::format("{}: {}, so this run is slow: up to {:.1g} {}; {}", pointer, what, steps, unit, remedy));
  }

  // The updates that a rule or a ring has at once.
  [[nodiscard]] double at_once() const {
    return std::min(updates_, static_cast<double>(updates_at_once(config_).most));
  }

  void check_validators() {
    const auto validators = static_cast<double>(config_.validator_count());
    const auto ratings = config_.consensus ? config_.consensus.make()->ratings() : std::nullopt;
    if (!ratings) return;
    const double steps = validators * miners_ * rounds_ / static_cast<double>(ratings->rounds_per_epoch);
    if (steps >= kManyCostlySteps && (validators >= kMinNodes || kMinersPerWorker * updates_ <= miners_))
      add("/consensus", "each validator has a rating and a bond for each miner in each epoch", steps, "of them",
          "use fewer validators, or longer epochs");
  }

  void check_pairs() {
    const double pairs = rounds_ * updates_ * at_once();
    if (at_once() >= kMinNodes && pairs >= kManyCheapSteps && config_.aggregation.pair_bytes(kMinNodes) > 0)
      add("/aggregation", "it compares all pairs of updates", pairs, "distances",
          R"(draw clients, or use a rule such as "trimmed_mean")");
  }

  // Routes form a tree, whose solver is fast, unless a link joins both directions.
  void check_shared_links() {
    constexpr double kMinRoutes = 20;
    const auto* const typed = config_.network.options_as<network::Graph::Options>();
    if (typed == nullptr) return;
    const network::WholeGraph graph{*typed};
    const double routes = std::min(miners_, static_cast<double>(graph.routes.size()));
    const double steps = 2 * rounds_ * updates_ * routes;
    if (routes < kMinRoutes || steps < kManyCostlySteps / 2) return;
    const std::vector<bool> is_used = graph.used_links();
    for (std::size_t link = 0; link < is_used.size(); ++link)
      if (is_used[link] && graph.options.links[link].sharing == network::GraphSharing::shared) {
        add("/network/links", R"(with "sharing": "shared", each transfer can change the rate of every route)", steps,
            "rates", R"(use "split_duplex", or fewer nodes in the graph)");
        return;
      }
  }

  void check_ring() {
    const protocol::RingPattern pattern = protocol::ring_pattern(config_.exchange, *config_.aggregation.make());
    const double steps = rounds_ * updates_ * at_once();
    if (at_once() < kMinNodes || steps < kManyCostlySteps / 2) return;
    constexpr std::string_view kRemedy = R"(use the exchange "gossip" or "tree")";
    const network::FaultsConfig& faults = config_.faults;
    network::FaultsConfig among_miners = faults;
    among_miners.hub_outage.clear();
    if (pattern.rules.all_to_all)
      add("/exchange/all_to_all", "each pair of miners has its own streams", 2 * steps, "pieces", kRemedy);
    else if (pattern.sends_slices || among_miners.concern_messages())
      add(pattern.sends_slices ? "/aggregation" : "/faults", "each piece of the ring is followed by itself", 2 * steps,
          "pieces", kRemedy);
    else if (config_.report.attack_baselines && needs_.update_bytes > 0 && !all_are_honest(config_))
      add("/report/attack_baselines", R"(the comparison with "trimmed_mean" follows each piece of the ring)", 2 * steps,
          "pieces", "set it to false");
    if (std::ranges::any_of(faults.churn, &network::ChurnConfig::can_lose))
      add("/faults/churn", "the ring starts again for each miner that fails", steps, "hops", kRemedy);
  }

  void check_evaluation() {
    const auto* const options = config_.task.options_as<learning::LearningTaskConfig>();
    if (options == nullptr) return;
    double bytes = 0;
    for (const tasks::MemoryNeed& need : needs_.data) bytes += need.bytes;
    const double passes =
        rounds_ / static_cast<double>(options->evaluation.value_or(learning::EvaluationConfig{}).every);
    if (passes * bytes >= kManyBytes)
      add("/task/evaluation/every", "few miners work in a round, but each evaluation scores all rows", passes,
          "passes over the data", "raise it");
  }

  // Names the first feature for which a round must visit all miners.
  void check_visits() {
    if (miners_ * rounds_ < kManyCheapSteps) return;
    const incentive::IncentivesConfig& pay = config_.incentives;
    const auto reward = pay.reward.make();
    const auto& reputation = config_.protocol.reputation;
    const bool is_asynchronous = config_.protocol.is_asynchronous();
    const auto leaves = [](const network::ChurnConfig& churn) { return churn.effect == network::WhenDown::leave; };
    const auto is_intermittent = [](const MinerGroup& group) {
      return group.behavior.make()->intermittence() != nullptr;
    };
    const std::string_view larger = is_asynchronous ? "use a larger buffer and fewer rounds" : "use fewer rounds";
    // An asynchronous plan serves many rounds, unless clients are drawn for it.
    const bool keeps_plans = is_asynchronous && !task_->clients();
    const auto& asynchronous = config_.protocol.asynchronous;
    const double kept_share = asynchronous ? asynchronous->reallocate_after.value_or(0) : 0;
    const bool plans_often = !keeps_plans || kept_share * kManyCheapSteps <= updates_ * rounds_;
    constexpr std::string_view kKeepPlans = R"(set /protocol/asynchronous/reallocate_after to "10 %")";
    const bool is_rated = reward->reads() == incentive::Evidence::consensus;  // See check_validators().
    const Cause causes[] = {
        {plans_often && reputation && std::ranges::count(reputation->applies_to, protocol::AppliesTo::allocation) > 0,
         "/protocol/reputation", "changes the allocation",
         keeps_plans ? kKeepPlans : R"(take "allocation" out of its applies_to)"},
        {plans_often && std::ranges::any_of(config_.faults.churn, leaves), "/faults/churn", "changes who is present",
         keeps_plans ? kKeepPlans : R"(use the effect "crash")"},
        {plans_often && config_.allocation_or_default().speed_source() != stake::SpeedSource::none, "/allocation/speed",
         "changes the quotas", keeps_plans ? kKeepPlans : larger},
        {task_->clients() && !task_->miners_hold_data(), "/task/placement", "divides the rows anew",
         "let the miners hold the data"},
        {config_.privacy.has_value() && !is_asynchronous, "/privacy", "keeps an account for each miner", larger},
        {reward->reads() != incentive::Evidence::work && !is_rated, "/incentives/reward", "is not by work alone",
         larger},
        {pay.slashing || !pay.delegation.empty() ||
             (!is_asynchronous && (pay.compound || pay.vesting_epochs > 0 || pay.rounds_per_epoch.value_or(1) > 1)),
         "/incentives", "can change any account", larger},
        {std::ranges::any_of(config_.miners, is_intermittent), "/miners", "has intermittent attackers", larger},
    };
    const Cause* const cause = std::ranges::find(causes, true, &Cause::applies);
    if (cause != std::ranges::end(causes))
      add(cause->pointer, fmt::format("it {}, and a round in which few work still visits all miners", cause->what),
          miners_ * rounds_, "visits", cause->remedy);
  }

  const ExperimentConfig& config_;
  const tasks::TaskNeeds& needs_;
  std::unique_ptr<tasks::Task> task_;
  double miners_, rounds_;
  double updates_;  // of a round
  std::vector<std::string> lines_;
};

}  // namespace

std::vector<std::string> slow_parts(const ExperimentConfig& config, const tasks::TaskNeeds& task) {
  return has_many_nodes(config) ? SlowParts{config, task}.find() : std::vector<std::string>{};
}

std::vector<std::string> slow_parts_of_run(const ExperimentConfig& config, const Ranks& ranks) {
  if (!has_many_nodes(config)) return {};
  const std::unique_ptr<tasks::Task> task = config.task.make();
  std::vector<std::string> lines = slow_parts(config, task->needs());
  if (!lines.empty()) refuse_if_too_large_for(ranks, config, *task);
  return lines;
}

}  // namespace stakemine::experiment
