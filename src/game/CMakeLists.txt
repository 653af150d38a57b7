# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME game
  SOURCES check_changes.cpp coalitions.cpp dynamics.cpp measure.cpp options.cpp paired_runs.cpp play.cpp repairs.cpp search.cpp
          repair_search.cpp strategy_line.cpp
  DEPENDS core config engine adversary consensus incentive protocol statistics tasks experiment study
  PRIVATE_LIBRARIES fmt::fmt)
