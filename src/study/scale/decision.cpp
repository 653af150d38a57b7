// SPDX-License-Identifier: Apache-2.0
#include "study/scale/decision.hpp"

#include "study/judge/advice_check.hpp"
#include "study/judge/useful_work.hpp"
#include "study/scale/size_search.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <span>
#include <utility>

namespace stakemine::study {
namespace {

// A scenario that asks for more must be clearly faster: first comes the config as written, then option 1, which heads
// the table of options, and then any other remedy.
double merit_of_scenario(const Scenario& scenario) {
  if (!scenario.remedy) return scenario.throughput;
  return scenario.throughput / (scenario.remedy == RemedyIndex{} ? 1 + kLeastDifference : kLeastGain);
}

// The smallest size wins a tie.
Scenario fastest_scenario(std::vector<Scenario> scenarios) {
  const double most = merit_of_scenario(std::ranges::max(scenarios, {}, merit_of_scenario));
  std::erase_if(scenarios, [&](const Scenario& one) { return merit_of_scenario(one) < (1 - kLeastDifference) * most; });
  return std::ranges::min(scenarios, {}, &Scenario::nodes);
}

// The winner must do nearly as much useful work as any size of the curve, and deliver nearly as much as any scenario. A
// remedy sets no standard for useful work, because it may just happen to give attackers fewer shards.
std::optional<Scenario> best_scenario(std::vector<Scenario> scenarios) {
  const auto require = [&](double Scenario::*share, double most) {
    std::erase_if(scenarios, [&](const Scenario& one) { return shortfall_of(one.*share, most) > kToleratedShortfall; });
  };
  double most_useful = 0;
  for (const Scenario& one : scenarios)
    if (!one.remedy) most_useful = std::max(most_useful, one.useful_share);
  require(&Scenario::useful_share, most_useful);
  if (scenarios.empty()) return std::nullopt;
  require(&Scenario::delivered_share, std::ranges::max(scenarios, {}, &Scenario::delivered_share).delivered_share);
  if (scenarios.empty()) return std::nullopt;
  return fastest_scenario(std::move(scenarios));
}

// A user who waits for only a share of the updates drops the others on purpose.
double wanted_share(const protocol::ProtocolConfig& protocol) {
  return std::min(1.0, protocol.quorum.value_or(1 / (1 + protocol.over_provisioning)));
}

class DecisionSearch {
 public:
  DecisionSearch(const ScaleStudy& study, const LimitSearch& search, Probes& probes)
      : study_(study), search_(search), probes_(probes) {
    for (const SizeLimits& size : search.sizes)
      if (can_be_advised(size)) sizes_.insert(size.nodes);
  }

  std::optional<Decision> run() {
    Decision decision;
    decision.as_written = best_scenario(measure(at_all_sizes(std::nullopt)));
    if (!search_.sizes.front().remedies.empty())
      decision.with_first_option = best_scenario(measure(at_all_sizes(RemedyIndex{})));
    if (search_.peak) {
      sizes_.insert(search_.peak->nodes);
      measure({{search_.peak->nodes}});
    }
    measure(own_remedies());
    if (!best_scenario(measured_)) return std::nullopt;
    while (!measure(neighbours_of(*best_scenario(measured_))).empty()) continue;
    decision.best = *best_scenario(measured_);
    if (const Scenario fastest = fastest_scenario(measured_);
        fastest.throughput > kLeastGain * decision.best.throughput)
      decision.faster = fastest;
    decision.compared = measured_;
    return decision;
  }

 private:
  struct Setting {
    std::uint64_t nodes = 0;
    std::optional<RemedyIndex> remedy{};

    bool operator==(const Setting&) const = default;
  };

  [[nodiscard]] std::vector<Setting> at_all_sizes(std::optional<RemedyIndex> remedy) const {
    std::vector<Setting> settings;
    for (const std::uint64_t nodes : sizes_) settings.push_back({nodes, remedy});
    return settings;
  }

  // Takes the confirmed remedies of each size in their order, until one of them leaves little work lost. A size
  // with only one seed cannot confirm any.
  [[nodiscard]] std::vector<Setting> own_remedies() const {
    std::vector<Setting> settings;
    for (RemedyIndex index; index.size < search_.sizes.size(); ++index.size)
      for (index.rank = 0; index.rank < search_.sizes[index.size].remedies.size(); ++index.rank) {
        const auto [nodes, remedy] = index.in(search_);
        if (remedy->check->is_confirmed || remedy->check->new_seeds == 0) settings.push_back({nodes, index});
        if (!leaves_work_lost(*remedy)) break;
      }
    return settings;
  }

  [[nodiscard]] std::vector<Setting> neighbours_of(const Scenario& scenario) const {
    std::vector<Setting> settings;
    const auto own = sizes_.find(scenario.nodes);
    if (own != sizes_.begin()) settings.push_back({*std::prev(own), scenario.remedy});
    if (std::next(own) != sizes_.end()) settings.push_back({*std::next(own), scenario.remedy});
    return settings;
  }

  // Returns the scenarios that are new and have a result.
  std::vector<Scenario> measure(std::vector<Setting> settings) {
    std::erase_if(settings, [this](const Setting& one) { return std::ranges::count(tried_, one) > 0; });
    tried_.insert(tried_.end(), settings.begin(), settings.end());
    const auto simulate = [this](const Setting& one) {
      std::optional<Scenario> scenario =
          measure_scenario(study_, probes_, one.nodes,
                           one.remedy ? one.remedy->in(search_).remedy->set : std::vector<config::Override>{});
      if (scenario) scenario->remedy = one.remedy;
      return scenario;
    };
    std::vector<Scenario> found;
    for (const std::optional<Scenario>& scenario : map_together(settings, simulate))
      if (scenario) found.push_back(*scenario);
    measured_.insert(measured_.end(), found.begin(), found.end());
    return found;
  }

  const ScaleStudy& study_;
  const LimitSearch& search_;
  Probes& probes_;
  std::set<std::uint64_t> sizes_;
  std::vector<Setting> tried_;
  std::vector<Scenario> measured_;
};

}  // namespace

std::optional<Scenario> measure_scenario(const ScaleStudy& study, Probes& probes, std::uint64_t nodes,
                                         const std::vector<config::Override>& set) {
  const std::vector<Probe> runs = probes.run_seeds(nodes, study.repetitions(nodes), set);
  if (runs.empty()) return std::nullopt;
  const auto seeds = static_cast<double>(runs.size());
  Scenario mean{.nodes = nodes};
  double time_s = 0, serial_s = 0, work = 0, work_before = 0, share_before = 0;
  for (std::uint64_t seed = 0; const Probe& run : runs) {
    const Probe before = probes.run({nodes, seed++}).value_or(run);
    time_s += *run.round_s;
    work += run.work;
    work_before += before.work;
    share_before += before.useful_share / seeds;
    // The unit stays the median miner of the unchanged network. Otherwise faster miners would lower the speed-up.
    serial_s += before.work > 0 ? before.round_s.value_or(0) * before.speed_up.value_or(0) * run.work / before.work
                                : *run.round_s * run.speed_up.value_or(0);
    mean.useful_share += run.useful_share / seeds;
    mean.lost_share += run.lost_share / seeds;
    mean.idle_share += idle_share_of(run, nodes) / seeds;
  }
  if (!set.empty() && shortfall_of(work, work_before) > kToleratedShortfall) return std::nullopt;
  if (std::ranges::any_of(set, is_size_of_job, &config::Override::path) && work_before > 0)
    work = std::min(work, work_before * mean.useful_share / share_before);
  mean.delivered_share = std::min(1 - mean.lost_share, wanted_share(study.base().protocol));
  mean.round_s = time_s / seeds;
  if (time_s > 0) {
    mean.throughput = work / time_s;
    mean.speed_up = serial_s / time_s;
  }
  return mean;
}

std::optional<Decision> decide(const ScaleStudy& study, const LimitSearch& search, Probes& probes) {
  return DecisionSearch{study, search, probes}.run();
}

}  // namespace stakemine::study
