// SPDX-License-Identifier: Apache-2.0
#include "study/scale/size_search.hpp"

#include "experiment/summary/equal_miners.hpp"
#include "study/judge/useful_work.hpp"
#include "study/scale/design_search.hpp"
#include "study/scale/graph_candidates.hpp"
#include "study/scale/levelling.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>
#include <span>

namespace stakemine::study {
namespace {

// A run with `dispatch` may have so many chunks at the main size, and at each other one.
constexpr double kChunksOfMainSize = 5e6, kChunksOfOtherSizes = 2e5;

// Whether the change retries lost work. That is useful even without a gain in speed, because it completes the job.
bool repeats_lost_work(const Change& change) {
  return std::ranges::any_of(change.moderate, [](const Candidate& one) { return one.path.back() == "reassign"; });
}

bool grows_job(const Change& change) {
  return std::ranges::any_of(change.moderate, is_size_of_job, &Candidate::path);
}

// Whether a change asks for all fields of an earlier one, and gains little more.
bool adds_nothing_to(const Change& change, const Change& earlier) {
  if (repeats_lost_work(change) && !repeats_lost_work(earlier)) return false;
  return change.gain < kLeastGain * earlier.gain && std::ranges::all_of(earlier.moderate, [&](const Candidate& field) {
           const auto same = std::ranges::find(change.moderate, field.path, &Candidate::path);
           // A tree and a ring are different values of one field.
           return same != change.moderate.end() && (field.path.back() != "type" || same->field == field.field);
         });
}

// Such a field must stay in the advice. Without it, new aggregators get a default link that may be faster than any
// other.
bool is_link_of_new_aggregators(const Candidate& field) {
  return field.kind() == config::Relief::Kind::balances && field.field->dimension == config::Dimension::bandwidth;
}

// The limit of the nodes' links also covers the links between regions or in a graph. An advice names those it means.
void name_links(const Change& change, const experiment::ExperimentConfig& config, ChangeJudge& judge,
                std::vector<std::string>& limits) {
  const std::string_view of_nodes = name_of(Limit::links);
  if (std::erase(limits, of_nodes) == 0) return;
  std::map<Limit, Candidates> kinds;
  for (const Candidate& field : of_limit(change.complete, of_nodes)) kinds[limit_of_link(field)].push_back(field);
  // A kind of link that gains nothing alone is named only if no kind does, which means that they all limit together.
  const auto is_idle = [&](const auto& kind) { return judge.gain(kind.second) < kLeastGain; };
  if (kinds.size() > 1 && !std::ranges::all_of(kinds, is_idle)) std::erase_if(kinds, is_idle);
  for (const auto& kind : kinds)
    limits.push_back(name_of_links(kind.first, of_limit(change.moderate, of_nodes), config));
}

// Faults hit other updates if the timing changes, so a network that loses work may lose a little more by chance.
bool loses_more_work(ChangeJudge& judge, const Change& change) {
  constexpr double kByChance = 1.25;
  const BeforeAndAfter lost = change.remedy
                                  ? change.remedy->check->lost_share
                                  : BeforeAndAfter{judge.base().lost_share, judge.lost_share(change.moderate)};
  return lost.after > kByChance * lost.before + 1e-12;
}

// If few updates arrive, many changes have a large gain. So a gain counts as clear only if the changed network also
// turns nearly `most_useful` of its shards into useful work.
bool gains_clearly(ChangeJudge& judge, const Change& change, double most_useful) {
  return !grows_job(change) && (judge.is_stalled() || change.gain >= kClearGain) &&
         shortfall_of(judge.useful_share(change.moderate), most_useful) <= kToleratedShortfall;
}

void rank_advice(ChangeJudge& judge, std::span<Change> advice) {
  if (advice.empty()) return;
  std::ranges::stable_sort(
      advice, [](const Change& a, const Change& b) { return a.kind != b.kind ? a.kind < b.kind : a.gain > b.gain; });
  auto end =
      std::ranges::stable_partition(advice, [&](const Change& one) { return !loses_more_work(judge, one); }).begin();
  if (std::all_of(advice.begin(), end, grows_job)) end = advice.end();
  const std::ranges::subrange rivals{advice.begin(), end};
  double most = 0;
  for (const Change& change : rivals) most = std::max(most, judge.useful_share(change.moderate));
  auto first = std::ranges::find_if(rivals, [&](const Change& change) { return gains_clearly(judge, change, most); });
  if (first == end && !judge.is_stalled())
    first = std::ranges::find_if(rivals,
                                 [](const Change& change) { return !grows_job(change) && change.gain >= kClearGain; });
  if (first == end)
    first = std::ranges::max_element(rivals, {}, [&](const Change& change) {
      const bool does_job = shortfall_of(judge.useful_share(change.moderate), most) <= kToleratedShortfall;
      return std::tuple{!grows_job(change), does_job && change.gain >= kLeastGain, change.gain};
    });
  std::rotate(advice.begin(), first, first + 1);
  const auto move_up = [&](AdviceAim aim, auto place) {
    const auto found = std::find_if(place, advice.end(), [&](const Change& change) {
      return (change.remedy ? change.remedy->check->aim : judge.aim(change.moderate)) == aim;
    });
    if (found != advice.end()) std::rotate(place, found, found + 1);
  };
  move_up(AdviceAim::target, advice.begin());
  move_up(AdviceAim::lost_work, advice.begin() + 1);
}

// Confirmed changes come first, and among them those whose gain lasts in longer runs. Each of these classes is ranked
// on its own, so that the best change of the best class leads.
void rank_by_evidence(ChangeJudge& judge, std::span<Change> advice) {
  const auto doubts = [](const Change& one) {
    const AdviceCheck& check = *one.remedy->check;
    return std::pair{!check.is_confirmed, check.long_run_gain.value_or(INFINITY) < one.gain};
  };
  std::ranges::stable_sort(advice, {}, doubts);
  for (auto begin = advice.begin(); begin != advice.end();) {
    const auto end = std::ranges::upper_bound(advice, doubts(*begin), {}, doubts);
    rank_advice(judge, {begin, end});
    begin = end;
  }
}

// The search for one size of the network.
class SizeSearch {
 public:
  SizeSearch(const experiment::ExperimentConfig& config, ChangeJudge& judge)
      : config_(config), judge_(judge), reliefs_(config, judge) {}

  // Returns the advice, beginning with the recommended change. A size that gets only one change skips the costlier
  // kinds of advice as soon as a cheaper kind gains clearly.
  std::vector<Change> run(SizeRole role, SizeLimits& found) {
    if (role == SizeRole::other) {
      advise_level();
      if (!has_clear_gain()) advise(search_designs(config_, judge_, reliefs_, kChunksOfOtherSizes, found));
      if (!has_clear_gain()) advise(reliefs_.search(false));
    } else {
      std::vector<Change> designs, purchases;
      together({[&] { designs = search_designs(config_, judge_, reliefs_, kChunksOfMainSize, found); },
                [&] { purchases = reliefs_.search(true); }, [&] { advise_level(); },
                [&] {
                  if (role == SizeRole::largest) found.gains = reliefs_.measure_limits();
                }});
      advise(std::move(designs));
      advise(std::move(purchases));
    }
    rank_advice(judge_, advice_);
    return std::move(advice_);
  }

 private:
  [[nodiscard]] bool has_clear_gain() {
    return std::ranges::any_of(advice_, [&](const Change& change) {
      return gains_clearly(judge_, change, 1) && !loses_more_work(judge_, change);
    });
  }

  // Removes the fields that contribute nothing to the gain. The search for few fields may have left some, and others
  // lose their effect when the values become moderate.
  void drop_idle_fields(Change& change) {
    constexpr std::size_t kMostFields = 6;
    constexpr double kKept = 0.99;
    if (change.gain < kLeastGain || repeats_lost_work(change)) return;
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
    for (const Candidate& field : all)
      if (!is_link_of_new_aggregators(field)) try_without([&](const Candidate& one) { return one.path == field.path; });
  }

  // Keeps the best few of each kind.
  void advise(std::vector<Change> changes) {
    constexpr std::ptrdiff_t kMostOfAKind = 4;
    std::ranges::stable_sort(changes, std::greater<>{}, &Change::gain);
    std::ranges::stable_partition(changes, [&](const Change& one) { return !loses_more_work(judge_, one); });
    for_each_together(changes, [this](Change& change) { drop_idle_fields(change); });
    for (Change& change : changes) {
      const auto is_repeated = [&](const Change& earlier) { return adds_nothing_to(change, earlier); };
      if (change.gain >= kLeastGain && std::ranges::count(advice_, change.kind, &Change::kind) < kMostOfAKind &&
          std::ranges::none_of(advice_, is_repeated))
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

  const experiment::ExperimentConfig& config_;
  ChangeJudge& judge_;
  ReliefSearch reliefs_;
  std::vector<Change> advice_;
};

// Measures the best few of the screened changes in whole runs. Absent if the first one gains much less there.
std::optional<std::vector<Change>> in_whole_runs(ChangeJudge& judge, std::vector<Change> screened, SizeRole role) {
  constexpr std::size_t kMostKept = 3;
  constexpr double kKeptOfPromise = 0.8;
  if (screened.size() > kMostKept) {
    // The largest gain may be of a later kind, and is always worth knowing.
    const auto largest = std::ranges::max_element(screened, {}, &Change::gain);
    if (const auto last = screened.begin() + kMostKept - 1; largest > last) std::iter_swap(last, largest);
  }
  screened.resize(std::min(screened.size(), role == SizeRole::other ? 1 : kMostKept));
  if (!screened.empty() && judge.gain(screened[0].moderate) < std::max(kLeastGain, kKeptOfPromise * screened[0].gain))
    return std::nullopt;
  for_each_together(screened, [&](Change& change) { change.gain = judge.gain(change.moderate); });
  return screened;
}

// Keeps the changes that hold under new seeds, and ranks them by their gains there. A smaller size gets only one
// change, unless that leaves work lost which a further one saves.
std::vector<Change> confirmed_advice(const experiment::ExperimentConfig& config, ChangeJudge& judge,
                                     std::vector<Change> changes, SizeRole role) {
  rank_advice(judge, changes);
  std::vector<Change> advice;
  const auto confirm = [&](Change& change) {
    if (judge.aim(change.moderate)) change.remedy = judge.confirmed(change.moderate, config);
  };
  const auto saves_more_work = [&](const Change& change) {
    const Remedy& last = *advice.back().remedy;
    return leaves_work_lost(last) && 2 * judge.lost_share(change.moderate) < last.check->lost_share.after;
  };
  if (role != SizeRole::other) for_each_together(changes, confirm);
  for (Change& change : changes) {
    if (role == SizeRole::other && (advice.empty() || saves_more_work(change))) confirm(change);
    if (!change.remedy) continue;
    if (change.remedy->factor) change.gain = change.remedy->factor->value;
    advice.push_back(std::move(change));
  }
  rank_by_evidence(judge, advice);
  return advice;
}

// The key of the price that the config lacks for the machines which this field adds; else null.
const char* missing_price(const Candidate& field, const experiment::ExperimentConfig& config) {
  const std::string& key = field.path.back();
  const bool adds_aggregators = field.field->relief.value == "tree" || key == "aggregators" || key == "fan_in";
  if (config.prices && adds_aggregators && config.prices->aggregator_hour == 0) return "aggregator_hour";
  return config.prices && key == "servers" && config.prices->server_hour == 0 ? "server_hour" : nullptr;
}

Remedy remedy_of(const experiment::ExperimentConfig& config, ChangeJudge& judge, const Change& change) {
  Remedy remedy = *change.remedy;
  remedy.kind = change.kind;
  if (config.protocol.is_asynchronous()) remedy.check->idle_share.reset();  // Such a round has only a few updates.
  for (const Candidate& field : change.moderate) {
    if (std::ranges::count(remedy.limits, field.limit()) == 0) remedy.limits.emplace_back(field.limit());
    add_caution(remedy, field.field->relief.caution);
    if (config.prices && field.path.front() == "miners")
      add_caution(remedy, "The cost assumes that the price of a miner stays.");
    if (field.is_drawn && !field.keeps_shape) add_caution(remedy, "One value replaces a whole table.");
  }
  if (!change.limit.empty()) remedy.limits = {std::string{change.limit}};
  name_links(change, config, judge, remedy.limits);
  if (grows_job(change))
    add_caution(remedy, "More shards are a larger job, so the factor compares the work in a second.");
  for (const Candidate& field : change.moderate)
    if (const char* const price = missing_price(field, config)) {
      remedy.check->lacks_price = true;
      add_caution(remedy, std::string{"The cost leaves out these machines; set `/prices/"} + price + "`.");
    }
  // A change of the design may also save time that belongs to other limits.
  if (remedy.metric == "virtual_time_s")
    remedy.time_share = judge.saved_share(change.limit.empty() ? change.moderate : change.complete, change.complete);
  return remedy;
}

// Heartbeats imply one backup. So a remedy with more backups makes the same advice without them redundant, unless that
// is much faster.
void drop_variant_without_backups(const Change& remedy, std::vector<Change>& advice) {
  constexpr double kMuchFaster = 1.25;
  Candidates rest = remedy.moderate;
  if (std::erase_if(rest, [](const Candidate& one) { return !one.path.empty() && one.path.back() == "backups"; }) == 0)
    return;
  const std::string text = text_of_changes(overrides_of(rest));
  std::erase_if(advice, [&](const Change& one) {
    return one.gain < kMuchFaster * remedy.gain && text_of_changes(overrides_of(one.moderate)) == text;
  });
}

// Screens the changes in short runs if that is possible.
std::vector<Change> search_changes(const experiment::ExperimentConfig& config, ChangeJudge& judge, SizeRole role,
                                   SizeLimits& found) {
  if (std::optional<ChangeJudge> quick = judge.screening(config))
    if (auto advice = in_whole_runs(judge, SizeSearch{config, *quick}.run(role, found), role))
      return std::move(*advice);
  return SizeSearch{config, judge}.run(role, found);
}

}  // namespace

void search_size(const ScaleStudy& study, Probes& probes, SizeRole role, SizeLimits& found) {
  const std::optional<Probe> base = probes.run({.nodes = found.nodes});
  if (!base) return;
  const experiment::ExperimentConfig config = base_of_size(study, found.nodes);
  ChangeJudge judge{probes, found.nodes, *base, study.repetitions(found.nodes)};
  const double most_chunks = role == SizeRole::other ? kChunksOfOtherSizes : kChunksOfMainSize;
  std::vector<Change> advice, protections;
  together({[&] { advice = search_changes(config, judge, role, found); },
            [&] { protections = search_remedies(config, judge, most_chunks); }});
  for (Change& change : protections) {
    // A time limit that is too short is a limit of the network too.
    const Candidate& field = change.moderate.front();
    if (role == SizeRole::largest && field.kind() == config::Relief::Kind::shortens)
      if (const auto factor = judge.factor(change.moderate);
          factor && std::ranges::count(found.gains, field.limit(), &LimitGain::limit) == 0)
        found.gains.push_back({std::string{field.limit()}, *factor, overrides_of(change.moderate)});
    if (config.protocol.deadline_s) drop_variant_without_backups(change, advice);
    const auto text_of = [](const Change& one) { return text_of_changes(overrides_of(one.moderate)); };
    if (std::ranges::count(advice, text_of(change), text_of) == 0) advice.push_back(std::move(change));
  }
  found.remedies = map_together(confirmed_advice(config, judge, std::move(advice), role),
                                [&](const Change& change) { return remedy_of(config, judge, change); });
  found.only_faster_miners_help = found.remedies.empty() && judge.gain(faster_miners(config)) >= kLeastGain;

  if (!base->shares_a_link || !base->round_s || !experiment::may_stay_in_step(config)) return;
  const std::optional<Probe> noisy = probes.run({found.nodes, 0, experiment::speed_noise(config)});
  if (noisy && noisy->round_s && std::abs(*noisy->round_s / *base->round_s - 1) > experiment::kToleratedNoiseEffect)
    found.round_s_with_noise = BeforeAndAfter{*base->round_s, *noisy->round_s};
}

bool can_be_advised(const SizeLimits& size) {
  return size.outcome && size.outcome != experiment::Outcome::diverged;
}

bool is_size_of_job(const std::vector<std::string>& path) {
  return path == std::vector<std::string>{"task", "shards"};
}

void add_caution(Remedy& remedy, std::string_view sentence) {
  if (remedy.caution.find(sentence) == std::string::npos)
    remedy.caution.append(remedy.caution.empty() ? "" : " ").append(sentence);
}

}  // namespace stakemine::study
