# SPDX-License-Identifier: Apache-2.0
cmake_minimum_required(VERSION 3.25)
project(stakemine VERSION 0.3.0 LANGUAGES CXX
        DESCRIPTION "Simulator of stake-weighted, decentralised machine learning")

list(APPEND CMAKE_MODULE_PATH "${PROJECT_SOURCE_DIR}/tools/cmake")
include(CTest)
include(GNUInstallDirs)
include(StakemineOptions)
include(StakemineModule)

find_package(Threads REQUIRED)
find_package(Boost 1.74 REQUIRED)
find_package(TBB REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(fmt REQUIRED)
find_package(CLI11 REQUIRED)
find_package(ZLIB REQUIRED)

add_subdirectory(src)
add_subdirectory(tools/stakemine)
add_subdirectory(python)
if(BUILD_TESTING)
  find_package(GTest REQUIRED)
  add_subdirectory(tests)
endif()
include(StakemineInstall)
include(StakeminePackages)
