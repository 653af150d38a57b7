# SPDX-License-Identifier: Apache-2.0
include(GoogleTest)
# Tests call optimised modules, but their own code runs for a moment only. With -Og, it compiles much faster. -O0 would
# save only a tenth more, and makes the objects much larger.
add_library(stakemine_test_options INTERFACE)
target_compile_options(stakemine_test_options INTERFACE $<$<CONFIG:Release,RelWithDebInfo>:-Og -Wno-maybe-uninitialized>)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT STAKEMINE_SANITIZE)
  # The model checks need these, and cannot use precompiled headers with other options.
  target_compile_options(stakemine_test_options INTERFACE -fno-sized-deallocation -fno-lifetime-dse)
endif()
target_link_libraries(stakemine_test_options INTERFACE fmt::fmt nlohmann_json::nlohmann_json)
# There are many test programs, and gold links them faster than the default linker.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=gold STAKEMINE_HAS_GOLD)
if(STAKEMINE_HAS_GOLD AND NOT STAKEMINE_SANITIZE AND NOT CMAKE_EXE_LINKER_FLAGS MATCHES "-fuse-ld")
  target_link_options(stakemine_test_options INTERFACE -fuse-ld=gold)
endif()

if(CMAKE_UNITY_BUILD)
  # A clean build parses the usual headers once for tests of whole runs, and once for all others. nlohmann/json is not
  # among them: each unit would instantiate its parser, and most do not use it.
  foreach(headers stakemine_test_headers stakemine_run_test_headers)
    add_library(${headers} OBJECT EXCLUDE_FROM_ALL support/headers.cpp)
    target_include_directories(${headers} PRIVATE ${PROJECT_SOURCE_DIR}/include)
    target_link_libraries(${headers} PRIVATE stakemine::options stakemine_test_options GTest::gtest GTest::gmock)
    target_precompile_headers(${headers} PRIVATE <gmock/gmock.h> <gtest/gtest.h> <fmt/format.h> <chrono>
      <filesystem> <fstream> <numeric> <span> <stop_token> <thread>)
  endforeach()
  target_precompile_headers(stakemine_run_test_headers PRIVATE <stakemine/experiment/simulate.hpp>)
endif()

# stakemine_use_test_headers(target headers): the target uses these precompiled headers, if the build has them.
function(stakemine_use_test_headers target headers)
  set_target_properties(${target} PROPERTIES PCH_WARN_INVALID OFF)
  if(TARGET ${headers})
    target_precompile_headers(${target} REUSE_FROM ${headers})
  endif()
endfunction()

# Slow tests try a fixed part of their cases, unless STAKEMINE_ALL_CASES is 1 (support/few_cases.hpp).
add_test(NAME long.all_cases CONFIGURATIONS long
  COMMAND ${CMAKE_CTEST_COMMAND} --test-dir ${CMAKE_CURRENT_BINARY_DIR} --output-on-failure)
set_tests_properties(long.all_cases PROPERTIES LABELS long TIMEOUT 7200 RUN_SERIAL TRUE ENVIRONMENT STAKEMINE_ALL_CASES=1)
# Declares a test whose command gets one more argument: the number of cases, which is `few` or `all`.
function(stakemine_add_counted_test name few all)
  add_test(NAME ${name} COMMAND sh -c "exec \"$@\" $((STAKEMINE_ALL_CASES == 1 ? ${all} : ${few}))" - ${ARGN})
endfunction()
# Declares a test that could not be built, so that it is reported as skipped. A reason begins with "needs" if a tool is
# missing; .ci/run counts such a test as failed.
function(stakemine_add_skipped_test name reason)
  add_test(NAME ${name} COMMAND ${CMAKE_COMMAND} -E echo "skipped: ${reason}")
  set_tests_properties(${name} PROPERTIES SKIP_REGULAR_EXPRESSION "skipped: ")
endfunction()
# stakemine_add_test_with_tools(NAME name TOOLS tool… COMMAND word…): the test is skipped if a tool is missing when it
# starts. support/with_tools lists the tools.
function(stakemine_add_test_with_tools)
  cmake_parse_arguments(PARSE_ARGV 0 arg "" "NAME" "TOOLS;COMMAND")
  add_test(NAME ${arg_NAME}
    COMMAND ${PROJECT_SOURCE_DIR}/tests/support/with_tools ${PROJECT_BINARY_DIR} ${arg_TOOLS} -- ${arg_COMMAND})
  set_tests_properties(${arg_NAME} PROPERTIES SKIP_RETURN_CODE 77)
endfunction()
# The scheduled workflow passes a new seed each time.
set(STAKEMINE_LONG_SEED 2 CACHE STRING "Seed of the random configs of the long tests")

# The tests of each module, and then those of the whole program.
get_property(modules GLOBAL PROPERTY STAKEMINE_MODULES)
foreach(folder IN LISTS modules ITEMS engine/model_check engine/reference system python)
  add_subdirectory(${folder})
endforeach()
if(STAKEMINE_BENCHMARKS)
  add_subdirectory(bench)
endif()
