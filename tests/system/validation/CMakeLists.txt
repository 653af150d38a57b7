# SPDX-License-Identifier: Apache-2.0
# Compares the network model with real sockets. Needs root (for a network namespace and tc); otherwise it is skipped with a message.
find_package(Threads REQUIRED)
add_executable(loopback_validation loopback_validation.cpp shaped_loopback.cpp)
target_include_directories(loopback_validation PRIVATE ${PROJECT_SOURCE_DIR}/tests ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(loopback_validation PRIVATE stakemine::options stakemine_test_options stakemine::network Boost::headers Threads::Threads fmt::fmt)
add_test(NAME loopback_validation COMMAND loopback_validation)
set_tests_properties(loopback_validation PROPERTIES LABELS validation SKIP_RETURN_CODE 77 RUN_SERIAL TRUE TIMEOUT 120)

stakemine_test(NAME measured_transfers_test
  SOURCES measured_transfers_test.cpp
  LIBRARIES stakemine::experiment fmt::fmt)

if(STAKEMINE_SANITIZE)
  return()
endif()
add_test(NAME MeasuredCurves COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/measured_curves.py $<TARGET_FILE:stakemine>)
add_test(NAME StakeMineSystem COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/stake_mine_system.py $<TARGET_FILE:stakemine>)
add_test(NAME HivemindRuns COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/hivemind_runs.py $<TARGET_FILE:stakemine>)
add_test(NAME DaskFailures COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/dask_failures.py $<TARGET_FILE:stakemine>)
set_tests_properties(DaskFailures HivemindRuns MeasuredCurves StakeMineSystem PROPERTIES TIMEOUT 300)
add_test(NAME RealTransfers COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/real_transfers.py $<TARGET_FILE:stakemine> CONFIGURATIONS long)
set_tests_properties(RealTransfers PROPERTIES LABELS long SKIP_RETURN_CODE 77 RUN_SERIAL TRUE TIMEOUT 600)
