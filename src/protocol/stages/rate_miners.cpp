// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/rate_miners.hpp"

#include "stakemine/core/assert.hpp"

#include "core/radix_sort.hpp"
#include "protocol/messages.hpp"
#include "protocol/round_aggregator.hpp"
#include "protocol/round_state.hpp"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <numeric>
#include <utility>

namespace stakemine::protocol {
namespace {

std::vector<std::uint32_t> consensus_nodes(const Population& miners, const ValidatorPopulation& validators) {
  std::vector<std::uint32_t> nodes(validators.size());
  std::iota(nodes.begin(), nodes.end(), miners.size());
  return nodes;
}

// Returns 1 for the `count` largest positive stakes; with equal stakes, the lower index is first.
std::vector<std::uint8_t> select_largest_stakes(std::span<const std::uint64_t> stakes, std::uint64_t count) {
  std::vector<std::uint32_t> order(stakes.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::stable_sort(order, [&](std::uint32_t a, std::uint32_t b) { return stakes[a] > stakes[b]; });
  std::vector<std::uint8_t> has(stakes.size());
  for (std::size_t i = 0; i < std::min<std::size_t>(count, order.size()); ++i) has[order[i]] = stakes[order[i]] > 0 ? 1 : 0;
  return has;
}

// Sets negative and non-finite qualities to 0, and divides the others by their mean.
void normalise(std::vector<double>& quality) {
  double sum = 0;
  std::size_t positive = 0;
  for (double& value : quality) {
    value = std::isfinite(value) ? std::max(0.0, value) : 0.0;
    sum += value;
    if (value > 0) ++positive;
  }
  if (positive == 0) return;
  for (double& value : quality) value /= sum / static_cast<double>(positive);
}

}  // namespace

RateMiners::RateMiners(RunParts& parts)
    : parts_(parts),
      validators_(*parts.setup.validators),
      options_(*parts.setup.consensus->ratings()),
      yuma_(options_.yuma, parts.population.size() + validators_.size(),
            consensus_nodes(parts.population, validators_)),
      tasks_(validators_.size()),
      ratings_(validators_.size()),
      epoch_(parts),
      matches_(parts),
      lasting_(validators_.size()) {
  const std::uint32_t count = validators_.size();
  message_.bytes.resize(count);
  message_.response_bytes.resize(count);
  for (std::uint32_t validator = 0; validator < count; ++validator)
    message_.targets.push_back(actor_of(parts.population.size() + validator));
  for (const ValidatorGroup& group : validators_.groups)
    if (group.rater->lag() > 0)
      remembered_ = std::max<std::size_t>(remembered_, std::max(group.rater->lag(), 1 + options_.reveal_epochs));
  totals_ = {std::vector<std::uint64_t>(count), std::vector<std::uint64_t>(count), std::vector<double>(count), 0};
}

std::optional<Request> RateMiners::begin(RoundState& round, engine::Context& context) {
  record_new_identities(round);
  count_standing();
  epoch_.add(round);
  matches_.add(round);
  if (round.number % options_.rounds_per_epoch != 0) return std::nullopt;
  matches_.end_epoch(epoch_.latest());
  has_update_.assign(parts_.population.size(), 0);
  updated_.clear();
  for (const EpochUpdate& update : epoch_.latest()) has_update_[updated_.emplace_back(update.miner)] = 1;
  ratable_.clear();
  if (std::ranges::any_of(validators_.groups, [](const ValidatorGroup& group) { return group.rater->rates_all(); }))
    for (MinerIndex miner = 0; miner < has_update_.size(); ++miner)
      if (has_update_[miner] != 0 || parts_.presence.may_work(miner, context.now())) ratable_.push_back(miner);
  std::vector<std::uint32_t> updates(epoch_.latest().size()), players(matches_.players().size());
  std::iota(updates.begin(), updates.end(), 0U);
  std::iota(players.begin(), players.end(), 0U);
  common_qualities_.clear();
  for (std::uint32_t validator = 0; validator < validators_.size(); ++validator) {
    assign(validator, round.number, validators_.group_of(validator).rater->keeps_skills() ? players : updates);
    if (const auto key = common_quality_key(validator); key && !common_qualities_.contains(*key))
      common_qualities_[*key] = evaluate(round, validator, updates);
  }
  return Request{.targets = message_.targets,
                 .bytes = message_.bytes,
                 .response_bytes = message_.response_bytes,
                 .timeout = options_.deadline,
                 .tag = kRatingTag | round.number};
}

void RateMiners::assign(std::uint32_t validator, Round round, std::vector<std::uint32_t>& order) {
  const ValidatorGroup& group = validators_.group_of(validator);
  Task& task = tasks_[validator];
  const std::size_t all = order.size();
  const std::size_t wanted = std::min<std::size_t>(group.sample.value_or(all), all);
  // A partial shuffle, which is undone afterwards, so that each validator draws from the same order.
  KeyedRandom random{parts_.setup.seed, Purpose::rating_sample, validator, round};
  std::vector<std::size_t> swapped(wanted < all ? wanted : 0);
  for (std::size_t i = 0; i < swapped.size(); ++i) {
    swapped[i] = i + random.below(all - i);
    std::swap(order[i], order[swapped[i]]);
  }
  task.sample.assign(order.begin(), order.begin() + static_cast<std::ptrdiff_t>(wanted));
  for (std::size_t i = swapped.size(); i-- > 0;) std::swap(order[i], order[swapped[i]]);
  if (wanted < all) sort_indices(task.sample);
  task.miners.clear();
  if (wanted < all && !group.rater->rates_all())
    for (const std::uint32_t update : task.sample) task.miners.push_back(updated_[update]);
  task.is_done = false;

  const std::uint64_t lag = group.rater->lag();
  // Validators that copy others see the consensus of an epoch only after this many epochs.
  const std::size_t visible_after = std::max(lag, 1 + options_.reveal_epochs);
  task.published = {};
  if (lag > 0 && published_.size() >= visible_after) task.published = published_[visible_after - 1];
  // Every validator has the model. Validators that evaluate also receive the updates.
  task.evaluated = group.rater->evaluates() ? wanted : 0;
  if (group.rater->keeps_skills())
    for (const std::uint32_t player : task.sample)
      if (matches_.players()[player].update == nullptr) --task.evaluated;
  message_.bytes[validator] = kRatingBytes + task.evaluated * parts_.workload.update_message_bytes();
  message_.response_bytes[validator] = kRatingBytes * (group.rater->rates_all() ? ratable_.size() : wanted);
  totals_.evaluated[validator] += task.evaluated;
}

std::span<const MinerIndex> RateMiners::rated_miners(std::uint32_t validator) const {
  if (validators_.group_of(validator).rater->rates_all()) return ratable_;
  return tasks_[validator].sample.size() == updated_.size() ? updated_ : tasks_[validator].miners;
}

std::optional<RateMiners::QualityKey> RateMiners::common_quality_key(std::uint32_t validator) const {
  const ValidatorGroup& group = validators_.group_of(validator);
  if (!group.rater->evaluates() || group.rater->keeps_skills() ||
      group.evaluation == EvaluationMethod::loss_improvement ||
      (group.evaluation == EvaluationMethod::similarity && tasks_[validator].sample.size() < updated_.size()))
    return std::nullopt;
  return QualityKey{group.evaluation, rates_whole_epoch(validator)};
}

BlockRunner RateMiners::runner_for_ratings(engine::Context& context) const {
  constexpr std::size_t kFewRatings = 32'768;
  return ratings_.size() * parts_.population.size() < kFewRatings ? BlockRunner{} : runner_of(context);
}

std::optional<Duration> RateMiners::respond(RoundState& round, std::size_t target, VirtualTime now) {
  const auto validator = static_cast<std::uint32_t>(target);
  const ValidatorGroup& group = validators_.group_of(validator);
  if (group.rater->voting() == consensus::VotingBehavior::silent) return std::nullopt;
  const double busy_s = group.evaluation_s * static_cast<double>(tasks_[validator].evaluated);
  const WorkTimes times =
      parts_.faults.work(parts_.population.size() + validator, round.request_sent, now,
                         duration_from_seconds(group.rater->delay_s()) + duration_from_seconds(busy_s));
  if (times.began == kNever) totals_.evaluated[validator] -= tasks_[validator].evaluated;
  if (times.done != kNever && validators_of_ranks().own().contains(validator)) rate(round, validator);
  return busy_time(times, now);
}

Division RateMiners::validators_of_ranks() const {
  return Division::evenly(parts_.workload.miners_of_ranks().ranks(), validators_.size());
}

void RateMiners::rate(const RoundState& round, std::uint32_t validator) {
  const ValidatorGroup& group = validators_.group_of(validator);
  Task& task = tasks_[validator];
  if (std::exchange(task.is_done, true)) return;
  const std::span<const MinerIndex> miners = rated_miners(validator);
  std::vector<std::uint8_t> favoured;
  const std::vector<PopulationGroup>& groups = parts_.population.groups;
  if (group.favoured)
    for (const std::uint32_t miner : miners)
      favoured.push_back(groups[parts_.population.group[miner]].name == groups[*group.favoured].name ? 1 : 0);
  std::vector<double> quality;
  const std::optional<QualityKey> common = common_quality_key(validator);
  const bool is_sampled = task.sample.size() < updated_.size();
  if (group.rater->keeps_skills()) {
    matches_.play(validator, round.number, task.sample);
  } else if (group.rater->evaluates() && !common) {
    quality = evaluate(round, validator, task.sample);
  } else if (common && is_sampled) {
    for (const std::uint32_t update : task.sample) quality.push_back(common_qualities_.at(*common)[update]);
  }
  KeyedRandom random{parts_.setup.seed, Purpose::rating, validator, round.number};
  task.ratings.resize(miners.size());
  group.rater->rate({.miners = miners,
                     .quality = common && !is_sampled ? common_qualities_.at(*common) : quality,
                     .favoured = favoured,
                     .published = task.published,
                     .noise = group.noise,
                     .member = group.first_member + validator - group.first,
                     .skills = matches_.skills(validator)},
                    random, task.ratings);
}

bool RateMiners::rates_whole_epoch(std::uint32_t validator) const {
  const consensus::Rater& rater = *validators_.group_of(validator).rater;
  return options_.rated_work == consensus::RatedWork::epoch && rater.evaluates() && !rater.keeps_skills();
}

std::vector<double> RateMiners::evaluate(const RoundState& round, std::uint32_t validator,
                                         std::span<const std::uint32_t> updates) const {
  UpdateEvaluator evaluator{parts_, validator, round.number};
  std::vector<double> quality;
  const EvaluationMethod method = validators_.group_of(validator).evaluation;
  const bool counts_work = rates_whole_epoch(validator);
  quality.reserve(updates.size());
  for (const std::uint32_t index : updates) {
    const EpochUpdate& update = epoch_.latest()[index];
    quality.push_back(evaluator.quality(update) * (counts_work ? update.epoch_factor(method) : 1));
  }
  normalise(quality);
  return quality;
}

std::optional<Request> RateMiners::on_responses(RoundState& round, const engine::Responses& responses,
                                                engine::Context& context) {
  validators_of_ranks().share([&](std::size_t validator, Archive& archive) {
    archive(tasks_[validator].ratings);
    matches_.serialize_skills(validator, archive);
  });
  const BlockRunner runner = runner_for_ratings(context);
  run_blocks(runner, ratings_.size(), [&](std::size_t validator) {
    store_ratings(round, static_cast<std::uint32_t>(validator), responses.arrivals[validator]);
  });
  collect_rows(context.now(), runner);
  compute_consensus_rewards(round, runner);
  epoch_.end_epoch();
  stakes_ = {};
  excluded_rounds_.clear();
  return std::nullopt;
}

// If a validator's new ratings have not arrived, its last ones remain valid.
void RateMiners::store_ratings(const RoundState& round, std::uint32_t validator, VirtualTime arrival) {
  Ratings& last = ratings_[validator];
  ++last.silent_epochs;
  if (arrival == kNever) return;
  last.silent_epochs = 0;
  last.round = round.number;
  ++totals_.arrived[validator];
  const std::span<const MinerIndex> miners = rated_miners(validator);
  last.miners.assign(miners.begin(), miners.end());
  last.weights = std::exchange(tasks_[validator].ratings, {});
  const ValidatorGroup& group = validators_.group_of(validator);
  if (group.sample && !group.rater->rates_all()) add_lasting_ratings(validator, round.number);
}

void RateMiners::add_lasting_ratings(std::size_t validator, Round round) {
  Ratings& last = ratings_[validator];
  std::vector<LastingRating>& lasting = lasting_[validator];
  std::erase_if(lasting, [&](const LastingRating& rating) {
    return (options_.rating_epochs && (round - rating.round) / options_.rounds_per_epoch >= *options_.rating_epochs) ||
           (!identity_since_.empty() && rating.round < identity_since_[rating.miner]);
  });
  // A rating from a sample is compared with few others, so it is averaged with the last one. The larger the sample,
  // the more it counts; a sample of all updates replaces all ratings.
  constexpr double kLeastWeight = 0.5;
  const double weight =
      std::max(kLeastWeight, static_cast<double>(last.miners.size()) / static_cast<double>(epoch_.latest().size()));
  std::vector<LastingRating> fresh, all;
  for (std::size_t i = 0; i < last.miners.size(); ++i) {
    const auto old = std::ranges::lower_bound(lasting, last.miners[i], {}, &LastingRating::miner);
    const bool is_first = old == lasting.end() || old->miner != last.miners[i];
    fresh.push_back(
        {last.miners[i], is_first ? last.weights[i] : weight * last.weights[i] + (1 - weight) * old->weight, round});
  }
  all.reserve(fresh.size() + lasting.size());
  std::ranges::set_union(fresh, lasting, std::back_inserter(all), {}, &LastingRating::miner, &LastingRating::miner);
  lasting = std::move(all);
  last.miners.clear();
  last.weights.clear();
  for (const LastingRating& rating : lasting) {
    if (has_update_[rating.miner] == 0) continue;
    last.miners.push_back(rating.miner);
    last.weights.push_back(rating.weight);
  }
}

void RateMiners::count_standing() {
  const MinerIndex miners = parts_.population.size();
  stakes_.add(parts_.payroll.effective_stakes().subspan(miners));
  if (options_.rounds_per_epoch == 1 || parts_.payroll.stake_version() == 0) return;
  for (MinerIndex miner = 0; miner < miners; ++miner) {
    if (parts_.presence.is_admitted(miner)) continue;
    excluded_rounds_.resize(miners);
    ++excluded_rounds_[miner];
  }
}

double RateMiners::admitted_share(MinerIndex miner) const {
  if (excluded_rounds_.empty()) return 1;
  return 1 - static_cast<double>(excluded_rounds_[miner]) / static_cast<double>(options_.rounds_per_epoch);
}

void RateMiners::record_new_identities(const RoundState& round) {
  if (round.new_identities.empty()) return;
  identity_since_.resize(parts_.population.size());
  const std::span<double> incentives = parts_.aggregator.ratings();
  for (const MinerIndex miner : round.new_identities) {
    if (!incentives.empty()) incentives[miner] = 0;
    identity_since_[miner] = round.number;
    new_identities_.push_back(miner);
  }
}

std::vector<std::uint8_t> RateMiners::outdated_ratings() const {
  std::vector<std::uint8_t> mask;
  if (identity_since_.empty()) return mask;
  const std::size_t nodes = parts_.population.size() + validators_.size();
  const Round newest = std::ranges::max(identity_since_);
  for (std::size_t validator = 0; validator < ratings_.size(); ++validator) {
    const Round rated = ratings_[validator].round;
    if (rated >= newest) continue;
    mask.resize(ratings_.size() * nodes);
    for (std::size_t miner = 0; miner < identity_since_.size(); ++miner)
      if (rated < identity_since_[miner]) mask[validator * nodes + miner] = 1;
  }
  return mask;
}

void RateMiners::collect_rows(VirtualTime now, const BlockRunner& runner) {
  // The old ratings of a late validator do not pay miners that have since left or lost their admission.
  std::vector<std::vector<MinerIndex>> unpaid(ratings_.size());
  run_blocks(runner, updated_.size() == has_update_.size() ? 0 : ratings_.size(), [&](std::size_t validator) {
    std::ranges::copy_if(ratings_[validator].miners, std::back_inserter(unpaid[validator]),
                         [&](MinerIndex miner) { return has_update_[miner] == 0; });
  });
  rows_.row_begin.assign(1, 0);
  for (std::size_t validator = 0; validator < ratings_.size(); ++validator) {
    std::erase_if(unpaid[validator], [&](MinerIndex miner) { return parts_.presence.may_work(miner, now); });
    rows_.row_begin.push_back(rows_.row_begin.back() + ratings_[validator].miners.size() - unpaid[validator].size());
  }
  rows_.column.resize(rows_.row_begin.back());
  rows_.weight.resize(rows_.row_begin.back());
  run_blocks(runner, ratings_.size(), [&](std::size_t validator) {
    const Ratings& row = ratings_[validator];
    // Rounds without admission have no work anyway.
    const bool counts_work = rates_whole_epoch(static_cast<std::uint32_t>(validator));
    std::span<const MinerIndex> skipped = unpaid[validator];
    for (std::size_t i = 0, next = rows_.row_begin[validator]; i < row.miners.size(); ++i) {
      if (!skipped.empty() && skipped.front() == row.miners[i]) {
        skipped = skipped.subspan(1);
        continue;
      }
      rows_.column[next] = row.miners[i];
      rows_.weight[next++] = row.weights[i] * (counts_work ? 1 : admitted_share(row.miners[i]));
    }
  });
}

void RateMiners::compute_consensus_rewards(RoundState& round, const BlockRunner& runner) {
  const std::vector<std::uint64_t> stakes = stakes_.weights();
  STAKEMINE_ASSERT(stakes.size() == ratings_.size(), "one stake for each validator");
  const std::vector<double> stake(stakes.begin(), stakes.end());
  const std::vector<std::uint8_t> has_permit = select_largest_stakes(stakes, options_.permits.value_or(stakes.size()));
  std::vector<std::uint8_t> is_active;
  if (options_.activity_cutoff)
    for (const Ratings& last : ratings_) is_active.push_back(last.silent_epochs <= *options_.activity_cutoff ? 1 : 0);
  std::ranges::sort(new_identities_);
  const auto repeated = std::ranges::unique(new_identities_);
  new_identities_.erase(repeated.begin(), repeated.end());
  const std::vector<std::uint8_t> mask = outdated_ratings();
  consensus::YumaEpoch epoch{.stake = stake,
                             .weights = consensus::SparseRows{rows_.row_begin, rows_.column, rows_.weight},
                             .active = is_active,
                             .permits = has_permit,
                             .reset_bonds = new_identities_,
                             .emission = parts_.payroll.setup().emission_per_epoch,
                             .clears_bonds_without_permit = true};
  if (!mask.empty())
    epoch.registered_after = {mask.data(), ratings_.size(), parts_.population.size() + ratings_.size()};
  consensus::YumaOutcome outcome = yuma_.step(epoch, runner ? runner : consensus::run_sequentially);
  new_identities_.clear();
  const std::span<double> incentives = parts_.aggregator.ratings();
  std::copy_n(outcome.incentive.begin(), incentives.size(), incentives.begin());
  ++totals_.epochs;
  for (std::size_t validator = 0; validator < ratings_.size(); ++validator)
    totals_.trust[validator] += outcome.validator_trust[validator];
  if (remembered_ > 0) {
    outcome.consensus.resize(parts_.population.size());
    published_.push_front(std::move(outcome.consensus));
    if (published_.size() > remembered_) published_.pop_back();
  }
  round.consensus_rewards = std::move(outcome.emission);
}

void RateMiners::serialize(Archive& archive) {
  archive(yuma_, ratings_, identity_since_, new_identities_, published_, totals_, epoch_, lasting_);
  archive(stakes_, excluded_rounds_);
  matches_.serialize(archive);
}

void RateMiners::report(const RoundState&, RunOutcome& outcome) const {
  outcome.validator_totals = totals_;
}

}  // namespace stakemine::protocol
