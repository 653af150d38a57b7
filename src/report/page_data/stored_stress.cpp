// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/json.hpp"
#include "stakemine/config/value.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/page.hpp"
#include "stakemine/report/stored_run.hpp"
#include "stakemine/report/stress_report.hpp"

#include "core/text_stream.hpp"
#include "report/page_data/page_json.hpp"
#include "report/page_data/page_parts.hpp"
#include "report/store/stored_summary.hpp"

#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

// Checks the members that the script of the page expects.
void check(const config::Value& summary, const fs::path& file) {
  const auto is_array = [&](const config::Value& object, std::string_view key) {
    const config::Value* const value = object.find(key);
    return value != nullptr && value->is_array();
  };
  bool sound = summary.is_object() && is_array(summary, "cells") && is_array(summary, "quantiles") &&
               is_array(summary, "invariants");
  if (sound)
    for (const config::Value& cell : summary.find("cells")->array())
      sound = sound && cell.is_object() && is_array(cell, "latency_s") && is_array(cell, "corrected_latency_s");
  if (!sound) throw UserError(fmt::format("{}: not a summary of `stakemine stress`", file.string()));
}

}  // namespace

bool is_stress_directory(const fs::path& directory) {
  std::error_code ignored;
  return fs::is_regular_file(directory / "stress.csv", ignored);
}

void render_stored_stress_page(std::ostream& out, const fs::path& directory) {
  const fs::path file = directory / "summary.json";
  const config::Value summary = config::parse_json_file(file);
  check(summary, file);
  TextStream text;
  config::JsonTextWriter json{text, config::Layout::compact};
  json.begin_object();
  for (const auto& [key, value] : summary.object()) {
    json.key(key);
    json.value(value);
  }
  write_page_config(json, text_of(directory / "config.json"));
  write_page_origin(json, read_manifest(directory / "manifest.json"));
  json.end_object();
  assemble_page(out, PageKind::stress, without_markup(std::move(text).str()));
}

}  // namespace stakemine::report
