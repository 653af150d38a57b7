# SPDX-License-Identifier: Apache-2.0
# Somebody else's project, which fetches stakemine from the repository URL.
cmake_minimum_required(VERSION 3.25)
project(parent VERSION 1.0 LANGUAGES CXX)
include(CTest)

include(FetchContent)
FetchContent_Declare(stakemine GIT_REPOSITORY ${URL} GIT_TAG ${COMMIT})
FetchContent_MakeAvailable(stakemine)

add_executable(simulate simulate.cpp)
target_link_libraries(simulate PRIVATE stakemine::experiment)
add_executable(whole EXCLUDE_FROM_ALL simulate.cpp)
target_link_libraries(whole PRIVATE stakemine::stakemine)
add_executable(draw draw.cpp)
target_link_libraries(draw PRIVATE stakemine::core)
add_executable(words EXCLUDE_FROM_ALL ${stakemine_SOURCE_DIR}/docs/examples/word_count.cpp)
target_link_libraries(words PRIVATE stakemine::stakemine)
