// SPDX-License-Identifier: Apache-2.0
/// Answers a question "what if?" (whatif.hpp) like the job of a study (study_job.hpp). It has no folder and no journal:
/// StudyJobOptions::out names the page, and an empty one stands for the first free one of <config>-whatif.html,
/// <config>-whatif-2.html, … An earlier page with the given name, such as a.html, stays as a.old-1.html.
#pragma once

#include "stakemine/config/input_files.hpp"
#include "stakemine/report/study_job.hpp"
#include "stakemine/report/whatif.hpp"

#include <filesystem>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::report {

class WhatIfJob {
 public:
  /// \throws UserError if the question is not legal, or if the page cannot be written or would replace another file.
  WhatIfJob(WhatIfQuestion question, StudyJobOptions options);

  /// One line with the number of runs and an estimate of their time and memory.
  [[nodiscard]] std::string plan() const;
  /// The file of the page; empty if there is none. Its number is known only after run().
  [[nodiscard]] std::filesystem::path page() const { return options_.out.value_or(""); }
  /// The result's `files` have the table whatif.csv and the page, report.html. If `stop` is requested, there is no
  /// page. \throws UserError with the first run that fails.
  [[nodiscard]] StudyJobResult run(std::stop_token stop = {});

 private:
  StudyJobOptions options_;
  std::filesystem::path default_page_;  ///< without a number; empty if the caller has named the page
  WhatIf whatif_;
  config::InputFiles inputs_;
  std::vector<study::CellEstimate> estimates_;
};

}  // namespace stakemine::report
