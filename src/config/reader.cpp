// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/reader.hpp"

#include "stakemine/core/error.hpp"

#include "config/key_hints.hpp"
#include "config/mistakes.hpp"
#include "input/json/pointer_token.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

constexpr std::size_t kMaximumShown = 50;

bool is_pipe(const NamedFile& named) {
  std::error_code ignored;
  return !named.stamp.is_regular && std::filesystem::exists(named.file.path, ignored);
}

}  // namespace

Reader::Reader(std::string file, std::string directory) : file_(std::move(file)), directory_(std::move(directory)) {}

void Reader::error(const Value& at, std::string_view message) {
  if (error_count_++ >= kMaximumShown) return;
  const std::string place = at.line == 0 ? file_ : fmt::format("{}:{}", file_, at.line);
  std::string text = fmt::format("{}: {}: {}", place, pointer_.empty() ? "/" : pointer_, message);
  mistakes_.push_back({at.line, pointer_, std::move(text)});
}

void Reader::error_at(std::string_view key, const Value& at, std::string_view message) {
  const Step step = enter(key);
  error(at, message);
}

void Reader::respell(Entry entry) {
  if (error_count_ <= kMaximumShown) mistakes_.back().respelled = std::move(entry);
}

void Reader::throw_if_errors() const {
  if (error_count_ == 0) return;
  auto sorted = mistakes_;
  std::ranges::stable_sort(sorted, {}, &Mistake::line);
  std::vector<std::string> lines;
  for (const Mistake& mistake : sorted) lines.push_back(mistake.text);
  shorten_repeated_examples(lines);
  if (error_count_ > kMaximumShown)
    lines.push_back(fmt::format("{}: … and {} more", file_, error_count_ - kMaximumShown));
  const bool has_pipe = std::ranges::any_of(files, is_pipe);
  throw Mistakes(std::move(lines), std::move(sorted), error_count_ <= kMaximumShown && !has_pipe);
}

Reader::Step::Step(Reader& reader, std::string_view token) : reader_(reader), length_(reader.pointer_.size()) {
  reader_.pointer_ += '/';
  reader_.pointer_ += shown_token(token);
}

Reader::Step::~Step() {
  reader_.pointer_.resize(length_);
}

bool Reader::was_read(std::string_view key) const {
  return pointer_.empty() && std::ranges::find(already_read, key) != already_read.end();
}

FieldOptions Reader::resolve(const FieldOptions& options) const {
  if (options.dimension != Dimension::inherited) return options;
  FieldOptions resolved = inherited;
  resolved.required = options.required;
  if (std::isfinite(options.range.minimum)) resolved.range = options.range;
  return resolved;
}

}  // namespace stakemine::config
