# SPDX-License-Identifier: Apache-2.0
# Runs on several ranks, under Open MPI's mpirun.
# STAKEMINE_RANK_DELAYS=SEED adds random delays to the messages between the ranks.
if(NOT TARGET stakemine_mpi)
  if(NOT STAKEMINE_SANITIZE)
    stakemine_add_skipped_test(Ranks "needs Open MPI (Debian: libopenmpi-dev)")
  endif()
  return()
endif()
add_executable(allreduce_control allreduce_control.cpp)
target_include_directories(allreduce_control PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(allreduce_control PRIVATE stakemine::core MPI::MPI_CXX)

set(ranks_test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/ranks_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:allreduce_control>)
foreach(part EqualResults Failures)
  stakemine_add_test_with_tools(NAME Ranks.${part} TOOLS open-mpi COMMAND ${ranks_test} ${part})
  set_tests_properties(Ranks.${part} PROPERTIES TIMEOUT 300)
endforeach()
# Every shipped config in 60 ways, and 20 kills: ctest -C long -R Ranks.Long
add_test(NAME Ranks.Long COMMAND ${ranks_test} Long CONFIGURATIONS long)
set_tests_properties(Ranks.Long PROPERTIES LABELS long TIMEOUT 7200)

stakemine_add_test_with_tools(NAME Ranks.Studies TOOLS open-mpi
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/studies_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Ranks.Studies PROPERTIES TIMEOUT 300)
add_test(NAME Ranks.Slurm CONFIGURATIONS slurm
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/with_slurm python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/slurm_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Ranks.Slurm PROPERTIES LABELS slurm TIMEOUT 900 SKIP_RETURN_CODE 77)
