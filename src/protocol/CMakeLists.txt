# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME protocol
  SOURCES apply_attacks.cpp assigner.cpp asynchronous_coordinator.cpp attack_meter.cpp build_pipeline.cpp
          coordinator.cpp differential_privacy.cpp exchange_config.cpp faulty_transport.cpp in_flight_work.cpp
          intermittent_attackers.cpp link_delay.cpp miner.cpp miner_clocks.cpp network_transport.cpp nodes.cpp
          population.cpp protocol_config.cpp protocol_run.cpp redundancy.cpp reputations.cpp
          round_aggregator.cpp round_history.cpp round_metrics.cpp round_state.cpp run_parts.cpp stake_lottery.cpp
          staleness.cpp update_store.cpp validator_population.cpp verification.cpp work_exchange.cpp work_plan.cpp
          asynchronous/asynchronous_stages.cpp asynchronous/owed_work.cpp asynchronous/pending_updates.cpp
          asynchronous/checker_queues.cpp asynchronous/rating_traffic.cpp asynchronous/work_turns.cpp
          checks/balanced_draw.cpp checks/copy_dealer.cpp checks/copy_queue.cpp checks/dispatched_copies.cpp
          checks/drawn_checkers.cpp checks/vote_tally.cpp
          exchange/gossip_rule.cpp exchange/local_rules.cpp exchange/masked_sum.cpp exchange/releases.cpp
          exchange/ring_attempts.cpp exchange/tree_rule.cpp
          leader/led_stage.cpp leader/validator_transfer.cpp
          live/live_errand.cpp live/live_network.cpp live/live_post.cpp live/live_run.cpp live/recording.cpp
          stages/aggregate_updates.cpp stages/assign_work.cpp stages/censor_updates.cpp stages/close_collection.cpp
          stages/collect_sums.cpp stages/fetch_updates.cpp
          stages/collect_updates.cpp stages/commit_aggregate.cpp stages/dispatch_chunks.cpp stages/elect_leader.cpp
          stages/epoch_updates.cpp stages/evaluate_model.cpp stages/judge_leader.cpp stages/matches.cpp
          stages/measure_contributions.cpp stages/propose_aggregate.cpp stages/protect_aggregate.cpp
          stages/rate_miners.cpp stages/record_round.cpp stages/reduce_updates.cpp stages/secure_aggregation.cpp
          stages/settle_payments.cpp stages/stop_when.cpp stages/through_tree.cpp
          stages/verify_updates.cpp stages/verify_decisions.cpp
          transport/changed_table.cpp transport/link_windows.cpp transport/transfer_stops.cpp
          transport/engine_post.cpp transport/queued_transport.cpp transport/request_conversation.cpp
          transport/ordered_transport.cpp transport/stage_driver.cpp transport/virtual_carrier.cpp
          waits/critical_path.cpp waits/full_links.cpp waits/trip.cpp waits/trip_chain.cpp waits/trip_log.cpp
          waits/wait_tally.cpp dispatch/heartbeats.cpp dispatch/silences.cpp dispatch/blame.cpp books/lane_log.cpp
          dispatch/in_flight_table.cpp dispatch/ended_chunks.cpp dispatch/chunk_queues.cpp dispatch/dispatch_config.cpp
          dispatch/chunk_sizer.cpp dispatch/dispatcher.cpp dispatch/dispatcher_failures.cpp
          dispatch/failure_detector.cpp dispatch/piece_size.cpp dispatch/retry_division.cpp dispatch/retry_times.cpp
          dispatch/worker_pool.cpp
          books/downtime.cpp dispatch/extra_work.cpp dispatch/guided_chunks.cpp books/load_imbalance.cpp dispatch/scheduler.cpp
          books/held_results.cpp dispatch/miner_speeds.cpp books/model_holders.cpp books/node_faults.cpp books/offence_book.cpp
          books/ended_assignment.cpp checks/overlap_verification.cpp dispatch/presence.cpp checks/residual_fetch.cpp
          dispatch/shard_lengths.cpp books/spare_copies.cpp dispatch/sum_requests.cpp books/work_book.cpp
          books/work_tally.cpp books/service_tally.cpp dispatch/dispatcher_requests.cpp dispatch/push_window.cpp
          dispatch/request_queue.cpp books/miner_setups.cpp transport/setup_gate.cpp
  DEPENDS core config engine network learning stake aggregation adversary consensus incentive privacy
  PRIVATE_LIBRARIES Boost::headers)
