// SPDX-License-Identifier: Apache-2.0
#include "game/measure.hpp"

#include "core/tree_sum.hpp"
#include "game/members.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace stakemine::game {
namespace {

// Whether verification can find updates of the deviating members wrong.
bool can_be_punished(const Deviation& deviation) {
  if (deviation.leaves || !deviation.setting->config.protocol.verification) return false;
  const auto& miners = deviation.alternative->miners;
  const auto group = std::ranges::find(miners, deviation.group, &experiment::MinerGroup::name);
  return group != miners.end() && !group->behavior.make()->is_honest();
}

// Whether the interval of an undecided gain will probably still contain the tolerance after so many pairs.
bool stays_undecided(const Measured& measured, std::uint64_t pairs, double tolerance) {
  const double gain = measured.gain.gain;
  const double shrinks = std::sqrt(static_cast<double>(measured.pairs) / static_cast<double>(pairs));
  return std::lerp(gain, measured.gain.interval.low, shrinks) <= tolerance &&
         std::lerp(gain, measured.gain.interval.high, shrinks) > tolerance;
}

// Beside a larger gain that is certain, a deviation gets more pairs only if they will probably give it a verdict.
bool is_settled_beside_a_gain(const Measured& measured, std::span<const Measured> all, const Precision& precision) {
  const auto gains_more = [&](const Measured& other) {
    return other.gain.verdict == statistics::Verdict::profitable && other.gain.gain > measured.gain.gain;
  };
  if (precision.beside_a_gain == 0 || std::ranges::none_of(all, gains_more)) return false;
  return measured.gain.verdict != statistics::Verdict::undecided || measured.pairs >= precision.beside_a_gain ||
         stays_undecided(measured, precision.beside_a_gain, precision.tolerance);
}

bool is_settled(const Measured& measured, const Precision& precision) {
  const statistics::Interval& interval = measured.gain.interval;
  if (!measured.failure.empty()) return true;
  // If pay at least doubles, its size is enough. Such strategies often have many identities, whose runs are slow.
  if (measured.gain.verdict == statistics::Verdict::profitable && interval.low >= 1) return true;
  if (measured.gain.verdict != statistics::Verdict::undecided)
    return interval.high - interval.low <= std::max(precision.width, std::abs(measured.gain.gain) / 2);
  return measured.pairs >= precision.gives_up_from &&
         stays_undecided(measured, precision.looks.back(), precision.tolerance);
}

// If most updates are caught, the scatter of the pairs shows how much more can be lost.
bool are_detections_rare(const Deviation& deviation, std::span<const Pair> pairs, std::uint64_t detections) {
  std::uint64_t members = 0;
  for (const Pair& pair : pairs) members += pair.members;
  return 2 * detections / deviation.setting->config.rounds < members * identities_of(deviation);
}

// In a few pairs, a member may be caught every time, and its loss then looks certain. But an event that is expected
// three times is missing with a probability of 5 %.
void allow_for_escapes(statistics::PairedGain& gain, const statistics::Detections& caught, double pay,
                       double tolerance) {
  constexpr std::uint64_t kUnseenEscapes = 3;
  const auto escapes = static_cast<double>(std::min(kUnseenEscapes, caught.count));
  gain.interval.high = std::max(gain.interval.high, gain.gain + escapes * caught.cost / pay);
  gain.verdict = statistics::judge(gain.interval, tolerance);
}

void doubt_early_verdict(statistics::PairedGain& gain, double tolerance) {
  const statistics::Interval wide{.low = std::lerp(gain.gain, gain.interval.low, 2.0),
                                  .high = std::lerp(gain.gain, gain.interval.high, 2.0)};
  gain.verdict = statistics::judge(wide, tolerance);
}

}  // namespace

Measured estimate_gain(const Deviation& deviation, std::span<const Pair> pairs, const Precision& precision) {
  Measured measured{.pairs = pairs.size()};
  std::vector<double> honest, deviating, pay, mean_pay, detections, costs;
  for (const Pair& pair : pairs) {
    if (!pair.failure.empty()) measured.failure = pair.failure;
    honest.push_back(pair.weight * pair.honest);
    deviating.push_back(pair.weight * pair.deviating);
    pay.push_back(pair.weight * pair.pay);
    mean_pay.push_back(pair.weight * pair.mean_pay);
    detections.push_back(pair.detections);
    costs.push_back(pair.weight * pair.detection_cost);
  }
  constexpr double kAlmostNothing = 0.01;
  measured.is_of_mean_pay = tree_sum(pay) < kAlmostNothing * tree_sum(mean_pay);
  if (measured.is_of_mean_pay) pay = mean_pay;
  if (measured.failure.empty() && tree_sum(pay) <= 0) measured.failure = "honest members earn nothing";
  if (!measured.failure.empty()) return measured;
  statistics::GainOptions options{.comparisons = precision.comparisons, .tolerance = precision.tolerance};
  const statistics::Detections caught{.count = static_cast<std::uint64_t>(tree_sum(detections)),
                                      .cost = statistics::mean(costs)};
  const bool is_checked = can_be_punished(deviation);
  if (is_checked && are_detections_rare(deviation, pairs, caught.count)) options.detections = caught;
  measured.gain = statistics::paired_gain({honest, deviating, pay}, options);
  if (is_checked && pairs.size() < kSurePairs)
    allow_for_escapes(measured.gain, caught, tree_sum(pay), precision.tolerance);
  return measured;
}

std::vector<Measured> measure(PairedRuns& runs, std::span<const Deviation> deviations, const Precision& precision,
                              const std::function<void(const std::vector<Measured>&)>& looked) {
  std::vector<Measured> measured(deviations.size());
  std::vector<std::vector<Pair>> pairs(deviations.size());
  std::vector<std::size_t> open(deviations.size());
  std::iota(open.begin(), open.end(), std::size_t{0});
  std::uint64_t done = 0;
  for (const std::uint64_t pairs_if_small : precision.looks) {
    // All deviations have the same number of pairs, so that they can share runs.
    std::uint64_t look = done;
    for (const std::size_t index : open) look = std::max(look, enough_pairs(deviations[index], pairs_if_small));
    std::vector<Deviation> asked;
    for (const std::size_t index : open) asked.push_back(deviations[index]);
    const auto more = runs.run(asked, kFirstCertifyingSeed + done, kFirstCertifyingSeed + look);
    for (std::size_t i = 0; i < open.size(); ++i) {
      std::vector<Pair>& own = pairs[open[i]];
      own.insert(own.end(), more[i].begin(), more[i].end());
      measured[open[i]] = estimate_gain(deviations[open[i]], own, precision);
      if (pairs_if_small < precision.sure_from && measured[open[i]].failure.empty())
        doubt_early_verdict(measured[open[i]].gain, precision.tolerance);
    }
    std::erase_if(open, [&](std::size_t index) {
      return is_settled(measured[index], precision) ||
             (pairs_if_small >= kSurePairs && is_settled_beside_a_gain(measured[index], measured, precision));
    });
    if (open.empty()) break;
    if (looked && pairs_if_small != precision.looks.back()) looked(measured);
    done = look;
  }
  return measured;
}

}  // namespace stakemine::game
