# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME experiment
  SOURCES
    config/check_exchange.cpp
    config/check_faults.cpp
    config/check_incentives.cpp
    config/check_network.cpp
    config/check_privacy.cpp
    config/check_workload.cpp
    config/config.cpp
    config/game_config.cpp
    config/identity_config.cpp
    config/outside_behaviors.cpp
    config/validator_config.cpp
    run/baselines.cpp
    run/checkpoints.cpp
    run/divide_rows.cpp
    run/faulty_network.cpp
    run/first_event.cpp
    run/memory.cpp
    run/population.cpp
    run/privacy_run.cpp
    run/round_spool.cpp
    run/round_times.cpp
    run/run_keeper.cpp
    run/run_network.cpp
    run/simulate.cpp
    run/splitting.cpp
    run/streaming.cpp
    run/variants.cpp
    summary/delegation_report.cpp
    summary/money.cpp
    summary/profits.cpp
    summary/summary.cpp
    summary/validator_report.cpp
    summary/verification_report.cpp
  DEPENDS core config engine network learning stake aggregation adversary consensus incentive privacy protocol statistics
          tasks)
