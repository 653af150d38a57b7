// SPDX-License-Identifier: Apache-2.0
#include "report/store/progress_file.hpp"

#include "input/json/json.hpp"
#include "report/store/unfinished_run.hpp"

#include <string>
#include <tuple>
#include <utility>

#include <fcntl.h>
#include <unistd.h>

namespace stakemine::report {

ProgressFile::ProgressFile(const std::filesystem::path& folder, config::Value facts)
    : file_(FileDescriptor::try_open(folder / kProgressFile, O_WRONLY | O_CREAT | O_EXCL)), facts_(std::move(facts)) {
  if (!file_.is_open()) return;
  std::ignore = file_.try_lock();
  write(0);
}

ProgressFile::~ProgressFile() {
  if (file_.is_open()) ::unlink(file_.path().c_str());
}

void ProgressFile::round_finished(const protocol::RoundRecord& record) {
  constexpr std::chrono::milliseconds kInterval{500};
  const auto now = std::chrono::steady_clock::now();
  if (!file_.is_open() || now < next_write_) return;
  next_write_ = now + kInterval;
  write(record.round);
}

// The text never gets shorter, so each one covers the one before.
void ProgressFile::write(std::uint64_t round) {
  facts_.set("round", round);
  const std::string text = config::to_json(facts_);
  std::ignore = ::pwrite(file_.number(), text.data(), text.size(), 0);
}

}  // namespace stakemine::report
