# SPDX-License-Identifier: Apache-2.0
find_package(benchmark REQUIRED)
set(CMAKE_UNITY_BUILD OFF)  # the peers use the same names
include_directories(${PROJECT_SOURCE_DIR}/src)

add_executable(yuma_bench yuma_bench.cpp)
target_link_libraries(yuma_bench PRIVATE stakemine::consensus benchmark::benchmark)
add_executable(aggregation_bench aggregation_bench.cpp)
target_link_libraries(aggregation_bench PRIVATE stakemine::aggregation benchmark::benchmark)

# learning_peer.py does the same work in NumPy.
add_executable(learning_bench learning_bench.cpp)
target_link_libraries(learning_bench PRIVATE stakemine::engine stakemine::learning benchmark::benchmark)
target_compile_definitions(learning_bench PRIVATE STAKEMINE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

add_executable(kernels_bench kernels_bench.cpp)
target_link_libraries(kernels_bench PRIVATE stakemine::learning)
set_source_files_properties(kernels_bench.cpp PROPERTIES COMPILE_OPTIONS "${STAKEMINE_FUSE_PRODUCTS}")

add_executable(loading_bench loading_bench.cpp)
target_link_libraries(loading_bench PRIVATE stakemine::engine stakemine::learning benchmark::benchmark)

add_executable(apportion_bench apportion_bench.cpp)
target_link_libraries(apportion_bench PRIVATE stakemine::stake benchmark::benchmark)
add_executable(study_bench study_bench.cpp)
target_link_libraries(study_bench PRIVATE stakemine::study benchmark::benchmark benchmark::benchmark_main)
add_executable(study_replay_bench study_replay_bench.cpp)
target_link_libraries(study_replay_bench PRIVATE stakemine::job fmt::fmt)

add_executable(own_work_bench own_work_bench.cpp)
target_include_directories(own_work_bench PRIVATE ${PROJECT_SOURCE_DIR}/docs/examples)
target_link_libraries(own_work_bench PRIVATE stakemine::experiment TBB::tbb)
add_executable(own_costs_works own_costs_works.cpp)
target_link_libraries(own_costs_works PRIVATE stakemine::stakemine)

add_executable(faults_bench faults_bench.cpp)
target_link_libraries(faults_bench PRIVATE stakemine::experiment benchmark::benchmark benchmark::benchmark_main)

add_executable(whole_job_plain whole_job/plain.cpp)
target_link_libraries(whole_job_plain PRIVATE stakemine::core fmt::fmt)

add_subdirectory(engine)
# Beside SimGrid (libsimgrid-dev) where it is installed.
find_path(SIMGRID_INCLUDE_DIR simgrid/s4u.hpp)
find_library(SIMGRID_LIBRARY simgrid)
add_executable(network_bench network_bench.cpp)
target_include_directories(network_bench PRIVATE ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(network_bench PRIVATE stakemine::network benchmark::benchmark)
if(SIMGRID_INCLUDE_DIR AND SIMGRID_LIBRARY)
  target_sources(network_bench PRIVATE simgrid_peer.cpp)
  target_compile_definitions(network_bench PRIVATE STAKEMINE_HAS_SIMGRID)
  target_include_directories(network_bench SYSTEM PRIVATE ${SIMGRID_INCLUDE_DIR})
  target_link_libraries(network_bench PRIVATE ${SIMGRID_LIBRARY})
  add_executable(whole_job_simgrid whole_job/simgrid.cpp)
  target_include_directories(whole_job_simgrid SYSTEM PRIVATE ${SIMGRID_INCLUDE_DIR})
  target_link_libraries(whole_job_simgrid PRIVATE stakemine::core ${SIMGRID_LIBRARY})
  add_executable(simgrid_dispatch simgrid_dispatch.cpp)
  target_include_directories(simgrid_dispatch SYSTEM PRIVATE ${SIMGRID_INCLUDE_DIR})
  target_link_libraries(simgrid_dispatch PRIVATE stakemine::options ${SIMGRID_LIBRARY})
endif()
