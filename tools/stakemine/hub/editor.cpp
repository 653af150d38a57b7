// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/editor.hpp"

#include "stakemine/config/changes.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/hub/changed_text.hpp"
#include "stakemine/hub/config_text.hpp"
#include "stakemine/hub/request_body.hpp"
#include "stakemine/hub/sliders.hpp"
#include "stakemine/report/whatif.hpp"

#include "input/json/json.hpp"

#include <filesystem>
#include <sstream>
#include <utility>

#include <fmt/core.h>

namespace stakemine::tools::hub {
namespace {

using config::Value;

Value object_in(const Value& body, std::string_view key) {
  const Value* const value = body.find(key);
  if (value == nullptr) return Value::make_object();
  if (!value->is_object()) throw BadRequest(fmt::format("\"{}\": expected an object", key));
  return *value;
}

std::vector<report::WhatIfControl> controls_in(const Value& body) {
  const Value& listed = member(body, "controls");
  if (!listed.is_array()) throw BadRequest("\"controls\": expected a list");
  std::vector<report::WhatIfControl> controls;
  for (const Value& control : listed.array()) {
    const Value& values = member(control, "values");
    if (!values.is_array()) throw BadRequest("\"controls\": expected a pointer and a list of values for each");
    controls.push_back({.pointer = text_in(control, "pointer"), .values = values.array()});
  }
  return controls;
}

// Changes when one of the config's files does.
std::string state_of_inputs(const experiment::ExperimentConfig& network) {
  std::string state;
  for (const config::NamedFile& input : network.files)
    state += fmt::format("{} {} {};", input.file.path, input.stamp.bytes, input.stamp.modified_ns);
  return state;
}

}  // namespace

Response edit(const Value& body, const std::stop_token& stop) {
  ConfigText config = ConfigText::of_request(body);
  const Value changes = object_in(body, "set");
  for (const auto& [pointer, value] : changes.object()) {
    const config::Override change{config::pointer_tokens(pointer), value};
    if (change.path.empty()) throw BadRequest("\"set\": expected JSON pointers as its keys");
    config.text = changed_text(config.text, change);
  }
  const experiment::ExperimentConfig network = config.read();
  const Value resolved = resolved_value(network);
  Value answer = Value::make_object({{"text", config.text},
                                     {"folder", config.folder},
                                     {"description", network.description_text},
                                     {"inputs", state_of_inputs(network)},
                                     {"identity", fmt::format("{:016x}", hash_text(config::to_json(resolved)))}});
  if (body.find("unchanged") != nullptr)
    answer.set("sliders", sliders_of(config, resolved, object_in(body, "unchanged"), stop));
  return json_response(answer);
}

Response share(const Value& body, const std::stop_token& stop) {
  constexpr double kMaxSeeds = 100;
  const ConfigText config = ConfigText::of_request(body);
  report::WhatIfQuestion question;
  question.file = std::filesystem::path{config.folder} / ConfigText::kName;
  question.config = config.document();
  if (const std::string description = config.read_as_kept(body).description_text; !description.empty())
    question.config.set("description", description);
  question.target_accuracy = number_in(body, "target", kUsualTarget, 0, 1);
  question.seeds = static_cast<std::uint64_t>(number_in(body, "seeds", 5, 1, kMaxSeeds));
  question.controls = controls_in(body);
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
