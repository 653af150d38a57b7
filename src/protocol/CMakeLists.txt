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
          matches.cpp overlap_verification.cpp
          node_faults.cpp stage_driver.cpp stages/close_collection.cpp work_book.cpp work_turns.cpp
          offence_book.cpp spare_copies.cpp
  DEPENDS core config engine network learning stake aggregation adversary consensus incentive privacy)
