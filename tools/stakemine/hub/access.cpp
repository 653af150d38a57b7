// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/access.hpp"

#include "stakemine/core/error.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::tools::hub {
namespace {

std::string random_digits(std::size_t bytes) {
  std::array<unsigned char, 32> drawn{};
  if (::getentropy(drawn.data(), bytes) != 0) throw RunError("the system has no random numbers for the hub's token");
  std::string digits;
  for (std::size_t i = 0; i < bytes; ++i) digits += fmt::format("{:02x}", drawn[i]);
  return digits;
}

// Takes the same time wherever the texts differ.
bool is_equal(std::string_view given, std::string_view secret) {
  if (given.size() != secret.size()) return false;
  unsigned difference = 0;
  for (std::size_t i = 0; i < given.size(); ++i)
    difference |= static_cast<unsigned char>(given[i]) ^ static_cast<unsigned char>(secret[i]);
  return difference == 0;
}

bool is_this_machine(std::string_view host) {
  for (const std::string_view name : {"localhost", "127.0.0.1", "[::1]"}) {
    if (!host.starts_with(name)) continue;
    const std::string_view port = host.substr(name.size());
    constexpr std::size_t kLongestPort = 6;  // with its colon
    return port.empty() || (port.front() == ':' && port.size() > 1 && port.size() <= kLongestPort &&
                            std::ranges::all_of(port.substr(1), [](char c) { return c >= '0' && c <= '9'; }));
  }
  return false;
}

}  // namespace

Access::Access(const std::string& url) : token_(random_digits(32)) {
  if (url.empty()) return;
  url_ = url.ends_with('/') ? url : url + '/';
  const bool is_secure = url.starts_with("https://");
  const std::string scheme = is_secure ? "https://" : "http://";
  if (url_.starts_with(scheme)) proxy_host_ = url_.substr(scheme.size(), url_.find('/', scheme.size()) - scheme.size());
  if (proxy_host_.empty() || proxy_host_.find_first_of("@*") != std::string::npos ||
      url.find_first_of("?# \t\r\n") != std::string::npos)
    throw UserError(
        fmt::format("--url: \"{}\" is not legal; expected an address such as https://example.org/proxy/8765/", url));
  // Browsers send the host in lower case, and without the usual port.
  for (char& letter : proxy_host_) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  if (proxy_host_.ends_with(is_secure ? ":443" : ":80")) proxy_host_.resize(proxy_host_.rfind(':'));
  proxy_origin_ = scheme + proxy_host_;
}

std::string Access::link(std::uint16_t port) const {
  if (!url_.empty()) return fmt::format("{}?token={}", url_, token_);
  return fmt::format("http://localhost:{}/?token={}", port, token_);
}

std::optional<Response> Access::refuse(const Request& request) const {
  const bool has_proxy = !url_.empty(), is_local = is_this_machine(request.host);
  if (!is_local && !(has_proxy && request.host == proxy_host_))
    return error_response(403, "Host: expected localhost, or the address of `stakemine hub --url`");
  if (request.origin && !(is_local && *request.origin == "http://" + request.host) &&
      !(has_proxy && *request.origin == proxy_origin_))
    return error_response(403, "Origin: expected the hub's own page");
  return std::nullopt;
}

bool Access::is_token(std::string_view given) const {
  return is_equal(given, token_);
}

bool Access::has_token(const Request& request) const {
  constexpr std::string_view kBearer = "Bearer ";
  const std::string_view given = request.authorization;
  return is_token(request.page_token) || (given.starts_with(kBearer) && is_token(given.substr(kBearer.size())));
}

}  // namespace stakemine::tools::hub
