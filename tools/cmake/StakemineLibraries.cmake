# SPDX-License-Identifier: Apache-2.0
# Finds the libraries. If some are missing, one error names their versions and packages.

include(StakemineConda)
if(POLICY CMP0167)
  cmake_policy(SET CMP0167 OLD)  # CMake's own search also finds Boost's headers without a package file.
endif()

set(problems "")
set(missing_debian "")
set(missing_conda "")
set(has_old_library OFF)
# stakemine_need(name least debian conda found version): notes a library that is missing, or older than `least`. The last
# two arguments are the names of variables.
macro(stakemine_need name least debian conda found version)
  if(NOT ${found})
    string(APPEND problems "  ${name} ${least} or later is missing\n")
    string(APPEND missing_debian " ${debian}")
    string(APPEND missing_conda " ${conda}")
  elseif(${version} AND ${version} VERSION_LESS ${least})
    string(APPEND problems "  ${name} ${${version}} is too old; stakemine needs ${least} or later\n")
    set(has_old_library ON)
  endif()
endmacro()
# stakemine_find(package least debian conda): prefers a version that is new enough. An older one is found for the message.
macro(stakemine_find package least debian conda)
  find_package(${package} ${least} QUIET)
  if(NOT ${package}_FOUND)
    find_package(${package} QUIET)
  endif()
  stakemine_need(${package} ${least} ${debian} ${conda} ${package}_FOUND ${package}_VERSION)
endmacro()

find_package(Threads REQUIRED)
stakemine_find(Boost 1.74 libboost-dev libboost-headers)
stakemine_find(TBB 2021 libtbb-dev tbb-devel)
stakemine_find(nlohmann_json 3.11 nlohmann-json3-dev nlohmann_json)
stakemine_find(fmt 9 libfmt-dev fmt)
stakemine_find(ZLIB 1.2 zlib1g-dev zlib)
find_path(STAKEMINE_XXHASH_INCLUDE_DIR xxhash.h DOC "Folder with xxhash.h")
stakemine_need(xxHash 0.8 libxxhash-dev xxhash STAKEMINE_XXHASH_INCLUDE_DIR xxhash_VERSION)
# The static library is preferred, because the shared one has another name in each release of Debian.
find_path(STAKEMINE_UTF8PROC_INCLUDE_DIR utf8proc.h DOC "Folder with utf8proc.h")
find_library(STAKEMINE_UTF8PROC_LIBRARY NAMES libutf8proc.a utf8proc NAMES_PER_DIR DOC "The library utf8proc")
stakemine_need(utf8proc 2.8 libutf8proc-dev libutf8proc STAKEMINE_UTF8PROC_INCLUDE_DIR utf8proc_VERSION)
if(PROJECT_IS_TOP_LEVEL)  # Only the program needs it.
  stakemine_find(CLI11 2.1 libcli11-dev cli11)
else()
  find_package(CLI11 QUIET)
endif()
if(problems)
  set(remedies "")
  find_program(STAKEMINE_APT apt-get NO_CACHE)
  if(STAKEMINE_CONDA_PREFIX AND NOT has_old_library)
    string(APPEND remedies "  conda install --channel conda-forge${missing_conda}\n")
  elseif(STAKEMINE_APT AND NOT has_old_library)  # apt would bring the same version again.
    string(APPEND remedies "  sudo apt-get install${missing_debian}\n")
  endif()
  if(has_old_library AND STAKEMINE_IGNORED_CONDA)
    list(GET STAKEMINE_IGNORED_CONDA 0 active)
    string(APPEND remedies "  export CMAKE_PREFIX_PATH=${active}   # if this environment has newer ones\n")
  endif()
  message(FATAL_ERROR "stakemine cannot be built with these libraries:\n${problems}"
    "Install them in one of these ways. After a change to conda, plain CMake needs the option --fresh.\n"
    "${remedies}  conda env create --file ${PROJECT_SOURCE_DIR}/environment.yml && conda activate stakemine")
endif()

# glibc contains iconv. A conda environment has another iconv.h, which needs a library of its own.
find_library(STAKEMINE_ICONV_LIBRARY iconv DOC "The library iconv, if it is not a part of the C library")
# These two libraries are optional.
find_package(EXPAT QUIET)
find_path(STAKEMINE_MINIZIP_INCLUDE_DIR minizip/unzip.h DOC "Folder with minizip/unzip.h")
find_library(STAKEMINE_MINIZIP_LIBRARY minizip DOC "The library minizip")
include(StakemineLinkCheck)

if(BUILD_TESTING)
  find_package(GTest QUIET)
  if(NOT TARGET GTest::gmock)
    message(STATUS "The tests are left out: they need GoogleTest with GoogleMock")
    set(BUILD_TESTING OFF)
    file(REMOVE ${PROJECT_BINARY_DIR}/tests/CTestTestfile.cmake)  # tools/test looks for this file.
  endif()
endif()

if(fmt_VERSION VERSION_GREATER_EQUAL 12.2)
  # From this version on, <fmt/core.h> declares fmt::format only on request.
  target_compile_definitions(stakemine_options INTERFACE $<BUILD_INTERFACE:FMT_DEPRECATED_HEAVY_CORE>)
endif()
