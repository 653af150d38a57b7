# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME tasks
  SOURCES arrival_times.cpp setup_of_task.cpp
          divided_data.cpp draw_lengths.cpp external_state.cpp group_models.cpp known_losses.cpp learning_evaluation.cpp
          learning_workload.cpp model_broadcast.cpp own_models.cpp poisoned_rows.cpp record_reader.cpp
          row_times_stake_workload.cpp synthetic_workload.cpp timing_workload.cpp update_workload.cpp
          own/merging_workload.cpp own/round_results.cpp own/segment_times.cpp own/shard_code.cpp own/stand_in.cpp
  SETUP_SOURCES
          arrivals_field.cpp
          check_fragments.cpp clipped_class_weights.cpp learning_task.cpp loaded_data.cpp matched_steps.cpp named_holders.cpp
          owned_rows.cpp row_times_stake_task.cpp synthetic_task.cpp task.cpp task_classes.cpp task_on_rows.cpp
          task_settings.cpp timing_task.cpp
          own/archive_json.cpp own/own_work_task.cpp own/started_work.cpp own/work_costs.cpp own/work_metrics.cpp
          own/work_profile.cpp
  PRIVATE_LIBRARIES Boost::headers
  DEPENDS core config network learning stake aggregation adversary privacy protocol)
