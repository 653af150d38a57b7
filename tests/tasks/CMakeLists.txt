# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME tasks_test SOURCES group_models_test.cpp row_times_stake_workload_test.cpp segment_times_test.cpp
  LIBRARIES stakemine::tasks)
