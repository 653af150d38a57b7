# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME incentive
  SOURCES
    agreement.cpp delegation.cpp delegation_pools.cpp fairness.cpp fairness_table.cpp game.cpp incentives_config.cpp ledger.cpp payroll.cpp
    reputation.cpp reputation/beta.cpp reputation/consecutive.cpp reputation/moving_average.cpp
    reward.cpp reward/consensus.cpp reward/contribution.cpp reward/stake.cpp reward/work.cpp
    reward/work_times_quality.cpp slashing.cpp
    value/contribution.cpp value/gradient_similarity.cpp value/sampled_shapley.cpp value/table_game.cpp value/weighted_voting.cpp
    vesting.cpp reward/weight.cpp claims.cpp
  DEPENDS core config
  PRIVATE_LIBRARIES fmt::fmt)
