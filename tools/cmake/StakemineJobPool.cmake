# SPDX-License-Identifier: Apache-2.0
# Lets Ninja start only as many compilers and linkers as fit into the memory that is free now. This also holds within
# another project, unless that has a pool of its own. Make knows no pools, but starts only one job by default.
if(DEFINED CMAKE_JOB_POOL_COMPILE)
  return()
endif()
set(bytes_of_each compiler_bytes)
if(STAKEMINE_LARGE_UNITS)
  set(bytes_of_each large_compiler_bytes)
endif()
execute_process(COMMAND bash -c [[source tools/build_jobs && pool_depth "" "${!0}"]] ${bytes_of_each}
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE pool_depth OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT pool_depth)
  return()
endif()

# All projects of a build share one list of pools, and a parent project may still replace it. The pool is therefore
# added at the end of the top-level CMakeLists.txt.
function(stakemine_add_job_pool)
  get_property(depth GLOBAL PROPERTY STAKEMINE_POOL_DEPTH)
  get_property(pools GLOBAL PROPERTY JOB_POOLS)
  if(NOT pools)  # CMake ignores this variable once the property is set.
    set(pools ${CMAKE_JOB_POOLS})
  endif()
  set_property(GLOBAL PROPERTY JOB_POOLS ${pools} stakemine_compilers=${depth})
endfunction()
set_property(GLOBAL PROPERTY STAKEMINE_POOL_DEPTH ${pool_depth})
cmake_language(DEFER DIRECTORY ${CMAKE_SOURCE_DIR} CALL stakemine_add_job_pool)
set(CMAKE_JOB_POOL_COMPILE stakemine_compilers)
if(NOT DEFINED CMAKE_JOB_POOL_LINK)
  set(CMAKE_JOB_POOL_LINK stakemine_compilers)
endif()
