// SPDX-License-Identifier: Apache-2.0
#include "system/round/reference/reference.hpp"

#include <cmath>
#include <numbers>
#include <utility>

#include <simgrid/Exception.hpp>

namespace reference {
namespace {

bool has_failed(const Call& call) {
  return call.node->fails_s(call.sent_s) <= now_s();
}

bool is_over(const Call& call) {
  return !call.outcome.empty() || has_failed(call);
}

// A message spends its latency at once, but gets no bandwidth before the earlier ones have arrived. One that has not
// left by the end of its call is dropped. Returns whether it has arrived.
bool send_in_order(Call& call, Connection& connection, sg::Host* from, sg::Host* to, std::uint64_t bytes) {
  const Connection current = sg::Semaphore::create(0), before = std::exchange(connection, current);
  sg::this_actor::sleep_for(call.node->latency_s);
  if (before != nullptr) before->acquire();
  if (!call.is_stopped) {
    const sg::ActorPtr sender =
        sg::Actor::create("transfer", sg::this_actor::get_host(), [=] { sg::Comm::sendto(from, to, bytes); });
    call.actors.push_back(sender);
    call.senders = {sender};
    sender->join();
  }
  current->release();
  return !call.is_stopped;
}

}  // namespace

sg::Mailbox* new_mailbox() {
  static std::uint64_t made = 0;
  return sg::Mailbox::by_name(std::to_string(++made));
}

std::vector<std::size_t> sending_order(std::size_t request, std::size_t messages) {
  const double beginning = std::fmod(static_cast<double>(request - 1) * std::numbers::phi, 1);
  std::vector<std::size_t> order(messages);
  for (std::size_t turn = 0; turn < messages; ++turn)
    order[turn] = (static_cast<std::size_t>(beginning * static_cast<double>(messages)) + turn) % messages;
  return order;
}

std::shared_ptr<Call> Caller::call(const Node& node, const std::vector<Range>& ranges, const Work& work) {
  auto made = std::make_shared<Call>();
  made->node = &node;
  made->ranges = ranges;
  made->sent_s = now_s();
  const auto take_turn = [free_s = free_s_, each_s = network_.message_s] {
    return *free_s = std::max(*free_s, now_s()) + each_s;
  };
  const double departure_s = take_turn();
  if (!node.host->is_on()) return made;
  sg::Mailbox *const requests = new_mailbox(), *const answers = new_mailbox();
  const auto compute = [=] {
    if (is_over(*made)) return false;
    made->began_s = now_s();
    if (!work(*made) || is_over(*made)) return false;
    made->done_s = now_s();
    return true;
  };
  const auto answer = [=] {
    requests->get<Call>();
    if (compute()) answers->put(made.get(), made->response_bytes);
  };
  const bool keeps_order = network_.prefetch > 0;
  const auto ask = [=, bytes = bytes_of(network_, ranges), responses = responses_, down = &to_nodes_[&node],
                    up = &from_nodes_[&node]] {
    sg::this_actor::sleep_until(departure_s);
    if (keeps_order) {
      send_in_order(*made, *down, sg::this_actor::get_host(), made->node->host, bytes);
      if (!compute()) return;
      if (!send_in_order(*made, *up, made->node->host, sg::this_actor::get_host(), made->response_bytes)) return;
    } else {
      requests->put(made.get(), bytes);
      answers->get<Call>();
    }
    if (has_failed(*made)) return;
    made->handled_s = take_turn();
    sg::this_actor::sleep_until(made->handled_s);
    if (!made->outcome.empty()) return;
    made->arrived_s = made->ended_s = now_s();
    made->outcome = "counted";
    responses->release();
  };
  const auto start = [&](sg::Host* host, const std::function<void()>& code) {
    made->actors.push_back(sg::Actor::create("call", host, [code] {
      try {
        code();
      } catch (const simgrid::NetworkFailureException&) {
        return;  // The other end is gone, and nobody is told.
      }
    }));
  };
  if (!keeps_order) start(node.host, answer);
  start(sg::this_actor::get_host(), ask);
  if (!keeps_order) made->senders = made->actors;
  return made;
}

std::shared_ptr<Call> Caller::call_miner(const Node& miner, const std::vector<Range>& ranges) {
  return call_miner(miner, ranges, std::make_shared<Machine>(miner.cores));
}

std::shared_ptr<Call> Caller::call_miner(const Node& miner, const std::vector<Range>& ranges,
                                         const std::shared_ptr<Machine>& machine) {
  return call(miner, ranges, [&network = network_, machine](Call& work) {
    const double takes_s = flop_of_busiest_core(network, work.ranges, machine->cores) / work.node->speed_flops;
    const double turn_s = std::max(now_s(), machine->free_s);
    machine->free_s = std::min(turn_s + takes_s, work.node->fails_s(work.sent_s));
    work.began_s = kNever;
    sg::this_actor::sleep_until(turn_s);
    if (is_over(work) || work.node->fails_s(work.sent_s) <= turn_s) return false;
    work.began_s = now_s();
    sg::this_actor::sleep_for(takes_s);
    work.response_bytes = work.ranges.size() * network.update_bytes;
    return true;
  });
}

bool Caller::next_response(double until_s) {
  if (until_s != kNever) return until_s > now_s() && !responses_->acquire_timeout(until_s - now_s());
  responses_->acquire();
  return true;
}

void time_out(Call& call) {
  call.ended_s = now_s();
  call.outcome = has_failed(call) ? "down" : "late";
  if (call.began_s == kNever || call.done_s != kNever) return;
  for (const sg::ActorPtr& actor : call.actors) actor->kill();
}

void stop_transfers(const std::shared_ptr<Call>& call, double time_s) {
  if (time_s == kNever) return;
  call->actors.push_back(sg::Actor::create("stop", sg::this_actor::get_host(), [call, time_s] {
    sg::this_actor::sleep_until(time_s + call->node->latency_s);
    if (call->handled_s > 0) return;
    call->is_stopped = true;
    for (const sg::ActorPtr& sender : call->senders) sender->kill();
  }));
}

void end_calls(const Calls& calls, const std::string& outcome) {
  for (const auto& call : calls) {
    if (!call->outcome.empty()) continue;
    call->ended_s = now_s();
    call->outcome = has_failed(*call) ? "down" : outcome;
    for (const sg::ActorPtr& actor : call->actors) actor->kill();
    end_calls(call->below, outcome);
  }
}

}  // namespace reference
