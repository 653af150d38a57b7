// SPDX-License-Identifier: Apache-2.0
// Networks with a known limit: the search names its field, and the advised change replays exactly.
#include "stakemine/study/limit_search.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/study/journal.hpp"

#include "input/json/json.hpp"
#include "study/runs/changes.hpp"
#include "support/few_cases.hpp"
#include "support/scratch_path.hpp"

#include <algorithm>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::study::limit_search_test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;
using testing::UnorderedElementsAre;

// Each miner computes for 4 s, and its messages take 28 ms.
constexpr const char* kHealthy = R"({"seed": 1, "rounds": 3, "miners": [{"count": 20}],
  "task": {"type": "synthetic", "shards_per_miner": 4, "shard_work": "1 Gflop", "shard_size": "10 kB", "result_size": "1 MB"},
  "network": {"type": "star", "hub": {"bandwidth": "1000 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": "10 ms"}}})";

// For the tests that calculate the time of a transfer as its size over the bandwidth, plus one latency.
constexpr const char* kNoTcp = "/network/tcp=false";

ScaleStudy study_of(const std::vector<std::string>& sets, std::vector<std::uint64_t> nodes = {20},
                    std::uint64_t seeds = 1) {
  std::vector<config::Override> overrides;
  for (const std::string& set : sets) overrides.push_back(config::Override::parse(set));
  return {experiment::read_config_text(kHealthy, "net.json", ".", overrides),
          {.nodes = std::move(nodes), .threads = {1}, .repetitions = seeds}};
}

LimitSearch search(const ScaleStudy& study, Journal& journal) {
  StudyOptions options;
  options.threads = 1;
  EXPECT_TRUE(run_study(study, check_cells(study), journal, options));
  return search_limits(study, journal, options);
}

void expect_replay(const ScaleStudy& study, std::uint64_t nodes, const Remedy& remedy) {
  const std::string base = experiment::resolved_text(base_of_size(study, nodes));
  const auto metric = [&](const std::vector<config::Override>& set) {
    const auto summary = experiment::simulate(experiment::read_config_text(base, "base.json", ".", set)).summary;
    if (remedy.metric == "useful_rate") return summary.useful_shards.value_or(-1) / summary.virtual_time_s;
    return remedy.metric == "speed_up" ? summary.speed_up.value_or(-1) : summary.virtual_time_s;
  };
  EXPECT_EQ(metric({}), remedy.before);
  EXPECT_EQ(metric(remedy.set), remedy.after);
  const auto changed = experiment::simulate(experiment::read_config_text(base, "base.json", ".", remedy.set)).summary;
  EXPECT_EQ(experiment::round_s(changed), remedy.round_s.value_or(BeforeAndAfter{}).after);
}

struct Found {
  SizeLimits size;
  Remedy best;
  std::vector<std::string> fields;
  double factor = 0;
  std::size_t runs = 0;
};

// The decision's remedy comes first, and changes no machine.
void expect_ranking(const LimitSearch& search) {
  if (!search.decided) return;
  const std::vector<Remedy>& remedies = search.sizes.front().remedies;
  const auto decided = std::ranges::find(remedies, text_of_changes(search.decided->set),
                                         [](const Remedy& remedy) { return text_of_changes(remedy.set); });
  if (decided == remedies.end()) return;
  EXPECT_EQ(decided, remedies.begin());
  EXPECT_FALSE(decided->adds_hardware);
}

// Takes the first remedy as the best, or the first one of this kind.
Found find(const ScaleStudy& study, std::optional<AdviceKind> kind = {}) {
  Journal journal = Journal::in_memory();
  Found found;
  const LimitSearch whole = search(study, journal);
  found.size = whole.sizes.front();
  found.runs = journal.records().size();
  EXPECT_TRUE(found.size.is_complete);
  for (const Remedy& remedy : found.size.remedies) expect_replay(study, found.size.nodes, remedy);
  expect_ranking(whole);
  const std::vector<Remedy>& remedies = found.size.remedies;
  const auto best = kind ? std::ranges::find(remedies, kind, &Remedy::kind) : remedies.begin();
  if (best == remedies.end()) return found;
  found.best = *best;
  for (const config::Override& change : found.best.set) found.fields.push_back(config::pointer_of(change.path));
  found.factor = found.best.factor.value_or(SpeedFactor{0}).value;
  return found;
}

double gain_without(const Found& found, const std::string& limit) {
  const auto gain = std::ranges::find(found.size.gains, limit, &LimitGain::limit);
  return gain == found.size.gains.end() ? 0 : gain->factor.value;
}

// The changes of a remedy, as "/pointer=value /pointer=value".
std::string text_of(const Remedy& remedy) {
  std::string text;
  for (const config::Override& change : remedy.set)
    text += fmt::format("{}{}={}", text.empty() ? "" : " ", config::pointer_of(change.path),
                        change.value.is_string() ? change.value.string() : config::to_json(change.value));
  return text;
}

std::vector<std::string> texts_of(const Found& found) {
  std::vector<std::string> texts;
  for (const Remedy& remedy : found.size.remedies) texts.push_back(text_of(remedy));
  return texts;
}

void expect_limit(const std::vector<std::string>& sets, const std::string& field, double factor,
                  AdviceKind kind = AdviceKind::level) {
  const Found found = find(study_of(sets), kind);
  EXPECT_THAT(found.fields, ElementsAre(field));
  EXPECT_NEAR(found.factor, factor, 0.08 * factor) << field;
}

TEST(LimitSearch, FindsTheUplinkOfARegion) {
  // Ten updates of 8 Mbit share 2 Mbit/s: 40 s. Only a value that the config states is a level.
  const auto with_other_region = [](const std::string& uplink) -> std::vector<std::string> {
    return {kNoTcp, "/network/type=regions", "/network/latency=[[0, 0.1], [0.1, 0]]",
            R"(/network/regions=[{"name": "eu", "share": 0.5)" + uplink +
                R"(}, {"name": "asia", "share": 0.5, "uplink": 2e6}])"};
  };
  expect_limit(with_other_region(R"(, "uplink": 1e12)"), "/network/regions/1/uplink", 44.2 / 4.23);
  EXPECT_THAT(texts_of(find(study_of(with_other_region("")))), Contains("/network/regions/1/uplink=20Mbit/s"));
}

TEST(LimitSearch, OffersServersBeforeAFasterHub) {
  // Twenty updates of 8 Mbit take 80 s, and a tenth of that with ten times the capacity.
  const Found found = find(study_of(
      {kNoTcp, R"(/network/hub={"upload": "10 Gbit/s", "download": "2 Mbit/s"})", "/aggregation=trimmed_mean"}));
  EXPECT_THAT(texts_of(found), ElementsAre("/network/hub/servers=10", "/network/hub/download=20Mbit/s"));
  EXPECT_NEAR(found.factor, 84 / 12.02, 0.05);
}

TEST(LimitSearch, BringsTheWorstGroupToTheLevelOfTheOthers) {
  const Found found = find(study_of({R"(/miners=[{"count": 4, "background": 0.5}, {"count": 6, "background": 0.95},
                                                 {"count": 10, "background": 0.5}])",
                                     kNoTcp}),
                           AdviceKind::level);
  EXPECT_EQ(text_of(found.best), "/miners/1/background=0.5");
  EXPECT_EQ(found.best.kind, AdviceKind::level);
  EXPECT_NEAR(found.best.round_s.value_or(BeforeAndAfter{}).before, 80.03, 0.01);
  EXPECT_NEAR(found.best.round_s.value_or(BeforeAndAfter{}).after, 8.03, 0.01);
}

TEST(LimitSearch, DoesNotTakeOneFastMinerForTheLevelOfAll) {
  const Found found = find(study_of({R"(/miners=[{"count": 1, "speed": "1 Tflop/s"}, {"count": 19}])"}));
  EXPECT_THAT(text_of(found.best), HasSubstr("nominal_speed"));
  EXPECT_THAT(texts_of(found), Not(Contains(HasSubstr("/miners"))));
}

constexpr const char* kLargeModel = R"(/task={"type": "timing", "parameters": 25000000, "step_time": "1 s"})";

TEST(LimitSearch, CombinesChangesOfTheDesign) {
  // A message takes 8 s on a miner's link, and all of them 16 s on the hub's.
  const Found found = find(study_of({kLargeModel, "/rounds=10", "/network/hub/bandwidth=1 Gbit/s",
                                     "/network/link/bandwidth=100 Mbit/s", "/aggregation=trimmed_mean"}));
  const Remedy& both = found.size.remedies.at(1);
  EXPECT_THAT(text_of(both), testing::ContainsRegex("/hub/servers.*/compression.*/download_compression"));
  EXPECT_EQ(both.kind, AdviceKind::design);
  // With 8 bits, a message takes 2 s. The first model is whole.
  EXPECT_NEAR(both.before / both.after, 33 / (1 + 4 + 0.6), 0.05);
}

TEST(LimitSearch, OffersNoChangeOfTheDesignThatLearnsLess) {
  const auto texts_with = [](const std::string& task) {
    return texts_of(
        find(study_of({task, "/rounds=10", R"(/miners=[{"count": 9}, {"count": 1, "latency": "10 s"}])"}, {10})));
  };
  EXPECT_THAT(texts_with(kLargeModel), Contains("/protocol/quorum=0.9"));
  // Only the slow miner has the last class.
  EXPECT_THAT(texts_with(R"(/task={"type": "learning", "placement": {"type": "label", "classes_per_miner": 1},
      "data": {"type": "make_blobs", "n_samples": 1000, "centers": 10, "n_features": 10, "standardize": true},
      "training": {"type": "federated_averaging", "learning_rate": 0.5}})"),
              Not(Contains(HasSubstr("quorum"))));
}

TEST(LimitSearch, TellsTheCostIfItIsKnown) {
  ScaleOptions options{.nodes = {20}, .threads = {1}, .repetitions = 1};
  EXPECT_FALSE(find({study_of({"/network/link/latency=4 s"}).base(), options}).best.cost);
  options.cost = [](const experiment::Summary& summary) { return 2 * summary.virtual_time_s; };
  const Remedy best = find({study_of({"/network/link/latency=4 s"}).base(), options}).best;
  EXPECT_EQ(best.cost.value_or(BeforeAndAfter{}).before, 2 * best.before);
  EXPECT_EQ(best.cost.value_or(BeforeAndAfter{}).after, 2 * best.after);
}

TEST(LimitSearch, FindsTheUploadOfAGroup) {
  expect_limit({R"(/miners=[{"count": 18}, {"count": 2, "upload": "200 kbit/s"}])"}, "/miners/1/upload", 44 / 4.03);
}

TEST(LimitSearch, FindsJitter) {
  expect_limit({"/network/link/jitter=10 s"}, "/network/link/jitter", 24 / 6.03, AdviceKind::purchase);
}

TEST(LimitSearch, DoesNotReplaceASlowMajority) {
  const Found found = find(study_of({R"(/miners=[{"count": 2}, {"count": 18, "speed": "100 Mflop/s"}])"}));
  EXPECT_THAT(texts_of(found), Not(Contains(HasSubstr("/miners"))));
  EXPECT_NEAR(found.factor, 40.0 / 22, 0.05);  // The fast miners get 22 shards, and the slow ones two.
}

TEST(LimitSearch, FindsTheEvaluationOfValidators) {
  const Found found = find(study_of({kNoTcp, R"(/validators=[{"count": 4, "evaluation_time": "2 s"}])",
                                     "/consensus=yuma", "/incentives/reward=consensus"}));
  EXPECT_THAT(found.fields, ElementsAre("/validators/0/evaluation_time"));
  EXPECT_NEAR(gain_without(found, "the validators' evaluation"), 44.2 / 4.2, 0.3);
}

TEST(LimitSearch, FindsTheKeyAgreementOfSecureAggregation) {
  const Found found = find(study_of({R"(/privacy={"secure_aggregation": {"key_agreement": "1 s"}})"}));
  EXPECT_THAT(found.fields, ElementsAre("/privacy/secure_aggregation/key_agreement"));
  EXPECT_EQ(found.best.set.at(0).value.string(), "100ms") << "at most ten times as fast";
}

TEST(LimitSearch, GivesIdleMinersFinerShardsOfTheSameJob) {
  const Found found = find(study_of(
      {kNoTcp, R"(/task={"type": "synthetic", "shards": 2, "shard_work": "10 Gflop", "shard_size": "250 kB"})"}));
  const Remedy& more = found.best;
  EXPECT_EQ(text_of(more), "/task/shard_work=1Gflop /task/shards=20 /task/shard_size=25kB");
  EXPECT_EQ(more.metric, "virtual_time_s");
  EXPECT_NEAR(more.factor.value_or(SpeedFactor{}).value, 10, 0.2);
}

TEST(LimitSearch, PrefersAShorterDeadlineToANetworkWithoutLosses) {
  const Found found = find(study_of({"/faults/loss/rate=0.015", "/protocol/deadline=60 s"}, {200}));
  EXPECT_EQ(found.best.kind, AdviceKind::design);
  EXPECT_THAT(texts_of(found), Contains("/protocol/deadline=6.2s /protocol/reassign=8"))
      << "with TCP, a calm round takes 4.1 s";
  EXPECT_GT(gain_without(found, "faults"), 14);
}

TEST(LimitSearch, CutsOffAtMostATenthOfTheWork) {
  const Found few =
      find(study_of({R"(/miners=[{"count": 19}, {"count": 1, "speed": "100 Mflop/s"}])", "/protocol/deadline=41 s"}),
           AdviceKind::level);
  EXPECT_THAT(few.fields, ElementsAre("/miners/1/speed"));
  EXPECT_THAT(texts_of(few), Contains("/protocol/quorum=0.95"));
  for (const Remedy& remedy : few.size.remedies) EXPECT_LE(remedy.lost_share, 0.1) << text_of(remedy);
  const Found whale = find(study_of({R"(/miners=[{"count": 19}, {"count": 1, "stake": 19}])"}));
  EXPECT_THAT(texts_of(whale), Not(Contains(HasSubstr("quorum"))));
}

TEST(LimitSearch, FindsWorkBySpeed) {
  // The slow miner needs 1,600 s for its 40 of the 800 shards. Afterwards it has one, and the others have up to 43.
  const Found found = find(study_of({R"(/miners=[{"count": 19}, {"count": 1, "speed": "25 Mflop/s"}])",
                                     "/task/shards_per_miner=40", "/allocation=largest_remainder", kNoTcp}));
  const auto remedy =
      std::ranges::find(found.size.remedies, std::vector<std::string>{"unequal speeds"}, &Remedy::limits);
  ASSERT_NE(remedy, found.size.remedies.end());
  EXPECT_EQ(config::pointer_of(remedy->set.at(0).path), "/allocation/weighting");
  EXPECT_NEAR(remedy->before / remedy->after, 1600.0 / 43, 0.1);
}

TEST(LimitSearch, CallsAFaultABottleneckAndNoAdvice) {
  const Found found =
      find(study_of({"/protocol/deadline=200 s", R"(/faults/churn=[{"type": "window", "from": 1000, "effect": "pause"},
                                        {"type": "window", "from": 1, "until": 100, "effect": "pause"}])"}));
  EXPECT_THAT(texts_of(found), Not(Contains(HasSubstr("/faults"))));
  EXPECT_GT(gain_without(found, "faults"), 8);
}

TEST(LimitSearch, NamesTwoLimitsThatHideEachOther) {
  // Twenty links of 1 Mbit/s carry as much as the hub.
  const Found found = find(study_of({kNoTcp, "/network/hub/bandwidth=20 Mbit/s", "/network/link/bandwidth=1 Mbit/s"}),
                           AdviceKind::purchase);
  EXPECT_THAT(found.fields, UnorderedElementsAre("/network/hub/bandwidth", "/network/link/bandwidth"));
  EXPECT_NEAR(found.factor, 12.3 / 4.85, 0.05) << "with ten times the capacities, a tenth of the 8.3 s stays";
}

TEST(LimitSearch, TellsTheShareOfLatencyInARing) {
  const Found found = find(study_of({R"(/task={"type": "timing", "parameters": 1000, "step_time": "1 s"})",
                                     "/exchange=all_reduce", "/network/link/latency=120 ms"}),
                           AdviceKind::purchase);
  EXPECT_THAT(texts_of(found), Contains(HasSubstr("/exchange/type=tree")));
  const Remedy& purchase = found.best;
  EXPECT_THAT(purchase.limits, ElementsAre("latency"));
  EXPECT_NEAR(purchase.time_share.value_or(0), 0.9, 0.02);
}

// Half of the miners are behind one of the links.
Found find_among_links(int count, int used) {
  std::string nodes = R"({"name": "hub", "share": 0.5}, {"name": "n0", "share": 0})", links;
  for (int k = 1; k <= count; ++k) nodes += fmt::format(R"(, {{"name": "n{}", "share": {}}})", k, k == used ? 0.5 : 0);
  for (int k = 0; k <= count; ++k)
    links += fmt::format(R"({}{{"name": "l{}", "from": "hub", "to": "n{}", "bandwidth": "2 Mbit/s"}})",
                         k == 0 ? "" : ",", k, k);
  return find(study_of({"/network/type=graph", "/network/nodes=[" + nodes + "]", "/network/links=[" + links + "]"}),
              AdviceKind::purchase);
}

TEST(LimitSearch, FindsOneLinkAmongManyInFewRuns) {
  const Found found = find_among_links(200, 137);
  EXPECT_THAT(found.fields, Contains("/network/links/137/bandwidth"));
  EXPECT_THAT(found.fields, Contains(HasSubstr("/network/links/")).Times(1));
  EXPECT_LE(found.runs, find_among_links(1, 1).runs + 16) << "each of eight halvings takes at most two runs";
}

TEST(LimitSearch, LetsUpdatesArriveInANetworkWhereNoneDoes) {
  const Found found = find(study_of({"/network/hub/bandwidth=2 Mbit/s", "/protocol/deadline=10 s"}));
  EXPECT_EQ(found.size.outcome, experiment::Outcome::no_updates);
  EXPECT_EQ(found.best.before, 0);
  EXPECT_GT(found.best.after, 0);
  EXPECT_THAT(found.size.remedies, Contains(testing::Field(&Remedy::after, testing::Gt(10))));
  EXPECT_EQ(found.best.lost_share, 0);
}

TEST(LimitSearch, LengthensADeadlineUntilEveryUpdateArrives) {
  const Found found =
      find(study_of({R"(/miners=[{"count": 19}, {"count": 1, "speed": "100 Mflop/s"}])", "/protocol/deadline=1 s"}));
  EXPECT_THAT(texts_of(found), Contains("/protocol/deadline=100s")) << "the slow miner needs 40 s";
}

TEST(LimitSearch, DoesNotAdviseFasterComputersForAll) {
  const Found found = find(study_of({}));
  EXPECT_TRUE(found.size.only_faster_miners_help);
  EXPECT_THAT(found.size.remedies, IsEmpty());
  EXPECT_THAT(texts_of(find(study_of({"/miners/0/background=0.3"}))), ElementsAre("/miners/0/background=0"));
}

TEST(LimitSearch, NamesTheChunksThatAreTooDearToSimulate) {
  const ScaleStudy study =
      study_of({"/rounds=1", "/miners/0/cores=10000", "/task/shards_per_miner=40000", "/task/shard_size=0",
                R"(/miners/0/stake={"type": "pareto", "minimum": 1, "alpha": 1})"});
  EXPECT_THAT(text_of_changes(find(study).size.skipped.at(0)), HasSubstr("chunk"));
}

TEST(LimitSearch, CallsOnlyAClearGainABottleneck) {
  const std::vector<LimitGain> limits{{"noise", {3, statistics::Interval{0.9, 10}}}, {"small", {1.05}}, {"hub", {2}}};
  EXPECT_EQ(bottleneck_of(limits), &limits[2]);
  EXPECT_EQ(bottleneck_of(std::span{limits}.first(2)), nullptr);
}

TEST(LimitSearch, NeedsNoFasterMinersIfLessBackgroundLoadGainsClearly) {
  EXPECT_THAT(texts_of(find(study_of({"/miners/0/speed=10 Mflop/s", "/miners/0/background=0.9"}))),
              ElementsAre("/miners/0/background=0"));
}

TEST(LimitSearch, AdvisesNothingIfTheTrainingDiverges) {
  const Found found = find(study_of({"/network/link/latency=10 s", "/rounds=10", R"(/task={"type": "learning",
      "data": {"type": "make_regression", "n_samples": 200, "n_features": 4}, "placement": "iid", "model": "linear_regression",
      "training": {"type": "federated_averaging", "learning_rate": 50}})"}));
  EXPECT_EQ(found.size.outcome, experiment::Outcome::diverged);
  EXPECT_THAT(found.size.remedies, IsEmpty());
}

TEST(LimitSearch, ListsTheWinningMovesOnlyWhereTheyGain) {
  // Latency takes 8 s of each round, and the hub 80 ms for each miner.
  const ScaleStudy study =
      study_of({kNoTcp, "/network/hub/bandwidth=100 Mbit/s", "/network/link/latency=4 s"}, {10, 1000});
  Journal journal = Journal::in_memory();
  const LimitSearch found = search(study, journal);
  ASSERT_EQ(found.sizes.size(), 2U);
  EXPECT_THAT(found.sizes[0].remedies.at(0).limits, ElementsAre("the coordinator's link"));
  EXPECT_THAT(found.sizes[1].remedies, IsEmpty());
  EXPECT_EQ(found.with_hardware.value_or(DecidedDesign{}).nodes, 1000U);
}

TEST(LimitSearch, FindsTheWindowOfTcp) {
  const Found found = find(study_of({"/network/tcp/max_window=10 kB", "/task/result_size=10 MB"}));
  EXPECT_THAT(found.size.remedies, testing::Contains(testing::Field(&Remedy::limits, ElementsAre("TCP's window"))));
}

TEST(LimitSearch, FindsALimitInATableOfRegions) {
  const test::ScratchPath folder;
  const std::string table = folder.write("rates.csv", "from,far\nnear,0.5\n").string();
  const Found found =
      find(study_of({"/network/type=regions", R"(/network/regions=[{"name": "near"}, {"name": "far", "share": 1}])",
                     "/network/latency=1 ms", "/network/bandwidth/path=" + table, "/network/bandwidth/unit=Mbit/s"}),
           AdviceKind::purchase);
  EXPECT_THAT(found.fields, ElementsAre("/network/bandwidth"));
}

TEST(LimitSearch, GoesOnFromEveryPartOfItsJournal) {
  const ScaleStudy study = study_of({"/faults/loss/rate=0.1", "/protocol/deadline=60 s"}, {5, 10}, 2);
  Journal whole = Journal::in_memory();
  const Remedy expected = search(study, whole).sizes.front().remedies.at(0);
  const std::vector<TrialRecord> records = whole.records();
  EXPECT_TRUE(found_limits(study, records).is_complete());
  const std::size_t step = test::few_or_all<std::size_t>(records.size() / 4, 7);
  for (std::size_t kept = study.trial_count(); kept < records.size(); kept += step) {
    Journal part = Journal::in_memory();
    for (std::size_t index = 0; index < kept; ++index) part.append(records[index]);
    EXPECT_FALSE(found_limits(study, part.records()).is_complete());
    EXPECT_EQ(search(study, part).sizes.front().remedies.at(0).after, expected.after);
    EXPECT_EQ(part.records().size(), records.size());
  }
}

TEST(LimitSearch, AddsFewRunsToAStudyOfUnequalStake) {
  // One change suffices here. With TCP, a second pass of the climb would turn off its slow start.
  const std::vector<config::Override> set{config::Override::parse(kNoTcp)};
  const ScaleStudy study{experiment::read_config(STAKEMINE_SOURCE_DIR "/configs/star-scaling.json", set),
                         {.nodes = {300}, .threads = {1}, .repetitions = 1}};
  const Found found = find(study);
  EXPECT_EQ(found.fields.at(0), "/allocation/weighting");
  EXPECT_LE(found.runs, study.trial_count() + 80);  // Each pass of a climb tries about two dozen values.
}

}  // namespace
}  // namespace stakemine::study::limit_search_test
