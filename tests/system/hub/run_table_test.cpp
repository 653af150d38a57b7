// SPDX-License-Identifier: Apache-2.0
/// Tests which runs the hub finds, how it filters them, and what it says differs.
#include "stakemine/hub/run_table.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/hub/run_comparison.hpp"
#include "stakemine/hub/run_order.hpp"
#include "stakemine/report/run_job.hpp"

#include "support/program.hpp"

#include <filesystem>
#include <sstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::tools::hub::run_table_test {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr const char* kNetwork = R"({"rounds": 2, "task": {"type": "synthetic", "shards": 3000},
  "miners": [{"count": 5}], "network": {"hub": {"bandwidth": "1 Gbit/s"}}})";

class TableOfRuns : public testing::Test {
 protected:
  [[nodiscard]] report::RunJob job(const std::string& id, const std::vector<std::string>& sets = {}) const {
    std::vector<config::Override> changes;
    changes.reserve(sets.size());
    for (const std::string& set : sets) changes.push_back(config::Override::parse(set));
    return {experiment::read_config_text(kNetwork, "network", ".", changes), {.out = folder_ / id}};
  }
  void store(const std::string& id, const std::vector<std::string>& sets = {}) const { (void)job(id, sets).run(); }
  [[nodiscard]] json listed(const OwnRuns& own = {}) const {
    std::ostringstream text;
    config::JsonTextWriter writer{text, config::Layout::compact};
    RunTable{folder_.path()}.write(writer, own);
    return json::parse(text.str());
  }
  [[nodiscard]] std::vector<std::string> matching(const std::string& filter, const std::string& column = "id") const {
    std::vector<std::string> ids;
    for (const auto& row : sorted(filtered(RunTable{folder_.path()}.rows(), filter), column))
      ids.push_back(row->text("id"));
    return ids;
  }
  [[nodiscard]] std::string refusal_of(const std::string& filter) const try {
    return testing::PrintToString(matching(filter));
  } catch (const UserError& error) {
    return error.what();
  }
  [[nodiscard]] json compared(const std::string& one, const std::string& other) const {
    return json::parse(comparison_of_runs(folder_.path(), {.path = {}, .query = {{"run", one}, {"run", other}}}).body);
  }

  test::ScratchFolder folder_;
};

TEST_F(TableOfRuns, FiltersWithTheReaderOfQuantities) {
  store("run-9", {"/network/hub/bandwidth=50 Mbit/s", "/allocation=webster", "/seed=12345678901234567891"});
  store("run-10", {"/miners/0/count=1500", "/seed=12345678901234567892"});
  for (const char* filter : {"hub_bandwidth<100Mbps", "hub_bandwidth < 0.1 Gbit/s", "/network/hub/bandwidth<=5e7",
                             "/allocation=webster", "allocation = WEBSTER", "webster", "run=run-9", "miners<1k",
                             "group_0_count!=1500", "seed=12345678901234567891", "done miners<.6e1"})
    EXPECT_THAT(matching(filter), ElementsAre("run-9")) << filter;
  for (const char* filter : {"", "/allocation/weighting=stake", "round_time<1h", "started>=2020-01-01"})
    EXPECT_THAT(matching(filter), ElementsAre("run-9", "run-10")) << filter;
  EXPECT_THAT(matching("", "-/network/hub/bandwidth"), ElementsAre("run-10", "run-9"));

  EXPECT_THAT(refusal_of("miners>=1,000"), HasSubstr("“1,000” cannot be compared with miners"));
  EXPECT_THAT(refusal_of("hub_bandwidth<5s"), HasSubstr("cannot be compared"));
  EXPECT_THAT(matching("50 Mbit/s and rounds=2"), ElementsAre("run-9"));
  EXPECT_THAT(refusal_of("round_time = 10.8 s"), HasSubstr("the table rounds round_time"));
  EXPECT_THAT(refusal_of("accuracy>90"), HasSubstr("write 90% or 0.9"));
  EXPECT_THAT(refusal_of("krum or mean"), HasSubstr("“or” is not known"));
  EXPECT_THAT(refusal_of("miners>"), HasSubstr("expected a value"));
  EXPECT_THAT(refusal_of(">5"), HasSubstr("expected the name of a column"));
  EXPECT_THAT(refusal_of("miners=>5"), HasSubstr("is no comparison"));
  EXPECT_THAT(refusal_of("state>5"), HasSubstr("has no numbers"));
  EXPECT_THAT(refusal_of("type=x /nothing=1"), HasSubstr("/nothing"));
}

TEST_F(TableOfRuns, ComparesAsDiffDoes) {
  store("plain");
  store("stated", {"/allocation/weighting=stake"});
  EXPECT_EQ(compared("plain", "stated")["fields"], json::array());
  EXPECT_EQ(listed()["fields"], json::object());

  const std::string miners = "/miners=" + json(std::vector<json>(150, {{"stake", 1}})).dump();
  store("even", {miners});
  store("skewed", {miners, "/miners/120/stake=900"});
  const json fields = compared("even", "skewed")["fields"];
  ASSERT_EQ(fields.size(), 1U);
  EXPECT_EQ(fields[0]["pointer"], "/miners/120/stake");

  std::filesystem::remove(folder_ / "even/rounds.csv");
  std::filesystem::create_symlink(folder_ / "plain/rounds.csv", folder_ / "even/rounds.csv");
  EXPECT_THROW((void)compared("even", "skewed"), UserError);
}

TEST_F(TableOfRuns, ListsOrNamesEveryRun) {
  for (const char* id : {"monday/nested", ".hidden", "damaged", "a/b/c/deep"}) store(id);
  std::filesystem::remove(folder_ / "damaged/manifest.json");
  std::filesystem::create_directory_symlink(folder_ / "monday", folder_ / "link");
  const report::RunJob running = job("running");
  const auto failed = config::Value::make_object({{"id", "lost"}, {"state", "failed"}, {"reason", "the disk is full"}});
  const json table = listed({.running = {}, .failed = {failed}});
  std::vector<std::string> rows;
  for (const json& run : table["runs"])
    rows.push_back(run["id"].get<std::string>() + " " + run["state"].get<std::string>());
  EXPECT_THAT(rows, ElementsAre("running running", "monday/nested done", "lost failed"));
  std::vector<std::string> left_out;
  for (const json& folder : table["left_out"]) left_out.push_back(folder["id"]);
  EXPECT_THAT(left_out, ElementsAre(".hidden", "a/b/c", "damaged", "link"));
  EXPECT_EQ(table["left_out"][2]["reason"], "it is damaged: manifest.json is missing");
}

}  // namespace
}  // namespace stakemine::tools::hub::run_table_test
