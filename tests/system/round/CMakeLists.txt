# SPDX-License-Identifier: Apache-2.0
# The independent checks of whole rounds (docs/internals/checks.md).
add_executable(random_rounds random_rounds.cpp round_cases.cpp stored_tables.cpp)
target_include_directories(random_rounds PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(random_rounds PRIVATE stakemine_test_program stakemine_test_options stakemine::stress)
target_compile_definitions(random_rounds PRIVATE STAKEMINE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
stakemine_use_test_headers(random_rounds stakemine_run_test_headers)
# These cases try each pair of features once. Sanitizers make that too slow.
set(round_cases 4371)
if(STAKEMINE_SANITIZE)
  set(round_cases 100)
endif()
stakemine_add_counted_test(Round.RandomConfigsObeyTheLaws 100 ${round_cases}
  $<TARGET_FILE:random_rounds> --cases)

function(add_checked_run name config)
  add_test(NAME ${name}
    COMMAND sh -c "\"$1\" run \"$2\" --history --quiet --force --out ${config} && \"$3\" --folder ${config}" -
            $<TARGET_FILE:stakemine> ${CMAKE_CURRENT_SOURCE_DIR}/${config}.json $<TARGET_FILE:random_rounds>)
  set_tests_properties(${name} PROPERTIES LABELS random)
endfunction()
add_checked_run(Round.AVoteMayOutliveItsLeader late_vote)
add_checked_run(Round.AGoodbyeIsNoSignOfAQuorum last_leaver)

set(round_python python3 -B ${CMAKE_CURRENT_SOURCE_DIR})
add_test(NAME Round.ComparedRunsObeyTheLaws COMMAND ${round_python}/compared_runs_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.SilencesObeyTheLaws
  COMMAND ${round_python}/silences_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:random_rounds>)
add_test(NAME Round.TreeCutoffsObeyTheLaws
  COMMAND ${round_python}/tree_cutoffs_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:random_rounds>)
set_tests_properties(Round.SilencesObeyTheLaws Round.TreeCutoffsObeyTheLaws PROPERTIES LABELS random TIMEOUT 1200)
add_test(NAME Round.StragglersHaveTheKnownAnswers
  COMMAND ${round_python}/stragglers_and_outages_test.py $<TARGET_FILE:stakemine>)

find_path(SIMGRID_INCLUDE_DIR simgrid/s4u.hpp)
find_library(SIMGRID_LIBRARY simgrid)
# Sanitizers cannot follow the stacks of SimGrid's actors.
if(SIMGRID_INCLUDE_DIR AND SIMGRID_LIBRARY AND NOT STAKEMINE_SANITIZE)
  add_executable(round_reference
    reference/calls.cpp reference/hub.cpp reference/main.cpp reference/ring.cpp reference/tree.cpp
    reference/dispatch.cpp reference/queues.cpp reference/retries.cpp reference/shards.cpp)
  target_include_directories(round_reference PRIVATE ${PROJECT_SOURCE_DIR}/tests)
  target_include_directories(round_reference SYSTEM PRIVATE ${SIMGRID_INCLUDE_DIR})
  target_link_libraries(round_reference PRIVATE stakemine::options stakemine_test_options ${SIMGRID_LIBRARY})
  stakemine_add_counted_test(Round.AgreesWithSimGrid 40 300
    ${round_python}/reference_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:round_reference> --cases)
  stakemine_add_counted_test(Round.BusyCoordinatorAgreesWithSimGrid 20 60
    ${round_python}/reference_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:round_reference> --busy --cases)
  stakemine_add_counted_test(Round.QueueAgreesWithSimGrid 20 60
    ${round_python}/reference_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:round_reference> --queue --cases)
  set(compare_queue ${round_python}/reference_test.py $<TARGET_FILE:stakemine> $<TARGET_FILE:round_reference> --queue)
  stakemine_add_counted_test(Round.PlainRetriesAgreeWithSimGrid 20 60 ${compare_queue} --plain-retries --cases)
  # These cases have a retry after nobody has responded (185, 355), probes while a miner is awaited (198), a retry for a
  # miner that has failed (224), a withdrawn message (278), and a chunk that ends when it is sent (280, 308).
  add_test(NAME Round.RareQueuesAgreeWithSimGrid COMMAND ${compare_queue} --case 185 198 224 278 280 308 355)
  set_tests_properties(Round.BusyCoordinatorAgreesWithSimGrid Round.QueueAgreesWithSimGrid
    Round.PlainRetriesAgreeWithSimGrid Round.RareQueuesAgreeWithSimGrid PROPERTIES LABELS random TIMEOUT 1800)
else()
  foreach(name Round.AgreesWithSimGrid Round.BusyCoordinatorAgreesWithSimGrid)
    stakemine_add_skipped_test(${name} "needs SimGrid (Debian: libsimgrid-dev), and a build without sanitizers")
  endforeach()
  set_tests_properties(Round.BusyCoordinatorAgreesWithSimGrid PROPERTIES LABELS random)
endif()
set_tests_properties(Round.RandomConfigsObeyTheLaws Round.ComparedRunsObeyTheLaws Round.AgreesWithSimGrid
  Round.StragglersHaveTheKnownAnswers PROPERTIES LABELS random TIMEOUT 1800)

add_test(NAME Round.AsynchronousRunsReportLosses COMMAND ${round_python}/asynchronous_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.ChecksAndVotesAreFair COMMAND ${round_python}/checks_and_votes_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.AsynchronousRunsReportLosses Round.ChecksAndVotesAreFair PROPERTIES LABELS random TIMEOUT 600)
add_test(NAME Round.BytesAreWhatWasCarried COMMAND ${round_python}/traffic_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.MeasuredSpeedsAreFair COMMAND ${round_python}/measured_speed_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.BytesAreWhatWasCarried Round.MeasuredSpeedsAreFair PROPERTIES LABELS random TIMEOUT 600)
add_test(NAME Round.ExchangesHaveTheKnownAnswers COMMAND ${round_python}/exchanges_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.ExchangesHaveTheKnownAnswers PROPERTIES LABELS random TIMEOUT 1800)
add_test(NAME Round.LeadersFollowTheFormulas COMMAND ${round_python}/leaders_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.PrivacyAndAuditsCombine COMMAND ${round_python}/privacy_and_audits_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.LeadersFollowTheFormulas Round.PrivacyAndAuditsCombine PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.CoordinatorHasTheKnownAnswers COMMAND ${round_python}/coordinator_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.QueueHasTheKnownAnswers COMMAND ${round_python}/queue_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.CoordinatorHasTheKnownAnswers Round.QueueHasTheKnownAnswers
  PROPERTIES LABELS random TIMEOUT 1800)

add_test(NAME Round.GuidedChunksFollowTheModel COMMAND ${round_python}/guided_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.GuidedChunksFollowTheModel PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.UnequalMinersGetPieces COMMAND ${round_python}/unequal_miners_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.UnequalMinersGetPieces PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.DeadlinesSpareHealthyMiners COMMAND ${round_python}/heartbeats_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.LargeModelsAreShardedAndSummed COMMAND ${round_python}/large_models_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.DeadlinesSpareHealthyMiners Round.LargeModelsAreShardedAndSummed
  PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.ACapGovernsAllWork COMMAND ${round_python}/caps_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.ACapGovernsAllWork PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.RetriesFindAnotherMiner COMMAND ${round_python}/retries_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.MinersWorkAgainAfterOutages COMMAND ${round_python}/outages_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.RetriesFindAnotherMiner Round.MinersWorkAgainAfterOutages PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.CutsAndQuorumsHaveTheKnownAnswers COMMAND ${round_python}/cuts_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.CutsAndQuorumsHaveTheKnownAnswers PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.StoppedTransfersLeaveTheLinks
  COMMAND ${round_python}/stopped_transfers_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.StoppedTransfersLeaveTheLinks PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.ShardsKeepTheirLengths COMMAND ${round_python}/shard_lengths_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.ShardsKeepTheirLengths PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.LossesFollowFromTheHistory COMMAND ${round_python}/lost_work_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.LossesFollowFromTheHistory PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.PathsHaveTheKnownAnswers COMMAND ${round_python}/critical_paths_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.PathsHaveTheKnownAnswers PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.WaitsNameTheirCauses COMMAND ${round_python}/wait_causes_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.WaitsNameTheirCauses PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.RandomNetworksKeepTheInvariants COMMAND ${round_python}/invariants_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.RandomNetworksKeepTheInvariants PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.LanesAndTracesShowTheRecords
  COMMAND ${round_python}/lanes_and_traces_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.LanesAndTracesShowTheRecords PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.PostsAgree COMMAND ${round_python}/posts_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.PostsAgree PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.LargeNetworksKeepTheirLimits
  COMMAND ${round_python}/large_networks_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.SparseDrawsAreFair COMMAND ${round_python}/sparse_draws_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.AsynchronousRunsKeepTheirPlans
  COMMAND ${round_python}/reallocation_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.LargeNetworksKeepTheirLimits Round.SparseDrawsAreFair Round.AsynchronousRunsKeepTheirPlans
  PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.LargeRunsShareTheirWork COMMAND ${round_python}/large_runs_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.LargeRunsShareTheirWork PROPERTIES LABELS random TIMEOUT 600)

add_test(NAME Round.RunsOnRealThreads COMMAND ${round_python}/real_threads_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Round.AsynchronousModeSharesFeatures
  COMMAND ${round_python}/asynchronous_features_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.RunsOnRealThreads Round.AsynchronousModeSharesFeatures PROPERTIES LABELS random TIMEOUT 600)
add_test(NAME Stress.GivesHonestVerdicts COMMAND ${round_python}/stress_verdicts_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Stress.GivesHonestVerdicts PROPERTIES LABELS random TIMEOUT 600)
add_test(NAME Round.ScaffoldReachesTheOptimum COMMAND ${round_python}/scaffold_test.py $<TARGET_FILE:stakemine>)
set_tests_properties(Round.ScaffoldReachesTheOptimum PROPERTIES LABELS random TIMEOUT 600)
set(shipped_stress ${round_python}/shipped_stress_test.py $<TARGET_FILE:stakemine>)
add_test(NAME Stress.RunsShippedNetworksWhole COMMAND ${shipped_stress})
add_test(NAME Stress.HazardsCanBePlanted COMMAND python3 -B ${PROJECT_SOURCE_DIR}/tests/bench/planted_hazards.py --check)
set_tests_properties(Stress.RunsShippedNetworksWhole Stress.HazardsCanBePlanted PROPERTIES LABELS random TIMEOUT 600)
add_test(NAME Stress.RunsShippedNetworksAtFullSize COMMAND ${shipped_stress} --full CONFIGURATIONS long)
add_test(NAME Stress.RaisesNoFalseAlarm CONFIGURATIONS long
  COMMAND random_rounds --stress 5 --cases 200 --seed ${STAKEMINE_LONG_SEED})
set_tests_properties(Stress.RunsShippedNetworksAtFullSize Stress.RaisesNoFalseAlarm PROPERTIES LABELS long TIMEOUT 3600)
