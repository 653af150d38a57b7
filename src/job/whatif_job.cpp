// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/whatif_job.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/sweep_report.hpp"

#include "job/study_session.hpp"
#include "report/answer/comparison.hpp"
#include "report/store/free_names.hpp"

#include <utility>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::report {
namespace {

WhatIfQuestion checked_question(WhatIfQuestion question) {
  constexpr std::uint64_t kMaxSeeds = 1000;
  const bool is_accuracy = question.target_accuracy > 0 && question.target_accuracy <= 1;
  if (!is_accuracy)
    throw UserError(fmt::format("--target: {} is not legal; expected a test accuracy above 0 and up to 1",
                                question.target_accuracy));
  if (question.seeds < 1 || question.seeds > kMaxSeeds)
    throw UserError(fmt::format("--seeds: {} is not legal; expected 1 to {}", question.seeds, kMaxSeeds));
  return question;
}

void check_folder_of_page(const std::filesystem::path& page) {
  if (::access((std::filesystem::absolute(page).parent_path() / "").c_str(), W_OK) != 0)
    throw UserError(fmt::format("{}: its folder is missing or cannot be written; choose another --out", page.string()));
}

}  // namespace

WhatIfJob::WhatIfJob(WhatIfQuestion question, StudyJobOptions options)
    : options_(std::move(options)), whatif_(checked_question(std::move(question))) {
  if (options_.out) {
    if (options_.out->empty()) {
      default_page_ = std::filesystem::path{whatif_.sweep().sweep_config().file}.stem().string() + "-whatif.html";
      options_.out = default_page_;
    } else if (!may_become_page(page())) {
      throw UserError(fmt::format("{}: exists and is not a page of stakemine; choose another --out", page().string()));
    }
    check_folder_of_page(page());
  }
  estimates_ = study::check_cells(whatif_.sweep(), &inputs_);
}

std::string WhatIfJob::plan() const {
  return describe_plan(whatif_.sweep(), estimates_);
}

StudyJobResult WhatIfJob::run(std::stop_token stop) {
  Manifest manifest = begin_manifest(options_.command_line);
  TrialCallback counter = run_counter(options_, whatif_.sweep().trial_count(), 0);
  study::StudyOptions trials;
  trials.stop = std::move(stop);
  trials.observer = &counter;
  trials.inputs = &inputs_;
  StudyJobResult result;
  result.is_complete = whatif_.run(estimates_, trials);
  manifest.finished = current_time_utc();

  StudyDirectory memory = StudyDirectory::in_memory();
  memory.write("whatif.csv", [&](std::ostream& out) { whatif_.write_table(out); });
  if (result.is_complete) memory.write("report.html", [&](std::ostream& out) { whatif_.write_page(out, manifest); });
  result.files = memory.take_files();
  if (!result.is_complete) return result;
  const auto content = [&](std::ostream& out) { out << result.files["report.html"]; };
  if (!default_page_.empty()) {
    options_.out = write_numbered_file(default_page_, content, inputs_.audience());
  } else if (options_.out) {
    write_keeping_earlier(page(), content, options_.notify, inputs_.audience());
  }
  if (options_.found) options_.found(whatif_.text());
  return result;
}

}  // namespace stakemine::report
