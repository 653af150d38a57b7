// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/hub.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/hub/table_rows.hpp"
#include "stakemine/report/whatif.hpp"

#include "core/platform/platform.hpp"
#include "engine/workers.hpp"
#include "experiment/config/old_formats.hpp"
#include "input/json/json.hpp"
#include "report/page_data/hub_page.hpp"
#include "report/store/json_members.hpp"

#include <algorithm>
#include <charconv>
#include <functional>
#include <sstream>

#include <fmt/format.h>

namespace stakemine::tools::hub {
namespace {

using config::Value;

constexpr double kUsualTarget = 0.95;

// A request that is well-formed JSON but lacks something. Becomes status 400.
class BadRequest final : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

const Value& member(const Value& object, std::string_view key) {
  const Value* const value = object.find(key);
  if (value == nullptr) throw BadRequest(fmt::format("\"{}\" is missing", key));
  return *value;
}

const Value& config_in(const Value& body) {
  const Value& config = member(body, "config");
  if (!config.is_object()) throw UserError("expected a config, which is a JSON object");
  return config;
}

double number_in(const Value& body, std::string_view key, double usual, double least, double most) {
  const Value* const value = body.find(key);
  if (value == nullptr || value->is_null()) return usual;
  if (!value->is_number() || !(value->number() >= least && value->number() <= most))
    throw BadRequest(fmt::format("\"{}\": expected a number from {} to {}", key, least, most));
  return value->number();
}

// A line of a UserError is "config:LINE: /pointer: message", where the line and the pointer may be missing.
Response errors_response(const UserError& error) {
  Value::Array errors;
  for (std::string_view line : error.lines()) {
    constexpr std::string_view kName = "config:";
    if (line.starts_with(kName)) line.remove_prefix(std::min(line.find(' ') + 1, line.size()));
    const std::size_t end = line.starts_with('/') ? line.find(": ") : std::string_view::npos;
    const bool has_pointer = end != std::string_view::npos;
    errors.push_back(Value::make_object({{"pointer", has_pointer ? line.substr(0, end) : "/"},
                                         {"message", has_pointer ? line.substr(end + 2) : line}}));
  }
  return {.status = 422, .body = config::to_json(Value::make_object({{"errors", std::move(errors)}}))};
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

// The editor sends its config back, together with a few other members.
bool fits_in_request(const Value& config) {
  constexpr std::size_t kOtherBytes = 1024;
  return config::to_json(config).size() + kOtherBytes <= kMostBodyBytes;
}

// A stored config repeats all defaults in each group, which makes a list of single miners several times as long.
void omit_defaults_of_groups(Value& config) {
  if (!config.is_object()) return;
  const experiment::MinerGroup plain;
  config::ValueBuilder builder;
  experiment::MinerGroup::description().write(&plain, builder);
  const Value defaults = builder.take();
  const auto is_default = [&](const config::Entry& field) {
    const Value* const usual = defaults.find(field.key);
    return usual != nullptr && config::to_json(*usual) == config::to_json(field.value);
  };
  for (config::Entry& section : config.object()) {
    if (section.key != "miners" || !section.value.is_array()) continue;
    for (Value& group : section.value.array())
      if (group.is_object() && group.find("table") == nullptr) std::erase_if(group.object(), is_default);
  }
}

// The page names its files by relative paths, since a proxy may show the hub below any path.
// \param screen tells the page's script what to do; network.js has the values.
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
  if (path.size() == 4 && path[1] == "runs") return file_response(root_, path[2], path[3]);
  if (path.size() != 2) return error_response(404, "there is no such request");
  if (path[1] == "runs") {
    std::ostringstream text;
    config::JsonTextWriter json{text, config::Layout::compact};
    table_.write(json, simulations_.started());
    return {.body = std::move(text).str()};
  }
  if (path[1] == "curves") return curves(target);
  if (path[1] == "config") return config_of(target.value("from"));
  if (path[1] == "live")
    return request.is_upgrade ? Response{.status = 101} : error_response(400, "expected a WebSocket");
  return error_response(404, "there is no such request");
}

Response Hub::curves(const Target& target) const {
  constexpr std::size_t kMostRuns = 12, kMostPoints = 1'000'000, kUsualPoints = 800;
  const auto value_or = [&](std::string_view key, const char* usual) {
    std::string value = target.value(key);
    return value.empty() ? std::string{usual} : value;
  };
  const std::string x = value_or("x", "virtual_time_s"), y = value_or("y", "test_accuracy");
  const std::string wanted = value_or("points", "");
  std::size_t points = kUsualPoints;
  if (const auto [end, error] = std::from_chars(wanted.data(), wanted.data() + wanted.size(), points);
      !wanted.empty() && (error != std::errc{} || *end != '\0' || points < 1 || points > kMostPoints))
    throw BadRequest(fmt::format("points: expected a whole number from 1 to {}", kMostPoints));
  const std::vector<std::string> runs = target.values("run");
  if (runs.size() > kMostRuns) throw BadRequest(fmt::format("run: expected at most {}", kMostRuns));
  std::vector<std::optional<Curve>> curves(runs.size());
  (void)engine::run_jobs(runs.size(), engine::worker_count(0), {}, [&](std::uint64_t i) -> std::function<void()> {
    try {
      if (const auto file = RunFile::open(root_, runs[i], "rounds.csv")) curves[i] = read_curve(*file, x, y, points);
    } catch (const UserError& error) {
      const std::string_view reason = error.what();  // begins with a path that means nothing to the user
      throw BadRequest(fmt::format("{}/rounds.csv:{}", runs[i], reason.substr(reason.find(':') + 1)));
    }
    return [] {};
  });
  std::ostringstream text;
  config::JsonTextWriter json{text, config::Layout::compact};
  report::JsonMembers members{json};
  json.begin_object();
  json.key("curves");
  json.begin_array();
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (!curves[i] && std::ranges::count(simulations_.started(), runs[i], &StartedRun::id) == 0)
      return error_response(404, "there is no such run");
    if (!curves[i]) continue;  // it is still running
    json.begin_object();
    members.text("run", runs[i]);
    members.numbers("x", curves[i]->x);
    members.numbers("low", curves[i]->low);
    members.numbers("high", curves[i]->high);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return {.body = std::move(text).str()};
}

Response Hub::config_of(const std::string& run) const {
  Value config;
  if (run.empty()) {
    const std::string file = config::find_config("quickstart", config::shipped_folder(platform::program_file()));
    config = config::parse_json(experiment::resolved_text(experiment::read_config(file)), "config");
  } else {
    const auto file = RunFile::open(root_, run, "config.json");
    constexpr std::uint64_t kMostBytes = 16 << 20;
    constexpr const char* kTooLarge = "the config is too large to edit here; change it with `stakemine run --set`";
    if (!file) return error_response(404, "there is no such run");
    if (file->bytes() > kMostBytes) return error_response(413, kTooLarge);
    config = config::parse_json(file->text(), "config");
    if (experiment::has_old_defaults(root_ / run / "config.json"))
      config = experiment::with_old_defaults(std::move(config), root_ / run / "config.json");
    if (file->bytes() > kMostBodyBytes) {
      omit_defaults_of_groups(config);
      if (!fits_in_request(config)) return error_response(413, kTooLarge);
    }
  }
  return {.body = config::to_json(Value::make_object(
              {{"name", run.empty() ? std::string{"quickstart"} : run}, {"config", std::move(config)}}))};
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
  if (path[1] == "try") {
    constexpr double kMostSeconds = 86'400;
    return {.body = simulations_.answer(config_in(body), number_in(body, "target", kUsualTarget, 0, 1),
                                        number_in(body, "within_s", 1, 1e-3, kMostSeconds), request.gone)};
  }
  if (path[1] == "runs")
    return {.status = 201, .body = config::to_json(Value::make_object({{"run", simulations_.start(config_in(body))}}))};
  if (path[1] == "share") return share(body, request.gone);
  return error_response(404, "there is no such request");
}

Response Hub::share(const Value& body, const std::stop_token& stop) const {
  constexpr double kMostSeeds = 100;
  report::WhatIfQuestion question;
  question.file = "config";
  question.config = config_in(body);
  question.target_accuracy = number_in(body, "target", kUsualTarget, 0, 1);
  question.seeds = static_cast<std::uint64_t>(number_in(body, "seeds", 5, 1, kMostSeeds));
  const Value& controls = member(body, "controls");
  if (!controls.is_array() || controls.array().empty()) throw BadRequest("\"controls\": expected a list");
  for (const Value& control : controls.array()) {
    const Value &pointer = member(control, "pointer"), &values = member(control, "values");
    if (!pointer.is_string() || !values.is_array())
      throw BadRequest("\"controls\": expected a pointer and a list of values for each");
    question.controls.push_back({.pointer = pointer.string(), .values = values.array()});
  }
  report::WhatIf whatif{std::move(question)};
  study::StudyOptions options;
  options.stop = stop;
  if (!whatif.run(study::check_cells(whatif.sweep()), options)) return error_response(503, "interrupted");
  std::ostringstream text;
  whatif.write_page(text, report::begin_manifest({}));
  return {.content_type = "text/html; charset=utf-8",
          .body = std::move(text).str(),
          .headers = {{"Content-Disposition", "attachment; filename=\"what-if.html\""}}};
}

}  // namespace stakemine::tools::hub
