// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/offered_load.hpp"

#include "experiment/summary/routed_demand.hpp"
#include "protocol/dispatch/push_window.hpp"
#include "tasks/arrival_times.hpp"
#include "tasks/setup_of_task.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace stakemine::experiment {
namespace {

class ServiceLoads {
 public:
  ServiceLoads(const Network& network, const protocol::Workload& workload, const NetworkRun& run)
      : config_(network.config),
        population_(network.population),
        workload_(workload),
        run_(run),
        service_(*run.service),
        requests_(static_cast<double>(service_.totals.requests)),
        window_s_(time_of_arrivals_s()),
        working_(working_shares_of_all()) {}

  [[nodiscard]] OfferedLoad highest() const {
    OfferedLoad load = of_miners_or_their_links();
    const auto compare = [&load](const char* part, double factor) {
      if (factor > load.factor) load = {.part = part, .factor = factor};
    };
    if (!load.is_overload() && !run_.working_shares.empty()) compare("available_miners", factor_with_outages());
    if (run_.hub) {
      compare("hub_link", std::max(hub_sends_requests_s(), run_.hub->busy_to_hub_s) / window_s_);
      compare("coordinator",
              run_.totals["messages"].sum.value() * config_.protocol.message_time_s.value_or(0) / window_s_);
    }
    compare("audits", run_.totals["checking_s"].sum.value() / window_s_);
    if (!load.is_overload()) compare("network", factor_of_growing_backlog());
    // Rounding must not overload a network that is exactly fast enough.
    constexpr double kSteps = 1e6;
    load.factor = std::round(kSteps * load.factor) / kSteps;
    return load;
  }

 private:
  enum class Limits : std::uint8_t { computing, links, all };

  [[nodiscard]] OfferedLoad of_miners(Limits limits) const {
    return config_.protocol.dispatch->steal ? of_all_miners(limits) : of_busiest_miner(limits);
  }

  [[nodiscard]] OfferedLoad of_miners_or_their_links() const {
    OfferedLoad load = of_miners(Limits::all);
    if (!load.is_overload() || of_miners(Limits::computing).is_overload()) return load;
    OfferedLoad of_links = of_miners(Limits::links);
    of_links.part = "links";
    load.part = "round_trips";
    return of_links.is_overload() ? of_links : load;
  }

  // The first set-up of each miner is no lasting load.
  [[nodiscard]] double hub_sends_requests_s() const {
    const protocol::MinerSetup* const setup = tasks::setup_of(config_.task);
    if (setup == nullptr || run_.hub->sent_bytes == 0) return run_.hub->busy_to_nodes_s;
    const auto workers = std::ranges::count_if(run_.shards, [](auto shards) { return shards > 0; });
    const double setup_share = static_cast<double>(workers) * setup->size_bytes / run_.hub->sent_bytes;
    return run_.hub->busy_to_nodes_s * std::max(0.0, 1 - setup_share);
  }

  [[nodiscard]] double cores(MinerIndex miner) const { return population_.groups[population_.group[miner]].host.cores; }

  // Returns the time of a mean request on one core. If the miner has worked, that includes its slowdowns.
  [[nodiscard]] double core_s(MinerIndex miner) const {
    const double share = population_.work_share(miner);
    if (run_.shards_done[miner] <= 0) return share * protocol::mean_service_s(population_, workload_, miner);
    return share * cores(miner) * run_.compute_s[miner] / run_.shards_done[miner];
  }

  // Returns the time between two answers of a miner that always has requests.
  [[nodiscard]] double pace_s(MinerIndex miner, Limits limits) const {
    if (limits == Limits::computing) return core_s(miner) / cores(miner);
    const double trip_s = protocol::mean_round_trip_s(population_, workload_, miner);
    const protocol::DispatchConfig& rules = *config_.protocol.dispatch;
    const double fetch_s = protocol::has_growing_windows(rules) ? 0 : (core_s(miner) + trip_s) / (1 + rules.prefetch);
    const double of_core_s = std::max(core_s(miner), fetch_s);
    const double link_s = protocol::mean_link_time_s(population_, workload_, miner);
    return limits == Limits::links ? link_s : std::max(link_s, of_core_s / cores(miner));
  }

  // A log ends with its last request. It gets the time of one more, so that a few requests at once are no overload.
  [[nodiscard]] double time_of_arrivals_s() const {
    constexpr double kShortest_s = 1e-9;
    const double arrivals_s = std::max(kShortest_s, service_.totals.arrivals_s);
    if (!replays_log(config_)) return arrivals_s;
    const auto rounds = static_cast<double>(run_.totals.rounds());
    const double answered = std::max(1.0, static_cast<double>(service_.totals.answered));
    const double gap_s = arrivals_s / std::max(1.0, requests_ - rounds);
    const double without_waits_s = (service_.totals.response_s - service_.totals.waiting_s) / answered;
    return arrivals_s + rounds * std::max(gap_s, without_waits_s);
  }

  // \param share_of(miner) returns the share of the time in which the miner can work.
  template <class ShareOf>
  [[nodiscard]] double factor_of_all_miners(Limits limits, const ShareOf& share_of) const {
    double answers_per_s = 0;
    for (MinerIndex miner = 0; miner < population_.size(); ++miner)
      if (run_.quota[miner] > 0 || run_.shards[miner] > 0) answers_per_s += share_of(miner) / pace_s(miner, limits);
    return answers_per_s > 0 ? requests_ / window_s_ / answers_per_s : 0;
  }

  [[nodiscard]] OfferedLoad of_all_miners(Limits limits) const {
    return {.part = "miners", .factor = factor_of_all_miners(limits, [](MinerIndex) { return 1.0; })};
  }

  // A log that is played once does not go on, so it never meets only the miners that remain.
  [[nodiscard]] std::vector<WorkingShare> working_shares_of_all() const {
    std::vector<WorkingShare> shares = run_.working_shares;
    shares.resize(population_.size());
    const bool goes_on = !replays_log(config_) || run_.totals.rounds() > 1;
    if (!goes_on)
      for (WorkingShare& working : shares) working.is_gone = false;
    return shares;
  }

  // The requests of a miner that is down go to the others, so only the sum counts.
  [[nodiscard]] double factor_with_outages() const {
    const auto in_window = [this](MinerIndex miner) { return working_[miner].share; };
    const auto afterwards = [this](MinerIndex miner) { return working_[miner].is_gone ? 0.0 : 1.0; };
    return std::max(factor_of_all_miners(Limits::all, in_window), factor_of_all_miners(Limits::all, afterwards));
  }

  [[nodiscard]] OfferedLoad of_busiest_miner(Limits limits) const {
    const std::vector<double> demand = routed_demand(population_, service_, working_);
    OfferedLoad load{.part = "miner", .has_miner = true};
    std::uint64_t routed_miners = 0;
    double least = INFINITY;
    for (MinerIndex miner = 0; miner < population_.size(); ++miner) {
      if (demand[miner] == 0) continue;
      const double factor = demand[miner] * pace_s(miner, limits) / window_s_;
      ++routed_miners;
      least = std::min(least, factor);
      if (factor > 1) ++load.overloaded_miners;
      if (factor <= load.factor) continue;
      load.factor = factor;
      load.miner = miner;
    }
    constexpr double kAlike = 0.99;
    if (routed_miners == 1 || least < kAlike * load.factor) return load;
    return {.part = "miners", .factor = load.factor, .overloaded_miners = load.overloaded_miners};
  }

  // Returns 0 unless the backlog is too large for chance, and has grown in both halves of the window.
  [[nodiscard]] double factor_of_growing_backlog() const {
    constexpr double kMinGrowth = 0.02;
    constexpr double kDeviations = 5;
    constexpr double kMinPerCore = 10;   // A smaller backlog may only be filling the queues.
    if (replays_log(config_)) return 0;  // Its rate may rise.
    double all_cores = 0;
    for (MinerIndex miner = 0; miner < population_.size(); ++miner) all_cores += cores(miner);
    const auto middle = static_cast<double>(service_.totals.middle_backlog);
    const double added = static_cast<double>(service_.totals.last_backlog) - middle;
    const double half = requests_ / 2;
    const double windows = static_cast<double>(run_.totals.rounds());
    const double least =
        std::max({kMinGrowth * half, kDeviations * std::sqrt(half), kMinPerCore * all_cores * windows});
    if (std::min(middle, added) < least) return 0;
    constexpr double kNearlyAll = 0.9;
    const bool may_await_setups = tasks::setup_of(config_.task) != nullptr && middle > kNearlyAll * half;
    if (may_await_setups) return 0;
    return half / std::max(1.0, half - added);
  }

  const ExperimentConfig& config_;
  const protocol::Population& population_;
  const protocol::Workload& workload_;
  const NetworkRun& run_;
  const protocol::ServiceTally& service_;
  double requests_;
  double window_s_;                    // of all rounds
  std::vector<WorkingShare> working_;  // [miners]
};

}  // namespace

bool replays_log(const ExperimentConfig& config) {
  const tasks::Arrivals* const arrivals = tasks::arrivals_of(config.task);
  return arrivals != nullptr && arrivals->column.has_value();
}

OfferedLoad highest_load(const Network& network, const protocol::Workload& workload, const NetworkRun& run) {
  return ServiceLoads{network, workload, run}.highest();
}

}  // namespace stakemine::experiment
