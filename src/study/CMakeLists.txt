# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME study
  SOURCES cell_summary.cpp check_cells.cpp estimate.cpp figure_estimate.cpp journal.cpp process_meter.cpp scale.cpp
          scale_fits.cpp
          limits.cpp study.cpp sweep.cpp sweep_config.cpp candidates.cpp change_judge.cpp limit_search.cpp probes.cpp
          design_search.cpp levelling.cpp relief_search.cpp
          old_formats.cpp plan.cpp plan_check.cpp plan_config.cpp time_limits.cpp
          design_guide.cpp design_runs.cpp design_space.cpp goal.cpp sizing_search.cpp surrogate.cpp sweep_goal.cpp
          graph_candidates.cpp
          useful_work.cpp
          balance_designs.cpp dispatch_designs.cpp scaled_values.cpp
          sweep_check.cpp advice_check.cpp design_check.cpp judge.cpp search_runs.cpp random_draws.cpp
          batch/batch.cpp batch/run_queue.cpp batch/study_ranks.cpp
  DEPENDS core config engine network stake statistics tasks experiment)
