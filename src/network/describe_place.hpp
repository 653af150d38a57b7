// SPDX-License-Identifier: Apache-2.0
/// Describes the options that regions and the nodes of a graph share.
#pragma once

#include "stakemine/config/description.hpp"

#include "network/placing.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::network {

/// Describes the fields of a PlaceConfig for a struct that inherits from it, and checks each place.
template <class T>
[[nodiscard]] config::Description<T> place_description(std::string name, std::string summary) {
  return config::Description<T>(std::move(name), std::move(summary))
      .template field<std::string>("name", &T::name, "Unique name.", {.required = true})
      .template field<std::optional<std::uint64_t>>(
          "count", &T::count, "Number of nodes at this place: miners in the order of the file, then validators.",
          {.range = config::at_least(0)})
      .template field<std::optional<double>>(
          "share", &T::share, "Share of the nodes at this place, spread evenly over the order of the file.",
          {.dimension = config::Dimension::share, .range = config::between(0, 1)})
      .template field<std::vector<std::string>>("groups", &T::groups,
                                                "Names of the groups of miners and validators at this place.")
      .check([](const T& place, const config::ReportError& report_error) { check_place(place, report_error); });
}

}  // namespace stakemine::network
