// SPDX-License-Identifier: Apache-2.0
/// A config is written with the absolute paths of its files, unless the caller chooses another form.
#pragma once

#include <functional>
#include <string>
#include <utility>

namespace stakemine::config {

/// While it lives, it gives the text of each InputFile that this thread writes.
class WrittenPaths {
 public:
  using Form = std::function<std::string(const std::string& absolute_path)>;

  explicit WrittenPaths(Form form) : form_(std::move(form)), outer_(std::exchange(innermost(), this)) {}
  ~WrittenPaths() { innermost() = outer_; }
  WrittenPaths(const WrittenPaths&) = delete;
  WrittenPaths& operator=(const WrittenPaths&) = delete;

  [[nodiscard]] static std::string text_of(const std::string& absolute_path) {
    return innermost() != nullptr ? innermost()->form_(absolute_path) : absolute_path;
  }

 private:
  static const WrittenPaths*& innermost() {
    thread_local const WrittenPaths* paths = nullptr;
    return paths;
  }

  Form form_;
  const WrittenPaths* outer_;
};

}  // namespace stakemine::config
