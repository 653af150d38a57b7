# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME experiment
  SOURCES
    config/check_allocation.cpp
    config/check_exchange.cpp
    config/check_faults.cpp
    config/check_incentives.cpp
    config/check_network.cpp
    config/check_privacy.cpp
    config/check_validators.cpp
    config/check_workload.cpp
    config/config.cpp
    config/config_warnings.cpp
    config/conflicts.cpp
    config/game_config.cpp
    config/identity_config.cpp
    config/identity_text.cpp
    config/prices.cpp
    config/validator_config.cpp
    config/work_of_configs.cpp
    run/baselines.cpp
    run/checkpoints.cpp
    run/divide_rows.cpp
    run/faulty_network.cpp
    run/feature_memory.cpp
    run/first_event.cpp
    run/memory.cpp
    run/memory_watch.cpp
    run/population.cpp
    run/privacy_run.cpp
    run/region_tally.cpp
    run/round_spool.cpp
    run/round_times.cpp
    run/wait_totals.cpp
    summary/wait_causes.cpp
    run/run_keeper.cpp
    run/run_network.cpp
    run/simulate.cpp
    run/slow_parts.cpp
    run/splitting.cpp
    run/streaming.cpp
    run/variants.cpp run/wall_run.cpp
    summary/assumed_values.cpp
    summary/input_notes.cpp
    summary/key_figures.cpp
    summary/result_warnings.cpp
    summary/unpaid_miners.cpp
    summary/cost.cpp
    summary/delegation_report.cpp
    summary/equal_miners.cpp
    summary/judgement.cpp
    summary/load_imbalance.cpp
    summary/long_shards.cpp
    summary/lost_work.cpp
    summary/money.cpp
    summary/profits.cpp
    summary/summary.cpp
    summary/validator_report.cpp
    summary/validator_warnings.cpp
    summary/verification_report.cpp
    summary/warnings.cpp
    summary/warning_kinds.cpp
    summary/default_notes.cpp
    run/tcp_pauses.cpp
    summary/tcp_effect.cpp
    config/stop_condition.cpp
    run/joining_rows.cpp
    run/joining_run.cpp
    run/lone_trainings.cpp
    run/pooled_training.cpp
    run/tested_model.cpp
    config/check_tree.cpp
    run/tree_run.cpp
    run/carried_privacy.cpp
    run/compared_updates.cpp
    summary/privacy_warnings.cpp
    config/emission_limit.cpp
    summary/offence_warnings.cpp
    config/node_table.cpp
    run/listed_nodes.cpp
    summary/design_effect.cpp
    summary/places.cpp summary/shared_links.cpp
    summary/approximation_warnings.cpp summary/round_warnings.cpp
    config/check_conflicts.cpp config/conflict_advice.cpp config/leaders.cpp run/common_grid.cpp
    run/coordinator_machine.cpp summary/coordinator_load.cpp
    summary/aggregation_warnings.cpp
  DEPENDS core config engine network learning stake aggregation adversary consensus incentive privacy protocol statistics
          tasks)
