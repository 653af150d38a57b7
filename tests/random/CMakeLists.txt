# SPDX-License-Identifier: Apache-2.0
# Random configs of all features, run in several ways that must not change the result (CONTRIBUTING.md).
add_executable(random_runs
  random_runs.cpp config_schema.cpp drawing_rules.cpp input_files.cpp matching_sections.cpp random_config.cpp
  result_comparison.cpp trial.cpp)
target_link_libraries(random_runs PRIVATE
  stakemine_test_program stakemine_test_options stakemine::core CLI11::CLI11 fmt::fmt nlohmann_json::nlohmann_json)
target_compile_definitions(random_runs PRIVATE STAKEMINE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

stakemine_test(NAME random_runs_test
  SOURCES random_runs_test.cpp
  LIBRARIES stakemine_test_program
  DEFINITIONS RANDOM_RUNS_PROGRAM="$<TARGET_FILE:random_runs>")
add_dependencies(random_runs_test random_runs)

add_test(NAME RandomRuns.ForTwoMinutes COMMAND random_runs --seconds 120)
# The cost makes ctest start it first, beside all other tests.
set_tests_properties(RandomRuns.ForTwoMinutes PROPERTIES LABELS random TIMEOUT 1800 COST 1000)
# Half an hour, of other configs: ctest -C long -L long
add_test(NAME RandomRuns.ForHalfAnHour COMMAND random_runs --seconds 1800 --seed 2 CONFIGURATIONS long)
set_tests_properties(RandomRuns.ForHalfAnHour PROPERTIES LABELS long TIMEOUT 3600)

# The answers to random configs: advice, planted limits and the laws of summaries.
stakemine_test(NAME random_answers_test
  SOURCES random_answers_test.cpp config_schema.cpp drawing_rules.cpp input_files.cpp matching_sections.cpp
          random_config.cpp summary_laws.cpp
  LIBRARIES stakemine_test_program stakemine::config stakemine::statistics fmt::fmt nlohmann_json::nlohmann_json)

# The law for leaks from test rows into the model.
stakemine_test(NAME random_leaks_test
  SOURCES random_leaks_test.cpp config_schema.cpp drawing_rules.cpp input_files.cpp matching_sections.cpp
          random_config.cpp
  LIBRARIES stakemine_test_program stakemine::core fmt::fmt nlohmann_json::nlohmann_json)
add_test(NAME RandomLeaks.InAThousandModels
  COMMAND random_leaks_test "--gtest_filter=*DISABLED_*" --gtest_also_run_disabled_tests CONFIGURATIONS long)
set_tests_properties(RandomLeaks.InAThousandModels PROPERTIES LABELS long TIMEOUT 1800)
