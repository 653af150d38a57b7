# SPDX-License-Identifier: Apache-2.0
# Runs on several ranks, under Open MPI's mpirun.
if(NOT TARGET stakemine_mpi)
  message(STATUS "MPI not found (Debian: libopenmpi-dev): the tests of several ranks are left out")
  add_test(NAME Ranks COMMAND ${CMAKE_COMMAND} -E echo "skipped: the program was built without MPI (Debian: libopenmpi-dev)")
  set_tests_properties(Ranks PROPERTIES SKIP_REGULAR_EXPRESSION "skipped:")
  return()
endif()
add_executable(allreduce_control allreduce_control.cpp)
target_link_libraries(allreduce_control PRIVATE stakemine::core MPI::MPI_CXX)

set(ranks_test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/ranks_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:allreduce_control>)
foreach(part EqualResults Failures)
  add_test(NAME Ranks.${part} COMMAND ${ranks_test} ${part})
  set_tests_properties(Ranks.${part} PROPERTIES TIMEOUT 300)
endforeach()
# Every shipped config in 60 ways, and 20 kills: ctest -C long -R Ranks.Long
add_test(NAME Ranks.Long COMMAND ${ranks_test} Long CONFIGURATIONS long)
set_tests_properties(Ranks.Long PROPERTIES LABELS long TIMEOUT 7200)
