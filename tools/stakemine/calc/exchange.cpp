// SPDX-License-Identifier: Apache-2.0
#include "stakemine/calc/calc.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/protocol/exchange_config.hpp"

#include <algorithm>
#include <numeric>
#include <set>

#include <fmt/core.h>

namespace stakemine::tools {

/// One value for all miners, or a list with one each.
struct OneOrEach {
  std::vector<double> values{0};
};

}  // namespace stakemine::tools

namespace stakemine::config {

template <>
struct Codec<tools::OneOrEach> : PlainCodec {
  static void read(tools::OneOrEach& out, const Value& value, const FieldOptions& options, Reader& reader) {
    if (value.is_array()) return Codec<std::vector<double>>::read(out.values, value, options, reader);
    out.values.resize(1);
    Codec<double>::read(out.values.front(), value, options, reader);
  }
  static void write(const tools::OneOrEach& value, const FieldOptions& options, JsonWriter& writer) {
    Codec<std::vector<double>>::write(value.values, options, writer);
  }
  static Value schema(const FieldOptions& options, SchemaBuilder&) { return number_schema(options); }
  static std::string type_text(const FieldOptions& options) { return number_text(options) + ", or a list"; }
};

}  // namespace stakemine::config

namespace stakemine::tools {
namespace {

using config::Description;
using network::GossipFormation;

// Limits that no realistic request exceeds, and within which the product of two numbers is finite.
constexpr config::Range kLinkRate{.minimum = 1e-30, .maximum = 1e30};
constexpr config::Range kSize{.minimum = 0, .maximum = 1e30};
constexpr config::Range kSeconds{.minimum = 0, .maximum = 1e12};
constexpr std::uint64_t kMostValues = 100'000'000;

struct Link : network::PeerLink {
  static const config::ObjectDescription& description() {
    static const auto described =
        Description<Link>("exchange_link", "The link of a miner or of the hub.")
            .field<double>("upload_Bps", &Link::upload_Bps, "Bandwidth from this node.",
                           {.range = kLinkRate, .required = true})
            .field<double>("download_Bps", &Link::download_Bps, "Bandwidth to this node.",
                           {.range = kLinkRate, .required = true})
            .field<double>("latency_s", &Link::latency_s, "Latency in one direction.", {.range = kSeconds});
    return described;
  }
};

struct ExchangeRequest {
  protocol::ExchangeConfig exchange;
  std::vector<Link> links;
  std::optional<Link> hub;
  OneOrEach bytes, ready_s;
  double model_bytes = 0;
  std::uint64_t round = 1;
  std::optional<std::vector<std::uint64_t>> places;
  std::optional<std::vector<double>> values;
  std::uint64_t rounds = 1;
  std::optional<std::vector<std::vector<std::uint32_t>>> orders, present;

  static const config::ObjectDescription& description();
};

[[nodiscard]] const network::GossipOptions* gossip_of(const ExchangeRequest& request) {
  return request.exchange.pattern.options_as<network::GossipOptions>();
}

void check_lengths(const ExchangeRequest& request, const config::ReportError& report_error) {
  const std::size_t miners = request.values ? request.values->size() : request.links.size();
  const auto need = [&](std::string_view field, std::size_t length, std::size_t wanted, std::string_view each) {
    if (length != wanted) report_error(field, fmt::format("has {} entries; expected {}, one {}", length, wanted, each));
  };
  if (request.bytes.values.size() != 1) need("bytes", request.bytes.values.size(), miners, "a miner");
  if (request.ready_s.values.size() != 1) need("ready_s", request.ready_s.values.size(), miners, "a miner");
  if (request.places) need("places", request.places->size(), miners, "a miner");
  if (!request.values) return;
  if (request.rounds > kMostValues / std::max<std::size_t>(1, miners))
    return report_error("rounds", fmt::format("gives more than {} values; expected fewer", kMostValues));
  if (request.orders) need("orders", request.orders->size(), request.rounds, "a round");
  if (!request.present) return;
  need("present", request.present->size(), request.rounds, "a round");
  for (const auto& round : *request.present) need("present", round.size(), miners, "a miner in each round");
}

void check_places(const ExchangeRequest& request, const network::GossipOptions& gossip,
                  const config::ReportError& report_error) {
  if (gossip.formation != GossipFormation::grid) return;
  const std::size_t miners = request.values ? request.values->size() : request.links.size();
  if (gossip.places() < miners)
    report_error(
        "exchange",
        fmt::format("has a grid of {} places for {} miners; expected at least as many places: a larger size or "
                    "more dimensions",
                    gossip.places(), miners));
  if (!request.places) return;
  const std::set<std::uint64_t> distinct{request.places->begin(), request.places->end()};
  if (distinct.size() != request.places->size() || (!distinct.empty() && *distinct.rbegin() >= gossip.places()))
    report_error("places", fmt::format("must be distinct numbers below {}", gossip.places()));
}

void check_orders(const ExchangeRequest& request, const config::ReportError& report_error) {
  if (!request.orders) return;
  const std::size_t miners = request.values ? request.values->size() : 0;
  for (const auto& order : *request.orders) {
    const std::set<std::uint32_t> distinct{order.begin(), order.end()};
    if (distinct.size() != order.size() || (!distinct.empty() && *distinct.rbegin() >= miners))
      return report_error("orders", fmt::format("must name distinct miners, from 0 to {}", miners - 1));
  }
}

const config::ObjectDescription& ExchangeRequest::description() {
  static const auto described =
      Description<ExchangeRequest>("exchange", "When miners have the result of an exchange, or what gossip averages.")
          .field("exchange", &ExchangeRequest::exchange, "How updates travel, as in a config.", {.required = true})
          .field("links", &ExchangeRequest::links, "The miners' links.")
          .field("hub", &ExchangeRequest::hub, "The link of the hub or the store.")
          .field("bytes", &ExchangeRequest::bytes, "Size of an update: one for all miners, or one each.",
                 {.range = kSize})
          .field("model_bytes", &ExchangeRequest::model_bytes, "Size of the model that a hub sends back.",
                 {.range = kSize})
          .field("ready_s", &ExchangeRequest::ready_s, "When the updates are ready. Default: 0.", {.range = kSeconds})
          .field("round", &ExchangeRequest::round, "Number of the round, for a grid.", {.range = config::at_least(1)})
          .field("places", &ExchangeRequest::places, "The miners' places in a grid. Default: their indices.")
          .field("values", &ExchangeRequest::values, "One value for each miner, which gossip averages.")
          .field("rounds", &ExchangeRequest::rounds, "Number of rounds of averaging.")
          .field("orders", &ExchangeRequest::orders, "An order of the miners for each round of random groups.")
          .field("present", &ExchangeRequest::present, "For each round and miner: 1 if it takes part, else 0.")
          .check(check_lengths)
          .check(check_orders)
          .check([](const ExchangeRequest& request, const config::ReportError& report_error) {
            const network::GossipOptions* const gossip = gossip_of(request);
            if (gossip != nullptr) check_places(request, *gossip, report_error);
            if (request.values && gossip == nullptr) report_error("values", "are averaged only by \"gossip\"");
            if (request.values && gossip != nullptr && gossip->formation == GossipFormation::random && !request.orders)
              report_error("orders", "is required for random groups");
            const bool needs_hub = !request.exchange.is_direct() && !request.exchange.is_tree();
            if (needs_hub && !request.hub) report_error("hub", "is required for this type of exchange");
          });
  return described;
}

std::vector<double> each(const OneOrEach& given, std::size_t miners) {
  return given.values.size() == 1 ? std::vector<double>(miners, given.values.front()) : given.values;
}

config::Value cost_of(const ExchangeRequest& request) {
  const std::vector<network::PeerLink> links{request.links.begin(), request.links.end()};
  const std::vector<double> bytes = each(request.bytes, links.size()), ready_s = each(request.ready_s, links.size());
  const network::ExchangeCost cost = request.exchange.pattern.make()->cost(
      {.links = links,
       .bytes = bytes,
       .ready_s = ready_s,
       .hub = request.hub.value_or(Link{}),
       .model_bytes = request.model_bytes,
       .round = request.round,
       .places = request.places ? std::span<const std::uint64_t>{*request.places} : std::span<const std::uint64_t>{}});
  return config::Value::make_object({{"finish_s", to_value(cost.finish_s)},
                                     {"sent_bytes", to_value(cost.sent_bytes)},
                                     {"received_bytes", to_value(cost.received_bytes)}});
}

config::Value averages_of(const ExchangeRequest& request, const network::GossipOptions& gossip) {
  std::vector<double> values = *request.values;
  std::vector<std::uint64_t> places(values.size());
  std::iota(places.begin(), places.end(), std::uint64_t{0});
  if (request.places) places = *request.places;
  config::Value::Array rounds;
  for (std::uint64_t round = 0; round < request.rounds; ++round) {
    std::vector<std::uint32_t> order(values.size());
    std::iota(order.begin(), order.end(), 0U);
    if (request.orders) order = (*request.orders)[round];
    if (request.present)
      std::erase_if(order, [&](std::uint32_t miner) { return (*request.present)[round][miner] == 0; });
    const auto groups = gossip.formation == GossipFormation::random
                            ? network::random_groups(order, gossip.size)
                            : network::grid_groups(order, places, gossip, round + 1);
    network::average_in_groups(groups, {values.data(), values.size(), 1});
    rounds.push_back(to_value(values));
  }
  return config::Value::make_object({{"values", std::move(rounds)}});
}

}  // namespace

config::Value calc_exchange(const config::Value& value) {
  const auto request = read_request<ExchangeRequest>(value);
  if (request.exchange.is_all_reduce() && request.exchange.selects_numbers())
    throw UserError(R"(request: /exchange/compression: sums of selected numbers have no fixed size; remove "top_k")");
  return request.values ? averages_of(request, *gossip_of(request)) : cost_of(request);
}

}  // namespace stakemine::tools
