# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME stress
  SOURCES engine_checks.cpp latency.cpp load.cpp message_book.cpp
          delivery_record.cpp run_load.cpp load_state.cpp volleys.cpp watchdog.cpp
          load/all_to_all.cpp load/questions.cpp load/scatter_gather.cpp load/timers.cpp load/volley_loads.cpp
          checker/blame.cpp checker/books.cpp checker/capacity.cpp checker/causes.cpp checker/checked_run.cpp checker/votes.cpp
          checker/outage_table.cpp checker/outages.cpp checker/paths.cpp checker/round_checker.cpp checker/shards.cpp checker/waits.cpp
          checked_history.cpp own/race_check.cpp own/tolerance.cpp
          checker/chunks.cpp checker/cuts.cpp checker/leaders.cpp checker/links.cpp checker/message_time.cpp checker/shard_costs.cpp
          checker/chunk_limits.cpp checker/heartbeats.cpp checker/sums.cpp checker/turns.cpp
          checker/requests.cpp checker/setups.cpp checker/retries.cpp checker/returns.cpp checker/silence.cpp checker/tree_waits.cpp
          delivery_check.cpp early_ends.cpp node_watch.cpp
  SETUP_SOURCES
          config.cpp explore.cpp random_faults.cpp result_checks.cpp run_network.cpp verdicts.cpp
          without_simulated_time.cpp network_trials.cpp recording_text.cpp own/division_check.cpp own/first_calls.cpp
          own/network_of_work.cpp own/round_checks.cpp own/member_check.cpp own/work_checks.cpp own/work_guard.cpp
  DEPENDS core config engine network tasks experiment
  PRIVATE_LIBRARIES fmt::fmt)
