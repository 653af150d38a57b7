# SPDX-License-Identifier: Apache-2.0
# Laws between the runs of random configs (CONTRIBUTING.md).
add_executable(random_laws
  random_laws.cpp law_runner.cpp laws.cpp
  ../config_schema.cpp ../drawing_rules.cpp ../input_files.cpp ../matching_sections.cpp ../random_config.cpp
  ../result_comparison.cpp ../trial.cpp)
target_link_libraries(random_laws PRIVATE
  stakemine_test_program stakemine_test_options stakemine::core CLI11::CLI11 fmt::fmt nlohmann_json::nlohmann_json)
target_compile_definitions(random_laws PRIVATE STAKEMINE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

add_test(NAME RandomLaws.ForSomeConfigs COMMAND random_laws --runs 60)
set_tests_properties(RandomLaws.ForSomeConfigs PROPERTIES LABELS random TIMEOUT 900)
# Twenty minutes, of other configs: ctest -C long -L long
add_test(NAME RandomLaws.ForTwentyMinutes COMMAND random_laws --seconds 1200 --seed 2 CONFIGURATIONS long)
set_tests_properties(RandomLaws.ForTwentyMinutes PROPERTIES LABELS long TIMEOUT 3600)
