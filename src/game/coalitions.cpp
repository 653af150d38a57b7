// SPDX-License-Identifier: Apache-2.0
#include "game/game_study.hpp"
#include "game/members.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace stakemine::game {
namespace {

// A coalition's share of the stake is known to this precision at best.
constexpr double kFineShare = 0.004;
constexpr int kMostSteps = 24;

class CoalitionSearch {
 public:
  CoalitionSearch(Study& study, const Candidate& best, Deviators order) : study_(study), deviation_(best.deviation) {
    deviation_.who = order;
    report_.group = deviation_.group;
    report_.strategy = deviation_.strategy;
    report_.order = order == Deviators::smallest_first ? "smallest_first" : "largest_first";
    shares_ = study.runs.joined_shares(*deviation_.setting, deviation_.group, order, kFirstCertifyingSeed,
                                       kFirstCertifyingSeed + kSeedsOfMeans);
  }

  CoalitionReport run(const Candidate& best) {
    const auto size = static_cast<std::uint64_t>(shares_.size() - 1);
    const bool largest_gains = best.deviation.who == Deviators::largest && is_profitable(best);
    if (best.any_member_gains || (largest_gains && (deviation_.who == Deviators::largest_first ||
                                                    judge(1) == statistics::Verdict::profitable))) {
      report_.high = best.any_member_gains ? 1 / static_cast<double>(size) : shares_[1];
      report_.members = 1;
      return report_;
    }
    report_.tests.clear();
    // Single members are judged by the table of deviations alone, so that the two cannot disagree.
    std::uint64_t losing = best.measured.gain.verdict == statistics::Verdict::not_profitable ? 1 : 0;
    std::uint64_t last = 0;
    // If the whole group together does not gain, a part of it may.
    std::optional<std::uint64_t> winning;
    for (const std::uint64_t members : {size, size - size / 4, size / 2, size / 4}) {
      if (members < 2 || winning || std::exchange(last, members) == members) continue;
      const statistics::Verdict verdict = judge(members);
      if (verdict == statistics::Verdict::profitable) winning = members;
    }
    if (winning) {
      const auto halfway = [&](std::uint64_t low, std::uint64_t high) -> std::optional<std::uint64_t> {
        if (high - low < 2 || high == 2 || shares_[high] - shares_[low] < kFineShare) return std::nullopt;
        return std::max<std::uint64_t>(2, low + (high - low) / 2);
      };
      bisect(
          losing, *winning, halfway, [&](std::uint64_t members) { return judge(members); }, kMostSteps);
      report_.high = shares_[*winning];
      report_.members = *winning;
    } else {
      for (const CoalitionTest& test : report_.tests)
        if (test.gain.verdict == statistics::Verdict::not_profitable) losing = std::max(losing, test.members);
    }
    report_.low = shares_[losing];
    std::ranges::sort(report_.tests, {}, &CoalitionTest::members);
    return report_;
  }

 private:
  statistics::Verdict judge(std::uint64_t members) {
    deviation_.count = members;
    const Precision precision{.looks = {8, 32, 128},
                              .comparisons = kTestComparisons,
                              .tolerance = study_.rules.game.tolerance,
                              .gives_up_from = 32};
    const Measured measured = measure(study_.runs, {&deviation_, 1}, precision).front();
    // A network that stops because of the coalition pays nobody.
    if (!measured.failure.empty()) return statistics::Verdict::not_profitable;
    report_.tests.push_back(
        {.stake_share = shares_[members], .members = members, .pairs = measured.pairs, .gain = measured.gain});
    return measured.gain.verdict;
  }

  Study& study_;
  Deviation deviation_;
  std::vector<double> shares_;  // [members + 1] of the group's stake
  CoalitionReport report_;
};

}  // namespace

void find_coalitions(Study& study, const Candidate& best, const std::function<void(CoalitionReport)>& found) {
  CoalitionReport report = CoalitionSearch{study, best, Deviators::smallest_first}.run(best);
  found(report);
  // With equal stakes, both orders give the same coalitions.
  if (stakes_differ(study.rules, best.deviation.group))
    report = CoalitionSearch{study, best, Deviators::largest_first}.run(best);
  report.order = "largest_first";
  found(std::move(report));
}

}  // namespace stakemine::game
