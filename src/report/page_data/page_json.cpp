// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/page_json.hpp"

#include "core/printable.hpp"
#include "core/shell_command.hpp"
#include "report/answer/finding.hpp"
#include "report/page_data/page_commands.hpp"
#include "report/store/library_command.hpp"
#include "report/store/result_figures.hpp"
#include "report/store/result_members.hpp"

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
  PageMembers members{json};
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
  PageMembers members{json};
  members.object("figures", [&] {
    for (const std::string& path : paths) {
      const ResultFigure figure = figure_of(path);
      members.object(path, [&] {
        members.text("label", figure.label);
        members.text("unit", name_of(figure.unit));
        members.number("sign", figure.better == Better::neither ? 0.0 : figure.better == Better::higher ? 1.0 : -1.0);
        if (path.starts_with("cost/") && !currency.empty()) members.text("currency", currency);
        members.text("meaning", figure.meaning);
      });
    }
  });
}

void write_page_config(config::JsonWriter& json, std::string_view text) {
  PageMembers members{json};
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
  PageMembers members{json};
  members.text("version", manifest.version);
  members.text("git_id", manifest.git_id);
  members.text("made", manifest.finished.empty() ? manifest.started : manifest.finished);
  const bool is_stand_in = !manifest.command_line.empty() && manifest.command_line.front() == kLibraryCaller;
  members.text("command", is_stand_in ? std::string{} : shell_command(manifest.command_line));
}

void write_whole_page(std::ostream& out, PageKind kind, const Manifest& manifest,
                      const std::function<void(config::JsonWriter&, PageMembers&)>& write, PagePaths paths,
                      PageSource source) {
  config::ValueBuilder json;
  PageMembers members{json};
  json.begin_object();
  write(json, members);
  write_page_origin(json, manifest);
  json.end_object();
  paths.add_command(manifest.command_line);
  config::Value data = json.take();
  add_repeat_command(data, kind, manifest.command_line);
  assemble_page(out, kind, shareable_data(std::move(data), source, std::move(paths)));
}

}  // namespace stakemine::report
