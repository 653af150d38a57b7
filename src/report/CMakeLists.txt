# SPDX-License-Identifier: Apache-2.0
include(StakemineWeb)
stakemine_embed_page(page_data/page_parts.cpp)

set(git_id ${CMAKE_CURRENT_BINARY_DIR}/generated/report_git_id.hpp)
add_custom_target(stakemine_git_id BYPRODUCTS ${git_id}
  COMMAND ${CMAKE_COMMAND} -DSOURCE=${PROJECT_SOURCE_DIR} -DHEADER=${git_id}
    -P ${PROJECT_SOURCE_DIR}/tools/cmake/WriteGitId.cmake)
set_source_files_properties(store/manifest.cpp PROPERTIES COMPILE_DEFINITIONS "STAKEMINE_VERSION=\"${PROJECT_VERSION}\"")
# They write every cell of the tables.
set_source_files_properties(store/csv_writer.cpp store/miners_file.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O3>)

stakemine_module(NAME report
  SOURCES
    answer/change_names.cpp
    answer/choice.cpp
    answer/comparison.cpp
    answer/decision_effects.cpp
    answer/decision_notes.cpp
    answer/design_doubts.cpp
    answer/design_findings.cpp
    answer/designs.cpp
    answer/field_findings.cpp
    answer/finding.cpp
    answer/goal.cpp
    answer/incentives.cpp
    answer/key_columns.cpp
    answer/long_run_words.cpp
    answer/missed_faults.cpp
    answer/rules.cpp
    answer/run.cpp
    answer/run_models.cpp
    answer/run_pay.cpp
    answer/run_rows.cpp
    answer/scale.cpp
    answer/best_curve.cpp answer/scale_curve.cpp
    answer/scale_decision.cpp
    answer/scale_size.cpp
    answer/service_scale.cpp
    answer/stress.cpp
    answer/stress_comparison.cpp
    answer/sweep.cpp
    answer/sweep_ranking.cpp
    answer/untried_designs.cpp
    answer/verdicts.cpp
    answer/wait_words.cpp
    page_data/comparison.cpp
    page_data/design_page.cpp
    page_data/field_page.cpp
    page_data/incentives_json.cpp
    page_data/incentives_page.cpp
    page_data/joining_data.cpp
    page_data/learning_curves.cpp
    page_data/page.cpp
    page_data/page_commands.cpp
    page_data/page_json.cpp
    page_data/page_parts.cpp
    page_data/page_paths.cpp
    page_data/scale_comparison.cpp
    page_data/scale_page.cpp
    page_data/shared_page.cpp
    page_data/shares.cpp
    page_data/stored_stress.cpp
    page_data/sweep_page.cpp
    page_data/waits_data.cpp
    results/conclusions.cpp
    results/design_files.cpp
    results/field_files.cpp
    results/incentives_report.cpp
    results/old_conclusions.cpp
    results/plan_report.cpp
    results/run_files.cpp
    results/scale_advice.cpp
    results/scale_report.cpp
    results/stored_base.cpp
    results/stored_plan.cpp
    results/stress_report.cpp
    results/study_json.cpp
    results/sweep_advice.cpp
    results/sweep_report.cpp
    store/advice.cpp
    store/create_parents.cpp
    store/csv_writer.cpp
    store/difference.cpp
    store/exported_files.cpp
    store/fill_folder.cpp
    store/free_names.cpp
    store/graph_files.cpp
    store/history_file.cpp
    store/implied_defaults.cpp
    store/joining_columns.cpp
    store/lane_stack.cpp
    store/manifest.cpp
    store/members_io.cpp
    store/metrics.cpp
    store/miners_file.cpp
    store/movable_config.cpp
    store/old_formats.cpp
    store/output_file.cpp
    store/progress_file.cpp
    store/replacing.cpp
    store/result_figures.cpp
    store/results_file.cpp
    store/run_directory.cpp
    store/stored_files.cpp
    store/stored_names.cpp
    store/stored_notes.cpp
    store/stored_run.cpp
    store/stored_summary.cpp
    store/study_directory.cpp
    store/study_tables.cpp
    store/summary_json.cpp
    store/summary_pointer.cpp
    store/tables.cpp
    store/trace.cpp
    store/trace_events.cpp
    store/trace_miners.cpp
    store/unfinished_run.cpp
    store/waits_file.cpp
    store/written_files.cpp
    text/advised_repairs.cpp
    text/closing_summary.cpp
    text/incentives_words.cpp
    text/journal_damage.cpp
    text/judgement_words.cpp
    text/plain_number.cpp
    text/progress.cpp
    text/result_text.cpp
    text/scale_terminal.cpp
    text/scale_words.cpp
    text/stress_words.cpp
    text/table.cpp
    text/text_width.cpp
    text/wording.cpp
  DEPENDS core config engine experiment statistics study game stress
  PRIVATE_LIBRARIES fmt::fmt)
target_include_directories(stakemine_report PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
add_dependencies(stakemine_report stakemine_git_id)
