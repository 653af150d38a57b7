// SPDX-License-Identifier: Apache-2.0
#include "system/contract/source_rules.hpp"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <regex>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::contract::source_rules_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const std::string kSpdx = "// SPDX-License-Identifier: Apache-2.0\n";
const ModuleGraph kDeclared = {
    {"core", {}}, {"config", {"core"}}, {"engine", {"core"}}, {"stake", {"config"}}, {"network", {"core"}}};

SourceFile file(const std::string& path, const std::string& body) {
  return {path, kSpdx + body};
}

// --- the tree ---

ModuleGraph declared_by_the_build() {
  std::ifstream stream(STAKEMINE_MODULE_DEPENDENCIES);
  return parse_declared({std::istreambuf_iterator<char>(stream), std::istreambuf_iterator<char>()});
}

TEST(SourceTree, FollowsTheRules) {
  const auto declared = declared_by_the_build();
  const auto files = read_sources(STAKEMINE_SOURCE_DIR);
  ASSERT_GT(files.size(), 20U);
  for (const auto& source : files) {
    EXPECT_THAT(include_violations(source, declared), IsEmpty());
    EXPECT_THAT(library_violations(source), IsEmpty());
    EXPECT_THAT(habit_violations(source), IsEmpty());
  }
}

TEST(SourceTree, GoesAroundNoGuard) {
  for (const auto& source : read_sources(STAKEMINE_SOURCE_DIR)) EXPECT_THAT(guard_violations(source), IsEmpty());
}

TEST(SourceTree, HasNoClashingNamesInAModule) {
  EXPECT_THAT(name_violations(read_sources(STAKEMINE_SOURCE_DIR)), IsEmpty());
}

TEST(SourceTree, NamesEachPurposeInOneFile) {
  EXPECT_THAT(purpose_violations(read_sources(STAKEMINE_SOURCE_DIR)), IsEmpty());
}

TEST(SourceTree, KeepsTheDirectionOfIncludesInReport) {
  EXPECT_THAT(report_folder_violations(read_sources(STAKEMINE_SOURCE_DIR)), IsEmpty());
}

TEST(SourceTree, KeepsTheLayersOfStudies) {
  for (const SourceFile& one : read_sources(STAKEMINE_SOURCE_DIR)) EXPECT_THAT(study_folder_violations(one), IsEmpty());
}

// A rare warning with a misspelt kind would otherwise fail its assertion only when a user meets it.
TEST(SourceTree, NamesOnlyKindsOfWarningsThatTheTableHas) {
  const std::vector<SourceFile> files = read_sources(STAKEMINE_SOURCE_DIR);
  const auto table = std::ranges::find(files, "src/experiment/summary/warning_kinds.cpp", &SourceFile::path);
  ASSERT_TRUE(table != files.end());
  const std::regex call{R"re((?:_rounds)?\(\s*(?:[\w.]+,\s*)?"(\w+)")re"};
  std::size_t calls = 0;
  for (const auto& [path, text] : files)
    for (const std::string name : {"add_warning", "note_of_kind", "warn_of"})
      for (std::size_t at = text.find(name); at != std::string::npos; at = text.find(name, at + 1)) {
        std::cmatch match;
        if (!std::regex_search(&text[at + name.size()], match, call, std::regex_constants::match_continuous)) continue;
        ++calls;
        EXPECT_NE(table->text.find("{\"" + match.str(1) + '"'), std::string::npos) << path << ": " << match.str(1);
      }
  EXPECT_GT(calls, 100U);
}

TEST(SourceTree, DeclaresDependenciesWithinTheLayers) {
  const auto declared = declared_by_the_build();
  ASSERT_TRUE(declared.contains("core"));
  EXPECT_THAT(dependency_violations(declared), IsEmpty());
}

// --- the rules, tested with invented files ---

TEST(Layers, HaveNoCycle) {
  for (const auto& [name, reached] : transitive(layers())) EXPECT_FALSE(reached.contains(name)) << name;
}

TEST(ParseDeclared, ReadsModulesAndRefusesAnythingElse) {
  EXPECT_EQ(parse_declared("core:\nconfig: core\n"), (ModuleGraph{{"core", {}}, {"config", {"core"}}}));
  EXPECT_THROW(static_cast<void>(parse_declared("config core\n")), std::runtime_error);
}

TEST(DependencyRule, RefusesForbiddenDependencies) {
  EXPECT_THAT(dependency_violations(kDeclared), IsEmpty());
  EXPECT_THAT(dependency_violations({{"engine", {"config"}}}), ElementsAre("engine: may not depend on config"));
  EXPECT_THAT(dependency_violations({{"stake", {"network"}}}), ElementsAre("stake: may not depend on network"));
  EXPECT_THAT(dependency_violations({{"utils", {}}}), ElementsAre("utils: a module that the layers don't know"));
  EXPECT_THAT(dependency_violations({{"core", {"config"}}, {"config", {"core"}}}),
              ElementsAre("core: may not depend on config", "config: depends on itself by way of others",
                          "core: depends on itself by way of others"));
}

TEST(IncludeRule, AllowsTheModuleItselfAndDeclaredOnes) {
  EXPECT_THAT(include_violations(file("src/stake/a.cpp",
                                      "#include \"stakemine/stake/a.hpp\"\n#include \"stake/b.hpp\"\n"
                                      "#include <vector>\n#include \"stakemine/core/time.hpp\"\n"),
                                 kDeclared),
              IsEmpty());
}

TEST(IncludeRule, RefusesForbiddenModules) {
  const auto family = file("include/stakemine/stake/a.hpp", "#include \"stakemine/network/link.hpp\"\n");
  EXPECT_THAT(include_violations(family, kDeclared),
              ElementsAre("include/stakemine/stake/a.hpp:2: stake may not include network"));
  const auto beside_the_sources = file("src/network/a.cpp", "  #  include <engine/lp.hpp>\n");
  EXPECT_THAT(include_violations(beside_the_sources, kDeclared),
              ElementsAre("src/network/a.cpp:2: network may not include engine"));
  const auto engine = file("src/engine/a.cpp", "\n#include \"config/reader.hpp\"\n");
  EXPECT_THAT(include_violations(engine, kDeclared), ElementsAre("src/engine/a.cpp:3: engine may not include config"));
  const auto unknown = file("src/utils/a.cpp", "");
  EXPECT_THAT(include_violations(unknown, kDeclared),
              ElementsAre("src/utils/a.cpp:1: lies in a module that the layers don't know: utils"));
}

TEST(IncludeRule, RefusesUndeclaredModules) {
  const auto source = file("src/network/a.cpp", "#include \"config/reader.hpp\"\n");
  EXPECT_THAT(include_violations(source, kDeclared),
              ElementsAre("src/network/a.cpp:2: network includes config, which its CMakeLists.txt does not declare"));
}

TEST(IncludeRule, IgnoresTestsAndTools) {
  EXPECT_THAT(include_violations(file("tests/stake/a.cpp", "#include \"stakemine/engine/lp.hpp\"\n"), kDeclared),
              IsEmpty());
  EXPECT_THAT(include_violations(file("tools/stakemine/main.cpp", "#include \"stakemine/engine/lp.hpp\"\n"), kDeclared),
              IsEmpty());
}

TEST(IncludeRule, KnowsThePublicHeadersOfJob) {
  EXPECT_THAT(include_violations(file("src/report/a.cpp", "#include \"stakemine/report/run_job.hpp\"\n"), layers()),
              ElementsAre("src/report/a.cpp:2: report may not include job"));
  EXPECT_THAT(include_violations(file("include/stakemine/report/a_job.hpp", "#include \"job/b.hpp\"\n"), layers()),
              IsEmpty());
}

TEST(ReportFolderRule, RefusesIncludesAgainstTheDirection) {
  const auto violations = [](const std::string& path, const std::string& header) {
    return report_folder_violations({file("src/report/text/wording.cpp", ""),
                                     file(path, "#include \"" + header + "\"\n")});
  };
  EXPECT_THAT(violations("src/report/store/a.cpp", "report/text/wording.hpp"),
              ElementsAre("src/report/store/a.cpp:2: store may not include report/text/wording.hpp"));
  EXPECT_EQ(violations("src/report/store/a.cpp", "report/page_data/b.hpp").size(), 1U);
  EXPECT_THAT(violations("src/report/results/a.cpp", "report/text/wording.hpp"), IsEmpty());
  EXPECT_THAT(violations("src/report/text/a.cpp", "report/store/b.hpp"), IsEmpty());
}

TEST(StudyFolderRule, RefusesIncludesAndCallsAgainstTheLayers) {
  const auto count = [](const char* path, const char* text) {
    return study_folder_violations(file(path, text)).size();
  };
  EXPECT_EQ(count("src/study/plan/a.cpp", "#include \"study/judge/b.hpp\"\n"), 0U);
  EXPECT_EQ(count("src/study/plan/a.cpp", "#include \"study/scale/changes/b.hpp\"\n"), 1U);
  EXPECT_EQ(count("src/study/scale/evaluate/a.cpp", "#include \"study/scale/explain/b.hpp\"\n"), 1U);
  EXPECT_EQ(count("src/study/scale/decide/a.cpp", "#include \"study/scale/explain/b.hpp\"\n"), 0U);
  EXPECT_EQ(count("src/study/scale/decide/a.cpp", "#include \"study/plan/b.hpp\"\n"), 1U);
  EXPECT_EQ(count("src/study/runs/a.cpp", "#include \"study/judge/b.hpp\"\n"), 1U);
  EXPECT_EQ(count("src/report/answer/a.cpp", "#include \"study/plan/b.hpp\"\n"), 1U);
  EXPECT_EQ(count("src/report/answer/a.cpp", "return study::ruling_on(leads);\n"), 1U);
}

TEST(LibraryRule, AllowsEachLibraryOnlyInItsModules) {
  const auto violations = [](const std::string& path, const std::string& header) {
    return library_violations(file(path, "#include <" + header + ">\n")).size();
  };
  EXPECT_EQ(violations("src/input/a.cpp", "nlohmann/json.hpp"), 0U);
  EXPECT_EQ(violations("tools/stakemine/a.cpp", "nlohmann/json.hpp"), 0U);
  EXPECT_EQ(violations("include/stakemine/config/a.hpp", "nlohmann/json_fwd.hpp"), 0U);
  EXPECT_EQ(violations("include/stakemine/config/a.hpp", "nlohmann/json.hpp"), 1U);
  EXPECT_EQ(violations("src/stake/a.cpp", "nlohmann/json.hpp"), 1U);
  EXPECT_EQ(violations("src/engine/a.cpp", "boost/asio/io_context.hpp"), 0U);
  EXPECT_EQ(violations("src/experiment/a.cpp", "boost/asio/io_context.hpp"), 1U);
  EXPECT_EQ(violations("src/stake/a.cpp", "boost/multiprecision/cpp_int.hpp"), 0U);
  EXPECT_EQ(violations("include/stakemine/stake/a.hpp", "boost/multiprecision/cpp_int.hpp"), 1U);
  EXPECT_EQ(violations("src/engine/a.cpp", "oneapi/tbb/task_arena.h"), 0U);
  EXPECT_EQ(violations("src/learning/a.cpp", "oneapi/tbb/parallel_for.h"), 1U);
  EXPECT_EQ(violations("tools/stakemine/a.cpp", "tbb/parallel_for.h"), 1U);
  EXPECT_EQ(violations("include/stakemine/learning/a.hpp", "Eigen/Core"), 1U);
  EXPECT_EQ(violations("src/learning/a.cpp", "Eigen/Core"), 0U);
  EXPECT_EQ(violations("src/network/a.cpp", "chrono"), 1U);
  EXPECT_EQ(violations("src/engine/a.cpp", "thread"), 0U);
}

TEST(NameRule, RefusesEqualNamesInUnnamedNamespaces) {
  const auto with = [](const std::string& path, const std::string& body) {
    return file(path, "namespace {\n" + body + "\n}  // namespace\n");
  };
  const auto clashes = [&](const std::string& one, const std::string& other) {
    return name_violations({with("src/core/a.cpp", one), with("src/core/b.cpp", other)}).size();
  };
  EXPECT_THAT(
      name_violations({with("src/core/a.cpp", "struct Row {"), with("src/core/b.cpp", "class Row final {")}),
      ElementsAre("src/core/b.cpp:3: Row is defined in src/core/a.cpp too, and clean builds may compile both as "
                  "one"));
  EXPECT_EQ(clashes("constexpr int kOne = 1, kTwo = 2;", "const double kTwo{3};"), 1U);
  EXPECT_EQ(clashes("int f(int a) {", "double f(int a) {"), 1U);
  EXPECT_EQ(clashes("int f(int a,\n      int b) {", "int f(int a,\n      char b) {"), 0U);
  EXPECT_EQ(clashes("struct Row;", "struct Row {"), 0U);
  EXPECT_EQ(clashes("struct Row {\n  int f(int a) {", "struct Line {\n  int f(int a) {"), 0U);
  EXPECT_THAT(name_violations({with("src/core/a.cpp", "struct Row {"), with("src/stake/a.cpp", "struct Row {")}),
              IsEmpty());
}

TEST(HabitRule, RequiresTheSpdxLine) {
  EXPECT_THAT(habit_violations({"src/core/a.cpp", "int a;\n"}), ElementsAre("src/core/a.cpp:1: is not the SPDX line"));
  EXPECT_THAT(habit_violations({"src/core/a.cpp", ""}), ElementsAre("src/core/a.cpp:1: is not the SPDX line"));
  EXPECT_THAT(habit_violations({"tools/a", "#!/bin/sh\n# SPDX-License-Identifier: Apache-2.0\n"}), IsEmpty());
  EXPECT_THAT(habit_violations({"tools/a", "#!/bin/sh\n"}), ElementsAre("tools/a:2: is not the SPDX line"));
}

TEST(LibraryRule, RequiresTheHeaderOfJoin) {
  EXPECT_THAT(library_violations(file("src/core/a.cpp", "#include <fmt/ranges.h>\nfmt::join(a, b);\n")), IsEmpty());
  EXPECT_THAT(library_violations(file("src/core/a.cpp", "#include <fmt/format.h>\nfmt::join(a, b);\n")),
              ElementsAre("src/core/a.cpp:1: fmt::join needs <fmt/ranges.h> in newer versions of fmt"));
}

TEST(HabitRule, LimitsTheLengthOfAFile) {
  std::string body;
  for (int i = 0; i < 499; ++i) body += "\n";
  EXPECT_THAT(habit_violations(file("src/core/a.cpp", body)), IsEmpty());
  EXPECT_THAT(habit_violations(file("src/core/a.cpp", body + "\n")),
              ElementsAre("src/core/a.cpp:501: longer than 500 lines"));
}

TEST(HabitRule, RequiresPragmaOnceInHeaders) {
  EXPECT_THAT(habit_violations(file("include/stakemine/core/a.hpp", "#pragma once\n")), IsEmpty());
  EXPECT_THAT(habit_violations(file("include/stakemine/core/a.hpp", "")),
              ElementsAre("include/stakemine/core/a.hpp:1: a header without #pragma once"));
}

TEST(HabitRule, RefusesNotesOfUnfinishedWork) {
  const std::string note = std::string("// TO") + "DO: later\n";
  EXPECT_THAT(habit_violations(file("tests/core/a.cpp", note)),
              ElementsAre("tests/core/a.cpp:2: a note of unfinished work"));
}

TEST(GuardRule, RefusesWaysAroundTheThreePlaces) {
  const auto violations = [](const std::string& path, const std::string& line) {
    return guard_violations(file(path, line + "\n")).size();
  };
  for (const auto* line :
       {"fs::remove_all(folder);", " ::unlink(name);", "std::ofstream out{file};", "StudyDirectory folder{out, start};",
        " ::write(2, text, size);", R"(fmt::format("\x1b[1m{}", name);)", R"(fmt::format("add --out {} to it", out);)",
        R"(fmt::format("stakemine report {}\n", out);)", R"(advice += " --set " + change;)"})
    for (const auto* path : {"src/job/a.cpp", "tools/stakemine/a.cpp"})
      EXPECT_EQ(violations(path, line), 1U) << line;
  EXPECT_EQ(violations("src/job/a.cpp", "std::cerr << name;"), 1U);
  for (const auto* line : {"std::cerr << name;", R"(fmt::format("--set {}: no such element", pointer);)",
                           "std::remove(names.begin(), names.end(), name);", "directory.write(name, content);"})
    EXPECT_EQ(violations("tools/stakemine/a.cpp", line), 0U) << line;
}

TEST(PurposeRule, RefusesASecondFile) {
  const std::string draw = "KeyedRandom random{seed, Purpose::speed, miner};\n";
  const auto beside_owner = [&](const std::string& path, const std::string& text) {
    return purpose_violations({file("src/stake/a.cpp", draw + draw), file(path, text)});
  };
  EXPECT_THAT(beside_owner("src/tasks/b.cpp", draw),
              ElementsAre("src/tasks/b.cpp:2: src/stake/a.cpp names the purpose speed too; append a new one to the "
                          "enum Purpose"));
  EXPECT_THAT(beside_owner("src/tasks/b.cpp", "KeyedRandom unused{0, Purpose::speed};\n"), IsEmpty());
  EXPECT_THAT(beside_owner("src/tasks/b.cpp", "// as Purpose::speed\n"), IsEmpty());
  EXPECT_THAT(beside_owner("tests/tasks/b.cpp", draw), IsEmpty());
  EXPECT_THAT(beside_owner("src/network/slowdown/slowdown_draw.hpp", draw), IsEmpty());
}

TEST(HabitRule, RefusesTheTimeOfDay) {
  const auto violations = [](const std::string& path, const std::string& line) {
    return habit_violations({path, "// SPDX-License-Identifier: Apache-2.0\n" + line + "\n"}).size();
  };
  EXPECT_EQ(violations("src/engine/a.cpp", "const auto now = std::chrono::system_clock::now();"), 1U);
  EXPECT_EQ(violations("tools/stakemine/a.cpp", "const auto now = std::time(nullptr);"), 1U);
  EXPECT_EQ(violations("src/core/a.cpp", "clock_gettime(CLOCK_REALTIME, &now);"), 1U);
  EXPECT_EQ(violations("src/engine/a.cpp", "const auto now = std::chrono::steady_clock::now();"), 0U);
  EXPECT_EQ(violations("src/report/store/manifest.cpp", "const std::time_t now = std::time(nullptr);"), 0U);
}

TEST(HabitRule, RefusesRandomNumbersWithoutAKey) {
  for (const auto* line : {"std::uniform_int_distribution<int> d(0, 9);", "std::normal_distribution d;",
                           "std::shuffle(a, b, g);", "int x = rand();", "srand(1);", "std::random_device seed;"}) {
    EXPECT_THAT(habit_violations(file("src/stake/a.cpp", std::string(line) + "\n")),
                ElementsAre("src/stake/a.cpp:2: a draw that is not keyed (use KeyedRandom)"))
        << line;
    EXPECT_THAT(habit_violations(file("tests/stake/a.cpp", std::string(line) + "\n")), IsEmpty()) << line;
  }
  for (const auto* line :
       {"// unlike std::shuffle", "operand(1);", "random.rand(2);", "stakemine::shuffle(items, random);"}) {
    EXPECT_THAT(habit_violations(file("src/stake/a.cpp", std::string(line) + "\n")), IsEmpty()) << line;
  }
}

}  // namespace
}  // namespace stakemine::contract::source_rules_test
