# SPDX-License-Identifier: Apache-2.0
# Settings for a build as a part of another project (add_subdirectory or FetchContent). They are plain variables, which
# apply to stakemine's folders only.
set(BUILD_TESTING OFF)
if(NOT DEFINED CMAKE_UNITY_BUILD)
  set(CMAKE_UNITY_BUILD ON)
endif()
if(NOT STAKEMINE_MPI OR STAKEMINE_MPI STREQUAL "AUTO")
  set(STAKEMINE_MPI OFF)
endif()
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  add_compile_options(-O3)
endif()
