# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME protocol_test
  SOURCES balanced_draw_test.cpp hub_route_test.cpp trip_log_test.cpp
          protocol_test.cpp round_history_test.cpp round_metrics_test.cpp stages/collecting_test.cpp stages/deciding_test.cpp
          verification_test.cpp stages/private_rounds_test.cpp stake_lottery_test.cpp overlap_test.cpp
          worker_timeline_test.cpp errand_timers_test.cpp idle_list_test.cpp miner_test.cpp
  LIBRARIES stakemine::protocol Boost::headers)
