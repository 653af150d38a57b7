# SPDX-License-Identifier: Apache-2.0
# Checks that ThreadSanitizer finds a race.
if(STAKEMINE_SANITIZE MATCHES "thread")
  add_executable(planted_race planted_race.cpp)
  target_include_directories(planted_race PRIVATE ${PROJECT_SOURCE_DIR}/src)
  target_link_libraries(planted_race PRIVATE stakemine::engine)
  add_test(NAME PlantedRace.IsReportedOnceAtItsLine
    COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/reported_once.sh $<TARGET_FILE:planted_race> ${CMAKE_CURRENT_SOURCE_DIR}/planted_race.cpp)
  set_tests_properties(PlantedRace.IsReportedOnceAtItsLine PROPERTIES TIMEOUT 60)
  # The engine has the queues and the pool. All other tests with threads need nearly the whole program.
  add_custom_target(threaded_engine_tests DEPENDS planted_race engine_test)
  add_custom_target(threaded_tests DEPENDS planted_race engine_test protocol_test experiment_threads_test
    study_threads_test stress_test)
endif()
