// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/input_files.hpp"

#include "stakemine/core/error.hpp"

#include <fmt/core.h>

namespace stakemine::config {
namespace {

void refuse_if_changed(const NamedFile& file, const FileStamp& stamp) {
  if (file.stamp == stamp) return;
  throw UserError(
      fmt::format("{}: was changed while it was in use, so the results could mix old and new content; start again, and "
                  "do not change the file until the program ends",
                  file.file.path));
}

}  // namespace

void InputFiles::add(const std::vector<NamedFile>& files) {
  for (const NamedFile& file : files) {
    if (!file.stamp.is_regular) continue;
    if (const auto known = contents_.find(file.file.written); known != contents_.end()) {
      refuse_if_changed(known->second.file, file.stamp);
      continue;
    }
    std::string hash = hash_file(file.file.path);
    refuse_if_changed(file, FileStamp::of(file.file.path));
    contents_.emplace(file.file.written, Content{file, std::move(hash)});
  }
}

void InputFiles::check_unchanged() const {
  for (const auto& [name, content] : contents_) refuse_if_changed(content.file, FileStamp::of(content.file.file.path));
}

std::vector<NamedHash> InputFiles::hashes() const {
  std::vector<NamedHash> all;
  for (const auto& [name, content] : contents_) all.push_back({name, content.hash});
  return all;
}

}  // namespace stakemine::config
