// SPDX-License-Identifier: Apache-2.0
#include "study/scale/evaluate/comparison.hpp"

#include "stakemine/core/error.hpp"

#include "study/judge/useful_work.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

// The number of rounds in which the search screens its changes. A task with a model needs several, because the first
// round sends the model uncompressed. Cheap runs are not shortened at all.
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

bool changes_design(const Change& change) {
  return std::ranges::any_of(change, [](const FieldChange& one) {
    return advice_kind_of({&one, 1}) == AdviceKind::design;
  });
}

bool can_be_lengthened(const FieldChange& field) {
  return is_time_limit(field) && field.set.empty();
}

}  // namespace

bool is_time_limit(const FieldChange& field) {
  return field.kind() == config::Relief::Kind::shortens || is_time_limit_field("/" + field.path.back());
}

std::uint64_t first_unused_seed(const Change& change, std::uint64_t seeds_of_curve) {
  return std::ranges::any_of(change, is_time_limit) ? seeds_of_curve : kSearchSeeds;
}

bool is_like_whole_run(const std::optional<Probe>& start, const Probe& whole) {
  constexpr double kSameRound = 1.25, kSameUsefulShare = 0.02;
  if (!start || !start->round_s || !whole.round_s || start->work <= 0) return false;
  const auto [shorter, longer] = std::minmax(*start->round_s, *whole.round_s);
  return longer <= kSameRound * shorter && std::abs(start->useful_share - whole.useful_share) <= kSameUsefulShare;
}

std::optional<Comparison> Comparison::screening(const experiment::ExperimentConfig& config) {
  // The first updates of an asynchronous run are those of the fastest miners.
  if (is_stalled() || config.protocol.is_asynchronous()) return std::nullopt;
  Comparison quick{probes_, nodes_, base_, 1};
  quick.whole_ = this;
  quick.rounds_ = screening_rounds(config);
  if (2 * static_cast<double>(quick.rounds_) > base_.rounds.value_or(0)) return std::nullopt;
  const std::optional<Probe> start = quick.run({}, 0);
  if (!is_like_whole_run(start, base_)) return std::nullopt;
  quick.base_ = *start;
  return quick;
}

ProbeRequest Comparison::request(const Change& change, std::uint64_t seed, Hardware hardware) const {
  ProbeRequest wanted{nodes_, seed, overrides_of(change), hardware};
  if (screens()) wanted.set.push_back({{"rounds"}, rounds_});
  return wanted;
}

std::optional<Probe> Comparison::run(const Change& change, std::uint64_t seed) {
  return probes_.run(request(change, seed));
}

std::vector<ProbePair> Comparison::pairs(const Change& change, SeedRange seeds, Hardware hardware) {
  std::vector<ProbeRequest> batch;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed)
    batch.insert(batch.end(), {request({}, seed), request(change, seed, hardware)});
  probes_.prepare(batch);
  Probe failed;  // A run without a result has lost all its work.
  failed.lost_share = failed.loss = 1;
  failed.useful_share = 0;
  std::vector<ProbePair> found;
  for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed)
    if (const std::optional<Probe> before = run({}, seed))
      found.emplace_back(*before, probes_.run(request(change, seed, hardware)).value_or(failed));
  return found;
}

Comparison::Comparison(Probes& probes, std::uint64_t nodes, const Probe& base, std::uint64_t seeds)
    : probes_(probes), nodes_(nodes), seeds_(seeds), base_(base) {}

double Comparison::gain(const Change& change) {
  const std::optional<Probe> after = run(change, 0);
  if (!after || !has_not_failed(base_, *after)) return 0;
  const std::array pair{ProbePair{base_, *after}};
  if (loses_work(pair) || (!screens() && changes_design(change) && learns_less(pair))) return 0;
  const bool moves_time_limit = std::ranges::count(change, config::Relief::Kind::shortens, &FieldChange::kind) > 0;
  return !moves_time_limit || keeps_everything(base_, *after) ? compare(base_, *after).gain : 0;
}

std::optional<SpeedFactor> Comparison::factor(const Change& change) {
  if (screens()) return whole_->factor(change);
  if (is_stalled()) return std::nullopt;
  const std::vector<ProbePair> tested = pairs(change, {0, seeds_});
  return gives_up_sooner(tested) ? std::nullopt : mean_factor(tested);
}

std::optional<SpeedFactor> Comparison::first_factor(const Change& change) {
  return screens() ? whole_->first_factor(change) : Comparison{probes_, nodes_, base_, 1}.factor(change);
}

double Comparison::saved_share(const Change& change, const Change& complete) {
  const Probe after = run(change, 0).value_or(base_);
  return 1 - std::min(after.time_s, run(complete, 0).value_or(after).time_s) / base_.time_s;
}

bool Comparison::loses_nothing(const FieldChange& time_limit, std::uint64_t seed) {
  const std::optional<Probe> before = run({}, seed);
  if (!before) return true;
  const std::optional<Probe> after = run({time_limit}, seed);
  return after && keeps_everything(*before, *after);
}

std::optional<FieldChange> Comparison::tuned(FieldChange time_limit) {
  constexpr int kMostSteps = 64;                     // of round_number()
  if (time_limit.current <= 0) return std::nullopt;  // No factor changes it.
  if (screens()) return whole_->tuned(std::move(time_limit));
  if (is_stalled()) return lengthened(std::move(time_limit));
  const auto at = [&](int step) -> const FieldChange& {
    time_limit.target = round_number(step);
    return time_limit;
  };
  const int first = step_at_most(0.9 * time_limit.current);
  if (gain({at(first)}) <= 1) return std::nullopt;
  int safe = first;
  for (int unsafe = first - kMostSteps; safe - unsafe > 1;) {
    const int middle = unsafe + (safe - unsafe) / 2;
    if (gain({at(middle)}) > 1) {
      safe = middle;
    } else {
      unsafe = middle;
    }
  }
  for (std::uint64_t seed = 1; seed < seeds_; ++seed)
    while (!loses_nothing(at(safe), seed))
      if (++safe > first) return std::nullopt;
  return at(safe);
}

// No update is in time. Finds the shortest of a few longer limits under which as many arrive as under the longest.
std::optional<FieldChange> Comparison::lengthened(FieldChange time_limit) {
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

// Presents a change to the judge with three constraints: it achieves an aim, does no harm, and keeps its useful work on
// slower hardware. The safer changes have longer time limits.
class Comparison::ChangeSource final : public CandidateSource {
 public:
  ChangeSource(Comparison& judge, Change& change, const JudgeRules& rules)
      : judge_(judge), change_(change), rules_(rules) {}

  std::vector<ProbePair> tested;  // on the hardware of the config
  Ruling last_ruling = Ruling::untested;

 private:
  JudgeRules rules() override { return rules_; }
  void record(Ruling ruling) override { last_ruling = ruling; }

  std::optional<Sample> measure(SeedRange seeds, Hardware hardware) override {
    const std::uint64_t missing = judge_.probes_.missing();
    std::vector kinds{hardware};
    if (hardware == Hardware::as_described && rules_.tests_margin) kinds.push_back(Hardware::slower);  // It comes next.
    const auto run_on = [&](Hardware one) {
      return judge_.pairs(change_, judge_.seeds_ == 1 ? SeedRange{} : seeds, one);
    };
    const std::vector<ProbePair> made = map_together(kinds, run_on).front();
    if (hardware == Hardware::as_described) tested = made;
    if (judge_.probes_.missing() > missing || made.empty()) return std::nullopt;
    // A time limit or a quorum may cut off much work only under a rare seed.
    const auto added_loss = [](const ProbePair& pair) { return pair.second.loss - pair.first.loss; };
    const auto [least, most] = std::ranges::minmax(tested, {}, added_loss);
    // A time limit that was tuned to the study's seeds has no slack, so even a small loss lengthens it once.
    is_tight_ = loses_work(tested) || (rules_.tests_margin && steps_ == 0 && added_loss(most) > kNotableLoss);
    const bool does_harm = changes_design(change_) ? is_tight_ || learns_less(tested) : gives_up_sooner(tested);
    const double slack = kept_share(tested, made) - (1 - kLossOnSlowerHardware);
    Sample sample{{best_aim(tested).second, {!does_harm}, {slack >= 0, slack}}};
    for (const ProbePair& pair : tested) sample.runs.push_back(pair.second.facts);
    if (added_loss(most) > std::max(0.0, added_loss(least)) + kNotableLoss / 2) sample.fewest_seeds = kMostNewSeeds;
    return sample;
  }

  bool fall_back() override {
    constexpr int kMostSteps = 4;
    if (std::ranges::none_of(change_, can_be_lengthened) || ++steps_ > kMostSteps) return false;
    if (!is_tight_ && last_ruling != Ruling::no_margin) return false;
    for (FieldChange& one : change_)
      if (can_be_lengthened(one))
        one.target = is_tight_ ? round_number(step_at_most(2 * one.target)) : with_margin(PlanGoal::least, one.target);
    return judge_.gain(change_) > 0;
  }

  Comparison& judge_;
  Change& change_;
  JudgeRules rules_;
  int steps_ = 0;
  bool is_tight_ = false;
};

bool Comparison::keeps_gain(const Change& change, Remedy& remedy) {
  // A time limit was confirmed on later seeds, so only the first of the study's own has run with it.
  const std::uint64_t seeds = std::ranges::any_of(change, is_time_limit) ? 1 : seeds_;
  std::shared_ptr<const LongRun> before, after;
  together({[&] { before = probes_.long_run(nodes_, seeds_); },
            [&] { after = probes_.long_run(nodes_, seeds, overrides_of(change)); }});
  if (after != nullptr && !lasts_in_longer_runs(*before, *after, remedy)) return false;
  if (has_tested_warm_up(before) && has_tested_warm_up(after)) return true;
  return base_.target_figure || (!base_.is_decided_by_start && !run(change, 0).value_or(base_).is_decided_by_start);
}

std::optional<Remedy> Comparison::confirmed(Change& change, const experiment::ExperimentConfig& config,
                                            Evidence evidence) {
  constexpr double kAffordableRun = 1e6;  // miners times rounds
  const bool is_dear = seeds_ == 1 || evidence == Evidence::new_seeds ||
                       static_cast<double>(nodes_) * base_.rounds.value_or(1) > kAffordableRun;
  const JudgeRules rules{.tests_margin = std::ranges::any_of(change, is_time_limit) && can_be_slowed(config),
                         .most_seeds = is_dear ? seeds_ : kMostNewSeeds,
                         .is_at_boundary = false};
  ChangeSource source{*this, change, rules};
  if (!run(change, 0) || !Judge{}.decide(source, {first_unused_seed(change, seeds_), seeds_}) ||
      source.last_ruling < (is_dear ? Ruling::by_chance : Ruling::rare_fault))
    return std::nullopt;

  Remedy remedy = remedy_of_means(source.tested, nodes_);
  remedy.check->new_seeds = seeds_ == 1 ? 0 : source.tested.size();
  // An option that the new seeds leave unconfirmed is shown beside the others, so it needs the same longer runs.
  const bool lasts = seeds_ > 1 && (evidence == Evidence::new_seeds || keeps_gain(change, remedy));
  remedy.check->is_confirmed = lasts && source.last_ruling == Ruling::confirmed;
  remedy.set = overrides_of(change);
  const Probe after = run(change, 0).value_or(base_);
  remedy.lost_share = after.lost_share;
  if (base_.round_s && after.round_s) remedy.round_s = BeforeAndAfter{*base_.round_s, *after.round_s};
  if (base_.cost && after.cost) remedy.cost = BeforeAndAfter{*base_.cost, *after.cost};
  const ComparedFigure figure = compare(base_, after);
  remedy.metric = figure.metric;
  remedy.before = figure.before;
  remedy.after = figure.after;
  return remedy;
}

}  // namespace stakemine::study
