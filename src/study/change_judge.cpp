// SPDX-License-Identifier: Apache-2.0
#include "study/change_judge.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "study/dispatch_designs.hpp"
#include "study/useful_work.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// Faults and quorums hit other updates if the timing changes, so the work of two runs differs by chance.
constexpr double kSameWork = 0.05;
constexpr double kWorkRounding = 1e-9;
constexpr double kSameQuality = 0.01 + 1e-9;

// A figure of summary.json that rises with the useful work per second.
struct ComparedRate {
  const char* metric;
  double before, after;
};

// Absent if the work stays, so that the times tell the gain. The speed-up tells it only if its unit, the median speed,
// and the share of committed rounds stay.
std::optional<ComparedRate> compared_rate(const Probe& before, const Probe& after) {
  if (before.time_to_target_s) return std::nullopt;
  if (after.work <= 0 || std::abs(after.work - before.work) <= kSameWork * before.work) return std::nullopt;
  if (before.speed_up && after.speed_up) {
    const auto unit = [](const Probe& one) { return one.speed_up.value_or(0) * one.time_s / one.work; };
    if (before.work > 0 ? std::abs(unit(after) / unit(before) - 1) < kSameWork : *before.speed_up <= 0)
      return ComparedRate{"speed_up", *before.speed_up, *after.speed_up};
  }
  if (!before.useful_rate || !after.useful_rate) return std::nullopt;
  return ComparedRate{"useful_rate", *before.useful_rate, *after.useful_rate};
}

double times_as_fast(const Probe& before, const Probe& after) {
  constexpr double kStalledRate = 1e-12;
  if (before.time_to_target_s && !after.time_to_target_s) return 0;
  if (const auto rate = compared_rate(before, after)) return rate->after / std::max(rate->before, kStalledRate);
  return after.time_s > 0 ? before.time_s / after.time_s : 0;
}

// A few rounds may be too few to learn anything. That is no reason against a change which does not cause it.
bool has_not_failed(const Probe& before, const Probe& after) {
  using experiment::Outcome;
  if (after.outcome == Outcome::not_learned) return before.outcome != Outcome::learned;
  return after.outcome == Outcome::learned || after.outcome == Outcome::completed;
}

bool does_less_work(const Probe& probe, const Probe& other) {
  return shortfall_of(probe.work, other.work) > kToleratedShortfall;
}

// By how much the model is worse than before: a difference of accuracy or AUC, or a share of the error.
double lost_quality(const Probe& before, const Probe& after) {
  using experiment::Measure;
  if (before.measure == Measure::time || !before.quality) return 0;
  if (!after.quality) return 1;
  if (before.measure == Measure::accuracy || before.measure == Measure::auc) return *before.quality - *after.quality;
  return *before.quality > 0 ? *after.quality / *before.quality - 1 : *after.quality;
}

// The number of rounds in which the search screens its changes. A model travels whole in the first round, whatever
// the compression, so it needs several. A search with cheap runs takes only seconds, and leaves out no round.
std::uint64_t screening_rounds(const experiment::ExperimentConfig& config) try {
  constexpr double kCheapRunS = 0.04, kScreenedRunS = 0.005, kFewestWithModel = 5;
  const double whole_s = estimate(config).seconds;
  if (whole_s < kCheapRunS) return config.rounds;
  const auto rounds = static_cast<double>(config.rounds);
  const double fewest = config.task.make()->miners_hold_data() ? kFewestWithModel : 1;
  return static_cast<std::uint64_t>(std::max(fewest, std::ceil(rounds * kScreenedRunS / whole_s)));
} catch (const UserError&) {  // The data of a stored study may be gone.
  return config.rounds;
}

using ProbePair = std::pair<Probe, Probe>;

std::optional<SpeedFactor> mean_factor(std::span<const ProbePair> pairs) {
  std::vector<double> factors;
  for (const auto& [before, after] : pairs) factors.push_back(times_as_fast(before, after));
  if (factors.empty()) return std::nullopt;
  if (factors.size() == 1) return SpeedFactor{factors.front()};
  for (double& times : factors) times = std::log(times);
  SpeedFactor mean{std::exp(statistics::mean(factors)), statistics::student_interval(factors)};
  if (mean.interval) mean.interval = {std::exp(mean.interval->low), std::exp(mean.interval->high)};
  return mean;
}

// Geometric means have the factor as their quotient.
std::optional<BeforeAndAfter> mean_figure(std::span<const ProbePair> pairs, std::optional<double> Probe::*figure) {
  if (pairs.empty()) return std::nullopt;
  BeforeAndAfter mean{1, 1};
  const double power = 1 / static_cast<double>(pairs.size());
  for (const auto& [before, after] : pairs) {
    if (!(before.*figure) || !(after.*figure)) return std::nullopt;
    mean.before *= std::pow(*(before.*figure), power);
    mean.after *= std::pow(*(after.*figure), power);
  }
  return mean;
}

bool changes_design(const Candidates& change) {
  return std::ranges::any_of(change, [](const Candidate& one) {
    return advice_kind_of({&one, 1}) == AdviceKind::design;
  });
}

bool keeps_everything(const Probe& before, const Probe& after) {
  return after.work >= before.work * (1 - kWorkRounding) && after.decisions >= before.decisions * (1 - kWorkRounding);
}

}  // namespace

std::optional<ChangeJudge> ChangeJudge::screening(const experiment::ExperimentConfig& config) {
  constexpr double kSameRound = 1.25, kSameUsefulShare = 0.02;
  // The first updates of an asynchronous run are those of the fastest miners.
  if (is_stalled() || config.protocol.is_asynchronous()) return std::nullopt;
  ChangeJudge quick{probes_, nodes_, base_, 1};
  quick.whole_ = this;
  quick.rounds_ = screening_rounds(config);
  if (2 * static_cast<double>(quick.rounds_) > base_.rounds.value_or(0)) return std::nullopt;
  const std::optional<Probe> start = quick.run({}, 0);
  if (!start || !start->round_s || !base_.round_s || start->work <= 0) return std::nullopt;
  const auto [shorter, longer] = std::minmax(*start->round_s, *base_.round_s);
  if (longer > kSameRound * shorter || std::abs(start->useful_share - base_.useful_share) > kSameUsefulShare)
    return std::nullopt;
  quick.base_ = *start;
  return quick;
}

ProbeRequest ChangeJudge::request(const Candidates& change, std::uint64_t seed) const {
  ProbeRequest wanted{nodes_, seed, overrides_of(change)};
  if (screens()) wanted.set.push_back({{"rounds"}, rounds_});
  return wanted;
}

std::optional<Probe> ChangeJudge::run(const Candidates& change, std::uint64_t seed) {
  return probes_.run(request(change, seed));
}

void ChangeJudge::prepare(std::span<const Candidates> changes) {
  std::vector<ProbeRequest> batch;
  for (const Candidates& change : changes) batch.push_back(request(change, 0));
  probes_.prepare(batch);
}

void ChangeJudge::prepare_factors(std::span<const Candidates> changes) {
  if (screens()) return whole_->prepare_factors(changes);
  if (is_stalled()) return;
  std::vector<ProbeRequest> batch;
  for (const Candidates& change : changes)
    for (std::uint64_t seed = 0; seed < seeds_; ++seed) batch.push_back(request(change, seed));
  probes_.prepare(batch);
}

ChangeJudge::Pairs ChangeJudge::pairs(const Candidates& change, std::uint64_t first, std::uint64_t last) {
  std::vector<ProbeRequest> batch;
  for (std::uint64_t seed = first; seed <= last; ++seed)
    batch.insert(batch.end(), {request({}, seed), request(change, seed)});
  probes_.prepare(batch);
  Pairs found;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    const std::optional<Probe> before = run({}, seed), after = run(change, seed);
    // If the unchanged network misses the target, there is no time to compare with.
    if (before && after && (before->time_to_target_s || !base_.time_to_target_s)) found.emplace_back(*before, *after);
  }
  return found;
}

double ChangeJudge::gain(const Candidates& change) {
  const std::optional<Probe> after = run(change, 0);
  if (!after || !has_not_failed(base_, *after)) return 0;
  // The time to a target already tells what less work or a worse model costs.
  if (!base_.time_to_target_s) {
    if (does_less_work(*after, base_)) return 0;
    if (!screens() && changes_design(change) && lost_quality(base_, *after) > kSameQuality) return 0;
  }
  const bool moves_time_limit = std::ranges::any_of(
      change, [](const Candidate& candidate) { return candidate.kind() == config::Relief::Kind::shortens; });
  return !moves_time_limit || keeps_everything(base_, *after) ? times_as_fast(base_, *after) : 0;
}

// The search has chosen the change for its gain under the first seed, so that one is left out.
ChangeJudge::Pairs ChangeJudge::pairs_of_factor(const Candidates& change) {
  constexpr std::uint64_t kSeedsInDoubt = 12;
  const auto with_factor = [&](std::uint64_t first, std::uint64_t last) {
    Pairs all = pairs(change, first, last);
    std::erase_if(all, [](const ProbePair& pair) {
      return pair.first.work <= 0 || pair.second.work <= 0 || times_as_fast(pair.first, pair.second) <= 0;
    });
    return all;
  };
  if (is_stalled()) return {};
  if (seeds_ == 1) return with_factor(0, 0);
  Pairs few = with_factor(1, std::max<std::uint64_t>(2, seeds_ - 1));
  const std::optional<SpeedFactor> found = mean_factor(few);
  const bool is_in_doubt = found && found->value >= kLeastGain && found->interval && found->interval->low <= 1;
  if (is_in_doubt && seeds_ <= kSeedsInDoubt) return with_factor(1, kSeedsInDoubt);
  return few;
}

std::optional<SpeedFactor> ChangeJudge::factor(const Candidates& change) {
  return mean_factor((screens() ? *whole_ : *this).pairs_of_factor(change));
}

bool ChangeJudge::gains_surely(const Candidates& change) {
  const std::optional<SpeedFactor> found = factor(change);
  return !found || (found->interval ? found->interval->low : found->value) > 1;
}

bool ChangeJudge::holds_under_all_seeds(const Candidates& change) {
  if (!changes_design(change)) return true;
  std::vector<double> lost;
  for (const auto& [before, after] : pairs(change, 0, seeds_ - 1)) {
    if (before.time_to_target_s) {
      if (!after.time_to_target_s) return false;
      continue;
    }
    if (before.work > 0 && does_less_work(after, before)) return false;
    lost.push_back(lost_quality(before, after));
  }
  return lost.empty() || statistics::mean(lost) <= kSameQuality;
}

double ChangeJudge::saved_share(const Candidates& change, const Candidates& complete) {
  const Probe after = run(change, 0).value_or(base_);
  return 1 - std::min(after.time_s, run(complete, 0).value_or(after).time_s) / base_.time_s;
}

bool ChangeJudge::loses_nothing(const Candidate& time_limit, std::uint64_t seed) {
  const std::optional<Probe> before = run({}, seed);
  if (!before) return true;
  const std::optional<Probe> after = run({time_limit}, seed);
  return after && keeps_everything(*before, *after);
}

std::optional<Candidate> ChangeJudge::tuned(Candidate time_limit) {
  constexpr int kMostSteps = 64;                     // of round_number()
  if (time_limit.current <= 0) return std::nullopt;  // No factor changes it.
  if (screens()) return whole_->tuned(std::move(time_limit));
  if (is_stalled()) return lengthened(std::move(time_limit));
  if (std::optional<Candidate> longer = ending_the_loss(time_limit)) return longer;
  const auto at = [&](int step) -> const Candidate& {
    time_limit.target = round_number(step);
    return time_limit;
  };
  const int first = step_at_most(0.9 * time_limit.current);
  if (gain({at(first)}) <= 1) return std::nullopt;
  int safe = first;
  for (int unsafe = first - kMostSteps; safe - unsafe > 1;) {
    const int middle = unsafe + (safe - unsafe) / 2;
    (gain({at(middle)}) > 1 ? safe : unsafe) = middle;
  }
  for (std::uint64_t seed = 1; seed < seeds_; ++seed)
    while (!loses_nothing(at(safe), seed))
      if (++safe > first) return std::nullopt;
  return at(safe);
}

// A network may lose too much because many updates are a little late. Waiting for them then gains more than it costs.
std::optional<Candidate> ChangeJudge::ending_the_loss(Candidate time_limit) {
  if (shortfall_of(base_.useful_share, 1) <= kToleratedShortfall) return std::nullopt;
  const int now = step_at_most(time_limit.current);
  std::optional<Candidate> chosen;
  double share = 0;
  // Work may be lost for other reasons too. Of the limits that gain, a longer one wins only with clearly more work.
  for (const int steps : {1, 2, 3, 5, 7, 10}) {
    time_limit.target = round_number(now + steps);
    if (gain({time_limit}) < kLeastGain || shortfall_of(share, useful_share({time_limit})) <= kToleratedShortfall)
      continue;
    chosen = time_limit;
    share = useful_share({time_limit});
    if (shortfall_of(share, 1) <= kToleratedShortfall) break;
  }
  return chosen;
}

// No update is in time. Finds the shortest of a few longer limits under which as many arrive as under the longest.
std::optional<Candidate> ChangeJudge::lengthened(Candidate time_limit) {
  const int now = step_at_most(time_limit.current);
  time_limit.target = round_number(now + 40);
  const std::optional<Probe> most = run({time_limit}, 0);
  if (!most || most->work <= 0) return std::nullopt;
  for (const int steps : {3, 7, 10, 15, 20, 30, 40}) {
    time_limit.target = round_number(now + steps);
    if (const std::optional<Probe> after = run({time_limit}, 0); after && keeps_everything(*most, *after)) break;
  }
  return time_limit;
}

Remedy ChangeJudge::remedy(const Candidates& change, const Candidates& complete) {
  const std::optional<Probe> probe = run(change, 0);
  STAKEMINE_ASSERT(probe.has_value(), "a change with a gain was simulated");
  const Probe after = probe.value_or(base_);
  Remedy remedy;
  for (const Candidate& candidate : change) {
    if (std::ranges::count(remedy.limits, candidate.limit()) == 0) remedy.limits.emplace_back(candidate.limit());
    if (const std::string_view caution = candidate.field->relief.caution;
        remedy.caution.find(caution) == std::string::npos)
      remedy.caution.append(remedy.caution.empty() ? "" : " ").append(caution);
  }
  if (std::ranges::any_of(change, &Candidate::is_drawn))
    remedy.caution.append(remedy.caution.empty() ? "" : " ").append("One value replaces a whole distribution.");
  if (const std::string pay = effect_on_pay(change, base_, after); !pay.empty())
    remedy.caution.append(remedy.caution.empty() ? "" : " ").append(pay);
  remedy.set = overrides_of(change);
  const Pairs seeds = pairs_of_factor(change);
  remedy.factor = mean_factor(seeds);
  remedy.mean_round_s = mean_figure(seeds, &Probe::round_s);
  remedy.mean_cost = mean_figure(seeds, &Probe::cost);
  remedy.lost_share = after.lost_share;
  if (base_.round_s && after.round_s) remedy.round_s = BeforeAndAfter{*base_.round_s, *after.round_s};
  if (base_.cost && after.cost) remedy.cost = BeforeAndAfter{*base_.cost, *after.cost};
  if (const auto rate = compared_rate(base_, after)) {
    remedy.metric = rate->metric;
    remedy.before = rate->before;
    remedy.after = rate->after;
    return remedy;
  }
  remedy.metric = "virtual_time_s";
  remedy.before = base_.time_s;
  remedy.after = after.time_s;
  remedy.time_share = saved_share(change, complete);
  return remedy;
}

}  // namespace stakemine::study
