// SPDX-License-Identifier: Apache-2.0
/// A request and its response as plain values, so that the hub's logic knows nothing of sockets.
#pragma once

#include "stakemine/input/value.hpp"

#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::tools::hub {

inline constexpr std::uint64_t kMostBodyBytes = 1 << 20;  ///< of a request

struct Request {
  std::string method, target;  ///< target: path and query as they were sent
  std::string host, authorization, content_type;
  std::optional<std::string> origin;
  std::string body = {};
  /// The header X-Stakemine-Token. The hub's page sends it, because a proxy may need Authorization for itself.
  std::string page_token = {};
  bool accepts_html = false;  ///< whether the client names HTML, as a browser does when it opens an address
  bool is_upgrade = false;    ///< whether the client asks for a WebSocket
  std::stop_token gone = {};  ///< requested when the client has disconnected or the hub ends
};

struct Response {
  int status = 200;  ///< 101: the connection becomes a WebSocket
  std::string content_type = "application/json";
  std::string body = "{}";
  std::vector<std::pair<std::string, std::string>> headers = {};  ///< in addition to those of every response
};

[[nodiscard]] Response json_response(const config::Value& body, int status = 200);
/// {"error": text}
[[nodiscard]] Response error_response(int status, std::string_view text);

/// A target such as /api/runs/a%20b?x=1, without its encoding.
struct Target {
  std::vector<std::string> path;                           ///< /api/runs: "api", "runs"; /: none
  std::vector<std::pair<std::string, std::string>> query;  ///< in the order of the target

  /// Returns nothing if the text is not a path with an optional query, or if its encoding is wrong.
  [[nodiscard]] static std::optional<Target> parse(std::string_view text);
  /// The first value of a key of the query; empty if there is none.
  [[nodiscard]] std::string value(std::string_view key) const;
  [[nodiscard]] std::vector<std::string> values(std::string_view key) const;
};

}  // namespace stakemine::tools::hub
