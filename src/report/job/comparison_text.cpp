// SPDX-License-Identifier: Apache-2.0
#include "report/job/comparison_text.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/report/answer.hpp"
#include "stakemine/report/closing_summary.hpp"

#include "core/printable.hpp"
#include "report/job/conclusions.hpp"
#include "report/store/stored_summary.hpp"

#include <fmt/core.h>

namespace stakemine::report {

std::string comparison_text(const std::filesystem::path& page) {
  const config::Value data = config::parse_json(data_of_page(report::text_of(page)), page.string());
  const auto text_at = [](const config::Value& object, std::string_view key) {
    const config::Value* value = object.is_object() ? object.find(key) : nullptr;
    return value != nullptr && value->is_string() ? printable(value->string()) : std::string{};
  };
  std::string folders;
  if (const config::Value* runs = data.find("runs"); runs != nullptr && runs->is_array()) {
    for (const config::Value& run : runs->array()) {
      const std::string name = text_at(run, "name"), folder = text_at(run, "directory");
      if (!folder.empty() && folder != name) folders += fmt::format("`{}` is the run in {}\n", name, folder);
    }
  }
  return terminal_text(Answer{text_at(data, "answer"), text_at(data, "answer_basis")}) + folders +
         (folders.empty() ? "" : "\n");
}

}  // namespace stakemine::report
