// SPDX-License-Identifier: Apache-2.0
#include "experiment/tally/lane_bars.hpp"

#include <gtest/gtest.h>

namespace stakemine::experiment::lane_bars_test {
namespace {

using namespace std::chrono_literals;

// A node is down for the last of every four seconds.
class CountedOutages final : public network::OutageProcess {
 public:
  static inline std::uint64_t draws = 0;

 private:
  [[nodiscard]] network::Outage do_next(const network::OutageKey& /*key*/, std::uint64_t /*index*/,
                                        VirtualTime up_since) const override {
    ++draws;
    return {up_since + 3s, up_since + 4s};
  }
};

constexpr std::uint32_t kOutages = 500;

// Returns the lane of a miner that loses one assignment in each outage. The entries are not in the order of time.
Lane lane_with(network::WhenDown effect) {
  static const auto kMember = config::member<CountedOutages, network::OutageProcess>("counted", "", "");
  network::ChurnConfig churn;
  churn.process = {kMember, kMember.info.new_options()};
  churn.effect = effect;
  const std::vector<std::uint32_t> groups{0};
  const std::vector<std::string> names{"all"};
  network::Availability outages{{churn}, {.group = groups, .names = names}};
  std::vector<protocol::LaneLog::Entry> entries;
  for (std::uint32_t k = kOutages; k > 0; --k) {
    const VirtualTime end{k * 4s};
    entries.push_back({{.sent = end - 4s, .began = end - 4s, .ended = end, .outcome = protocol::WorkOutcome::down}});
  }
  CountedOutages::draws = 0;
  LaneBars bars{{VirtualTime{}, VirtualTime{kOutages * 4s}}, &outages};
  bars.add({}, entries, 1);
  return bars.merged().front();
}

double busy_s(const Lane& lane, std::string_view activity) {
  double total_s = 0;
  for (std::size_t bar = 0; bar < lane.activity.size(); ++bar)
    if (lane.activity[bar] == activity) total_s += lane.busy[bar] * (lane.until_s[bar] - lane.from_s[bar]);
  return total_s;
}

TEST(LaneBars, VisitEachPauseOnlyAFewTimes) {
  EXPECT_NEAR(busy_s(lane_with(network::WhenDown::pause), "pause"), kOutages, 0.02 * kOutages);
  EXPECT_LT(CountedOutages::draws, 10 * kOutages);
}

TEST(LaneBars, VisitEachCrashOnlyAFewTimes) {
  EXPECT_NEAR(busy_s(lane_with(network::WhenDown::crash), "timeout"), kOutages, 0.02 * kOutages);
  EXPECT_LT(CountedOutages::draws, 10 * kOutages);
}

}  // namespace
}  // namespace stakemine::experiment::lane_bars_test
