# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME study_test
  SOURCES cell_summary_test.cpp journal_test.cpp limits_test.cpp scale_test.cpp sweep_test.cpp
          limit_search_test.cpp relief_test.cpp tree_advice_test.cpp tree_runs_test.cpp judge_test.cpp
          figure_estimate_test.cpp miniature_test.cpp race_of_designs_test.cpp climb_test.cpp confirm_test.cpp
  LIBRARIES stakemine::study fmt::fmt)
# Whole studies on several threads, by themselves: ThreadSanitizer watches these.
stakemine_test(NAME study_threads_test SOURCES batch_test.cpp study_test.cpp together_test.cpp host_program_test.cpp
  LIBRARIES stakemine::study fmt::fmt TBB::tbb)
if(NOT STAKEMINE_SANITIZE)  # The test presets with sanitizers do not build the program.
  foreach(script estimates folders useful_work checked_answers sweep_tables scale_advice member_gains scaling stake_mine
                 imbalance new_seeds studies_agree remedies brute_force long_runs designs goal_laws decisions
                 stated_facts config_hints decision_guarantees decision_quality size_of_job random_rounding
                 starting_settings decided_lines large_studies harmless standard_designs share_of_runs
                 common_options fewest_nodes)
    add_test(NAME study.${script} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${script}_test.py $<TARGET_FILE:stakemine>)
    set_tests_properties(study.${script} PROPERTIES TIMEOUT 600)
  endforeach()
  set_tests_properties(study.goal_laws PROPERTIES TIMEOUT 2400)  # With all cases, it tries every figure.
  add_test(NAME study.brute_force_of_hundreds CONFIGURATIONS long
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/brute_force_test.py $<TARGET_FILE:stakemine>)
  set_tests_properties(study.brute_force_of_hundreds PROPERTIES LABELS long TIMEOUT 1800
    ENVIRONMENT "STAKEMINE_STUDIES=200;STAKEMINE_GAMES=20")
endif()
