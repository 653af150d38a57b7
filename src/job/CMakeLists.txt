# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME job
  SOURCES
    catalog.cpp
    config_files.cpp
    hidden_mistakes.cpp
    folder_diff.cpp
    incentives_job.cpp
    inspect/file_kind.cpp
    inspect/inspection.cpp
    inspect/node_columns.cpp
    inspect/node_proposal.cpp
    inspect/ping_proposal.cpp
    inspect/proposal.cpp
    inspect/task_proposal.cpp
    inspect/topology_proposal.cpp
    inspect/trace_proposal.cpp
    inspect/weight_proposal.cpp
    own_figures.cpp
    plan_job.cpp
    prediction.cpp
    profile_job.cpp
    repeated_run.cpp
    run_job.cpp
    run_place.cpp
    same_ranks.cpp
    scale_extension.cpp
    scale_job.cpp
    show.cpp
    sizing_job.cpp
    stored_history.cpp
    stored_page.cpp
    stress_job.cpp
    stress_limits.cpp
    stress_repetitions.cpp
    study_session.cpp
    sweep_extension.cpp
    sweep_job.cpp
    whatif.cpp
    whatif_job.cpp
    whatif_page.cpp
    work_metric_names.cpp
  DEPENDS core input config engine experiment study game stress report
  PRIVATE_LIBRARIES fmt::fmt)
