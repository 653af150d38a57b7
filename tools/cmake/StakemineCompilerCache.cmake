# SPDX-License-Identifier: Apache-2.0
# Compiles through ccache, if it is installed and the user has chosen no other launcher.

find_program(CCACHE_PROGRAM ccache)
if(NOT CCACHE_PROGRAM OR CMAKE_CXX_COMPILER_LAUNCHER)
  return()
endif()
set(CMAKE_CXX_COMPILER_LAUNCHER "${CCACHE_PROGRAM}")

# A unity build has precompiled headers, which ccache handles only with the setting of sloppiness.
# By default, ccache ignores a change of comments. But g++ recognises a `#pragma once` file in a precompiled header by
# its bytes, and would read the changed file a second time. The depend mode compares the bytes too. The namespace
# keeps it from using entries that were stored in the default mode.
if(CMAKE_UNITY_BUILD)
  list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env
    CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_DEPEND=1 CCACHE_NAMESPACE=stakemine)
endif()
