# SPDX-License-Identifier: Apache-2.0
# Keeps the first build short: the targets form groups with equal options, and each group parses its usual headers once.
# A header that declares config options needs to include only config/family.hpp and config/forward.hpp.
# tests/bench/first_result_bench measures the effect.

# stakemine_compile_group(NAME name TARGETS target… [OPTIONS option…] HEADERS header…)
# Gives the options to the targets. In a unity build with g++, they also share a precompiled header. g++ silently
# applies some options of a precompiled header to the source, so a source with options of its own does not use it.
function(stakemine_compile_group)
  cmake_parse_arguments(PARSE_ARGV 0 arg "" "NAME" "TARGETS;OPTIONS;HEADERS")
  set(targets "")
  foreach(target IN LISTS arg_TARGETS)
    if(TARGET ${target})
      list(APPEND targets ${target})
      target_compile_options(${target} PRIVATE ${arg_OPTIONS})
    endif()
  endforeach()
  if(NOT CMAKE_UNITY_BUILD OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    return()
  endif()

  set(headers stakemine_${arg_NAME}_headers)
  file(CONFIGURE OUTPUT ${headers}.cpp CONTENT "")
  add_library(${headers} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${headers}.cpp)
  set_target_properties(${headers} PROPERTIES POSITION_INDEPENDENT_CODE ON UNITY_BUILD OFF)
  target_include_directories(${headers} PRIVATE ${PROJECT_SOURCE_DIR}/include)
  target_link_libraries(${headers} PRIVATE stakemine::options fmt::fmt)
  target_compile_options(${headers} PRIVATE ${arg_OPTIONS})
  target_precompile_headers(${headers} PRIVATE ${arg_HEADERS})
  foreach(target IN LISTS targets)
    target_precompile_headers(${target} REUSE_FROM ${headers})
    set_target_properties(${target} PROPERTIES PCH_WARN_INVALID OFF)
    get_target_property(sources ${target} SOURCES)
    get_target_property(folder ${target} SOURCE_DIR)
    list(FILTER sources INCLUDE REGEX "[.]cpp$")
    list(TRANSFORM sources PREPEND ${folder}/)
    foreach(source IN LISTS sources)
      get_source_file_property(options ${source} TARGET_DIRECTORY ${target} COMPILE_OPTIONS)
      if(options)
        set_source_files_properties(${source} TARGET_DIRECTORY ${target} PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
      endif()
    endforeach()
  endforeach()
endfunction()

set(usual_headers
  <algorithm> <chrono> <cmath> <filesystem> <functional> <map> <numeric> <set> <stop_token> <fmt/core.h>
  <stakemine/core/archive.hpp> <stakemine/config/description.hpp> <stakemine/config/quantity.hpp>)

# These modules do the work. They call their own small functions for every message, and position-independent code would
# not inline them.
stakemine_compile_group(NAME working
  TARGETS stakemine_core stakemine_input stakemine_config stakemine_engine stakemine_network stakemine_learning
          stakemine_stake stakemine_aggregation stakemine_adversary stakemine_consensus stakemine_incentive stakemine_privacy
          stakemine_protocol stakemine_statistics stakemine_tasks stakemine_stress
  OPTIONS -fno-semantic-interposition
  HEADERS ${usual_headers})

set(headers_of_runs ${usual_headers} <fstream> <sstream> <fmt/format.h> <stakemine/experiment/simulate.hpp>
  <stakemine/game/report.hpp> <stakemine/report/closing_summary.hpp> <stakemine/report/scale_report.hpp>
  <stakemine/report/stored_run.hpp> <stakemine/report/stress_report.hpp> <stakemine/report/sweep_report.hpp>)

# Under a sanitizer, the tests are short, and compiling takes most of the time.
set(if_sanitized "")
if(STAKEMINE_SANITIZE)
  set(if_sanitized -Og)
endif()

# This code prepares the work and reports on it, often for each miner. With -O1, it compiles in 70 % of the time.
stakemine_compile_group(NAME directing
  TARGETS stakemine_input_setup stakemine_config_setup stakemine_network_setup stakemine_learning_setup
          stakemine_tasks_setup stakemine_stress_setup stakemine_experiment stakemine_report stakemine_job stakemine
  OPTIONS $<$<CONFIG:Release>:-O1> ${if_sanitized} -fPIC
  HEADERS ${headers_of_runs})

# This code only starts runs and compares them. -Og saves another quarter.
set(starting_targets stakemine_study stakemine_game stakemine_calc stakemine_figures stakemine_hub stakemine_commands)
stakemine_compile_group(NAME starting
  TARGETS ${starting_targets}
  OPTIONS $<$<CONFIG:Release>:-Og> ${if_sanitized} -fPIC
  HEADERS ${headers_of_runs})

# stakemine_link_fastest_first(target): the linker takes the first copy of a template such as std::sort for all modules.
function(stakemine_link_fastest_first target)
  set(objects tasks protocol engine statistics privacy incentive consensus adversary aggregation stake learning network
    config input core tasks_setup learning_setup network_setup config_setup input_setup experiment report job)
  list(TRANSFORM objects REPLACE ".+" "$<TARGET_OBJECTS:stakemine_\\0>")
  target_link_options(${target} PRIVATE ${objects})
endfunction()
if(TARGET stakemine)
  stakemine_link_fastest_first(stakemine)
endif()

# With little optimisation, g++ 12 falsely warns of empty optionals (GCC bug 80635).
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  foreach(target stakemine_tasks_setup stakemine_stress_setup stakemine_experiment ${starting_targets})
    if(TARGET ${target})
      target_compile_options(${target} PRIVATE -Wno-maybe-uninitialized)
    endif()
  endforeach()
endif()
