// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/rating_traffic.hpp"

#include "stakemine/protocol/link_delay.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <bit>
#include <limits>

namespace stakemine::protocol {
namespace {

// All that the rest of a rating's way needs, so that a checkpoint has it.
struct RatingBody {
  std::uint64_t tag = 0;
  VirtualTime latest_arrival = kNever;  // of this message, for a response in time; kNever if that does not matter
  std::uint32_t busy_bits = std::bit_cast<std::uint32_t>(-1.0F);  // of a float, in seconds; negative: no response
  std::uint32_t response_bytes = 0;
};

}  // namespace

engine::Responses RatingTraffic::ask(RoundStage& stage) {
  Request& request = round_.request;
  const VirtualTime due = request.timeout ? later(round_.request_sent, *request.timeout) : kNever;
  arrivals_.assign(request.targets.size(), kNever);
  engine::Responses responses{.tag = request.tag, .arrivals = arrivals_};
  std::vector<Errand> errands;
  for (std::size_t target = 0; target < arrivals_.size(); ++target) {
    const std::uint32_t node = miner_of(request.targets[target]);
    const auto carry = [&](network::Direction direction, VirtualTime departure, const Population::LinkBytes& bytes) {
      const double takes_s =
          parts_.population.latency_s[node] + own_link_s(parts_.population, parts_.setup.tcp, node, bytes);
      return parts_.faults.carry(node, direction, request.tag, departure, duration_from_seconds(takes_s));
    };
    const std::uint64_t response_bytes = request.response_bytes[request.response_bytes.size() == 1 ? 0 : target];
    RatingBody body{.tag = request.tag,
                    .response_bytes = static_cast<std::uint32_t>(
                        std::min<std::uint64_t>(response_bytes, std::numeric_limits<std::uint32_t>::max()))};
    const VirtualTime asked = carry(network::Direction::to_node, round_.request_sent,
                                    {.to_node = static_cast<double>(request.bytes[target])});
    if (const auto busy = asked != kNever ? stage.respond(round_, target, asked) : std::nullopt) {
      body.busy_bits = std::bit_cast<std::uint32_t>(static_cast<float>(seconds(*busy)));
      const VirtualTime arrival =
          carry(network::Direction::to_hub, later(asked, *busy), {.from_node = static_cast<double>(response_bytes)});
      if (arrival < due) {
        arrivals_[target] = arrival;
        ++responses.count;
        if (due != kNever) body.latest_arrival = asked + (due - arrival);
      }
    }
    errands.push_back({.target = request.targets[target],
                       .slot = static_cast<std::uint32_t>(round_.number * arrivals_.size() + target),
                       .tag = request.tag,
                       .bytes = request.bytes[target],
                       .timeout = request.timeout,
                       .is_served_by_node = false,
                       .body = engine::Body::of(body)});
  }
  parts_.post->send(*this, errands);
  request.travelling = engine::Travelling::none;  // serve() counts the messages, in the round in which they arrive.
  return responses;
}

std::optional<Duration> RatingTraffic::serve(const Errand& errand, VirtualTime arrival) {
  const auto body = errand.body.as<RatingBody>();
  const auto busy_s = std::bit_cast<float>(body.busy_bits);
  const bool responds = busy_s >= 0;
  round_.record.metrics.add(kMessages, responds ? 2 : 1);
  round_.record.metrics.add(kBytes, errand.bytes + (responds ? body.response_bytes : 0));
  if (arrival > body.latest_arrival) ++parts_.tally.shortfalls().late_ratings;
  return responds ? std::optional{duration_from_seconds(busy_s)} : std::nullopt;
}

std::uint64_t RatingTraffic::response_bytes(const Errand& errand) const {
  return errand.body.as<RatingBody>().response_bytes;
}

}  // namespace stakemine::protocol
