# SPDX-License-Identifier: Apache-2.0
stakemine_test(NAME engine_test
  SOURCES chunk_test.cpp event_log_test.cpp event_queue_test.cpp exchange_test.cpp mailbox_policy_test.cpp mailbox_test.cpp message_test.cpp program_test.cpp run_blocks_test.cpp run_state_test.cpp signals_test.cpp
          threads_test.cpp transport_test.cpp virtual_runtime_test.cpp wall_scatter_test.cpp
          wall_runtime_test.cpp workers_test.cpp quorum_test.cpp
          request_deadlines_test.cpp isolation_test.cpp lossy_links_test.cpp actor_stack_test.cpp
  LIBRARIES stakemine::engine Threads::Threads TBB::tbb
  TIMEOUT 120)
