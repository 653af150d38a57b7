# SPDX-License-Identifier: Apache-2.0
# Laws between the runs of random configs (CONTRIBUTING.md).
add_executable(random_laws random_laws.cpp law_runner.cpp laws.cpp laws_of_chance.cpp laws_of_parts.cpp)
target_link_libraries(random_laws PRIVATE random_configs stakemine::study)
target_include_directories(random_laws PRIVATE ${PROJECT_SOURCE_DIR}/src)
stakemine_use_test_headers(random_laws stakemine_test_headers)

stakemine_add_counted_test(RandomLaws.ForSomeConfigs 5 20 $<TARGET_FILE:random_laws> --runs)
set_tests_properties(RandomLaws.ForSomeConfigs PROPERTIES LABELS random TIMEOUT 900)
# Twenty minutes, of other configs: ctest -C long -L long
add_test(NAME RandomLaws.ForTwentyMinutes COMMAND random_laws --seconds 1200 --seed ${STAKEMINE_LONG_SEED} CONFIGURATIONS long)
set_tests_properties(RandomLaws.ForTwentyMinutes PROPERTIES LABELS long TIMEOUT 3600)
