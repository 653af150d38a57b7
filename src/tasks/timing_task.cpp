// SPDX-License-Identifier: Apache-2.0
#include "stakemine/tasks/timing_task.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/tasks/timing_workload.hpp"

#include "tasks/check_fragments.hpp"

#include <cmath>

#include <fmt/core.h>

namespace stakemine::tasks {

const config::ObjectDescription& TimingTask::Options::description() {
  using config::Dimension;
  static const auto described =
      config::Description<Options>("timing",
                                   "Simulates the time and the bytes of training a model of a given size. Nothing is "
                                   "learned, and the parameters "
                                   "take no memory.")
          .field("parameters", &Options::parameters, "Number of parameters of the model.",
                 {.range = config::between(1, 1e15), .required = true})
          .field("number_size", &Options::number_size_bytes, "Size of a number that no compression rounds.",
                 {.dimension = Dimension::size, .range = config::between(1, 16)})
          .field(
              "step_time", &Options::step_time_s,
              "Time of a step for a miner of 1 Gflop/s, the default speed; one of twice the speed takes half the time.",
              {.dimension = Dimension::duration, .range = config::between(0, 1e9), .relief = config::kNoRelief})
          .field("step_work", &Options::step_work_flop, "Work of a step. Replaces step_time.",
                 {.dimension = Dimension::work, .range = config::between(0, 1e30)})
          .field("local_steps", &Options::local_steps, "Number of steps that a miner makes in a round.",
                 {.range = config::between(1, 1e9)})
          .field("match_speed", &Options::match_speed,
                 "Whether slower miners make fewer steps, so that all finish at about the same time.")
          .check([](const Options& options, const config::ReportError& report_error) {
            if (options.step_time_s.has_value() == options.step_work_flop.has_value())
              report_error("step_time", options.step_time_s ? "cannot be combined with step_work; remove one of the two"
                                                            : "is missing; give step_time or step_work");
            if (options.number_size_bytes != std::floor(options.number_size_bytes))
              report_error("number_size", "must be a whole number of bytes");
          });
  return described;
}

std::unique_ptr<protocol::Workload> TimingTask::build(const TaskRequest& request) {
  constexpr double kDefaultSpeed_flops = 1e9;
  summary_ = fmt::format("timing: {} parameters, {} steps a round", options_.parameters, options_.local_steps);
  check_fragments(request, options_.parameters);
  return std::make_unique<TimingWorkload>(
      TimingWorkload::Shape{
          .parameters = options_.parameters,
          .number_bytes = static_cast<std::uint64_t>(options_.number_size_bytes),
          .step_flops = options_.step_work_flop.value_or(kDefaultSpeed_flops * options_.step_time_s.value_or(0)),
          .local_steps = options_.local_steps,
          .match_speed = options_.match_speed},
      request.miners, request.population, request.compressor, request.sharing, request.download_compressor);
}

}  // namespace stakemine::tasks
