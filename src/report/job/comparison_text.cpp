// SPDX-License-Identifier: Apache-2.0
#include "report/job/comparison_text.hpp"

#include "stakemine/config/json.hpp"
#include "stakemine/report/answer.hpp"

#include "report/job/conclusions.hpp"
#include "report/store/stored_summary.hpp"

namespace stakemine::report {

std::string comparison_text(const std::filesystem::path& page) {
  const config::Value data = config::parse_json(data_of_page(report::text_of(page)), page.string());
  return data.find("result")->find("text")->string() + '\n';
}

}  // namespace stakemine::report
