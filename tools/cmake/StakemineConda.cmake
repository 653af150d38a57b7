# SPDX-License-Identifier: Apache-2.0
# Decides whether the libraries come from the system or from a conda environment. An environment has all its headers in
# one folder, so using one of its libraries would hide the system's headers of the others.
#   STAKEMINE_CONDA_PREFIX    the environment of the compiler, if it has one
#   STAKEMINE_IGNORED_CONDA   the active environments whose libraries are not used

# Whether the environment has a required library that CMake finds nowhere else.
function(stakemine_needs_environment result prefix)
  set(${result} OFF PARENT_SCOPE)
  list(APPEND CMAKE_IGNORE_PREFIX_PATH "${prefix}")
  foreach(header boost/version.hpp oneapi/tbb.h nlohmann/json.hpp fmt/core.h zlib.h xxhash.h utf8proc.h CLI/CLI.hpp)
    set(elsewhere NOTFOUND)
    find_path(elsewhere ${header} NO_CACHE)
    if(NOT elsewhere AND EXISTS "${prefix}/include/${header}")
      set(${result} ON PARENT_SCOPE)
    endif()
  endforeach()
endfunction()

set(real_compiler "${CMAKE_CXX_COMPILER}")
if(CMAKE_CXX_COMPILER_ARG1 MATCHES "^ *([^ -][^ ]*)")  # With CXX="ccache g++", CMake takes ccache for the compiler.
  get_filename_component(real_compiler "${CMAKE_MATCH_1}" PROGRAM)
endif()
cmake_path(GET real_compiler PARENT_PATH compiler_prefix)
cmake_path(GET compiler_prefix PARENT_PATH compiler_prefix)
set(STAKEMINE_IGNORED_CONDA "")

# A compiler of conda has its own C library, and cannot use the headers and libraries of the system.
if(IS_DIRECTORY "${compiler_prefix}/conda-meta")
  set(STAKEMINE_CONDA_PREFIX "${compiler_prefix}")
  list(APPEND CMAKE_PREFIX_PATH "${compiler_prefix}")
  list(APPEND CMAKE_IGNORE_PREFIX_PATH / /usr /usr/local)
  if(NOT EXISTS "${compiler_prefix}/bin/mpicxx" AND (NOT STAKEMINE_MPI OR STAKEMINE_MPI STREQUAL "AUTO"))
    set(STAKEMINE_MPI OFF)
  endif()
endif()

# CMake prefers the packages beside each folder of the PATH, but does not look for single libraries there.
cmake_path(CONVERT "$ENV{CMAKE_PREFIX_PATH}" TO_CMAKE_PATH_LIST chosen_prefixes NORMALIZE)
list(APPEND chosen_prefixes ${CMAKE_PREFIX_PATH})
list(TRANSFORM chosen_prefixes REPLACE "/+$" "")
cmake_path(CONVERT "$ENV{PATH}" TO_CMAKE_PATH_LIST path_prefixes NORMALIZE)
list(TRANSFORM path_prefixes REPLACE "/s?bin/*$" "")
foreach(path_prefix IN LISTS path_prefixes)
  if(IS_DIRECTORY "${path_prefix}/conda-meta" AND NOT path_prefix IN_LIST chosen_prefixes)
    stakemine_needs_environment(is_needed "${path_prefix}")
    if(is_needed)
      list(APPEND CMAKE_PREFIX_PATH "${path_prefix}")
    else()
      list(APPEND STAKEMINE_IGNORED_CONDA "${path_prefix}")
    endif()
  endif()
endforeach()
list(APPEND CMAKE_IGNORE_PREFIX_PATH ${STAKEMINE_IGNORED_CONDA})
