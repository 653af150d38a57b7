# SPDX-License-Identifier: Apache-2.0
# Random configs of all features, run in several ways that must not change the result (CONTRIBUTING.md).
add_library(random_configs STATIC
  config_schema.cpp drawing_rules.cpp input_files.cpp matching_sections.cpp options.cpp random_config.cpp
  result_comparison.cpp trial.cpp)
target_link_libraries(random_configs PUBLIC stakemine_test_program stakemine_test_options stakemine::core
  PRIVATE CLI11::CLI11)
target_compile_definitions(random_configs PUBLIC STAKEMINE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

add_executable(random_runs random_runs.cpp)
target_link_libraries(random_runs PRIVATE random_configs)
stakemine_use_test_headers(random_configs stakemine_test_headers)
stakemine_use_test_headers(random_runs stakemine_test_headers)

stakemine_test(NAME random_runs_test
  SOURCES random_runs_test.cpp
  LIBRARIES stakemine_test_program
  DEFINITIONS RANDOM_RUNS_PROGRAM="$<TARGET_FILE:random_runs>")
add_dependencies(random_runs_test random_runs)

stakemine_add_counted_test(RandomRuns.ForSomeConfigs 12 50 $<TARGET_FILE:random_runs> --runs)
set_tests_properties(RandomRuns.ForSomeConfigs PROPERTIES LABELS random TIMEOUT 1800)
add_test(NAME RandomRuns.ForHundredsOfConfigs COMMAND random_runs --runs 300 CONFIGURATIONS long)
# Half an hour, of other configs: ctest -C long -L long
add_test(NAME RandomRuns.ForHalfAnHour COMMAND random_runs --seconds 1800 --seed ${STAKEMINE_LONG_SEED} CONFIGURATIONS long)
set_tests_properties(RandomRuns.ForHundredsOfConfigs RandomRuns.ForHalfAnHour PROPERTIES LABELS long TIMEOUT 3600)

# The answers to random configs: advice, planted limits, the laws of summaries, and the law for leaks from test rows.
stakemine_test(NAME random_answers_test
  SOURCES random_answers_test.cpp random_leaks_test.cpp summary_laws.cpp
  LIBRARIES random_configs stakemine::config stakemine::statistics)

# The recommended protocol finishes its work, and its checks are fair.
set(random_python python3 -B ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME RandomLaws.OfLiveness COMMAND ${random_python}/liveness_test.py $<TARGET_FILE:stakemine>)
add_test(NAME RandomLaws.OfFairChecks COMMAND ${random_python}/fair_checks_test.py $<TARGET_FILE:stakemine>)
add_test(NAME RandomLaws.OfHeartbeats COMMAND ${random_python}/heartbeat_laws_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(RandomLaws.OfLiveness RandomLaws.OfFairChecks RandomLaws.OfHeartbeats
  PROPERTIES LABELS random TIMEOUT 1800)

set(outage_laws ${random_python}/outage_laws.py $<TARGET_FILE:stakemine>)
stakemine_add_counted_test(RandomLaws.OfOutages 60 400 ${outage_laws} --cases)
stakemine_add_counted_test(RandomLaws.OfOutagesInVariedNetworks 60 400 ${outage_laws} --varied --cases)
set_tests_properties(RandomLaws.OfOutages RandomLaws.OfOutagesInVariedNetworks PROPERTIES LABELS random TIMEOUT 1800)
