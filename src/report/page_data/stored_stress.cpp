// SPDX-License-Identifier: Apache-2.0
#include "report/page_data/stored_stress.hpp"

#include "stakemine/report/stored_run.hpp"
#include "stakemine/report/stress_report.hpp"

#include "report/answer/stress_comparison.hpp"
#include "report/page_data/page.hpp"
#include "report/page_data/page_json.hpp"
#include "report/store/stored_summary.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

// Writes the lists of all tests as one, and gives each element the name of its test.
void write_joined_lists(config::JsonWriter& json, std::string_view key, const std::vector<StoredStress>& tests) {
  PageMembers members{json};
  members.list(key, tests, [&](const StoredStress& test) {
    for (config::Value element : test.summary.find(key)->array()) {
      if (element.is_object()) element.set("test", test.name);
      json.value(element);
    }
  });
}

}  // namespace

bool is_stress_directory(const fs::path& directory) {
  std::error_code ignored;
  return fs::is_regular_file(directory / "stress.csv", ignored);
}

void render_stored_stress_page(std::ostream& out, const fs::path& directory) {
  const config::Value summary = StoredStress{directory}.summary;
  write_whole_page(out, PageKind::stress, read_manifest(directory / "manifest.json"),
                   [&](config::JsonWriter& json, PageMembers& members) {
                     for (const auto& [key, value] : summary.object()) members.value(key, value);
                     write_page_config(json, text_of(directory / "config.json"));
                   },
                   {}, PageSource::stored);
}

void render_stress_comparison(std::ostream& out, const std::vector<std::string>& folders, const Manifest& manifest) {
  const std::vector<StoredStress> tests(folders.begin(), folders.end());
  PagePaths paths;
  paths.add_compared(folders);
  write_whole_page(out, PageKind::stress, manifest, [&](config::JsonWriter& json, PageMembers& members) {
    write_page_findings(json, findings_of(std::span{tests}));
    members.text("title", "A comparison of stress tests");
    members.text("first_test", tests.front().name);
    members.flag("interrupted",
                 std::ranges::any_of(tests, [](const StoredStress& test) { return test.verdict() == "interrupted"; }));
    members.numbers("quantiles", stress::kQuantiles);
    for (const char* key : {"cells", "invariants"}) write_joined_lists(json, key, tests);
    std::string configs;
    for (const std::string& folder : folders)
      configs += folder + ":\n" + text_of(fs::path{folder} / "config.json") + "\n";
    write_page_config(json, configs);
  }, paths);
}

}  // namespace stakemine::report
