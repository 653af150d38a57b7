// SPDX-License-Identifier: Apache-2.0
#include "report/results/conclusions.hpp"

#include "stakemine/core/versions.hpp"

#include "core/text_stream.hpp"
#include "input/json/json.hpp"
#include "input/json/own_json.hpp"
#include "report/store/findings_name.hpp"
#include "report/store/stored_summary.hpp"
#include "report/text/result_text.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr std::string_view kConclusionsEnd = "}\n";

// The file begins with a hash of the journals and of the definition that the manifest lists.
std::string beginning_of_conclusions(const std::filesystem::path& folder, const Manifest& manifest) {
  ContentHash hash;
  const auto add = [&](const std::filesystem::path& file) {
    if (path_exists(file)) hash.add(hash_file(file));
  };
  add(folder / kJournalName);
  for (const std::filesystem::path& part : part_folders(folder)) add(part / kJournalName);
  for (const char* name : {"sweep.json", "plan.json", "scale.json"})
    if (std::ranges::count(manifest.files, name, &NamedHash::name) > 0) add(folder / name);
  return fmt::format(R"({{"drawn_from":"{}","page":)", hash.text());
}

}  // namespace

void StudyFiles::write_json(const std::string& name, const std::function<void(config::JsonWriter&)>& writer) const {
  write(name, [&](std::ostream& out) {
    config::JsonTextWriter json{out, config::Layout::indented};
    writer(json);
    out << '\n';
  });
}

void StudyFiles::write_failures(const StudyResult& result) const {
  if (failure_count(result) == 0) {
    directory.remove("failures.csv");
  } else {
    write("failures.csv", write_failures_csv, result);
  }
}

void StudyFiles::conclude(const std::function<void(std::ostream&)>& render_page) const {
  TextStream text;
  render_page(text);
  const std::string page = std::move(text).str();
  if (!directory.path().empty()) {
    const std::string beginning = beginning_of_conclusions(directory.path(), manifest);
    write(kConclusionsName, [&](std::ostream& out) { out << beginning << data_of_page(page) << kConclusionsEnd; });
  }
  directory.write("manifest.json", [&](std::ostream& out) { write_manifest(out, manifest); });
  directory.write("report.html", [&](std::ostream& out) { out << page; });
}

std::string data_of_page(const std::string& page) {
  constexpr std::string_view kTag = R"(<script type="application/json" id="data">)";
  const std::size_t tag = page.find(kTag);
  if (tag == std::string::npos) return {};
  const std::size_t begin = tag + kTag.size(), end = page.find('<', begin);
  return end == std::string::npos ? "" : page.substr(begin, end - begin);
}

std::string result_of_page(const std::filesystem::path& page) {
  const config::Value data = config::parse_own_json(data_of_page(report::text_of(page)), page.string());
  const config::Value& result = *data.find("result");
  const std::vector<ResultPart> parts = read_result_parts(*result.find("parts"));
  return result_text(result.find("title")->string(), parts, Verbosity::brief, terminal_width()) + '\n';
}

std::optional<std::string> read_conclusions(const std::filesystem::path& folder, const Manifest& manifest,
                                            PageKind kind) {
  const std::filesystem::path file = folder / kConclusionsName;
  const auto listed = std::ranges::find(manifest.files, kConclusionsName, &NamedHash::name);
  if (listed == manifest.files.end() || !path_exists(file) || hash_file(file) != listed->hash) return std::nullopt;
  const std::string text = text_of(file), beginning = beginning_of_conclusions(folder, manifest);
  const bool can_follow =
      kind == PageKind::sweep || (kind != PageKind::incentives && manifest.results_version == results_version());
  const std::size_t around = beginning.size() + kConclusionsEnd.size();
  if (text.size() < around || (can_follow && !text.starts_with(beginning))) return std::nullopt;
  return text.substr(beginning.size(), text.size() - around);
}

}  // namespace stakemine::report
