// SPDX-License-Identifier: Apache-2.0
// A user's own work in the library. tests/system/own_work has whole programs.
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/shard_work.hpp"

#include "input/json/json.hpp"
#include "tasks/own/own_work_task.hpp"

#include <array>
#include <atomic>
#include <list>
#include <unordered_map>

#include <gmock/gmock.h>

namespace stakemine::experiment::own_work_test {
namespace {

struct Letters {
  std::string text;
  std::shared_ptr<int> token;  // counts the results that exist
  void serialize(Archive& archive) { archive(text); }
};

struct Tally {
  std::shared_ptr<int> token = std::make_shared<int>();
  std::atomic<std::uint64_t> computed = 0;
  long most_results = 0;
  bool varies = false;
  std::vector<std::string> warnings;
};

struct Spelling {
  Tally* tally = nullptr;
  std::string state{};

  [[nodiscard]] static std::uint64_t shards() { return 500; }
  [[nodiscard]] Letters compute(protocol::ShardRange range) const {
    tally->computed += range.count;
    Letters letters{tally->varies ? std::to_string(tally->computed) : "", tally->token};
    for (std::uint64_t i = 0; i < range.count; ++i) letters.text += std::to_string(range.first + i) + " ";
    return letters;
  }
  void merge(Letters& all, const Letters& next) const {
    tally->most_results = std::max(tally->most_results, tally->token.use_count());
    all.text += next.text;
  }
  void apply(const Letters& all) { state += all.text; }
};

// It has the members by which a matrix of Eigen looks like a container.
struct ForeignMatrix {
  using value_type = double;
  void begin();
  void resize(int);
};

static_assert(!detail::Serializable<ForeignMatrix>);
static_assert(ShardWork<Spelling> && !ShardWork<Letters>);
static_assert(!detail::Serializable<std::map<std::string_view, int>> && !detail::Serializable<std::vector<int*>>);

std::string spelled(Tally& tally, const std::string& sections, std::uint64_t most_held_bytes) {
  const OwnWork work{Spelling{&tally}};
  ExperimentConfig config =
      read_config_text(R"({"seed": 1, "rounds": 2, "miners": [{"count": 250}], )" + sections + "}", "own");
  tasks::OwnWorkTask::Options options = *tasks::own_work_of(config.task);
  options.most_held_bytes = most_held_bytes;
  config.task = tasks::OwnWorkTask::choose(options);
  const RunResult result = simulate(config);
  tally.warnings = result.summary.warnings;
  return work.state_of(result);
}

TEST(OwnWork, HoldsFewResultsAndGivesTheSameState) {
  for (const char* sections : {R"("task": {})", R"("runtime": {"clock": "wall", "threads": 3})",
                               R"("faults": {"loss": {"rate": 0.2}}, "protocol": {"deadline": 9, "reassign": 1})"}) {
    Tally few, all;
    EXPECT_EQ(spelled(few, sections, 100), spelled(all, sections, 1'000'000)) << sections;
    EXPECT_LT(few.most_results, 40) << sections;
    EXPECT_GT(all.most_results, 200) << sections;
  }
}

TEST(OwnWork, ComputesEachShardOnceWithoutFaults) {
  Tally tally, other;
  const std::string round = Spelling{&other}.compute({0, 500}).text;
  EXPECT_EQ(spelled(tally, R"("network": {"tcp": false})", 100), round + round);
  EXPECT_EQ(tally.computed, 1000U);
  Tally with_tcp;
  EXPECT_EQ(spelled(with_tcp, R"("task": {})", 100), round + round);
  EXPECT_EQ(with_tcp.computed, 1002U) << "TCP needs the size of one miner's result before the run";
}

TEST(OwnWork, WarnsIfARangeHasTwoResults) {
  for (const bool varies : {false, true}) {
    Tally tally;
    tally.varies = varies;
    (void)spelled(tally, R"("runtime": {"clock": "wall"})", 100);
    EXPECT_THAT(tally.warnings,
                testing::Contains(testing::HasSubstr("two different results in round 1")).Times(varies ? 1 : 0));
  }
}

TEST(OwnWork, StaysWithAnEditedConfigAndLeavesLaterOnesAlone) {
  const std::string text = R"({"seed": 1, "rounds": 1, "miners": [{"count": 2}]})";
  Tally tally;
  const ExperimentConfig config = [&] {
    const OwnWork work{Spelling{&tally}};
    return read_config_text(text, "own");
  }();
  EXPECT_EQ(simulate(edit_config(config, {{{"task", "shard_work"}, 7}})).summary.own_work->shard_work_flop, 7);
  EXPECT_THROW((void)read_config_text(text, "own"), UserError);
}

TEST(OwnWork, EachOfTwoReadsItsOwnConfigAndKnowsItsResult) {
  const std::string text = R"({"seed": 1, "rounds": 1, "miners": [{"count": 2}]})";
  Tally tally;
  const OwnWork first{Spelling{&tally, "first "}}, second{Spelling{&tally, "second "}};
  const RunResult of_latest = simulate(read_config_text(text, "own"));
  EXPECT_THAT(second.state_of(of_latest), testing::StartsWith("second 0 1"));
  EXPECT_THROW((void)first.state_of(of_latest), UserError);
  EXPECT_THAT(first.state_of(simulate(first.read_config_text(text, "own"))), testing::StartsWith("first 0 1"));
}

TEST(OwnWork, ContainersAreSavedAndShownAsJson) {
  using All = std::tuple<std::unordered_map<int, std::array<float, 2>>, std::multimap<std::string, std::int8_t>,
                         std::list<std::optional<bool>>, std::vector<bool>, std::set<std::string>>;
  static_assert(detail::Serializable<All>);
  All all{{{2, {0.5, 1}}, {1, {2, 3}}}, {{"a", -1}, {"a", 2}}, {std::nullopt, true}, {false}, {}}, read;
  Archive first, second;
  first(all);
  Archive{std::string_view{first.bytes()}}(read);
  EXPECT_TRUE(read == all);
  second(read);
  EXPECT_EQ(first.bytes(), second.bytes());
  config::ValueBuilder json;
  EXPECT_EQ(tasks::write_as_json([&](Archive& archive) { archive(all); }, json), 0x1p-23);
  EXPECT_EQ(config::to_json(json.take()), R"([{"1":[2,3],"2":[0.5,1]},[["a",-1],["a",2]],[null,true],[false],[]])");
}

}  // namespace
}  // namespace stakemine::experiment::own_work_test
