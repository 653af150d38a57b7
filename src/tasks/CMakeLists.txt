# SPDX-License-Identifier: Apache-2.0
stakemine_module(NAME tasks
  SOURCES check_fragments.cpp divided_data.cpp external_state.cpp group_models.cpp known_losses.cpp learning_task.cpp learning_workload.cpp loaded_data.cpp
          matched_steps.cpp named_holders.cpp owned_rows.cpp
          own_models.cpp poisoned_rows.cpp record_reader.cpp row_times_stake_task.cpp row_times_stake_workload.cpp
          synthetic_task.cpp synthetic_workload.cpp task.cpp timing_task.cpp timing_workload.cpp learning_evaluation.cpp task_classes.cpp task_settings.cpp
          draw_lengths.cpp task_on_rows.cpp update_workload.cpp model_broadcast.cpp clipped_class_weights.cpp
          own/archive_json.cpp own/merging_workload.cpp own/own_work_task.cpp own/round_results.cpp own/shard_code.cpp
          own/segment_times.cpp own/stand_in.cpp own/started_work.cpp own/work_costs.cpp own/work_metrics.cpp own/work_profile.cpp
  PRIVATE_LIBRARIES Boost::headers
  DEPENDS core config network learning stake aggregation adversary privacy protocol)
