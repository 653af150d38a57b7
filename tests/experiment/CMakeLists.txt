# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME experiment_test
  SOURCES changed_in_code_test.cpp
          checkpoints_test.cpp config_test.cpp hosts_test.cpp memory_test.cpp money_test.cpp network_test.cpp
          population_test.cpp reputation_run_test.cpp round_spool_test.cpp sparse_task_test.cpp splitting_test.cpp
          variants_test.cpp yuma_guarantee_test.cpp exchange_test.cpp privacy_run_test.cpp profits_test.cpp
          download_compression_test.cpp joining_test.cpp feature_pairs_test.cpp pay_by_weight_test.cpp presence_test.cpp
          privacy_audit_test.cpp rated_pay_test.cpp ratings_test.cpp region_tables_test.cpp tcp_test.cpp
          training_settings_test.cpp training_warnings_test.cpp work_by_speed_test.cpp
          conflict_advice_test.cpp pieces_test.cpp lane_bars_test.cpp
  LIBRARIES stakemine::experiment fmt::fmt)
# Whole runs on several threads, by themselves: ThreadSanitizer watches these.
stakemine_test(NAME experiment_threads_test
  SOURCES asynchronous_test.cpp quorum_test.cpp streaming_test.cpp validators_test.cpp verification_test.cpp
          large_run_test.cpp
  LIBRARIES stakemine::experiment fmt::fmt)
stakemine_test(NAME own_work_test SOURCES own_work_test.cpp LIBRARIES stakemine::experiment)
