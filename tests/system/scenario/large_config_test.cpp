// SPDX-License-Identifier: Apache-2.0
// A config that lists a million miners one by one: 100 MB of JSON.
#include "support/program.hpp"

#include <fstream>

#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::test::large_config_test {
namespace {

void expect_loading(int miners, long most_memory_kb) {
  const ScratchFolder folder;
  const std::string config = (folder / "million.json").string();
  {
    std::ofstream out{config};
    out << "{\"seed\": 1, \"rounds\": 1, \"task\": \"synthetic\", \"miners\": [\n";
    for (int i = 0; i < miners; ++i)
      out << fmt::format(
          "{}{{\"name\": \"miner-{:07}\", \"count\": 1, \"stake\": {}.{:04}, \"speed\": \"{}.5 Gflop/s\", \"latency\": "
          "\"{}ms\"}}",
          i == 0 ? "" : ",\n", i, 10 + i % 9000, i % 7919, 1 + i % 7, 5 + i % 60);
    out << "]}\n";
  }
  EXPECT_GT(std::filesystem::file_size(config), 95U * static_cast<unsigned>(miners));
  Outcome outcome = run_program({"validate", config});
  EXPECT_EQ(outcome.status, 0) << outcome.err;
  EXPECT_LT(outcome.peak_memory_kb, most_memory_kb);
  // Errors in the last miner must be reported, too.
  outcome = run_program({"explain", config, "--set", fmt::format("/miners/{}/stake=-1", miners - 1)});
  EXPECT_EQ(outcome.status, 2);
  EXPECT_THAT(outcome.err, testing::HasSubstr(fmt::format("million.json:{}: /miners/{}/stake: -1 is not legal",
                                                          miners + 1, miners - 1)));
}

TEST(LargeConfig, AFifthOfAMillionExplicitMinersLoadWithin200Megabytes) {
  expect_loading(200'000, 200'000);
}

TEST(LargeConfig, DISABLED_AMillionExplicitMinersLoadWithin400Megabytes) {
  expect_loading(1'000'000, 400'000);
}

}  // namespace
}  // namespace stakemine::test::large_config_test
