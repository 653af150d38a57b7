# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME game
  SOURCES certify.cpp check_changes.cpp coalitions.cpp dynamics.cpp measure.cpp members.cpp options.cpp paired_runs.cpp
          play.cpp repairs.cpp search.cpp repair_search.cpp run_forecast.cpp strategies.cpp strategy_line.cpp untried.cpp
          range_ends.cpp paired_jobs.cpp long_run_gain.cpp
  DEPENDS core config engine adversary consensus incentive learning protocol statistics tasks experiment study
  PRIVATE_LIBRARIES fmt::fmt)
