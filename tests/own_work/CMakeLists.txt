# SPDX-License-Identifier: Apache-2.0
# A user's own work: the manual's examples, and works with planted mistakes.
if(STAKEMINE_SANITIZE)  # These builds have no command line. tests/experiment has the tests of the library.
  return()
endif()
foreach(source ${PROJECT_SOURCE_DIR}/docs/examples/word_count.cpp ${PROJECT_SOURCE_DIR}/docs/examples/k_means.cpp trial_works.cpp)
  get_filename_component(name ${source} NAME_WE)
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE stakemine::stakemine stakemine_test_options)
  set_target_properties(${name} PROPERTIES UNITY_BUILD OFF)
endforeach()

set(script python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/own_work_test.py ${PROJECT_BINARY_DIR})
add_test(NAME OwnWork COMMAND ${script} Results Commands Mistakes)
if(TARGET stakemine_mpi)
  stakemine_add_test_with_tools(NAME OwnWork.Ranks TOOLS open-mpi COMMAND ${script} Ranks)
  set_tests_properties(OwnWork.Ranks PROPERTIES TIMEOUT 300)
else()
  stakemine_add_skipped_test(OwnWork.Ranks "needs Open MPI (Debian: libopenmpi-dev)")
endif()
add_test(NAME OwnWork.Installed COMMAND ${script} Installed CONFIGURATIONS long)
set_tests_properties(OwnWork OwnWork.Installed PROPERTIES TIMEOUT 600)
set_tests_properties(OwnWork.Installed PROPERTIES LABELS long)
