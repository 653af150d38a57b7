# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME stake
  SOURCES
    allocation/adams.cpp allocation/dean.cpp allocation/dhondt.cpp allocation/droop.cpp allocation/huntington_hill.cpp
    allocation/largest_remainder.cpp allocation/quota_method.cpp allocation/systematic.cpp allocation/webster.cpp
    weighting/by_speed.cpp weighting/capped.cpp weighting/equal.cpp weighting/power.cpp weighting/stake.cpp
    allocation_config.cpp allocation_policy.cpp
    apportionment.cpp capped_stakes.cpp stake_table.cpp weighting.cpp wide.cpp weighting/capped_share.cpp weighting/collateral.cpp
  DEPENDS core config
  PRIVATE_LIBRARIES fmt::fmt)
