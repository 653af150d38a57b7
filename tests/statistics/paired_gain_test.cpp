// SPDX-License-Identifier: Apache-2.0
// tests/support/vectors/game.json has the reference cases of these functions.
#include "stakemine/statistics/paired_gain.hpp"

#include "stakemine/core/random.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace stakemine::statistics::paired_gain_test {
namespace {

// Free riders save 60 in each run. `detected_per_run` is the mean number of detections, each of which costs `cost`.
struct Audits {
  double detected_per_run = 0, cost = 0;
};

// Returns how many of 300 analyses call the free ride profitable.
int count_profitable(const Audits& audits, std::size_t pairs) {
  constexpr int kAnalyses = 300;
  int profitable = 0;
  for (int analysis = 0; analysis < kAnalyses; ++analysis) {
    KeyedRandom random{static_cast<std::uint64_t>(analysis), Purpose::test};
    std::vector<double> honest, deviating, pay(pairs, 100.0);
    Detections detections{.count = 0, .cost = audits.cost};
    for (std::size_t pair = 0; pair < pairs; ++pair) {
      std::uint64_t found = 0;
      for (double time = random.exponential(); time < audits.detected_per_run; time += random.exponential()) ++found;
      detections.count += found;
      honest.push_back(40);
      deviating.push_back(100 - audits.cost * static_cast<double>(found));
    }
    const PairedGain gain = paired_gain({honest, deviating, pay}, {.detections = detections});
    profitable += gain.verdict == Verdict::profitable ? 1 : 0;
  }
  return profitable;
}

// With one detection in 100 runs, most analyses of 64 runs see none, and all of them look equally profitable.
TEST(PairedGain, AFreeRideThatBreaksEvenIsNotProfitableBecauseAuditsAreRare) {
  EXPECT_LE(count_profitable({.detected_per_run = 0.01, .cost = 6000}, 64), 300 * 0.065);
  EXPECT_LE(count_profitable({.detected_per_run = 2, .cost = 30}, 64), 300 * 0.065);
}

TEST(PairedGain, ARealGainIsFoundDespiteRareAudits) {
  EXPECT_GE(count_profitable({.detected_per_run = 0.01, .cost = 300}, 64), 300 * 0.95);
}

TEST(Threshold, ItsStatusSaysWhatTheTestsShow) {
  const GainTest loses{.at = 0.2, .gain = {-0.5, -0.1}}, gains{.at = 0.6, .gain = {0.1, 0.5}},
      unclear{.at = 0.4, .gain = {-0.1, 0.1}};
  const auto status = [](std::vector<GainTest> tests) { return find_threshold(tests, 0).status; };
  EXPECT_EQ(status({gains, unclear, loses}), ThresholdStatus::crosses);
  EXPECT_EQ(status({gains, unclear}), ThresholdStatus::always_profitable);
  EXPECT_EQ(status({unclear, loses}), ThresholdStatus::never_profitable);
  EXPECT_EQ(status({unclear}), ThresholdStatus::undecided);
  EXPECT_EQ(status({}), ThresholdStatus::undecided);
  EXPECT_EQ(status({loses, {.at = 0.1, .gain = {0.1, 0.5}}}), ThresholdStatus::not_monotone);
}

}  // namespace
}  // namespace stakemine::statistics::paired_gain_test
