# SPDX-License-Identifier: Apache-2.0
# Keeps each compiler below 1.5 GB, which tools/build_jobs assumes. A unity build compiles a target as one unit, and the
# memory grows with its sources. So a large target is split into several units, whose libraries and names stay the same.
# Each unit instantiates the standard library again, so STAKEMINE_LARGE_UNITS saves time with larger units and 3 GB.
# tests/bench/compiler_memory measures the peaks.

# stakemine_split_target(target most_bytes): makes the fewest units of about equal size that have about `most_bytes` of
# sources at most. The sources are taken in the order of their paths, so those of a folder, which include the same
# headers, mostly share a unit.
function(stakemine_split_target target most_bytes)
  if(STAKEMINE_LARGE_UNITS)
    math(EXPR most_bytes "${most_bytes} * 9 / 4")
  endif()
  get_target_property(sources ${target} SOURCES)
  get_target_property(folder ${target} SOURCE_DIR)
  list(FILTER sources INCLUDE REGEX "[.]cpp$")
  set(files "")
  set(total 0)
  foreach(source IN LISTS sources)
    cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder})
    if(EXISTS ${source})
      file(SIZE ${source} bytes)
      math(EXPR total "${total} + ${bytes}")
      list(APPEND files ${source})
    endif()
  endforeach()
  if(total LESS_EQUAL most_bytes)
    return()
  endif()

  math(EXPR units "(${total} + ${most_bytes} - 1) / ${most_bytes}")
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  list(SORT files)
  set(before 0)
  foreach(file IN LISTS files)
    file(SIZE ${file} bytes)
    math(EXPR unit "(${before} + ${bytes} / 2) * ${units} / ${total}")
    math(EXPR before "${before} + ${bytes}")
    set_source_files_properties(${file} TARGET_DIRECTORY ${target} PROPERTIES UNITY_GROUP ${unit})
  endforeach()
endfunction()

# stakemine_split_targets(folder most_bytes): does so for all targets of a folder, and of the folders that it has added.
function(stakemine_split_targets folder most_bytes)
  get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(is_unity ${target} UNITY_BUILD)
    if(is_unity)
      stakemine_split_target(${target} ${most_bytes})
    endif()
  endforeach()
  get_directory_property(folders DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(inner IN LISTS folders)
    stakemine_split_targets(${inner} ${most_bytes})
  endforeach()
endfunction()

stakemine_split_targets(${PROJECT_SOURCE_DIR}/src 380000)
stakemine_split_targets(${PROJECT_SOURCE_DIR}/tools/stakemine 380000)
# The macros and templates of pybind11 and GoogleTest need more memory for each byte of source.
stakemine_split_targets(${PROJECT_SOURCE_DIR}/python 200000)
if(BUILD_TESTING)
  stakemine_split_targets(${PROJECT_SOURCE_DIR}/tests 280000)
endif()
