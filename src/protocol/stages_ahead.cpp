// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages_ahead.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/protocol/link_delay.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/live/agenda.hpp"
#include "protocol/queue_ahead.hpp"
#include "protocol/stage_driver.hpp"

namespace stakemine::protocol {
namespace {

// The context of the stages, whose time may be later than the engine's. Stages act only through their requests.
class ContextAhead final : public engine::Context {
 public:
  explicit ContextAhead(engine::Context& proper) : proper_(proper) {}

  void go_to(VirtualTime time) { time_ = time; }
  [[nodiscard]] VirtualTime now() const override { return std::max(time_, proper_.now()); }
  [[nodiscard]] engine::ActorId self() const override { return proper_.self(); }
  void note(std::uint64_t value) override { proper_.note(value); }
  [[nodiscard]] engine::Totals totals() const override { return proper_.totals(); }
  void run_blocks(std::size_t count, const BlockWork& work) override { proper_.run_blocks(count, work); }

  engine::Sent send(engine::ActorId, std::uint32_t, const engine::Body&, std::uint64_t, Duration) override { refuse(); }
  void scatter(const engine::ScatterRequest&) override { refuse(); }
  engine::TimerId set_timer(Duration, std::uint32_t, const engine::Body&) override { refuse(); }
  bool cancel(engine::TimerId) override { refuse(); }
  void stop() override { refuse(); }

 private:
  [[noreturn]] static void refuse() { STAKEMINE_ASSERT(false, "a stage acts only through its requests"); }

  engine::Context& proper_;
  VirtualTime time_{};
};

struct AnsweredAhead {
  std::vector<VirtualTime> arrivals;
  std::uint64_t count = 0;
  VirtualTime end = kNever;
};

AnsweredAhead ask_over_own_links(const RunParts& parts, RoundStage& stage, RoundState& round, bool cancels,
                                 VirtualTime now) {
  const Request& request = round.request;
  QueueAhead queue{parts, request, now};
  AnsweredAhead answered{.arrivals = std::vector<VirtualTime>(request.targets.size(), kNever),
                         .end = request.timeout ? later(round.request_sent, *request.timeout) : kNever};
  const auto carry = [&](std::size_t target, network::Direction direction, VirtualTime departure,
                         const Population::LinkBytes& bytes) {
    const std::uint32_t node = miner_of(request.targets[target]);
    const double takes_s =
        parts.population.latency_s[node] + own_link_s(parts.population, parts.setup.tcp, node, bytes);
    return parts.faults.carry(node, direction, request.tag, departure, duration_from_seconds(takes_s));
  };
  const auto take = [&](std::size_t target, VirtualTime reached) {
    const VirtualTime arrival = queue.receive(target, reached);
    if (arrival > answered.end) return;
    answered.arrivals[target] = arrival;
    ++answered.count;
    if (arrival == answered.end) return;
    if ((request.condition != nullptr && request.condition->is_met_by(target)) ||
        answered.count == request.targets.size())
      answered.end = arrival;
  };
  Agenda agenda;
  const auto serve = [&, deadline = answered.end](std::size_t target, VirtualTime asked) {
    const auto busy = stage.respond(round, target, asked);
    if (!busy) return;
    const auto bytes = static_cast<double>(request.response_bytes[request.response_bytes.size() == 1 ? 0 : target]);
    const VirtualTime arrival = carry(target, network::Direction::to_hub, later(asked, *busy), {.from_node = bytes});
    if (arrival < deadline) agenda.at(arrival, std::bind_front(take, target));
  };
  const std::vector<VirtualTime> departures = queue.send_all(round.request_sent);
  for (std::size_t target = 0; target < request.targets.size(); ++target)
    agenda.at(carry(target, network::Direction::to_node, departures[target],
                    {.to_node = static_cast<double>(request.bytes[target])}),
              std::bind_front(serve, target));
  while (agenda.next() != kNever && (!cancels || agenda.next() <= answered.end)) agenda.run_next();
  return answered;
}

}  // namespace

VirtualTime run_stages_ahead(RunParts& parts, RoundPipeline& stages, RoundState& round, engine::Context& context) {
  ContextAhead ahead{context};
  for (bool has_request = run_stages(stages, round, ahead); has_request;) {
    const bool takes_time = (round.request.tag & kStageTag) != kRatingTag;
    const AnsweredAhead answered = ask_over_own_links(parts, *stages[round.stage], round, takes_time, context.now());
    if (takes_time) ahead.go_to(answered.end);
    has_request = continue_stages(stages, round, {round.request.tag, answered.count, answered.arrivals}, ahead);
  }
  return ahead.now();
}

}  // namespace stakemine::protocol
