# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME protocol
  SOURCES apply_attacks.cpp assigner.cpp asynchronous_coordinator.cpp attack_meter.cpp build_pipeline.cpp
          coordinator.cpp differential_privacy.cpp exchange_config.cpp faulty_transport.cpp in_flight_work.cpp
          intermittent_attackers.cpp link_delay.cpp miner_clocks.cpp network_transport.cpp nodes.cpp
          old_round_members.cpp population.cpp protocol_config.cpp protocol_run.cpp redundancy.cpp reputations.cpp
          round_aggregator.cpp round_history.cpp round_metrics.cpp round_state.cpp run_parts.cpp stake_lottery.cpp
          staleness.cpp update_store.cpp validator_population.cpp verification.cpp work_exchange.cpp work_plan.cpp
          asynchronous/asynchronous_stages.cpp asynchronous/owed_work.cpp asynchronous/pending_updates.cpp
          asynchronous/rating_traffic.cpp asynchronous/work_turns.cpp
          checks/balanced_draw.cpp checks/copy_dealer.cpp checks/copy_queue.cpp checks/dispatched_copies.cpp
          checks/drawn_checkers.cpp checks/vote_tally.cpp
          exchange/gossip_rule.cpp exchange/local_rules.cpp exchange/masked_sum.cpp exchange/releases.cpp
          exchange/ring_attempts.cpp exchange/tree_rule.cpp
          leader/led_stage.cpp leader/validator_transfer.cpp
          live/live_errand.cpp live/live_network.cpp live/live_post.cpp live/live_run.cpp live/recording.cpp
          stages/aggregate_updates.cpp stages/assign_work.cpp stages/censor_updates.cpp stages/close_collection.cpp
          stages/collect_sums.cpp
          stages/collect_updates.cpp stages/commit_aggregate.cpp stages/dispatch_chunks.cpp stages/elect_leader.cpp
          stages/epoch_updates.cpp stages/evaluate_model.cpp stages/judge_leader.cpp stages/matches.cpp
          stages/measure_contributions.cpp stages/propose_aggregate.cpp stages/protect_aggregate.cpp
          stages/rate_miners.cpp stages/record_round.cpp stages/reduce_updates.cpp stages/secure_aggregation.cpp
          stages/settle_payments.cpp stages/stop_when.cpp stages/take_majority.cpp stages/through_tree.cpp
          stages/verify_updates.cpp stages/verify_decisions.cpp
          transport/changed_table.cpp
          transport/engine_post.cpp transport/queued_transport.cpp transport/request_conversation.cpp
          transport/ordered_transport.cpp transport/stage_driver.cpp transport/virtual_carrier.cpp
          waits/critical_path.cpp waits/full_links.cpp waits/trip.cpp waits/trip_chain.cpp waits/trip_log.cpp
          waits/wait_tally.cpp work/heartbeats.cpp work/lane_log.cpp
          work/in_flight_table.cpp work/chunk_queues.cpp work/dispatch_config.cpp
          work/chunk_sizer.cpp work/dispatcher.cpp work/failure_detector.cpp work/piece_size.cpp work/worker_pool.cpp
          work/downtime.cpp work/extra_work.cpp work/guided_chunks.cpp work/load_imbalance.cpp work/scheduler.cpp
          work/held_results.cpp work/miner_speeds.cpp work/model_holders.cpp work/node_faults.cpp work/offence_book.cpp
          work/open_assignment.cpp work/overlap_verification.cpp work/presence.cpp work/residual_fetch.cpp
          work/shard_lengths.cpp work/spare_copies.cpp work/sum_requests.cpp work/work_book.cpp
  DEPENDS core config engine network learning stake aggregation adversary consensus incentive privacy)
