// SPDX-License-Identifier: Apache-2.0
/// Decides who may use the hub. Whoever may can do what the user can do in a terminal, since a config may name any file
/// that the user can read. Web pages of strangers, other programs on this machine and other users must be kept out.
/// A cookie must never give a right, because browsers send it to every port of a host.
#pragma once

#include "stakemine/hub/http.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace stakemine::tools::hub {

/// Immutable; thread-safe.
class Access {
 public:
  /// Draws a token of 256 bits. \throws RunError
  /// \param url the address at which a proxy shows the hub; its host and its origin are then accepted, too. The proxy
  /// must remove the path of this address from requests. \throws UserError if it is no such address.
  explicit Access(const std::string& url = "");

  /// The link with which the user opens the hub.
  [[nodiscard]] std::string link(std::uint16_t port) const;

  /// Returns the response to a request that must not be answered, even with the token:
  /// - 403 unless `Host` is this machine, with any port. This stops pages whose name was pointed to this machine
  ///   (DNS rebinding).
  /// - 403 if `Origin` is present and not the hub's own. This stops pages of other servers, on this machine too.
  [[nodiscard]] std::optional<Response> refuse(const Request& request) const;

  [[nodiscard]] bool is_token(std::string_view given) const;
  /// Whether a header has the token.
  [[nodiscard]] bool has_token(const Request& request) const;

 private:
  std::string token_;
  std::string url_, proxy_origin_, proxy_host_;  // empty without a proxy
};

}  // namespace stakemine::tools::hub
