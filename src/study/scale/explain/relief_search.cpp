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

// A change must keep these shares of its gain when it loses fields, and when it gets moderate values.
constexpr double kKeptByFewerFields = 0.9;
constexpr double kKeptByModerateValues = 0.95;
// A further limit is advised if it has this share of the best gain.
constexpr double kSecondaryGain = 0.25;

// Finds few of the parts that together still reach a gain, by halving (QuickXplain; Junker 2004). One part among n
// takes at most 2 log n runs. When `runs_left_` is used up, it keeps the parts that it has not examined.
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

  // Drops a range of parts if the others still reach the gain. Returns whether it has done so.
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

  // Drops the needless parts of a range, of which at least one part is needed.
  void narrow(std::size_t begin, std::size_t end) {
    if (end - begin < 2 || runs_left_ <= 0) return;
    const std::size_t middle = begin + (end - begin) / 2;
    // If the second half can go, the needed part is in the first. Otherwise narrow the second half, and then the first
    // unless that can go as a whole.
    const bool has_dropped_second_half = try_without(middle, end);
    if (!has_dropped_second_half) {
      narrow(middle, end);
      const bool has_dropped_first_half = try_without(begin, middle);
      if (has_dropped_first_half) return;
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

// Returns the change that removes the verification. An empty value removes a field.
Change without_verification(const experiment::ExperimentConfig& config) {
  static const config::FieldOptions kRemoval{.relief = config::becomes("", kVerificationLimit)};
  if (!config.protocol.verification) return {};
  Change change = set_fields(kRemoval, {{"/protocol/verification", {}}});
  // Also remove the reputations and the coordinator's speed of audits, which are illegal without a verification.
  if (config.protocol.reputation) change = change + set_fields(kRemoval, {{"/protocol/reputation", {}}});
  if (config.protocol.coordinator_speed_flops)
    change = change + set_fields(kRemoval, {{"/protocol/coordinator_speed", {}}});
  return change;
}

// Returns the change that shortens the deadline for ratings to a small multiple of the time that the answering
// validators need. It is empty if that saves no time.
Change shorter_rating_deadline(const experiment::ExperimentConfig& config, const Comparison& comparison) {
  static const config::FieldOptions kFitted{.relief = config::becomes("", kRatingDeadlineLimit)};
  if (!config.consensus) return {};
  const auto ratings = config.consensus.make()->ratings();
  if (!ratings || !ratings->deadline) return {};
  const double written_s = seconds(*ratings->deadline);
  const std::optional<double> needed_s = comparison.evaluator().time_of_validators_s(comparison.nodes(), {});
  if (!needed_s) return {};
  const double fitted_s = with_digits(kMinFittedMultiple * *needed_s, 2);
  // The new deadline must be shorter than the written one, and than the present wait for votes in an epoch.
  const double waited_s = comparison.base().wait_s("wait_votes_s") * static_cast<double>(ratings->rounds_per_epoch);
  if (fitted_s >= std::min(written_s, waited_s)) return {};
  return set_fields(kFitted, {{"/consensus/rating_deadline", quantity_word(fitted_s, config::Dimension::duration)}});
}

// Returns the change that lets all work arrive, if only the deadline can have lost any. The limit "time limits" has the
// case in which none arrives.
Change without_deadline(const experiment::ExperimentConfig& config, const Probe& base) {
  static const config::FieldOptions kLonger{.relief = config::becomes("", kDeadlineLimit)};
  constexpr double kLongerDeadline = 1000;
  const bool loses_some_work = !experiment::is_negligible_loss(base.missing_share()) && base.work > 0;
  if (!config.protocol.deadline_s || config.faults.can_lose() || !loses_some_work) return {};
  return set_fields(kLonger, {{"/protocol/deadline", quantity_word(kLongerDeadline * *config.protocol.deadline_s,
                                                                   config::Dimension::duration)}});
}

}  // namespace

Change joined_changes(std::span<const Change> changes) {
  Change all;
  for (const Change& change : changes) all.insert(all.end(), change.begin(), change.end());
  return all;
}

ReliefSearch::ReliefSearch(const experiment::ExperimentConfig& config, const Comparison& comparison)
    : config_(config), comparison_(comparison) {
  // Count stake as a limit only if the allocation ignores speeds. Otherwise its relief, equal weights, would divide the
  // work by speed, which is a design of its own.
  const bool has_stake_limit = std::ranges::count(limits_of(config), Limit::stake) > 0 &&
                               config.allocation_or_default().speed == stake::SpeedSource::none;
  for (FieldChange& changed : reliefs_of(config)) {
    if (changed.limit() == name_of(Limit::stake) && !has_stake_limit) continue;
    // Keep a time limit (`shortens`) only if no update arrives within it, and a longer value helps.
    if (changed.kind() == config::Relief::Kind::shortens) {
      std::optional<FieldChange> longer = comparison.lengthened(changed);
      if (!longer) continue;
      changed = std::move(*longer);
    }
    // Add the field to the group of its limit.
    const auto limit_of_group = [](const Change& fields) { return fields.front().limit(); };
    const auto found = std::ranges::find(limits_, changed.limit(), limit_of_group);
    Change& group = found != limits_.end() ? *found : limits_.emplace_back();
    group.push_back(std::move(changed));
  }
}

std::vector<NamedLimit> ReliefSearch::further_limits() {
  // List the limits of `limits_`, except those that the study's own trials lift.
  const std::vector<Limit> of_study = limits_of(config_);
  std::vector<NamedLimit> named;
  for (const Change& relief : limits_) {
    const std::string_view name = relief.front().limit();
    const bool is_of_study = std::ranges::any_of(of_study, [&](Limit limit) { return name_of(limit) == name; });
    if (!is_of_study) named.push_back({name, relief});
  }

  // Get the reliefs of two causes of unevenly divided work. That of the rounding is D'Hondt's rule, unless it is
  // written already, followed by finer shards.
  auto [mismatch, rounding] = imbalance_limits(config_, comparison_.base());
  // Drop the finer shards if the rule gains more alone. They give more miners work, and the added results may take
  // more time than the better balance saves.
  if (rounding.size() > 1) {
    const Comparison miniature = comparison_.in_miniature();
    if (miniature.gain({rounding.front()}) > miniature.gain(rounding)) rounding.resize(1);
  }

  // To remove the stragglers, relieve all fields "slowdown".
  Change slowdowns = joined_changes(limits_);
  std::erase_if(slowdowns, [](const FieldChange& field) { return field.path.back() != "slowdown"; });

  // Add these and the other limits that belong to no single field. An empty relief means that one does not apply.
  const auto add = [&](std::string_view name, Change relief) {
    if (!relief.empty()) named.push_back({name, std::move(relief)});
  };
  add(kMismatchLimit, std::move(mismatch));
  add(kRoundingLimit, std::move(rounding));
  add(kStragglerLimit, std::move(slowdowns));
  add(kUnequalShardsLimit, equal_shards(config_));
  add(kLargeChunksLimit, smaller_chunks(config_, comparison_.base()));
  add(kVerificationLimit, without_verification(config_));
  add(kRatingDeadlineLimit, shorter_rating_deadline(config_, comparison_));
  add(kDeadlineLimit, without_deadline(config_, comparison_.base()));
  return named;
}

// Returns a change with its gain. If the gain is 0, one field may have made the change illegal or harmful, so it
// returns the better half of the fields instead. \param depth how often a change may be halved.
ProposedChange ReliefSearch::best_part(const Change& change, int depth) {
  const double gain = comparison_.gain(change);
  const bool may_halve = change.size() >= 2 && depth != 0 && !comparison_.is_stalled();
  if (gain > 0 || !may_halve) return {.complete = change, .moderate = change, .gain = gain};
  const auto middle = change.begin() + std::ssize(change) / 2;
  const ProposedChange first = best_part({change.begin(), middle}, depth - 1);
  const ProposedChange second = best_part({middle, change.end()}, depth - 1);
  return first.gain >= second.gain ? first : second;
}

std::vector<ProposedChange> ReliefSearch::search() {
  constexpr std::size_t kMaxLimits = 3;
  constexpr int kMaxHalvings = 2;
  // Relieve each limit alone, except the faults. Nobody can choose to have none.
  std::vector<Change> advisable = limits_;
  std::erase_if(advisable, [](const Change& relief) { return relief.front().limit() == "faults"; });
  std::vector<ProposedChange> tried =
      map_together(advisable, [this](const Change& relief) { return best_part(relief, kMaxHalvings); });
  std::ranges::stable_sort(tried, std::greater<>{}, &ProposedChange::gain);

  // Find the best gain, but skip a change that adds shards. That is a larger job, whose gain would hide the limits of
  // the user's job.
  double best_gain = 0;
  for (const ProposedChange& change : tried) {
    const bool adds_shards = change.complete.front().kind() == config::Relief::Kind::one_per_miner;
    if (!adds_shards) best_gain = std::max(best_gain, change.gain);
  }

  // Keep the few best changes that gain enough, and make them as small as possible.
  tried.resize(std::min(tried.size(), kMaxLimits));
  const double min_gain = std::max(kLeastGain, part_of_gain(best_gain, kSecondaryGain));
  std::erase_if(tried, [&](const ProposedChange& change) { return change.gain < min_gain; });
  const auto minimise = [this](const ProposedChange& change) { return smallest(change.complete, kLargestPurchase); };
  std::vector<ProposedChange> changes = map_together(tried, minimise);

  // Without a clear gain, relieve all limits at once. Limits that hide each other gain only together.
  constexpr double kMinCombinedGain = 1.25;
  if (best_gain >= kClearGain || advisable.size() < 2) return changes;
  const double combined_gain = comparison_.gain(joined_changes(advisable));
  // If single limits gain already, the combination must clearly beat the best of them.
  const double required_gain = changes.empty() ? kMinCombinedGain : kClearGain * best_gain;
  if (combined_gain < required_gain) return changes;
  // Drop the limits that add little to the combined gain.
  const Change needed = Narrowing{comparison_, advisable, part_of_gain(combined_gain, kKeptByFewerFields)}.run();
  changes.push_back(smallest(needed, kLargestPurchase));
  return changes;
}

ProposedChange ReliefSearch::smallest(const Change& all, double max_factor) {
  constexpr double kFirstFactorIfStalled = 4;
  const auto gain_to_keep = [&](const Change& change, double share) {
    return std::max(kLeastGain, part_of_gain(comparison_.gain(change), share));
  };
  // Drop the fields that add little to the gain, and cap each purchase at `max_factor`.
  std::vector<Change> single_fields;
  for (const FieldChange& changed : all) single_fields.push_back({changed});
  ProposedChange change;
  change.complete = Narrowing{comparison_, single_fields, gain_to_keep(all, kKeptByFewerFields)}.run();
  change.moderate = within_factor(change.complete, max_factor);

  // Find the smallest factor by which the values may have to change. To gain g, even a field that causes all of the
  // time must change by the factor g.
  double first_factor = kFirstFactorIfStalled;
  if (!comparison_.is_stalled()) first_factor = std::max(1.0, comparison_.gain(change.moderate));

  // Try ever larger factors, and take the first that keeps nearly all of the gain.
  const double wanted_gain = gain_to_keep(change.moderate, kKeptByModerateValues);
  for (const double growth : {1, 4, 20, 100, 1000}) {
    Change moderate = moderated(change.moderate, first_factor * growth);
    if (comparison_.gain(moderate) < wanted_gain) continue;
    change.moderate = std::move(moderate);
    break;
  }
  change.gain = comparison_.gain(change.moderate);
  change.kind = advice_kind_of(change.moderate);
  return change;
}

}  // namespace stakemine::study
