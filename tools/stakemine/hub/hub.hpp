// SPDX-License-Identifier: Apache-2.0
/// What the hub answers to each request. The README of this folder describes the interface.
#pragma once

#include "stakemine/hub/access.hpp"
#include "stakemine/hub/http.hpp"
#include "stakemine/hub/run_table.hpp"
#include "stakemine/hub/simulations.hpp"
#include "stakemine/hub/tickets.hpp"

#include <cstdint>
#include <filesystem>
#include <optional>

namespace stakemine::tools::hub {

/// Thread-safe.
class Hub {
 public:
  /// \param root the folder with the run directories. \param threads for each simulation; 0: as its config says.
  Hub(std::filesystem::path root, std::uint32_t threads, Simulations::Tell tell, Access access = Access{})
      : access_(std::move(access)),
        root_(root),
        table_(root),
        simulations_(std::move(root), threads, std::move(tell)) {}

  [[nodiscard]] const Access& access() const { return access_; }
  [[nodiscard]] Simulations& simulations() { return simulations_; }
  /// Never throws for a request's mistakes; they get a status from 400. Without the token or a ticket, a request gets
  /// only the hub's own page, which has no data.
  [[nodiscard]] Response respond(const Request& request);

 private:
  [[nodiscard]] std::optional<Response> public_file(const Request& request, const Target& target) const;
  [[nodiscard]] Response read(const Request& request, const Target& target);
  [[nodiscard]] Response act(const Request& request, const Target& target);
  [[nodiscard]] Response answer(const config::Value& body, const std::stop_token& stop) const;

  Access access_;
  Tickets tickets_;
  std::filesystem::path root_;
  RunTable table_;
  Simulations simulations_;
};

}  // namespace stakemine::tools::hub
