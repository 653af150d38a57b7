// SPDX-License-Identifier: Apache-2.0
// The search for limits finds the fields of a tree, and a tree in place of a full hub.
#include "stakemine/config/changes.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/study/journal.hpp"
#include "stakemine/study/limit_search.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::study::tree_advice_test {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kFullHub = R"({"seed": 1, "rounds": 1, "miners": [{"count": 400}],
  "task": {"type": "timing", "parameters": 2500000, "step_time": "2 s"},
  "network": {"hub": {"bandwidth": "1 Gbit/s"}, "link": {"bandwidth": "1 Gbit/s", "latency": "20 ms"}}})";

// Returns the fields of each remedy, the best first, and checks that each gives the promised time.
std::vector<std::string> advised_fields(const std::vector<std::string>& sets) {
  std::vector<config::Override> overrides;
  for (const std::string& set : sets) overrides.push_back(config::Override::parse(set));
  const ScaleStudy study{experiment::read_config_text(kFullHub, "net.json", ".", overrides),
                         {.nodes = {400}, .threads = {1}, .repetitions = 1}};
  Journal journal = Journal::in_memory();
  StudyOptions options;
  options.threads = 1;
  EXPECT_TRUE(run_study(study, check_cells(study), journal, options));
  const LimitSearch search = search_limits(study, journal, options);
  EXPECT_TRUE(search.is_complete());
  const std::string base = experiment::resolved_text(base_of_size(study, 400));
  std::vector<std::string> advised;
  for (const Remedy& remedy : search.sizes.front().remedies) {
    const auto changed = experiment::read_config_text(base, "base.json", ".", remedy.set);
    EXPECT_EQ(experiment::simulate(changed).summary.virtual_time_s, remedy.after);
    std::string& fields = advised.emplace_back();
    for (const config::Override& change : remedy.set) fields += config::pointer_of(change.path) + ";";
  }
  return advised;
}

TEST(TreeAdvice, NamesTheNumberOfTheAggregatorsBeforeTheirLinks) {
  const auto advised = advised_fields({R"(/exchange={"type": "tree", "aggregators": 4, "bandwidth": "100 Mbit/s"})"});
  EXPECT_THAT(advised.at(0), HasSubstr("/exchange/aggregators;"));
  EXPECT_THAT(advised, Contains("/exchange/bandwidth;"));
}

TEST(TreeAdvice, AddsALevelIfTheCoordinatorHasTooManyChildren) {
  EXPECT_THAT(advised_fields({R"(/exchange={"type": "tree", "aggregators": 200})"}),
              Contains(HasSubstr("/exchange/fan_in;")));
}

TEST(TreeAdvice, OffersATreeBeforeAFasterHub) {
  const auto advised = advised_fields({});
  EXPECT_THAT(advised.at(0), HasSubstr("/exchange/type;"));
  EXPECT_THAT(advised, Contains("/network/hub/bandwidth;"));
}

TEST(TreeAdvice, OffersNoTreeThatIsRefusedOrDoesNotHelp) {
  EXPECT_THAT(advised_fields({"/network/type=full_mesh"}), Not(Contains(HasSubstr("/exchange/bandwidth"))));
  EXPECT_THAT(advised_fields({R"(/task={"type": "synthetic", "shard_size": "10 MB", "result_size": 0})"}),
              Not(Contains(HasSubstr("/exchange"))));
}

}  // namespace
}  // namespace stakemine::study::tree_advice_test
