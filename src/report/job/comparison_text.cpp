// SPDX-License-Identifier: Apache-2.0
#include "report/job/comparison_text.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/report/answer.hpp"

#include "report/job/conclusions.hpp"
#include "report/store/stored_summary.hpp"
#include "report/text/result_text.hpp"

namespace stakemine::report {

std::string comparison_text(const std::filesystem::path& page) {
  const config::Value data = config::parse_json(data_of_page(report::text_of(page)), page.string());
  const config::Value& result = *data.find("result");
  const std::vector<ResultPart> parts = read_result_parts(*result.find("parts"));
  return result_text(result.find("title")->string(), parts, Verbosity::brief, terminal_width()) + '\n';
}

}  // namespace stakemine::report
