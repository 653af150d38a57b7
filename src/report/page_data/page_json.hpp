// SPDX-License-Identifier: Apache-2.0
/// Writes the parts of the data that several pages share.
#pragma once

#include "stakemine/experiment/result.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/manifest.hpp"

#include "report/page_data/page_parts.hpp"
#include "report/page_data/shared_page.hpp"
#include "report/store/json_members.hpp"

#include <concepts>
#include <functional>
#include <ranges>
#include <set>
#include <string>
#include <string_view>

namespace stakemine::report {

struct Answer;
class Findings;

/// Also writes members that are objects or lists. The given functions write what stands between the brackets.
class PageMembers : public JsonMembers {
 public:
  explicit PageMembers(config::JsonWriter& json) : JsonMembers(json), writer_(json) {}

  void value(std::string_view key, const config::Value& given) {
    writer_.key(key);
    writer_.value(given);
  }
  /// A missing value becomes null.
  void nullable(std::string_view key, const auto& given) { value(key, given ? *given : config::Value{}); }
  void object(std::string_view key, const auto& write_members) {
    writer_.key(key);
    writer_.begin_object();
    write_members();
    writer_.end_object();
  }
  void list(std::string_view key, const auto& items, const auto& write_item) {
    writer_.key(key);
    writer_.begin_array();
    for (const auto& item : items) write_item(item);
    writer_.end_array();
  }
  /// Writes a list with one object for each item.
  void objects(std::string_view key, const auto& items, const auto& write_members) {
    list(key, items, [&](const auto& item) {
      writer_.begin_object();
      write_members(item);
      writer_.end_object();
    });
  }
  /// Writes a list with one text or number for each item. A missing number becomes null.
  void column(std::string_view key, const auto& items, const auto& value_of) {
    list(key, items, [&](const auto& item) { this->cell(value_of(item)); });
  }

 private:
  void cell(std::string_view value) { writer_.string(value); }
  void cell(std::unsigned_integral auto value) { writer_.unsigned_integer(value); }
  void cell(std::optional<double> value) { value ? writer_.number(*value) : writer_.null(); }

  config::JsonWriter& writer_;
};

[[nodiscard]] inline auto indices_below(std::size_t end) {
  return std::views::iota(std::size_t{0}, end);
}

/// Writes a page whose data are the members that `write` gives, and their origin.
/// \param paths those that neither the command nor the config on the page names.
void write_whole_page(std::ostream& out, PageKind kind, const Manifest& manifest,
                      const std::function<void(config::JsonWriter&, PageMembers&)>& write, PagePaths paths = {},
                      PageSource source = PageSource::computed);

/// Writes the timeline of one round, for the page and for timeline.json. A time at which nothing happened has no key.
void write_timeline(config::JsonWriter& json, const experiment::Timeline& timeline);

/// Writes the answer with which the page begins, as members of the object that is open.
void write_page_answer(config::JsonWriter& json, const Answer& answer);
/// The same for a result with findings, which become the members "findings" and "result".
void write_page_findings(config::JsonWriter& json, const Findings& findings);
/// Writes the member "figures": an object with the description of each of these paths (result_figures.hpp).
void write_page_figures(config::JsonWriter& json, const std::set<std::string>& paths,
                        const std::string& currency = {});
/// Writes the text of the config, or its first 256 kB, as members of the object that is open.
void write_page_config(config::JsonWriter& json, std::string_view text);
/// Writes the build, the time and the command that created the page, also as members of the open object.
void write_page_origin(config::JsonWriter& json, const Manifest& manifest);

/// Replaces every '<' of a JSON document by \u003c, so that it can stand in a script element.
[[nodiscard]] std::string without_markup(const std::string& json);

}  // namespace stakemine::report
