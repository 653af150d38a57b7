// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/page_json.hpp"

#include "stakemine/report/answer.hpp"
#include "stakemine/report/json_members.hpp"
#include "stakemine/report/result_figures.hpp"
#include "stakemine/report/result_members.hpp"

#include "core/printable.hpp"
#include "report/answer/finding.hpp"
#include "report/store/library_command.hpp"

#include <cstddef>

namespace stakemine::report {
namespace {

constexpr std::size_t kMostConfigBytes = std::size_t{256} << 10;

}  // namespace

void write_timeline(config::JsonWriter& json, const experiment::Timeline& timeline) {
  MembersWriter io{json};
  json.begin_object();
  members_of(io, timeline);
  json.end_object();
}

void write_page_answer(config::JsonWriter& json, const Answer& answer) {
  JsonMembers members{json};
  members.text("answer", answer.text);
  members.text("answer_basis", answer.basis);
}

void write_page_findings(config::JsonWriter& json, const Findings& findings) {
  write_page_answer(json, findings.answer());
  json.key("findings");
  findings.write(json);
  json.key("result");
  findings.write_parts(json);
}

void write_page_figures(config::JsonWriter& json, const std::set<std::string>& paths, const std::string& currency) {
  JsonMembers members{json};
  json.key("figures");
  json.begin_object();
  for (const std::string& path : paths) {
    const ResultFigure figure = figure_of(path);
    json.key(path);
    json.begin_object();
    members.text("label", figure.label);
    members.text("unit", name_of(figure.unit));
    members.number("sign", figure.better == Better::neither ? 0.0 : figure.better == Better::higher ? 1.0 : -1.0);
    if (path.starts_with("cost/") && !currency.empty()) members.text("currency", currency);
    members.text("meaning", figure.meaning);
    json.end_object();
  }
  json.end_object();
}

void write_page_config(config::JsonWriter& json, std::string_view text) {
  JsonMembers members{json};
  members.count("config_bytes", text.size());
  if (text.size() > kMostConfigBytes) {
    std::size_t end = text.rfind('\n', kMostConfigBytes);
    if (end == std::string_view::npos) {
      // Do not cut inside a UTF-8 character.
      for (end = kMostConfigBytes; end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U;) --end;
    }
    text = text.substr(0, end);
  }
  members.count("config_bytes_shown", text.size());
  members.text("config", text);
}

std::string without_markup(const std::string& json) {
  std::string safe;
  safe.reserve(json.size() + json.size() / 64);
  DirectionFilter directions;
  for (const char given : json) {
    const char character = directions.apply(given);
    if (character == '<') {
      safe += "\\u003c";
    } else {
      safe += character;
    }
  }
  return safe;
}

void write_page_origin(config::JsonWriter& json, const Manifest& manifest) {
  JsonMembers members{json};
  members.text("version", manifest.version);
  members.text("git_id", manifest.git_id);
  members.text("made", manifest.finished.empty() ? manifest.started : manifest.finished);
  const bool is_stand_in = !manifest.command_line.empty() && manifest.command_line.front() == kLibraryCaller;
  members.text("command", is_stand_in ? std::string{} : shell_command(manifest.command_line));
}

}  // namespace stakemine::report
