// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/stage_driver.hpp"

#include "protocol/shared_metrics.hpp"
#include "protocol/stopwatch.hpp"
#include "protocol/waits/critical_path.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

void count_traffic(const Request& request, const engine::Responses& responses, MetricRow& metrics) {
  if (engine::requests_travel(request.travelling)) {
    double bytes = 0;
    for (const std::uint64_t size : request.bytes) bytes += static_cast<double>(size);
    metrics.add(kMessages, request.targets.size());
    metrics.add(kBytes, std::max(0.0, bytes - responses.cut.unsent_bytes));
  }
  if (!engine::responses_travel(request.travelling)) return;
  metrics.add(kMessages, responses.count);
  metrics.add(kBytes, responses.cut.partial_bytes);
  metrics.add(kBytes, request.response_bytes.size() == 1
                          ? static_cast<double>(responses.count) * static_cast<double>(request.response_bytes.front())
                          : static_cast<double>(response_bytes(request, responses)));
}

template <class Step>
bool has_request(RoundState& round, engine::Context& context, const Step& step) {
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
    if (has_request(round, context, [&] { return stages[round.stage]->begin(round, context); })) return true;
  }
  return false;
}

bool continue_stages(RoundPipeline& stages, RoundState& round, const engine::Responses& responses,
                     engine::Context& context) {
  count_traffic(round.request, responses, round.record.metrics);
  if (round.path != nullptr) round.path->end_request(round, responses, context.now());
  if (has_request(round, context, [&] { return stages[round.stage]->on_responses(round, responses, context); }))
    return true;
  ++round.stage;
  return run_stages(stages, round, context);
}

}  // namespace stakemine::protocol
