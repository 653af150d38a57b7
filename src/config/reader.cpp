// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/reader.hpp"

#include "stakemine/core/error.hpp"

#include "config/key_hints.hpp"
#include "input/json/pointer_token.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

constexpr std::size_t kMaximumShown = 50;

}  // namespace

Reader::Reader(std::string file, std::string directory) : file_(std::move(file)), directory_(std::move(directory)) {}

void Reader::error(const Value& at, std::string_view message) {
  if (error_count_++ >= kMaximumShown) return;
  const std::string place = at.line == 0 ? file_ : fmt::format("{}:{}", file_, at.line);
  problems_.push_back({at.line, fmt::format("{}: {}: {}", place, pointer_.empty() ? "/" : pointer_, message)});
}

void Reader::error_at(std::string_view key, const Value& at, std::string_view message) {
  const Step step = enter(key);
  error(at, message);
}

void Reader::throw_if_errors() const {
  if (error_count_ == 0) return;
  auto sorted = problems_;
  std::ranges::stable_sort(sorted, {}, &Problem::line);
  std::vector<std::string> lines;
  for (const Problem& problem : sorted) lines.push_back(problem.text);
  shorten_repeated_examples(lines);
  if (error_count_ > kMaximumShown)
    lines.push_back(fmt::format("{}: … and {} more", file_, error_count_ - kMaximumShown));
  throw UserError(std::move(lines));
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
