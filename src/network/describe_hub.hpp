// SPDX-License-Identifier: Apache-2.0
/// Describes the options that the coordinator's link has in every network model.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/network/network_model.hpp"

#include "config/spelled_number.hpp"

#include <cmath>
#include <optional>
#include <utility>

namespace stakemine::network {

/// Adds the fields of a HubConfig to the description of T, which is one or inherits from it.
template <class T>
[[nodiscard]] config::Description<T> with_hub_fields(config::Description<T> description) {
  const config::FieldOptions rate{.dimension = config::Dimension::bandwidth,
                                  .range = config::above(0),
                                  .relief = config::rises("the coordinator's link")};
  // The number of miners is not known yet, so one server stands in for it.
  const auto parse_servers = [](std::string_view text) {
    return text == "per_miner" ? std::optional{1.0} : std::nullopt;
  };
  return std::move(description)
      .template field<double>("bandwidth", &T::bandwidth_bps, "Capacity in each direction, shared by all transfers.",
                              rate)
      .template field<std::optional<double>>("upload", &T::upload_bps,
                                             "Capacity from the coordinator. Default: bandwidth.", rate)
      .template field<std::optional<double>>("download", &T::download_bps,
                                             "Capacity to the coordinator. Default: bandwidth.", rate)
      .field(config::SpelledNumber<T, std::optional<std::uint32_t>>{
          "servers",
          &T::servers,
          {R"("per_miner")", "per_miner", parse_servers, &T::has_server_per_miner},
          "Number of parameter servers. Each has this link, and carries an equal slice of every message. Default: 1.",
          {.range = config::between(1, 1e6), .relief = config::multiplies("the coordinator's link")}})
      .check([](const T& hub, const config::ReportError& report_error) {
        const double growth = hub.has_server_per_miner ? static_cast<double>(kMaximumMiners) : 1;
        if (!std::isfinite(growth * hub.from_hub_bps()) || !std::isfinite(growth * hub.to_hub_bps()))
          report_error("servers", "have more than 1e308 bit/s together; expected fewer, or a lower bandwidth");
      });
}

}  // namespace stakemine::network
