# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME stress_test
  SOURCES config_test.cpp engine_checks_test.cpp explore_test.cpp latency_test.cpp loads_test.cpp message_book_test.cpp
          planted_faults_test.cpp result_checks_test.cpp run_test.cpp load_state_test.cpp watchdog_test.cpp
          round_checker_test.cpp chunk_checker_test.cpp cut_checker_test.cpp real_threads_test.cpp
          liveness_checker_test.cpp outage_checker_test.cpp
  LIBRARIES stakemine::stress fmt::fmt)

# Prints the table of planted bugs in docs/reference/validation.md. tools/robustness builds it.
add_executable(planted_bugs EXCLUDE_FROM_ALL planted_bugs.cpp)
target_include_directories(planted_bugs PRIVATE ${PROJECT_SOURCE_DIR}/tests ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(planted_bugs PRIVATE stakemine_test_options stakemine::stress GTest::gmock)
stakemine_use_test_headers(planted_bugs stakemine_run_test_headers)
