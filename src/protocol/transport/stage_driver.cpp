// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/stage_driver.hpp"

#include "protocol/shared_metrics.hpp"
#include "protocol/stopwatch.hpp"
#include "protocol/waits/critical_path.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

double taken_response_bytes(const Request& request, const engine::Responses& responses) {
  const bool are_all_equal = request.response_bytes.size() == 1;
  if (!are_all_equal) return static_cast<double>(response_bytes(request, responses));
  return static_cast<double>(responses.count) * static_cast<double>(request.response_bytes.front());
}

// Adds the messages and bytes of a request that has ended to the metrics, for each direction in which they travel.
void count_traffic(const Request& request, const engine::Responses& responses, MetricRow& metrics) {
  if (request.awaits_setups) return;  // RequestConversation has counted all of its traffic.
  if (engine::requests_travel(request.travelling)) {
    double bytes = responses.cut.repeated_bytes;
    for (const std::uint64_t size : request.bytes) bytes += static_cast<double>(size);
    metrics.add(kMessages, request.targets.size());
    metrics.add(kBytes, std::max(0.0, bytes - responses.cut.unsent_bytes));
  }
  if (!engine::responses_travel(request.travelling)) return;
  metrics.add(kMessages, responses.count);
  // The links may also have carried responses that were broken, or that came twice.
  const double counted_bytes = taken_response_bytes(request, responses) + responses.cut.partial_bytes;
  metrics.add(kBytes, std::max(counted_bytes, responses.cut.received_bytes.value_or(0)));
}

// Runs and times one step of the current stage. If the step makes a request, this stores it in the round and returns
// true.
template <class Step>
bool run_step_of_stage(RoundState& round, engine::Context& context, const Step& step) {
  const Stopwatch watch{round.stage_s[round.stage]};
  const std::optional<Request> request = step();
  if (!request) return false;
  round.request = *request;
  round.request_sent = context.now();
  if (round.path != nullptr) round.path->begin_request(round);
  return true;
}

}  // namespace

bool run_stages(RoundPipeline& stages, RoundState& round, engine::Context& context) {
  for (; round.stage < stages.size(); ++round.stage) {
    if (round.before_stage) round.before_stage();
    const auto begin_stage = [&] { return stages[round.stage]->begin(round, context); };
    const bool has_request = run_step_of_stage(round, context, begin_stage);
    if (has_request) return true;
  }
  return false;
}

bool continue_stages(RoundPipeline& stages, RoundState& round, const engine::Responses& responses,
                     engine::Context& context) {
  count_traffic(round.request, responses, round.record.metrics);
  if (round.path != nullptr) round.path->end_request(round, responses, context.now());
  const auto pass_responses = [&] { return stages[round.stage]->on_responses(round, responses, context); };
  const bool has_request = run_step_of_stage(round, context, pass_responses);
  if (has_request) return true;
  ++round.stage;
  return run_stages(stages, round, context);
}

}  // namespace stakemine::protocol
