# SPDX-License-Identifier: Apache-2.0
include(GoogleTest)
# Tests call optimised modules, but their own code runs for a moment only. With -Og, it compiles much faster. -O0 would
# save only a tenth more, and makes the objects much larger.
add_library(stakemine_test_options INTERFACE)
target_compile_options(stakemine_test_options INTERFACE $<$<CONFIG:Release,RelWithDebInfo>:-Og -Wno-maybe-uninitialized>)
target_link_libraries(stakemine_test_options INTERFACE fmt::fmt nlohmann_json::nlohmann_json)
# There are many test programs, and gold links them faster than the default linker.
include(CheckLinkerFlag)
check_linker_flag(CXX -fuse-ld=gold STAKEMINE_HAS_GOLD)
if(STAKEMINE_HAS_GOLD AND NOT STAKEMINE_SANITIZE AND NOT CMAKE_EXE_LINKER_FLAGS MATCHES "-fuse-ld")
  target_link_options(stakemine_test_options INTERFACE -fuse-ld=gold)
endif()

set(CMAKE_UNITY_BUILD_BATCH_SIZE 32)  # More tests in one unit need too much memory.
if(CMAKE_UNITY_BUILD)
  # A clean build parses the usual headers once for tests of whole runs, and once for all others.
  foreach(headers stakemine_test_headers stakemine_run_test_headers)
    add_library(${headers} OBJECT EXCLUDE_FROM_ALL support/headers.cpp)
    target_include_directories(${headers} PRIVATE ${PROJECT_SOURCE_DIR}/include)
    target_link_libraries(${headers} PRIVATE stakemine::options stakemine_test_options GTest::gtest GTest::gmock)
    target_precompile_headers(${headers} PRIVATE <gmock/gmock.h> <gtest/gtest.h> <fmt/format.h> <nlohmann/json.hpp>
      <chrono> <filesystem> <fstream> <numeric> <span> <stop_token> <thread>)
  endforeach()
  target_precompile_headers(stakemine_run_test_headers PRIVATE <stakemine/experiment/simulate.hpp>)
endif()
foreach(folder core config engine network learning stake aggregation adversary consensus incentive privacy protocol statistics tasks experiment study game stress report
        hub contract guards manual scenario tables random random/laws reference model_check fuzz tsan validation python lint ranks releases install)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt)
    add_subdirectory(${folder})
  endif()
endforeach()
if(STAKEMINE_BENCHMARKS)
  add_subdirectory(bench)
endif()
