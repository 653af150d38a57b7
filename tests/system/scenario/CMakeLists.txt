# SPDX-License-Identifier: Apache-2.0
# Tests that use the stakemine program like a user.
add_library(stakemine_test_program STATIC ${PROJECT_SOURCE_DIR}/tests/support/program.cpp)
target_include_directories(stakemine_test_program PUBLIC ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(stakemine_test_program PUBLIC stakemine::options GTest::gtest PRIVATE stakemine_test_options)
target_compile_definitions(stakemine_test_program PUBLIC STAKEMINE_PROGRAM="$<TARGET_FILE:stakemine>"
  STAKEMINE_FAULTY_DISK="$<TARGET_FILE:faulty_disk>")
add_dependencies(stakemine_test_program stakemine faulty_disk)
# Tests load this library into the program.
add_library(faulty_disk MODULE ${PROJECT_SOURCE_DIR}/tests/support/faulty_disk.cpp)
target_link_libraries(faulty_disk PRIVATE stakemine::options ${CMAKE_DL_LIBS})

stakemine_test(NAME commands_test
  SOURCES bad_input_test.cpp calc_flows_test.cpp calc_refusals_test.cpp commands_test.cpp compare_commands_test.cpp
          first_steps_test.cpp hardship_test.cpp hospital_test.cpp incentives_command_test.cpp inputs_test.cpp interrupt_test.cpp
          large_config_test.cpp long_run_test.cpp researcher_test.cpp scaling_engineer_test.cpp
          stress_command_test.cpp study_commands_test.cpp saved_tables_test.cpp
          joining_commands_test.cpp failing_networks_test.cpp rated_networks_test.cpp training_commands_test.cpp vectors_test.cpp
  LIBRARIES stakemine_test_program fmt::fmt nlohmann_json::nlohmann_json)
stakemine_test(NAME whole_runs_test
  SOURCES attack_report_test.cpp byzantine_digits_test.cpp learning_scenario_test.cpp local_steps_test.cpp
          model_families_test.cpp resume_test.cpp robust_learning_test.cpp shipped_configs_test.cpp
          faults_test.cpp plan_test.cpp
  LIBRARIES stakemine::job stakemine::stress stakemine_test_program fmt::fmt nlohmann_json::nlohmann_json)
if(NOT STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  set(incentives_laws python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/incentives_laws_test.py $<TARGET_FILE:stakemine>)
  add_test(NAME Incentives.Laws COMMAND ${incentives_laws})
  add_test(NAME Incentives.LawsOfHundreds COMMAND ${incentives_laws} --cases 300 CONFIGURATIONS long)
  set_tests_properties(Incentives.Laws PROPERTIES TIMEOUT 300)
  set_tests_properties(Incentives.LawsOfHundreds PROPERTIES LABELS long TIMEOUT 1800)
  set(findings_test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/findings_test.py $<TARGET_FILE:stakemine>)
  add_test(NAME Findings COMMAND ${findings_test})
  add_test(NAME Findings.OfHundreds COMMAND ${findings_test} --cases 300 CONFIGURATIONS long)
  set_tests_properties(Findings PROPERTIES TIMEOUT 300)
  set_tests_properties(Findings.OfHundreds PROPERTIES LABELS long TIMEOUT 1800)
  add_test(NAME PrintedResults
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/printed_results_test.py $<TARGET_FILE:stakemine>)
  set_tests_properties(PrintedResults PROPERTIES TIMEOUT 600)
  add_test(NAME KeptFolders COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/kept_folders_test.py $<TARGET_FILE:stakemine>
    $<TARGET_FILE:faulty_disk>)
  set_tests_properties(KeptFolders PROPERTIES TIMEOUT 300)
  add_test(NAME Waits COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/waits_test.py $<TARGET_FILE:stakemine>)
  set_tests_properties(Waits PROPERTIES TIMEOUT 300)
  add_test(NAME Sizing COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/sizing_test.py $<TARGET_FILE:stakemine>)
  set(sizing_bench python3 -B ${PROJECT_SOURCE_DIR}/tests/bench/sizing_bench.py $<TARGET_FILE:stakemine>)
  stakemine_add_counted_test(Sizing.AgainstTheSweep 1 3 ${sizing_bench} --miners 60 --most-cells 800 --problems)
  add_test(NAME Sizing.AgainstTwentySweeps COMMAND ${sizing_bench} CONFIGURATIONS long)
  set_tests_properties(Sizing Sizing.AgainstTheSweep PROPERTIES TIMEOUT 300)
  set_tests_properties(Sizing.AgainstTwentySweeps PROPERTIES LABELS long TIMEOUT 1800)
endif()
add_library(imitated_system MODULE ${PROJECT_SOURCE_DIR}/tests/support/imitated_system.cpp)
target_link_libraries(imitated_system PRIVATE stakemine::options ${CMAKE_DL_LIBS})
stakemine_test(NAME robustness_test
  SOURCES faulty_disk_test.cpp kill_test.cpp other_systems_test.cpp tamper_test.cpp user_files_test.cpp
          ${PROJECT_SOURCE_DIR}/tests/support/disk_record.cpp
  LIBRARIES stakemine_test_program stakemine::core
  DEFINITIONS STAKEMINE_IMITATED_SYSTEM="$<TARGET_FILE:imitated_system>")
add_dependencies(robustness_test imitated_system)
# Takes ten minutes, or STAKEMINE_SOAK_S seconds.
stakemine_test(NAME soak_test
  SOURCES soak_test.cpp
  LIBRARIES stakemine_test_program
  LONG_LABEL soak)
# Needs root and the Debian packages slurm-wlm and munge. Run it with: ctest -C slurm -L slurm
add_test(NAME SlurmSweep COMMAND ${PROJECT_SOURCE_DIR}/tests/system/ranks/with_slurm
  ${CMAKE_CURRENT_SOURCE_DIR}/slurm_sweep.sh $<TARGET_FILE:stakemine>
  ${PROJECT_SOURCE_DIR}/tools/slurm/sweep.sbatch CONFIGURATIONS slurm)
set_tests_properties(SlurmSweep PROPERTIES LABELS slurm SKIP_RETURN_CODE 77 TIMEOUT 600)
if(NOT STAKEMINE_SANITIZE)
  add_test(NAME TrainingFigures COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/training_figures_test.py $<TARGET_FILE:stakemine>)
  add_test(NAME AllocationBySpeed
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/allocation_by_speed_test.py $<TARGET_FILE:stakemine>)
  set_tests_properties(TrainingFigures AllocationBySpeed PROPERTIES TIMEOUT 300)
endif()
if(NOT STAKEMINE_SANITIZE)
  add_test(NAME Approximations COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/approximations_test.py)
  add_test(NAME PublishedRules COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/published_rules_test.py)
  add_test(NAME RunAdvice COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/run_advice_test.py)
  add_test(NAME StudyCaveats COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/study_caveats_test.py)
  add_test(NAME SubnetAnswers COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/subnet_answers_test.py)
  add_test(NAME QuorumTies COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/quorum_ties_test.py)
  set_tests_properties(Approximations PublishedRules RunAdvice StudyCaveats SubnetAnswers QuorumTies
    PROPERTIES TIMEOUT 300
    ENVIRONMENT "STAKEMINE_PROGRAM=$<TARGET_FILE:stakemine>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/system/tables")
endif()
