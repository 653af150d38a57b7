# SPDX-License-Identifier: Apache-2.0
include(GoogleTest)
# Tests call optimised modules, but their own code runs for a moment only. With -Og, it compiles much faster.
add_library(stakemine_test_options INTERFACE)
target_compile_options(stakemine_test_options INTERFACE $<$<CONFIG:Release,RelWithDebInfo>:-Og -Wno-maybe-uninitialized>)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 32)  # More tests in one unit need too much memory.
if(CMAKE_UNITY_BUILD)
  # A clean build parses GoogleTest's headers once.
  add_library(stakemine_test_headers OBJECT support/headers.cpp)
  target_link_libraries(stakemine_test_headers PRIVATE stakemine::options stakemine_test_options GTest::gtest GTest::gmock)
  target_precompile_headers(stakemine_test_headers PRIVATE <gmock/gmock.h> <gtest/gtest.h>)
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
