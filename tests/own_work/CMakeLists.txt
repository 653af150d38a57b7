# SPDX-License-Identifier: Apache-2.0
# A user's own work: the manual's examples, and works with planted mistakes.
if(STAKEMINE_SANITIZE)  # These builds have no command line. tests/experiment has the tests of the library.
  return()
endif()
foreach(source ${PROJECT_SOURCE_DIR}/docs/examples/word_count.cpp ${PROJECT_SOURCE_DIR}/docs/examples/k_means.cpp trial_works.cpp
    option_work.cpp threaded_works.cpp)
  get_filename_component(name ${source} NAME_WE)
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE stakemine::stakemine stakemine_test_options)
  set_target_properties(${name} PROPERTIES UNITY_BUILD OFF)
endforeach()
find_package(OpenMP QUIET COMPONENTS CXX)
target_link_libraries(threaded_works PRIVATE TBB::tbb $<TARGET_NAME_IF_EXISTS:OpenMP::OpenMP_CXX>)

set(script python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/own_work_test.py ${PROJECT_BINARY_DIR})
add_test(NAME OwnWork COMMAND ${script} Results Commands Mistakes)
foreach(name Options Costs Threads Verdicts)
  add_test(NAME OwnWork.${name} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/measured_work_test.py ${PROJECT_BINARY_DIR} ${name})
  set_tests_properties(OwnWork.${name} PROPERTIES TIMEOUT 300)
endforeach()
if(TARGET stakemine_mpi)
  add_test(NAME OwnWork.Ranks COMMAND ${script} Ranks)
  set_tests_properties(OwnWork.Ranks PROPERTIES TIMEOUT 300)
endif()
add_test(NAME OwnWork.Installed COMMAND ${script} Installed CONFIGURATIONS long)
set_tests_properties(OwnWork OwnWork.Installed PROPERTIES TIMEOUT 600)
set_tests_properties(OwnWork.Installed PROPERTIES LABELS long)
