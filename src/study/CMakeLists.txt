# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME study
  SOURCES cell_summary.cpp check_cells.cpp estimate.cpp journal.cpp limits.cpp old_formats.cpp process_meter.cpp
          scale.cpp scale_fits.cpp search_runs.cpp study.cpp sweep.cpp sweep_config.cpp
          batch/batch.cpp batch/run_queue.cpp batch/study_ranks.cpp
          judge/figure_estimate.cpp judge/judge.cpp judge/long_run.cpp judge/random_draws.cpp judge/run_length.cpp
          judge/sweep_check.cpp judge/time_limits.cpp judge/useful_work.cpp
          plan/design_check.cpp plan/design_guide.cpp plan/design_runs.cpp plan/design_space.cpp plan/goal.cpp
          plan/plan.cpp plan/plan_check.cpp plan/plan_config.cpp plan/sizing_search.cpp plan/surrogate.cpp
          plan/sweep_goal.cpp
          scale/advice_check.cpp scale/balance_designs.cpp scale/candidates.cpp scale/change_judge.cpp
          scale/curve_checks.cpp scale/design_search.cpp scale/dispatch_designs.cpp scale/graph_candidates.cpp
          scale/levelling.cpp scale/limit_search.cpp scale/limit_trials.cpp scale/model_designs.cpp scale/probes.cpp
          scale/relief_search.cpp scale/scaled_values.cpp
  DEPENDS core config engine network stake statistics tasks experiment)
