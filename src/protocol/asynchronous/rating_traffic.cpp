// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/rating_traffic.hpp"

#include "protocol/link_delay.hpp"
#include "protocol/messages.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>
#include <bit>
#include <limits>

namespace stakemine::protocol {
namespace {

// The request for a rating carries all that its response needs, so that a checkpoint contains that too.
struct RatingBody {
  std::uint64_t tag = 0;
  // If this request arrives later, a rating that was counted misses its deadline. kNever if that cannot happen.
  VirtualTime latest_arrival = kNever;
  // The validator's working time in seconds, as the bits of a float. It is negative if there is no response.
  std::uint32_t busy_bits = std::bit_cast<std::uint32_t>(-1.0F);
  std::uint32_t response_bytes = 0;
};

}  // namespace

engine::Responses RatingTraffic::ask(RoundStage& stage) {
  Request& request = round_.request;
  const VirtualTime due = request.timeout ? later(round_.request_sent, *request.timeout) : kNever;
  arrivals_.assign(request.targets.size(), kNever);
  engine::Responses responses{.tag = request.tag, .arrivals = arrivals_};
  // Predict each validator's rating, and make the real message to it.
  std::vector<Errand> errands;
  for (std::size_t target = 0; target < arrivals_.size(); ++target) {
    const engine::Body body = predict_rating(stage, target, due);
    if (arrivals_[target] != kNever) ++responses.count;
    // Give each round its own slots, because errands of earlier rounds may still be open.
    const auto slot = static_cast<std::uint32_t>(round_.number * arrivals_.size() + target);
    errands.push_back({.target = request.targets[target],
                       .slot = slot,
                       .tag = request.tag,
                       .bytes = request.bytes[target],
                       .timeout = request.timeout,
                       .is_served_by_node = false,  // serve() needs the coordinator's thread.
                       .body = body});
  }
  parts_.post->send(*this, errands);
  // Keep the messages out of this round's traffic. serve() counts them, in the round in which they arrive.
  request.travelling = engine::Travelling::none;
  return responses;
}

engine::Body RatingTraffic::predict_rating(RoundStage& stage, std::size_t target, VirtualTime due) {
  constexpr std::uint64_t kMaxResponseBytes = std::numeric_limits<std::uint32_t>::max();
  const Request& request = round_.request;
  const std::uint32_t node = miner_of(request.targets[target]);  // the validator's node
  const bool has_one_size_for_all = request.response_bytes.size() == 1;
  const std::uint64_t bytes_back = request.response_bytes[has_one_size_for_all ? 0 : target];
  RatingBody body{.tag = request.tag,
                  .response_bytes = static_cast<std::uint32_t>(std::min(bytes_back, kMaxResponseBytes))};

  // Let the request reach the validator, and let the validator work on it.
  const Population::LinkBytes download{.to_node = static_cast<double>(request.bytes[target])};
  const VirtualTime request_arrival = predict_arrival(node, network::Direction::to_node, round_.request_sent, download);
  if (request_arrival == kNever) return engine::Body::of(body);  // The request is lost.
  const std::optional<Duration> busy = stage.respond(round_, target, request_arrival);
  if (!busy) return engine::Body::of(body);  // The validator does not respond.
  const auto busy_s = static_cast<float>(seconds(*busy));
  body.busy_bits = std::bit_cast<std::uint32_t>(busy_s);

  // Count the rating if its response arrives in time.
  const Population::LinkBytes upload{.from_node = static_cast<double>(bytes_back)};
  const VirtualTime departure = later(request_arrival, *busy);
  const VirtualTime response_arrival = predict_arrival(node, network::Direction::to_hub, departure, upload);
  if (response_arrival < due) {
    arrivals_[target] = response_arrival;
    // The rating stays in time if the real request is delayed by no more than the slack.
    const Duration slack = due - response_arrival;
    if (due != kNever) body.latest_arrival = request_arrival + slack;
  }
  return engine::Body::of(body);
}

VirtualTime RatingTraffic::predict_arrival(std::uint32_t node, network::Direction direction, VirtualTime departure,
                                           const Population::LinkBytes& bytes) const {
  const double link_s = own_link_s(parts_.population, parts_.setup.tcp, node, bytes);
  const Duration takes = duration_from_seconds(parts_.population.latency_s[node] + link_s);
  return parts_.faults.carry(node, direction, round_.request.tag, departure, takes);
}

std::optional<Duration> RatingTraffic::serve(const Errand& errand, VirtualTime arrival) {
  const auto body = errand.body.as<RatingBody>();
  const auto busy_s = std::bit_cast<float>(body.busy_bits);
  const bool responds = busy_s >= 0;
  // Count the request, and the response if there is one.
  round_.record.metrics.add(kMessages, responds ? 2 : 1);
  round_.record.metrics.add(kBytes, errand.bytes + (responds ? body.response_bytes : 0));
  if (arrival > body.latest_arrival) ++parts_.tally.shortfalls().late_ratings;
  if (!responds) return std::nullopt;
  return duration_from_seconds(busy_s);
}

std::uint64_t RatingTraffic::response_bytes(const Errand& errand) const {
  return errand.body.as<RatingBody>().response_bytes;
}

}  // namespace stakemine::protocol
