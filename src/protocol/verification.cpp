// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/verification.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"
#include "protocol/checks/overlap_verification.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {
namespace {

using config::ReportError;

constexpr double kMostCopies = 128;
constexpr std::string_view kCheckersText =
    "How the miners that compute copies are drawn. identity: all with the same probability, so several identities get "
    "more of this work than one. stake: in proportion to stake. Default: stake with \"pieces\", otherwise identity.";

// Accepts a value if at least `needed` copies have it; otherwise requests another copy.
Verdict agreed(std::span<const UpdateCopy> copies, std::size_t needed) {
  std::size_t most = 0;
  for (const UpdateCopy& copy : copies) {
    const auto votes = static_cast<std::size_t>(std::ranges::count(copies, copy.value, &UpdateCopy::value));
    if (votes >= needed) return {Verdict::Kind::accepted, copy.value};
    most = std::max(most, votes);
  }
  return {Verdict::Kind::more, 0, static_cast<std::uint32_t>(needed - most)};
}

}  // namespace

const config::Family<Verification>& Verification::family() {
  using config::member;
  static const config::Family<Verification> all{
      "verification",
      "How the coordinator finds out whether updates were computed correctly. In the formulas, s is the share of wrong "
      "updates.",
      {
          member<AuditVerification, Verification>(
              "audit",
              "The coordinator recomputes randomly chosen updates. With the `probability` p, the share of wrong "
              "updates among the accepted ones is (1 − p) s / (1 − p s). Strength: It catches all attackers, even if "
              "they collude. If an offence costs the fraction f of the stake, k wrong updates cost about the fraction "
              "k p f. Weakness: Wrong updates pass if they are not audited.",
              "Sarmenta 2002, DOI 10.1016/S0167-739X(01)00077-2"),
          member<MajorityVerification, Verification>(
              "majority",
              "Further miners compute each update until a majority agrees. They compute up to r results (`copies`), "
              "until more than a · r of them agree, where a is `agreement`. The additional work is at least ⌊a r⌋ "
              "times the original work. Strength: It catches independent attackers. Weakness: Colluders can form a "
              "majority in one vote, which for r = 3 has the probability 3s² − 2s³. Honest updates are then found "
              "wrong.",
              "Lamport, Shostak, Pease 1982"),
          member<AdaptiveVerification, Verification>(
              "adaptive",
              "Further miners recompute the updates of miners that have not passed enough checks. A miner is trusted "
              "once it has passed `needed` checks in a row. If a trusted miner has passed N checks in a row, its "
              "update is accepted unchecked with probability 1 − 1/N. Checkers recompute every other update until "
              "`quorum` results agree. Strength: It saves needless checks: the additional work falls as 1/N. Weakness: "
              "It misses `intermittent` attackers, and two colluding newcomers.",
              "Anderson 2020, BOINC"),
          member<CredibilityVerification, Verification>(
              "credibility",
              "Further miners compute each update until it is credible enough, given their records. For each result, "
              "the coordinator estimates the probability that it is correct (see `protocol/verification.hpp`). If no "
              "result reaches the `threshold`, the shards are lost. With probability `spot_checks`, the coordinator "
              "audits the update itself, instead of asking checkers. Strength: It keeps the error rate at or below 1 − "
              "`threshold`. Weakness: It fails with more faulty miners than `faulty_share`, and with attackers that "
              "stay honest until they are trusted.",
              "Sarmenta 2002, DOI 10.1016/S0167-739X(01)00077-2"),
          member<OverlapVerification, Verification>(
              "overlap",
              "An update is wrong if it shares too many non-zero positions with an earlier one. The number of shared "
              "positions is divided by the number of non-zero values in the update that has more of them, and compared "
              "with `threshold`. A forged update always counts as later than an honest one. In other pairs, the update "
              "with the higher index counts as later. The rule needs the compression `top_k`. Strength: It catches "
              "miners that copy others' updates, whoever holds the data. Weakness: It misses other attacks, and "
              "similar honest updates are found wrong.",
              "Templar, github.com/one-covenant/templar"),
      }};
  return all;
}

std::span<const std::pair<std::string_view, Checkers>> enum_names(Checkers) {
  static constexpr std::pair<std::string_view, Checkers> kNames[] = {{"identity", Checkers::identity},
                                                                     {"stake", Checkers::stake}};
  return kNames;
}

Verdict Verification::judge(std::span<const UpdateCopy> copies, double draw) const {
  STAKEMINE_ASSERT(!copies.empty() && draw >= 0 && draw < 1);
  const Verdict verdict = config::call_member(*this, [&] { return do_judge(copies, draw); });
  if (verdict.kind == Verdict::Kind::accepted && std::ranges::count(copies, verdict.value, &UpdateCopy::value) == 0)
    config::refuse_result(*this, "accepted the value {}; expected that of one of the {} copies", verdict.value,
                          copies.size());
  return verdict;
}

const config::ObjectDescription& AuditVerification::Options::description() {
  static const auto described =
      config::Description<Options>("audit", "The coordinator recomputes randomly chosen updates.")
          .field("probability", &Options::probability, "Probability that an update is audited.",
                 {.range = {.minimum = 0, .maximum = 1, .open_minimum = true}})
          .field("retries", &Options::retries,
                 "How often other miners compute shards again whose update has failed an audit. Default: 0, so that "
                 "these shards are lost.",
                 {.range = config::between(0, kMostCopies)});
  return described;
}

Verdict AuditVerification::do_judge(std::span<const UpdateCopy> copies, double draw) const {
  if (draw < options_.probability) return {Verdict::Kind::recompute, 0};
  return {Verdict::Kind::accepted, copies.front().value};
}

const config::ObjectDescription& MajorityVerification::Options::description() {
  static const auto described =
      config::Description<Options>("majority", "Further miners compute each update until a majority agrees.")
          .field("copies", &Options::copies,
                 "Maximum number of miners that compute an update. It is accepted when more than the share "
                 "\"agreement\" of this number agree, bit by bit.",
                 {.range = config::between(2, kMostCopies)})
          .field("agreement", &Options::agreement,
                 "The update is accepted when more than this share of the copies agree.",
                 {.dimension = config::Dimension::share, .range = {.minimum = 0.5, .maximum = 1, .open_maximum = true}})
          .field("checkers", &Options::checkers, kCheckersText);
  return described;
}

Verdict MajorityVerification::do_judge(std::span<const UpdateCopy> copies, double) const {
  constexpr double kRounding = 1e-9;  // 0.7 · 10 copies are 7 despite rounding errors
  return agreed(copies, static_cast<std::size_t>(options_.agreement * options_.copies + kRounding) + 1);
}

const config::ObjectDescription& AdaptiveVerification::Options::description() {
  static const auto described =
      config::Description<Options>("adaptive", "BOINC's adaptive replication.")
          .field("needed", &Options::needed,
                 "Number of checks that a miner must pass in a row before it can be trusted. After N checks, it is "
                 "trusted with probability 1 - 1/N.",
                 {.range = config::between(1, 1e9)})
          .field("quorum", &Options::quorum,
                 "Number of miners that must agree, bit by bit, if the first one is not trusted.",
                 {.range = config::between(2, kMostCopies)})
          .field("copies", &Options::copies, "Maximum number of miners that compute an update.",
                 {.range = config::between(2, kMostCopies)})
          .field("checkers", &Options::checkers, kCheckersText)
          .check([](const Options& options, const ReportError& report_error) {
            if (options.copies < options.quorum) report_error("copies", "is below quorum; expected at least as many");
          });
  return described;
}

Verdict AdaptiveVerification::do_judge(std::span<const UpdateCopy> copies, double draw) const {
  if (copies.size() > 1) return agreed(copies, options_.quorum);
  const UpdateCopy& only = copies.front();
  const bool is_trusted = only.passed >= options_.needed && draw >= 1 / static_cast<double>(only.passed);
  return {is_trusted ? Verdict::Kind::accepted : Verdict::Kind::more, only.value};
}

const config::ObjectDescription& CredibilityVerification::Options::description() {
  static const auto described =
      config::Description<Options>("credibility", "Credibility-based fault tolerance.")
          .field("threshold", &Options::threshold, "Minimum probability that an update is correct for it to count.",
                 {.range = {.minimum = 0.5, .maximum = 1, .open_minimum = true, .open_maximum = true}})
          .field("faulty_share", &Options::faulty_share, "Assumed share of faulty miners.",
                 {.range = {.minimum = 0, .maximum = 0.5, .open_minimum = true, .open_maximum = true}})
          .field("spot_checks", &Options::spot_checks, "Probability that the coordinator recomputes an update itself.",
                 {.range = config::between(0, 1)})
          .field("copies", &Options::copies, "Maximum number of miners that compute an update.",
                 {.range = config::between(2, kMostCopies)})
          .field("checkers", &Options::checkers, kCheckersText);
  return described;
}

std::vector<std::pair<std::size_t, double>> CredibilityVerification::credibilities(
    std::span<const UpdateCopy> copies) const {
  struct Group {
    std::size_t value;
    double good = 1, bad = 1;
  };
  std::vector<Group> groups;
  for (const UpdateCopy& copy : copies) {
    auto group = std::ranges::find(groups, copy.value, &Group::value);
    if (group == groups.end()) group = groups.insert(group, Group{copy.value});
    const double fault = options_.faulty_share / static_cast<double>(std::max<std::uint64_t>(1, copy.passed));
    group->good *= 1 - fault;
    group->bad *= fault;
  }
  // Numerator and denominator are divided by the product of all groups' `bad`.
  double total = 1;
  for (const Group& group : groups) total += group.good / group.bad;
  std::vector<std::pair<std::size_t, double>> credible;
  for (const Group& group : groups) credible.emplace_back(group.value, group.good / group.bad / total);
  return credible;
}

Verdict CredibilityVerification::do_judge(std::span<const UpdateCopy> copies, double draw) const {
  if (draw < options_.spot_checks) return {Verdict::Kind::recompute, 0};
  for (const auto& [value, credibility] : credibilities(copies))
    if (credibility >= options_.threshold) return {Verdict::Kind::accepted, value};
  return {Verdict::Kind::more, 0};
}

}  // namespace stakemine::protocol
