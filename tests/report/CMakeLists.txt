# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME report_test
  SOURCES answer_test.cpp difference_test.cpp layout_test.cpp metrics_test.cpp page_test.cpp privacy_words_test.cpp result_figures_test.cpp run_directory_test.cpp shares_test.cpp simulated_answer_test.cpp stored_files_test.cpp study_tables_test.cpp
          sweep_report_test.cpp sweep_verdict_test.cpp tables_test.cpp trace_test.cpp words_test.cpp
  LIBRARIES stakemine::report fmt::fmt nlohmann_json::nlohmann_json)
