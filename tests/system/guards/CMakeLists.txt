# SPDX-License-Identifier: Apache-2.0
# What must hold for every command and for every number.
if(STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  return()
endif()
set(python python3)
set(environment "")
if(TARGET stakemine_python AND NOT STAKEMINE_COVERAGE)  # Then the table also covers sm.open.
  set(python ${Python_EXECUTABLE})
  set(environment "PYTHONPATH=$<TARGET_FILE_DIR:stakemine_python>/..")
endif()
add_test(NAME Guards.AllCommands COMMAND ${python} -B ${CMAKE_CURRENT_SOURCE_DIR}/all_commands_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Guards.AllCommands PROPERTIES TIMEOUT 600 ENVIRONMENT "${environment}")
add_test(NAME Guards.Limits COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/limits_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Guards.ReadBack COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/read_back_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Guards.ReadBack PROPERTIES TIMEOUT 600)
add_test(NAME Guards.PrintedCauses
  COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/printed_causes_test.py $<TARGET_FILE:stakemine>)
add_library(imitated_server MODULE ${PROJECT_SOURCE_DIR}/tests/support/imitated_server.cpp)
target_link_libraries(imitated_server PRIVATE stakemine::options ${CMAKE_DL_LIBS})
add_test(NAME Guards.Containers COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/containers_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Guards.Containers PROPERTIES TIMEOUT 600
  ENVIRONMENT "STAKEMINE_IMITATIONS=$<TARGET_FILE:imitated_server>:$<TARGET_FILE:imitated_system>")
if(environment)
  add_test(NAME Guards.HostThreads COMMAND ${python} -B ${CMAKE_CURRENT_SOURCE_DIR}/host_threads_test.py)
  set_tests_properties(Guards.HostThreads PROPERTIES TIMEOUT 300
    ENVIRONMENT "${environment};STAKEMINE_IMITATIONS=$<TARGET_FILE:imitated_server>")
endif()
set(extremes python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/extreme_numbers_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Guards.ExtremeNumbers COMMAND ${extremes})
set_tests_properties(Guards.Limits Guards.ExtremeNumbers PROPERTIES TIMEOUT 600)
add_test(NAME Guards.ExtremeNumbersEverywhere COMMAND ${extremes} --long CONFIGURATIONS long)
set_tests_properties(Guards.ExtremeNumbersEverywhere PROPERTIES LABELS long TIMEOUT 3600)
