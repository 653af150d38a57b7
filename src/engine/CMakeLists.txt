# SPDX-License-Identifier: Apache-2.0
# Asio and oneTBB are named in the sources of this module alone, never in its headers.
stakemine_module(NAME engine
  SOURCES backlog.cpp chunk_depot.cpp crew.cpp event_log.cpp event_queue.cpp exchange.cpp explore.cpp logical_process.cpp lp_table.cpp pool.cpp program.cpp
          scatter_runner.cpp serial_threads.cpp signals.cpp ticker.cpp transport.cpp virtual_lp.cpp virtual_runtime.cpp wall_lp.cpp wall_runtime.cpp
          wall_relief.cpp wall_timers.cpp workers.cpp request_end.cpp parallel_meter.cpp thread_limits.cpp
  DEPENDS core
  LIBRARIES Threads::Threads
  PRIVATE_LIBRARIES TBB::tbb Boost::headers fmt::fmt)
# Without this option, the compiler combines neighbouring members of messages into vectors. This is slower: a processor
# stalls if it loads in one piece what it has just stored in several, or the other way round.
set_source_files_properties(wall_lp.cpp PROPERTIES COMPILE_OPTIONS -fno-tree-slp-vectorize)
