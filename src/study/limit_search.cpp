// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/limit_search.hpp"

#include "stakemine/study/journal.hpp"
#include "stakemine/study/limits.hpp"

#include "study/design_search.hpp"
#include "study/graph_candidates.hpp"
#include "study/levelling.hpp"
#include "study/old_formats.hpp"
#include "study/probes.hpp"
#include "study/relief_search.hpp"
#include "study/useful_work.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <limits>
#include <set>

namespace stakemine::study {
namespace {

constexpr double kLargestPurchase = 10;  // times today's value

// Whether a change asks for all fields of an earlier one, and gains little more.
bool adds_nothing_to(const Change& change, const Change& earlier) {
  return change.gain < kLeastGain * earlier.gain && std::ranges::all_of(earlier.moderate, [&](const Candidate& field) {
           return std::ranges::count(change.moderate, field.path, &Candidate::path) > 0;
         });
}

// The limit of the nodes' links also covers the links between regions or in a graph. An advice names those it means.
void name_links(const Change& change, const experiment::ExperimentConfig& config, std::vector<std::string>& limits) {
  const std::string_view of_nodes = name_of(Limit::links);
  if (std::erase(limits, of_nodes) == 0) return;
  const Candidates links = of_limit(change.moderate, of_nodes);
  for (const Candidate& field : of_limit(change.complete, of_nodes)) {
    const std::string name = name_of_links(limit_of_link(field), links, config);
    if (std::ranges::count(limits, name) == 0) limits.emplace_back(name);
  }
  // A change of the design relieves all links at once, so it does not show which of them matter.
  if (change.kind == AdviceKind::design && !change.limit.empty() && limits.size() == 2)
    limits = {limits[0] + " or " + limits[1]};
}

// The search for one size of the network.
class SizeSearch {
 public:
  SizeSearch(const experiment::ExperimentConfig& config, ChangeJudge& judge)
      : config_(config), judge_(judge), reliefs_(config, judge, kLargestPurchase) {}

  // A smaller size gets only its first advice, so it needs no later kind once an earlier one gains clearly.
  void run(bool is_largest, SizeLimits& found) {
    if (is_largest) found.gains = reliefs_.measure_limits();
    advise_level();
    if (is_largest || !has_clear_gain()) advise(search_designs(config_, judge_, reliefs_));
    if (is_largest || !has_clear_gain()) {
      reliefs_.search(is_largest);
      advise(reliefs_.changes());
    }
    if (!has_clear_gain()) {
      const bool has_other_advice = !advice_.empty();
      advise_faster_miners();
      found.only_faster_miners_help = !has_other_advice && !advice_.empty();
    }
    rank();
    if (!is_largest && !advice_.empty()) advice_.resize(1);
    for (const Change& change : advice_) found.remedies.push_back(remedy_of(change));
  }

 private:
  // If few updates arrive, many changes have a large gain. So a gain counts as clear only if the changed network also
  // turns nearly `most_useful` of its shards into useful work.
  [[nodiscard]] bool gains_clearly(const Change& change, double most_useful) {
    return (judge_.is_stalled() || change.gain >= kClearGain) &&
           shortfall_of(judge_.useful_share(change.moderate), most_useful) <= kToleratedShortfall;
  }
  [[nodiscard]] bool has_clear_gain() {
    return std::ranges::any_of(advice_, [&](const Change& change) { return gains_clearly(change, 1); });
  }

  // Halving can leave a field without an effect, and moderate values can take the effect of another away.
  void drop_idle_fields(Change& change) {
    constexpr std::size_t kMostFields = 6;
    constexpr double kKept = 0.99;
    if (change.gain < kLeastGain) return;
    const double wanted = std::max(kLeastGain, kKept * change.gain);
    const auto try_without = [&](const auto& is_dropped) {
      Candidates fewer = change.moderate;
      if (std::erase_if(fewer, is_dropped) == 0 || fewer.empty() || judge_.gain(fewer) < wanted) return;
      std::erase_if(change.complete, is_dropped);
      if (change.complete.empty()) change = {.complete = fewer, .moderate = {}, .kind = change.kind};
      if (change.kind == AdviceKind::purchase) change.kind = advice_kind_of(fewer);
      change.gain = judge_.gain(fewer);
      change.moderate = std::move(fewer);
    };
    const Candidates all = change.moderate;
    std::set<std::string_view> limits;
    for (const Candidate& field : all) limits.insert(field.limit());
    for (const std::string_view limit : limits) try_without([&](const Candidate& one) { return one.limit() == limit; });
    if (change.moderate.size() > kMostFields) return;
    for (const Candidate& field : all) try_without([&](const Candidate& one) { return one.path == field.path; });
  }

  // Keeps the best few of each kind.
  void advise(std::vector<Change> changes) {
    constexpr std::ptrdiff_t kMostOfAKind = 4;
    std::ranges::stable_sort(changes, std::greater<>{}, &Change::gain);
    for (Change& change : changes) {
      drop_idle_fields(change);
      const auto is_repeated = [&](const Change& earlier) { return adds_nothing_to(change, earlier); };
      if (change.gain >= kLeastGain && std::ranges::count(advice_, change.kind, &Change::kind) < kMostOfAKind &&
          std::ranges::none_of(advice_, is_repeated) && judge_.holds_under_all_seeds(change.moderate) &&
          judge_.gains_surely(change.moderate))
        advice_.push_back(std::move(change));
    }
  }

  void advise_level() {
    const Levellings levellings = levellings_of(config_, kLargestPurchase);
    const auto gain_of = [&](const Candidates& change) { return change.empty() ? 0 : judge_.gain(change); };
    const double typical = gain_of(levellings.to_typical);
    const bool needs_best = typical < kClearGain && gain_of(levellings.to_best) > kLeastGain * typical;
    const Candidates& all = needs_best ? levellings.to_best : levellings.to_typical;
    if (gain_of(all) < kLeastGain) return;
    Change change = reliefs_.smallest(all, std::numeric_limits<double>::infinity());
    change.kind = AdviceKind::level;
    advise({std::move(change)});
  }

  void advise_faster_miners() {
    const Candidates speeds = faster_miners(config_);
    if (speeds.empty() || judge_.gain(speeds) < kLeastGain) return;
    Change change = reliefs_.smallest(speeds, kLargestPurchase);
    change.limit = "computing";
    advise({std::move(change)});
  }

  void rank() {
    std::ranges::stable_sort(
        advice_, [](const Change& a, const Change& b) { return a.kind != b.kind ? a.kind < b.kind : a.gain > b.gain; });
    double most = 0;
    for (const Change& change : advice_) most = std::max(most, judge_.useful_share(change.moderate));
    auto first = std::ranges::find_if(advice_, [&](const Change& change) { return gains_clearly(change, most); });
    if (first == advice_.end() && !judge_.is_stalled())
      first = std::ranges::find_if(advice_, [](const Change& change) { return change.gain >= kClearGain; });
    if (first == advice_.end()) first = std::ranges::max_element(advice_, {}, &Change::gain);
    if (first != advice_.end()) std::rotate(advice_.begin(), first, first + 1);
  }

  [[nodiscard]] Remedy remedy_of(const Change& change) {
    Remedy remedy = judge_.remedy(change.moderate, change.complete);
    remedy.kind = change.kind;
    if (!change.limit.empty()) remedy.limits = {std::string{change.limit}};
    name_links(change, config_, remedy.limits);
    // A change of the design may also save time that belongs to other limits.
    if (remedy.time_share && change.kind == AdviceKind::design && !change.limit.empty())
      remedy.time_share = judge_.saved_share(change.complete, change.complete);
    return remedy;
  }

  const experiment::ExperimentConfig& config_;
  ChangeJudge& judge_;
  ReliefSearch reliefs_;
  std::vector<Change> advice_;
};

void measure_advice(const std::vector<config::Override>& set, std::uint64_t seeds, Probes& probes, SizeLimits& size) {
  double time_s = 0, work = 0;
  for (std::uint64_t seed = 0; seed < seeds; ++seed) {
    const std::optional<Probe> probe = probes.run(size.nodes, seed, set);
    if (!probe || !probe->round_s) return;
    time_s += *probe->round_s;
    work += *probe->round_s * probe->speed_up.value_or(0);
  }
  size.advised_round_s = time_s / static_cast<double>(seeds);
  if (work > 0) size.advised_speed_up = work / time_s;
}

LimitSearch search_all_sizes(const ScaleStudy& study, std::span<const TrialRecord> records,
                             const Probes::Simulator* simulator) {
  Probes probes{study, records, simulator};
  LimitSearch search;
  for (auto nodes = study.sizes().rbegin(); nodes != study.sizes().rend(); ++nodes) {
    const bool is_largest = search.sizes.empty();
    const std::uint64_t missing_before = probes.missing();
    SizeLimits& found = search.sizes.emplace_back();
    found.nodes = *nodes;
    const std::optional<Probe> base = probes.run(*nodes, 0, {});
    found.is_complete = probes.missing() == missing_before;
    if (!base) continue;
    found.outcome = base->outcome;
    found.lost_share = base->lost_share;
    found.is_decided_by_start = base->is_decided_by_start;
    found.has_untimed_messages = base->has_untimed_messages;
    // No change of the timing mends a training that diverges.
    if (base->outcome == experiment::Outcome::diverged) continue;
    const experiment::ExperimentConfig config = base_of_size(study, *nodes);
    ChangeJudge judge{probes, *nodes, *base, is_largest ? study.repetitions(*nodes) : 1};
    SizeSearch{config, judge}.run(is_largest, found);
    if (const std::vector<Remedy>& advised = search.sizes.front().remedies; !advised.empty())
      measure_advice(advised.front().set, study.repetitions(*nodes), probes, found);
    found.is_complete = probes.missing() == missing_before;
  }
  return search;
}

}  // namespace

std::string_view name_of(AdviceKind kind) {
  constexpr std::array<std::string_view, 3> kNames{"level", "design", "purchase"};
  return kNames.at(static_cast<std::size_t>(kind));
}

double LimitSearch::lost_share_with(std::uint64_t nodes) const {
  const auto size = std::ranges::find(sizes, nodes, &SizeLimits::nodes);
  return size == sizes.end() ? 0 : size->lost_share;
}

bool LimitSearch::is_complete() const {
  return std::ranges::all_of(sizes, &SizeLimits::is_complete);
}

LimitSearch search_limits(const ScaleStudy& study, Journal& journal, const StudyOptions& options,
                          const SearchObserver& observer) {
  if (study.base().runtime.clock == experiment::Clock::wall) return {};
  const Probes::Simulator simulator{journal, options, observer};
  LimitSearch search = search_all_sizes(study, journal.records(), &simulator);
  journal.sync();
  return search;
}

LimitSearch found_limits(const ScaleStudy& study, std::span<const TrialRecord> records) {
  if (!has_limit_search(records) || study.base().runtime.clock == experiment::Clock::wall) return {};
  return search_all_sizes(study, records, nullptr);
}

}  // namespace stakemine::study
