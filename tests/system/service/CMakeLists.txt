# SPDX-License-Identifier: Apache-2.0
# Services, whose requests arrive over time, and the set-up of miners.
if(STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  return()
endif()
set(service_python python3 -B ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME Service.FollowsQueueingTheory COMMAND ${service_python}/theory_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Service.AgreesWithAReplayedLog COMMAND ${service_python}/replay_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Service.AnswersItsQuestions
  COMMAND ${service_python}/answers_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:random_rounds>)
add_test(NAME Service.KnowsItsLoad COMMAND ${service_python}/load_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Service.ReadsItsArrivals COMMAND ${service_python}/arrivals_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Service.MinersSetUpOnce
  COMMAND ${service_python}/setup_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:random_rounds>)
set_tests_properties(Service.MinersSetUpOnce Service.FollowsQueueingTheory Service.AgreesWithAReplayedLog Service.AnswersItsQuestions
  Service.KnowsItsLoad Service.ReadsItsArrivals PROPERTIES TIMEOUT 600)
