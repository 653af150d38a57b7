// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/memory.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/experiment/simulate.hpp"

#include "core/platform/free_memory.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::memory_test {
namespace {

using testing::HasSubstr;

std::string refusal(const std::string& text, const std::vector<config::Override>& overrides = {}) {
  try {
    (void)simulate(read_config_text(text, "config", ".", overrides));
  } catch (const UserError& error) {
    return error.what();
  }
  return "accepted";
}

TEST(Memory, ErrorsNameTheFieldThatNeedsMost) {
  const std::string config =
      R"({"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 10}, {"count": 3e9}]})";
  EXPECT_THAT(refusal(config), HasSubstr("config: /miners/1/count: the run would need about"));
  EXPECT_THAT(refusal(R"({"seed": 1, "rounds": 1e12, "task": "synthetic", "miners": [{"count": 10}],
                            "faults": {"loss": {"rate": 0.1}}, "protocol": {"deadline": "1 s"}})"),
              HasSubstr("/rounds:"));
  EXPECT_THAT(refusal(R"({"seed": 1, "rounds": 1, "task": {"type": "learning", "data":
      {"type": "make_classification", "n_samples": 4e9, "n_features": 1000}}, "miners": [{"count": 10}]})"),
              HasSubstr("/task/data/n_samples:"));
}

class CrowdedRanks final : public Ranks {
 public:
  CrowdedRanks() : Ranks(0, 1'000'000) {}
  [[nodiscard]] std::size_t count_on_machine() const override { return count(); }

 private:
  std::vector<std::string> do_exchange(std::string, IndexRange, IndexRange) override { return {}; }
};

TEST(Memory, RanksShareThatOfTheirMachine) {
  const ExperimentConfig config =
      read_config_text(R"({"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 1e5}]})", "config");
  EXPECT_NO_THROW(refuse_if_too_large_for(Ranks::single(), config, *config.task.make()));
  EXPECT_THROW(refuse_if_too_large_for(CrowdedRanks{}, config, *config.task.make()), UserError);
}

TEST(Memory, StoredUpdatesCount) {
  // 100,000 rows and miners with 20,000 values per update take 16 GB per copy; the data itself takes 8 GB.
  const std::string text =
      R"({"seed": 1, "rounds": 1, "aggregation": "coordinate_median", "task": {"type": "learning", "data": {"type": "make_classification",
      "n_samples": 100000, "n_features": 10000}}, "miners": [{"count": 100000}]})";
  const auto needs = [&](const std::vector<config::Override>& overrides) {
    const ExperimentConfig config = read_config_text(text, "config", ".", overrides);
    double data = 0, miners = 0;
    for (const tasks::MemoryNeed& need : memory_needs(config, config.task.make()->needs()))
      (need.pointer == "/miners/0/count" ? miners : data) += need.bytes;
    EXPECT_NEAR(data, 8e9, 0.1e9);
    return miners;
  };
  EXPECT_NEAR(needs({}), 32e9, 0.2e9);
  EXPECT_LT(needs({config::Override::parse("/aggregation=\"mean\"")}), 0.2e9);  // updates are not stored
}

TEST(Memory, CopiesBuffersAndWithdrawalsCount) {
  const auto with = [](const std::string& sections, const std::string& limit) {
    return refusal(R"({"seed": 1, "rounds": 600, "task": "synthetic", "miners": [{"name": "all", "count": 100000}],
      "runtime": {"memory_limit": ")" +
                   limit + "\"}, " + sections + "}");
  };
  EXPECT_THAT(with(R"("protocol": {"replication": {"copies": 64}})", "300 MB"), HasSubstr("/protocol:"));
  EXPECT_THAT(with(R"("protocol": {"mode": "asynchronous", "asynchronous": {"buffer": 50000000}})", "500 MB"),
              HasSubstr("/protocol/asynchronous/buffer:"));
  std::string withdrawals;
  for (int round = 1; round <= 600; ++round)
    withdrawals +=
        (round > 1 ? "," : "") + (R"({"group": "all", "share": 0.001, "round": )" + std::to_string(round)) + "}";
  EXPECT_THAT(with(R"("incentives": {"unbonding_rounds": 1000, "withdrawals": [)" + withdrawals + "]}", "100 MB"),
              HasSubstr("/incentives/withdrawals:"));
}

TEST(Memory, TheConfiguredLimitApplies) {
  const std::string config =
      R"({"seed": 1, "rounds": 1, "task": "synthetic", "miners": [{"count": 1000}], "runtime": {"memory_limit": "100 MB"}})";
  EXPECT_EQ(refusal(config), "accepted");
  EXPECT_THAT(refusal(config, {config::Override::parse("/runtime/memory_limit=100 kB")}),
              HasSubstr("/runtime/memory_limit"));
}

TEST(Memory, TheSystemReportsFreeMemory) {
  const auto free = free_memory_bytes();
  ASSERT_TRUE(free);
  EXPECT_GT(*free, 1e6);
}

}  // namespace
}  // namespace stakemine::experiment::memory_test
