// SPDX-License-Identifier: Apache-2.0
// The first commands and the first config of a new user: every refusal says how to go on.
#include "support/program.hpp"

#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::test::first_steps_test {
namespace {

using nlohmann::json;
using testing::ElementsAre;
using testing::HasSubstr;

TEST(FirstSteps, AWrongCommandNamesTheOneThatWasMeant) {
  const Outcome misspelt = run_program({"scal", "quickstart"});
  EXPECT_EQ(misspelt.status, 2);
  EXPECT_THAT(misspelt.error_lines(), ElementsAre(HasSubstr(R"(did you mean "scale"?)")));
  EXPECT_THAT(run_program({"quickstart"}).err, HasSubstr(R"(did you mean "run quickstart"?)"));
  EXPECT_THAT(run_program({"help", "swep"}).err, HasSubstr(R"(did you mean "sweep"?)"));
  EXPECT_THAT(run_program({"new", "quikstart"}).err, HasSubstr(R"(did you mean "quickstart"?)"));
}

TEST(FirstSteps, ValidateAppliesChangesToEveryKindOfFile) {
  EXPECT_EQ(run_program({"validate", "quickstart", "--set", "/rounds=3"}).status, 0);
  for (const char* name : {"quickstart", "sweeps/allocation", "stress/burst"}) {
    const Outcome outcome = run_program({"validate", name, "--set", "/no_such_key=1"});
    EXPECT_EQ(outcome.status, 2) << name;
    EXPECT_THAT(outcome.err, HasSubstr("/no_such_key: unknown key")) << name;
  }
}

TEST(FirstSteps, EveryListedConfigIsValidInAnotherFolderOrSaysHowToGetItsData) {
  const ScratchFolder folder;
  std::istringstream list{run_program({"list", "configs"}).out};
  int count = 0;
  for (std::string line; std::getline(list, line); ++count) {
    const std::string name = line.substr(0, line.find(' '));
    const Outcome made = run_program({"new", name});
    if (made.status != 0) {
      EXPECT_THAT(made.err, HasSubstr(" enter")) << name;
      continue;
    }
    const Outcome read = run_program({"explain", folder.write("my.json", made.out)});
    EXPECT_EQ(read.status, 0) << name << ": " << read.err;
  }
  EXPECT_GT(count, 1);
  EXPECT_EQ(run_program({"run", folder.write("my.json", run_program({"new"}).out), "--rounds", "1", "--out",
                         (folder / "run").string()})
                .status,
            0);
}

TEST(FirstSteps, MissingDataNameTheScriptThatFetchesThem) {
  const ScratchFolder folder;
  std::filesystem::create_directories(folder / "configs/data");
  std::filesystem::create_directories(folder / "tools");
  const std::string script = folder.write("tools/get-stakes", "#!/bin/sh\n");
  std::filesystem::permissions(script, std::filesystem::perms::owner_all);
  const std::string file = folder.write("configs/network.json", R"({"seed": 1, "rounds": 1, "task": "synthetic",
      "miners": [{"stake": {"type": "csv", "path": "data/stakes.csv", "column": "stake"}}]})");
  EXPECT_THAT(run_program({"validate", file}).error_lines(),
              ElementsAre(HasSubstr("enter: '" + script + "' '" + (folder / "configs/data/stakes.csv").string())));
}

// Adds the example of each error to the config, at the error's place.
json with_examples(json config, const std::vector<std::string>& errors) {
  const std::string kBefore = ", such as ";
  for (const std::string& line : errors) {
    const std::size_t end = line.find(": is required: "), begin = line.rfind(' ', end) + 1;
    const json::json_pointer place{line.substr(begin, end - begin)};
    config[place.parent_pointer()].update(json::parse("{" + line.substr(line.rfind(kBefore) + kBefore.size()) + "}"));
  }
  return config;
}

TEST(FirstSteps, TheExamplesForRequiredFieldsMakeAValidConfig) {
  const ScratchFolder folder;
  for (const char* begun : {"{}", R"({"task": {"type": "learning"}})",
                            R"({"miners": [{"stake": {"type": "pareto"}, "latency": {"type": "exponential"}}]})"}) {
    const Outcome refused = run_program({"validate", folder.write("my.json", begun)});
    for (const char* jargon : {"family", "list of:", "as its field"})
      EXPECT_THAT(refused.err, testing::Not(HasSubstr(jargon)));
    const json config = with_examples(json::parse(begun), refused.error_lines());
    const Outcome outcome = run_program({"validate", folder.write("my.json", config.dump())});
    EXPECT_EQ(outcome.status, 0) << config << outcome.err;
  }
}

}  // namespace
}  // namespace stakemine::test::first_steps_test
