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
    answer/decision_effects.cpp answer/decision_notes.cpp
    answer/design_findings.cpp
    answer/designs.cpp
    answer/finding.cpp
    answer/goal.cpp
    answer/incentives.cpp
    answer/key_columns.cpp
    answer/long_run_words.cpp
    answer/missed_faults.cpp
    answer/plan.cpp
    answer/rules.cpp
    answer/run.cpp
    answer/run_models.cpp
    answer/run_pay.cpp
    answer/run_rows.cpp
    answer/scale.cpp
    answer/scale_curve.cpp
    answer/scale_size.cpp
    answer/scale_decision.cpp
    answer/stress.cpp
    answer/stress_comparison.cpp
    answer/sweep.cpp
    answer/sweep_ranking.cpp
    answer/untried_designs.cpp
    answer/verdicts.cpp
    answer/wait_words.cpp
    compat/figure_topics.cpp
    compat/stored_run_findings.cpp
    compat/stored_study_findings.cpp
    compat/stored_sweep_findings.cpp
    inspect/file_kind.cpp
    inspect/inspection.cpp
    inspect/node_proposal.cpp
    inspect/ping_proposal.cpp
    inspect/proposal.cpp
    inspect/task_proposal.cpp
    inspect/topology_proposal.cpp
    inspect/trace_proposal.cpp
    inspect/weight_proposal.cpp
    job/catalog.cpp
    job/conclusions.cpp
    job/config_files.cpp
    job/design_files.cpp
    job/folder_diff.cpp
    job/incentives_job.cpp
    job/incentives_report.cpp
    job/old_conclusions.cpp
    job/own_figures.cpp
    job/plan_job.cpp
    job/plan_report.cpp
    job/prediction.cpp
    job/profile_job.cpp
    job/run_files.cpp
    job/run_job.cpp
    job/run_place.cpp
    job/same_ranks.cpp
    job/scale_advice.cpp
    job/scale_extension.cpp
    job/scale_job.cpp
    job/scale_report.cpp
    job/show.cpp
    job/sizing_job.cpp
    job/sizing_report.cpp
    job/stored_base.cpp
    job/stored_history.cpp
    job/stored_page.cpp
    job/stress_job.cpp
    job/stress_limits.cpp
    job/stress_repetitions.cpp
    job/stress_report.cpp
    job/study_session.cpp
    job/sweep_advice.cpp
    job/sweep_extension.cpp
    job/sweep_job.cpp
    job/sweep_report.cpp
    job/whatif.cpp
    job/whatif_job.cpp
    job/work_metric_names.cpp
    page_data/comparison.cpp
    page_data/design_page.cpp
    page_data/incentives_json.cpp
    page_data/incentives_page.cpp
    page_data/joining_data.cpp
    page_data/learning_curves.cpp
    page_data/page.cpp
    page_data/page_json.cpp
    page_data/page_parts.cpp
    page_data/plan_page.cpp
    page_data/scale_comparison.cpp
    page_data/scale_page.cpp
    page_data/shares.cpp
    page_data/stored_stress.cpp
    page_data/sweep_page.cpp
    page_data/waits_data.cpp
    page_data/whatif_page.cpp
    store/advice.cpp
    store/create_parents.cpp
    store/csv_writer.cpp
    store/difference.cpp
    store/exported_files.cpp
    store/fill_folder.cpp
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
