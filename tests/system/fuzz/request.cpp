// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/hub.hpp"

#include "system/fuzz/targets.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::fuzz {
namespace {

bool is_public(std::string_view target) {
  const std::vector<std::string> path = tools::hub::Target::parse(target).value().path;
  return path.empty() || (path.size() == 1 && (path[0] == "network" || path[0] == "hub.css" || path[0] == "hub.js"));
}

}  // namespace

// The first four lines are the method, the target, the host and the page's token; the rest is the body.
void request(Bytes bytes) {
  using tools::hub::Hub;
  static Hub hub{"/nonexistent", 1, [](const std::string&, const std::string&) {}};
  static const std::string token = [] {
    const std::string link = hub.access().link(1);
    return link.substr(link.find('=') + 1);
  }();
  std::string_view rest{reinterpret_cast<const char*>(bytes.data()), bytes.size()};
  const auto line = [&] {
    const std::size_t end = std::min(rest.find('\n'), rest.size());
    const std::string text{rest.substr(0, end)};
    rest.remove_prefix(std::min(end + 1, rest.size()));
    return text;
  };
  tools::hub::Request made;
  made.method = line();
  made.target = line();
  made.host = line();
  made.page_token = line();
  made.content_type = "application/json";
  made.body = rest;
  const tools::hub::Response refusal = hub.respond(made);
  expect(refusal.status >= 400 || is_public(made.target), "the hub answers only with its own page without its token");
  // A config without miners is refused, so no simulation takes time or writes files. An escape could spell that key.
  if (made.body.find("miners") != std::string::npos || made.body.find("\\u00") != std::string::npos) return;
  made.host = "localhost";
  made.authorization = "Bearer " + token;
  const int status = hub.respond(made).status;
  expect(status >= 200 && status < 500, "every request gets a response");
}

}  // namespace stakemine::fuzz
