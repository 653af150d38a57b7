// SPDX-License-Identifier: Apache-2.0
#include "study/scale/explain/relief_search.hpp"

#include "stakemine/consensus/consensus_rule.hpp"

#include "study/scale/changes/scaled_values.hpp"
#include "study/scale/changes/setting_values.hpp"
#include "study/scale/changes/split_settings.hpp"

#include <algorithm>
#include <functional>
#include <iterator>

namespace stakemine::study {
namespace {

// A change must keep these shares of its gain when it loses fields or gets moderate values. A further limit is advised
// if it has the last share of the best gain.
constexpr double kKeptByFewerFields = 0.9, kKeptByModerateValues = 0.95, kSecondaryGain = 0.25;

// Finds few of the parts that together still reach a gain, by halving (QuickXplain; Junker 2004). One part among n
// takes at most 2 log n runs. After its last run, it keeps the parts that it has not examined.
class Narrowing {
 public:
  Narrowing(const Comparison& comparison, const std::vector<Change>& parts, double wanted_gain)
      : comparison_(comparison), parts_(parts), wanted_gain_(wanted_gain), is_kept_(parts.size(), true) {}

  Change run() {
    narrow(0, parts_.size());
    return kept();
  }

 private:
  [[nodiscard]] Change kept() const {
    Change change;
    for (std::size_t part = 0; part < parts_.size(); ++part)
      if (is_kept_[part]) change.insert(change.end(), parts_[part].begin(), parts_[part].end());
    return change;
  }

  bool try_without(std::size_t begin, std::size_t end) {
    const auto keep = [&](bool is_kept) {
      for (std::size_t part = begin; part < end; ++part) is_kept_[part] = is_kept;
    };
    --runs_left_;
    keep(false);
    if (comparison_.gain(kept()) >= wanted_gain_) return true;
    keep(true);
    return false;
  }

  // At least one part of the range is needed.
  void narrow(std::size_t begin, std::size_t end) {
    if (end - begin < 2 || runs_left_ <= 0) return;
    const std::size_t middle = begin + (end - begin) / 2;
    if (!try_without(middle, end)) {
      narrow(middle, end);
      if (try_without(begin, middle)) return;
    }
    narrow(begin, middle);
  }

  const Comparison& comparison_;
  const std::vector<Change>& parts_;
  double wanted_gain_;
  std::vector<bool> is_kept_;
  int runs_left_ = 48;
};

constexpr std::string_view kVerificationLimit = "verification";

// Reputations need the outcomes of checks, so they go too.
Change without_verification(const experiment::ExperimentConfig& config) {
  static const config::FieldOptions kNone{.relief = config::becomes("", kVerificationLimit)};
  if (!config.protocol.verification) return {};
  Change change = set_fields(kNone, {{"/protocol/verification", {}}});
  if (config.protocol.reputation) change = change + set_fields(kNone, {{"/protocol/reputation", {}}});
  if (config.protocol.coordinator_speed_flops)
    change = change + set_fields(kNone, {{"/protocol/coordinator_speed", {}}});
  return change;
}

// Returns the fitted deadline for ratings, if the written one is longer and some validator keeps the others waiting.
Change shorter_rating_deadline(const experiment::ExperimentConfig& config, const Comparison& comparison) {
  static const config::FieldOptions kFitted{.relief = config::becomes("", kRatingDeadlineLimit)};
  const auto ratings = config.consensus ? config.consensus.make()->ratings() : std::nullopt;
  if (!ratings || !ratings->deadline) return {};
  const double written_s = seconds(*ratings->deadline);
  const std::optional<double> needed_s = comparison.evaluator().time_of_validators_s(comparison.nodes(), {});
  if (!needed_s) return {};
  const double fitted_s = with_digits(kMinFittedMultiple * *needed_s, 2);
  const double waited_s = comparison.base().wait_s("wait_votes_s") * static_cast<double>(ratings->rounds_per_epoch);
  if (fitted_s >= std::min(written_s, waited_s)) return {};
  return set_fields(kFitted, {{"/consensus/rating_deadline", quantity_word(fitted_s, config::Dimension::duration)}});
}

}  // namespace

Change joined_changes(std::span<const Change> changes) {
  Change all;
  for (const Change& change : changes) all.insert(all.end(), change.begin(), change.end());
  return all;
}

ReliefSearch::ReliefSearch(const experiment::ExperimentConfig& config, const Comparison& comparison)
    : config_(config), comparison_(comparison) {
  // If speeds multiply the weights, equal weights are work by speed, which is a design of its own.
  const bool has_stake_limit = std::ranges::count(limits_of(config), Limit::stake) > 0 &&
                               config.allocation_or_default().speed == stake::SpeedSource::none;
  for (FieldChange& changed : reliefs_of(config)) {
    if (changed.limit() == name_of(Limit::stake) && !has_stake_limit) continue;
    if (changed.kind() == config::Relief::Kind::shortens) {
      std::optional<FieldChange> longer = comparison.lengthened(changed);
      if (!longer) continue;
      changed = std::move(*longer);
    }
    const auto same = std::ranges::find(limits_, changed.limit(), [](const auto& all) { return all[0].limit(); });
    (same == limits_.end() ? limits_.emplace_back() : *same).push_back(std::move(changed));
  }
}

std::vector<NamedLimit> ReliefSearch::further_limits() {
  const std::vector<Limit> released = limits_of(config_);
  std::vector<NamedLimit> named;
  for (const Change& limit : limits_) {
    const std::string_view name = limit.front().limit();
    if (std::ranges::any_of(released, [&](Limit one) { return name_of(one) == name; })) continue;
    named.push_back({name, limit});
  }
  auto [mismatch, rounding] = imbalance_limits(config_, comparison_.base());
  // Finer shards give more miners work, and their results may cost more than the better balance gains.
  const Comparison small = comparison_.in_miniature();
  if (rounding.size() > 1 && small.gain({rounding.front()}) > small.gain(rounding)) rounding.resize(1);
  Change slowdowns = joined_changes(limits_);
  std::erase_if(slowdowns, [](const FieldChange& one) { return one.path.back() != "slowdown"; });
  for (const auto& [name, limit] :
       {std::pair{kMismatchLimit, mismatch}, std::pair{kRoundingLimit, rounding}, std::pair{kStragglerLimit, slowdowns},
        std::pair{kUnequalShardsLimit, equal_shards(config_)},
        std::pair{kLargeChunksLimit, smaller_chunks(config_, comparison_.base())},
        std::pair{kVerificationLimit, without_verification(config_)},
        std::pair{kRatingDeadlineLimit, shorter_rating_deadline(config_, comparison_)}})
    if (!limit.empty()) named.push_back({name, limit});
  return named;
}

// One field may make the change of a whole limit illegal or harmful. Then its halves are tried.
ProposedChange ReliefSearch::best_part(const Change& change, int depth) {
  const double gain = comparison_.gain(change);
  if (gain > 0 || change.size() < 2 || depth == 0 || comparison_.is_stalled()) return {change, change, gain};
  const auto middle = change.begin() + std::ssize(change) / 2;
  const ProposedChange first = best_part({change.begin(), middle}, depth - 1);
  const ProposedChange second = best_part({middle, change.end()}, depth - 1);
  return first.gain >= second.gain ? first : second;
}

std::vector<ProposedChange> ReliefSearch::search() {
  constexpr std::size_t kMaxLimits = 3;
  std::vector<Change> advisable = limits_;  // Nobody can choose to have no faults.
  std::erase_if(advisable, [](const Change& one) { return one.front().limit() == "faults"; });
  std::vector<ProposedChange> tried = map_together(advisable, [this](const Change& one) { return best_part(one, 2); });
  std::ranges::stable_sort(tried, std::greater<>{}, &ProposedChange::gain);
  // More shards are another job, so their gain must not hide the limits of this one.
  double best_gain = 0;
  for (const ProposedChange& change : tried)
    if (change.complete[0].kind() != config::Relief::Kind::one_per_miner) best_gain = std::max(best_gain, change.gain);
  tried.resize(std::min(tried.size(), kMaxLimits));
  std::erase_if(tried, [&](const ProposedChange& one) {
    return one.gain < std::max(kLeastGain, part_of_gain(best_gain, kSecondaryGain));
  });
  std::vector<ProposedChange> changes =
      map_together(tried, [this](const ProposedChange& one) { return smallest(one.complete, kLargestPurchase); });

  // Limits that hide each other gain only together.
  constexpr double kMinCombinedGain = 1.25;
  if (best_gain >= kClearGain || advisable.size() < 2) return changes;
  const double gain = comparison_.gain(joined_changes(advisable));
  if (gain < (changes.empty() ? kMinCombinedGain : kClearGain * best_gain)) return changes;
  changes.push_back(
      smallest(Narrowing{comparison_, advisable, part_of_gain(gain, kKeptByFewerFields)}.run(), kLargestPurchase));
  return changes;
}

ProposedChange ReliefSearch::smallest(const Change& all, double most_factor) {
  std::vector<Change> fields;
  for (const FieldChange& changed : all) fields.push_back({changed});
  const auto wanted = [&](const Change& change, double share) {
    return std::max(kLeastGain, part_of_gain(comparison_.gain(change), share));
  };
  ProposedChange change;
  change.complete = Narrowing{comparison_, fields, wanted(all, kKeptByFewerFields)}.run();
  change.moderate = within_factor(change.complete, most_factor);
  // If one field causes all of the time, a gain of g needs a change of that field by the factor g. If it causes only a
  // part, the same gain needs a larger change. So the factor starts at the gain, and grows until it is enough.
  const double least_factor = comparison_.is_stalled() ? 4 : std::max(1.0, comparison_.gain(change.moderate));
  const double wanted_gain = wanted(change.moderate, kKeptByModerateValues);
  for (const double more : {1, 4, 20, 100, 1000}) {
    Change moderate = moderated(change.moderate, least_factor * more);
    if (comparison_.gain(moderate) < wanted_gain) continue;
    change.moderate = std::move(moderate);
    break;
  }
  change.gain = comparison_.gain(change.moderate);
  change.kind = advice_kind_of(change.moderate);
  return change;
}

}  // namespace stakemine::study
