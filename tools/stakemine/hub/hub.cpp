// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/hub.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/hub/config_sources.hpp"
#include "stakemine/hub/config_text.hpp"
#include "stakemine/hub/editor.hpp"
#include "stakemine/hub/request_body.hpp"
#include "stakemine/hub/run_comparison.hpp"
#include "stakemine/hub/run_files.hpp"
#include "stakemine/hub/run_order.hpp"
#include "stakemine/hub/table_rows.hpp"

#include "input/json/json.hpp"
#include "report/page_data/hub_page.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::tools::hub {
namespace {

using config::Value;

// A line of a UserError is "config:LINE: /pointer: message", where the line and the pointer may be missing.
Value mistake_in(std::string_view text) {
  const std::string name = std::string{ConfigText::kName} + ':';
  std::uint64_t line = 0;
  if (text.starts_with(name)) {
    std::from_chars(text.data() + name.size(), text.data() + text.size(), line);
    text.remove_prefix(std::min(text.find(' ') + 1, text.size()));
  }
  const std::size_t end = text.starts_with('/') ? text.find(": ") : std::string_view::npos;
  const bool has_pointer = end != std::string_view::npos;
  Value mistake = Value::make_object(
      {{"pointer", has_pointer ? text.substr(0, end) : "/"}, {"message", has_pointer ? text.substr(end + 2) : text}});
  if (line > 0) mistake.set("line", line);
  return mistake;
}

Response errors_response(const UserError& error) {
  Value::Array errors;
  for (const std::string& line : error.lines()) errors.push_back(mistake_in(line));
  return json_response(Value::make_object({{"errors", std::move(errors)}}), 422);
}

// The run in /api/runs/ID/LAST. A proxy may have decoded the slashes in its id.
std::string run_in(const std::vector<std::string>& path) {
  return fmt::format("{}", fmt::join(path.begin() + 2, path.end() - 1, "/"));
}

Response order_response(const RunRows& rows, const Target& target) {
  Value::Array ids;
  for (const auto& row : sorted(filtered(rows, target.value("filter")), target.value("sort")))
    ids.emplace_back(row->text("id"));
  return json_response(Value::make_object({{"runs", std::move(ids)}}));
}

std::string_view content_type(std::string_view file) {
  const std::string_view ending = file.substr(std::min(file.rfind('.'), file.size()));
  if (ending == ".json") return "application/json";
  if (ending == ".csv") return "text/csv; charset=utf-8";
  if (ending == ".html") return "text/html; charset=utf-8";
  return "application/octet-stream";
}

Response file_response(const std::filesystem::path& root, const std::string& run, const std::string& name) {
  const bool is_page = name == "report.html" && page_row(root, run).is_object();
  const auto file = is_page ? RunFile::open_page(root, run) : RunFile::open(root, run, name);
  if (!file) return error_response(404, "there is no such file");
  constexpr std::uint64_t kMostBytes = std::uint64_t{1} << 30;
  if (file->bytes() > kMostBytes)
    return error_response(413, "the file is too large for a browser; open it in its folder");
  Response response{.content_type = std::string{content_type(name)}, .body = file->text()};
  // Whoever wrote the run directory also wrote its page: it may draw, but it is no part of the hub.
  if (name.ends_with(".html"))
    response.headers.emplace_back(
        "Content-Security-Policy",
        "sandbox allow-scripts allow-downloads; default-src 'none'; script-src 'unsafe-inline'; "
        "style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'");
  return response;
}

// The page names its files by relative paths, since a proxy may show the hub below any path.
// \param screen tells the page's script what to do; screens.js has the values.
Response page_response(const Request& request, std::string_view screen) {
  const std::string_view path = std::string_view{request.target}.substr(0, request.target.find('?'));
  std::string root = "./";
  for (auto depth = std::ranges::count(path, '/'); depth > 1; --depth) root += "../";
  const std::string_view html = report::hub_page().html;
  return {.content_type = "text/html; charset=utf-8",
          .body = fmt::format(fmt::runtime(html), fmt::arg("root", root), fmt::arg("screen", screen))};
}

// A browser gets a page that asks again with a ticket. After a 401, it would forget the password of a proxy.
Response refuse_without_token(const Request& request) {
  if (request.method != "GET" || !request.accepts_html)
    return error_response(401, "Open the link that `stakemine hub` has printed.");
  Response page = page_response(request, "file");
  page.status = 403;
  return page;
}

bool is_json(std::string_view content_type) {
  return content_type.substr(0, content_type.find(';')) == "application/json";
}

}  // namespace

Response Hub::respond(const Request& request) {
  const std::optional<Target> target = Target::parse(request.target);
  if (!target) return error_response(400, "the address is malformed");
  if (auto refusal = access_.refuse(request)) return *std::move(refusal);
  if (auto file = public_file(request, *target)) return *std::move(file);
  const bool has_ticket = request.method == "GET" && tickets_.redeem(*target);
  if (!has_ticket && !access_.has_token(request)) return refuse_without_token(request);
  if (request.method == "POST" && !is_json(request.content_type))
    return error_response(415, "Content-Type: expected application/json");
  try {
    if (request.method == "GET") return read(request, *target);
    if (request.method == "POST") return act(request, *target);
    return error_response(405, "expected GET or POST");
  } catch (const BadRequest& error) {
    return error_response(400, error.what());
  } catch (const UserError& error) {
    return errors_response(error);
  } catch (const std::exception& error) {
    return error_response(500, error.what());
  }
}

std::optional<Response> Hub::public_file(const Request& request, const Target& target) const {
  if (request.method != "GET") return std::nullopt;
  const std::vector<std::string>& path = target.path;
  const report::HubPage& page = report::hub_page();
  if (path.empty()) return page_response(request, access_.is_token(target.value("token")) ? "link" : "runs");
  if (path == std::vector<std::string>{"network"}) return page_response(request, "network");
  if (path == std::vector<std::string>{"hub.css"})
    return Response{.content_type = "text/css; charset=utf-8", .body = page.style};
  if (path == std::vector<std::string>{"hub.js"})
    return Response{.content_type = "text/javascript; charset=utf-8", .body = page.script};
  return std::nullopt;
}

Response Hub::read(const Request& request, const Target& target) {
  const std::vector<std::string>& path = target.path;
  if (path.size() < 2 || path[0] != "api") return error_response(404, "there is no such page");
  if (path.size() >= 4 && path[1] == "runs") return file_response(root_, run_in(path), path.back());
  if (path.size() != 2) return error_response(404, "there is no such request");
  if (path[1] == "runs") {
    std::ostringstream text;
    config::JsonTextWriter json{text, config::Layout::compact};
    table_.write(json, simulations_.own_runs());
    return {.body = std::move(text).str()};
  }
  if (path[1] == "order") return order_response(table_.rows(), target);
  if (path[1] == "curves") return curves_of_runs(root_, target);
  if (path[1] == "compare") return comparison_of_runs(root_, target);
  if (path[1] == "networks") return list_of_networks();
  if (path[1] == "config") return config_source(root_, target);
  if (path[1] == "live")
    return request.is_upgrade ? Response{.status = 101} : error_response(400, "expected a WebSocket");
  return error_response(404, "there is no such request");
}

Response Hub::answer(const Value& body, const std::stop_token& stop) const {
  constexpr double kMaxSeconds = 86'400;
  constexpr double kMaxLaterSeed = 1e6;
  const double target = number_in(body, "target", kUsualTarget, 0, 1);
  const double within_s = number_in(body, "within_s", 1, 1e-3, kMaxSeconds);
  const auto later = static_cast<std::uint64_t>(number_in(body, "later_seed", 0, 0, kMaxLaterSeed));
  return {.body = simulations_.answer(ConfigText::of_request(body).read_with_seed(later), target, within_s, stop)};
}

Response Hub::act(const Request& request, const Target& target) {
  if (!target.value("ticket").empty()) {
    tickets_.add(target);
    return {.status = 201};
  }
  const std::vector<std::string>& path = target.path;
  if (path.size() < 2 || path[0] != "api") return error_response(404, "there is no such request");
  if (path.size() == 4 && path[1] == "runs" && path[3] == "stop")
    return simulations_.stop(path[2]) ? Response{.status = 202} : error_response(404, "no such run is in progress");
  if (path.size() != 2) return error_response(404, "there is no such request");
  Value body;
  try {
    body = config::parse_json(request.body, "request");
  } catch (const UserError& error) {
    throw BadRequest(error.what());
  }
  if (path[1] == "edit") return edit(body, request.gone);
  if (path[1] == "try") return answer(body, request.gone);
  if (path[1] == "runs") {
    const std::string run = simulations_.start(ConfigText::of_request(body).read_as_kept(body));
    return json_response(Value::make_object({{"run", run}}), 201);
  }
  if (path[1] == "share") return share(body, request.gone);
  return error_response(404, "there is no such request");
}

}  // namespace stakemine::tools::hub
