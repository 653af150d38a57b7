// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/wait_causes.hpp"

#include "experiment/config/leaders.hpp"
#include "experiment/summary/slow_miners.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::experiment {
namespace {

// Two sums of the same times may differ by this share.
constexpr double kSumError = 1e-9;

double total_time_s(const std::vector<AwaitedMiner>& miners) {
  double time_s = 0;
  for (const AwaitedMiner& miner : miners) time_s += miner.time_s;
  return time_s;
}

// Lists the miners with the most time, and counts the others.
void list_miners(std::vector<AwaitedMiner> miners, WaitCause& cause) {
  constexpr std::size_t kMaxListed = 5;
  std::ranges::stable_sort(miners, std::greater{}, &AwaitedMiner::time_s);
  for (const AwaitedMiner& miner : miners) {
    if (cause.miners.size() < kMaxListed) {
      cause.miners.push_back(miner);
    } else {
      ++cause.other_miners;
      cause.others_s += miner.time_s;
    }
  }
}

// The miner that has all the time of the cause, if there is one.
std::optional<MinerIndex> only_miner(const WaitCause& cause) {
  if (cause.miners.size() != 1 || cause.miners.front().time_s < (1 - kSumError) * cause.time_s) return std::nullopt;
  return cause.miners.front().miner;
}

class WaitCauses {
 public:
  WaitCauses(const Network& network, const NetworkRun& run, const RunResult& result)
      : network_(network), slow_miners_(network, run, result) {}

  // Divides the time of a source among its causes, the longest first. Requires that the source has some time.
  [[nodiscard]] std::vector<WaitCause> of(const WaitTotals& totals, WaitSource source) const {
    const bool is_of_work = source == WaitSource::computing || source == WaitSource::messages;
    std::vector<WaitCause> causes = is_of_work ? causes_of_work(totals, source) : std::vector{whole(totals, source)};
    const double whole_s = std::accumulate(totals.times_s.begin(), totals.times_s.end(), 0.0);
    for (WaitCause& cause : causes) cause.share = std::min(1.0, cause.time_s / whole_s);
    std::ranges::stable_sort(causes, std::greater{}, &WaitCause::time_s);
    return causes;
  }

 private:
  // Returns a cause with all the time of the source, but without miners.
  [[nodiscard]] WaitCause without_miners(const WaitTotals& totals, WaitSource source) const {
    const double time_s = totals[source].time_s;
    WaitCause cause{.name = std::string{kWaitSourceNames.at(static_cast<std::size_t>(source))}, .time_s = time_s};
    if (const auto* const link = totals.links.with_most_of(time_s);
        link != nullptr && source == WaitSource::shared_link)
      cause.link = link->key;
    if (source == WaitSource::queue && network_.config.runtime.clock == Clock::wall) cause.name = "threads";
    if (source == WaitSource::messages && network_.config.exchange.is_direct()) cause.name = "exchange";
    if (source == WaitSource::server_pause) cause.name = kind_of_server() + "_pause";
    if (source == WaitSource::server_failure) cause.name = kind_of_server() + "_failure";
    if (source == WaitSource::cut) name_cut(totals.cuts.with_most_of(time_s), cause);
    return cause;
  }

  // Returns the cause of a source whose miners, if it has any, have had a fault.
  [[nodiscard]] WaitCause whole(const WaitTotals& totals, WaitSource source) const {
    WaitCause cause = without_miners(totals, source);
    std::vector<AwaitedMiner> miners;
    for (const auto& [miner, own] : totals[source].miners) miners.push_back({miner, own.time_s});
    list_miners(std::move(miners), cause);
    const std::optional<MinerIndex> miner = only_miner(cause);
    if (!miner) return cause;
    // If several updates are missing at the hub's deadline, the path has followed any one of them.
    const bool may_be_one_of_many = source != WaitSource::pause && waits_for_all_at_once();
    cause.miner = *miner;
    cause.has_miner = !may_be_one_of_many || is_straggler(totals[source].miners.at(*miner));
    return cause;
  }

  // Groups the miners that are to blame for their computing or their transfers by the name of the cause.
  [[nodiscard]] std::map<std::string_view, std::vector<AwaitedMiner>> blamed_miners(const WaitTotals& totals,
                                                                                    WaitSource source) const {
    std::map<std::string_view, std::vector<AwaitedMiner>> blamed;
    for (const auto& [miner, own] : totals[source].miners) {
      const std::string_view name = source == WaitSource::computing ? slow_miners_.cause_of_computing(miner, own)
                                                                    : slow_miners_.cause_of_transfers(miner, own);
      if (name.empty()) continue;
      const double check_s = name == "slow_miner" ? own.check_s : 0;
      if (check_s > 0) blamed["slow_checker"].push_back({miner, check_s});
      if (own.time_s > check_s) blamed[name].push_back({miner, own.time_s - check_s});
    }
    return blamed;
  }

  // The time for which no miner is to blame keeps the name of the source.
  [[nodiscard]] std::vector<WaitCause> causes_of_work(const WaitTotals& totals, WaitSource source) const {
    std::vector<WaitCause> causes;
    WaitCause rest = without_miners(totals, source);
    for (auto& [name, miners] : blamed_miners(totals, source)) {
      WaitCause cause{.name = std::string{name}, .time_s = total_time_s(miners)};
      list_miners(std::move(miners), cause);
      if (const auto miner = only_miner(cause)) describe_miner(*miner, totals[source].miners.at(*miner), cause);
      rest.time_s -= cause.time_s;
      causes.push_back(std::move(cause));
    }
    if (rest.time_s > kSumError * totals[source].time_s) causes.push_back(std::move(rest));
    return causes;
  }

  void describe_miner(MinerIndex miner, const MinerWaits& own, WaitCause& cause) const {
    // Unless it is a straggler, others may be as slow. An asynchronous run has stopped for this checker.
    cause.miner = miner;
    cause.has_miner = is_straggler(own) || network_.config.protocol.is_asynchronous();
    if (cause.name != "slow_miner" && cause.name != "much_work") return;
    cause.relative_speed = slow_miners_.relative_speed(miner);
    cause.relative_work = slow_miners_.relative_work(miner, own);
  }

  [[nodiscard]] bool waits_for_all_at_once() const {
    const protocol::ProtocolConfig& rules = network_.config.protocol;
    return network_.config.exchange.is_hub() && !rules.is_asynchronous() && !rules.dispatch;
  }

  void name_cut(const LongestWaits<std::uint32_t>::Entry* cut, WaitCause& cause) const {
    const network::FaultsConfig& faults = network_.config.faults;
    if (faults.partitions.empty() || (cut != nullptr && cut->key < faults.hub_outage.size())) {
      cause.name = "hub_outage";
    } else if (cut != nullptr) {
      const network::PartitionConfig& partition = faults.partitions.at(cut->key - faults.hub_outage.size());
      for (const auto* names : {&partition.groups, &partition.regions})
        for (const std::string& name : *names) cause.cut_off += (cause.cut_off.empty() ? "" : ", ") + name;
    }
  }

  [[nodiscard]] std::string kind_of_server() const {
    if (!network_.config.exchange.is_tree()) return "leader";
    return leader_options(network_.config) ? "server" : "aggregator";
  }

  const Network& network_;
  SlowMiners slow_miners_;
};

SlowestRound report_slowest_round(const WaitTotals& totals, double run_s, const WaitCauses& causes) {
  constexpr double kRoundingS = 1e-9;
  WaitTotals of_round;
  of_round.add(totals.slowest, totals.slowest_s, totals.slowest_shares);
  SlowestRound slowest{.round = totals.slowest_round,
                       .has_miner = totals.slowest.miner.has_value(),
                       .miner = totals.slowest.miner.value_or(0),
                       .times_s = of_round.times_s,
                       .fetch_s = of_round.fetch_s,
                       .exchange_s = of_round.exchange_s,
                       .setup_s = of_round.setup_s};
  if (totals.rounds == 1) return slowest;
  const auto others = static_cast<double>(totals.rounds - 1);
  slowest.others_s = std::max(0.0, run_s - totals.slowest_s) / others;
  std::optional<WaitSource> most;
  double most_s = kRoundingS;
  for (std::size_t index = 0; index < of_round.sources.size(); ++index) {
    const auto source = static_cast<WaitSource>(index);
    const double excess_s = of_round[source].time_s - (totals[source].time_s - of_round[source].time_s) / others;
    if (excess_s <= most_s) continue;
    most = source;
    most_s = excess_s;
  }
  if (most) slowest.cause = causes.of(of_round, *most).front();
  return slowest;
}

}  // namespace

std::optional<WaitReport> report_waits(const RoundTimes& times, const Network& network, const NetworkRun& run,
                                       const RunResult& result) {
  const WaitTotals &rounds = times.waits(), totals = times.causes();
  if (rounds.rounds == 0) return std::nullopt;
  const WaitCauses causes{network, run, result};
  WaitReport report{.times_s = totals.times_s,
                    .absent_s = totals[WaitSource::absence].time_s,
                    .hub_s = totals.hub_s,
                    .deepest_queue = rounds.deepest_queue,
                    .slowest = report_slowest_round(rounds, result.totals["duration_s"].sum.value(), causes),
                    .retry_s = totals.retry_s,
                    .fetch_s = totals.fetch_s,
                    .exchange_s = totals.exchange_s,
                    .setup_s = totals.setup_s};
  for (std::size_t index = 0; index < totals.sources.size(); ++index) {
    const auto source = static_cast<WaitSource>(index);
    if (totals[source].time_s > 0) std::ranges::move(causes.of(totals, source), std::back_inserter(report.causes));
  }
  std::ranges::stable_sort(report.causes, std::greater{}, &WaitCause::time_s);
  return report;
}

}  // namespace stakemine::experiment
