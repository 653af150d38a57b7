# SPDX-License-Identifier: Apache-2.0
# Finds the libraries. If some are missing, one error names their packages.

# A compiler of conda has its own C library, and cannot use the headers and libraries of the system.
cmake_path(GET CMAKE_CXX_COMPILER PARENT_PATH compiler_prefix)
cmake_path(GET compiler_prefix PARENT_PATH compiler_prefix)
if(IS_DIRECTORY "${compiler_prefix}/conda-meta")
  list(APPEND CMAKE_PREFIX_PATH "${compiler_prefix}")
  list(APPEND CMAKE_IGNORE_PREFIX_PATH / /usr /usr/local)
  if(NOT EXISTS "${compiler_prefix}/bin/mpicxx" AND (NOT STAKEMINE_MPI OR STAKEMINE_MPI STREQUAL "AUTO"))
    set(STAKEMINE_MPI OFF)
  endif()
endif()
if(POLICY CMP0167)
  cmake_policy(SET CMP0167 OLD)  # CMake's own search also finds Boost's headers without a package file.
endif()

set(missing_debian "")
set(missing_conda "")
# stakemine_need(variable debian conda): notes the packages of a library, unless the variable says that it was found.
macro(stakemine_need found debian conda)
  if(NOT ${found})
    string(APPEND missing_debian " ${debian}")
    string(APPEND missing_conda " ${conda}")
  endif()
endmacro()

find_package(Threads REQUIRED)
find_package(Boost 1.74 QUIET)
stakemine_need(Boost_FOUND libboost-dev libboost-headers)
find_package(TBB QUIET)
stakemine_need(TBB_FOUND libtbb-dev tbb-devel)
find_package(nlohmann_json 3.11 QUIET)
stakemine_need(nlohmann_json_FOUND nlohmann-json3-dev nlohmann_json)
find_package(fmt 9 QUIET)
stakemine_need(fmt_FOUND libfmt-dev fmt)
find_package(ZLIB QUIET)
stakemine_need(ZLIB_FOUND zlib1g-dev zlib)
find_path(STAKEMINE_XXHASH_INCLUDE_DIR xxhash.h DOC "Folder with xxhash.h")
stakemine_need(STAKEMINE_XXHASH_INCLUDE_DIR libxxhash-dev xxhash)
find_package(CLI11 QUIET)
if(PROJECT_IS_TOP_LEVEL)  # Only the program needs it.
  stakemine_need(CLI11_FOUND libcli11-dev cli11)
endif()
if(missing_debian)
  message(FATAL_ERROR "Libraries are missing or too old. Install them with one of these commands:\n"
    "  sudo apt-get install${missing_debian}\n"
    "  conda install --channel conda-forge${missing_conda}")
endif()

if(fmt_VERSION VERSION_GREATER_EQUAL 12.2)
  # From this version on, <fmt/core.h> declares fmt::format only on request.
  target_compile_definitions(stakemine_options INTERFACE $<BUILD_INTERFACE:FMT_DEPRECATED_HEAVY_CORE>)
endif()
