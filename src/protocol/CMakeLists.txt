# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME protocol
  SOURCES apply_attacks.cpp assigner.cpp asynchronous_coordinator.cpp attack_meter.cpp build_pipeline.cpp
          coordinator.cpp faulty_transport.cpp in_flight_work.cpp intermittent_attackers.cpp link_delay.cpp
          network_transport.cpp nodes.cpp population.cpp protocol_config.cpp protocol_run.cpp redundancy.cpp
          reputations.cpp round_aggregator.cpp round_history.cpp round_metrics.cpp round_state.cpp run_parts.cpp
          staleness.cpp update_store.cpp validator_population.cpp verification.cpp work_exchange.cpp work_plan.cpp
          stages/aggregate_updates.cpp stages/assign_work.cpp stages/collect_updates.cpp stages/commit_aggregate.cpp
          stages/evaluate_model.cpp stages/measure_contributions.cpp stages/rate_miners.cpp stages/record_round.cpp
          stages/settle_payments.cpp stages/verify_updates.cpp exchange_config.cpp stake_lottery.cpp
          miner_clocks.cpp model_holders.cpp stages/reduce_updates.cpp presence.cpp epoch_updates.cpp
          differential_privacy.cpp releases.cpp stages/protect_aggregate.cpp stages/secure_aggregation.cpp stages/take_majority.cpp
          stages/stop_when.cpp
          downtime.cpp miner_speeds.cpp old_round_members.cpp
          tree_rule.cpp
          recording.cpp live/live_errand.cpp live/live_network.cpp live/live_post.cpp live/live_run.cpp
          owed_work.cpp pending_updates.cpp asynchronous/asynchronous_stages.cpp asynchronous/rating_traffic.cpp
          shard_lengths.cpp
          matches.cpp overlap_verification.cpp
          node_faults.cpp stage_driver.cpp stages/close_collection.cpp work_book.cpp work_turns.cpp
          offence_book.cpp spare_copies.cpp
          gossip_rule.cpp local_rules.cpp ring_attempts.cpp stages/through_tree.cpp
          leader/led_stage.cpp leader/validator_transfer.cpp stages/censor_updates.cpp stages/elect_leader.cpp
          stages/judge_leader.cpp stages/propose_aggregate.cpp masked_sum.cpp residual_fetch.cpp
          dispatch_config.cpp queued_transport.cpp stages/dispatch_chunks.cpp
          transport/engine_post.cpp transport/request_conversation.cpp transport/virtual_carrier.cpp
          work/chunk_book.cpp work/chunk_queues.cpp work/copy_queue.cpp work/dispatched_copies.cpp work/dispatcher.cpp
          work/dispatcher_faults.cpp work/open_assignment.cpp
  DEPENDS core config engine network learning stake aggregation adversary consensus incentive privacy)
