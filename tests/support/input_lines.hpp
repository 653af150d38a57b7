// SPDX-License-Identifier: Apache-2.0
/// A file for a test of a reader, and what the reader says about it.
#pragma once

#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"

#include <filesystem>
#include <fstream>
#include <string>
#include <utility>

#include <unistd.h>

namespace stakemine::test {

class InputLines {
 public:
  InputLines() = default;
  InputLines(const InputLines&) = delete;
  InputLines& operator=(const InputLines&) = delete;
  ~InputLines() { std::filesystem::remove(path_); }

  /// Writes the next file, and forgets the notes about the one before. \return its path.
  std::string write(const std::string& bytes) {
    static int files = 0;
    std::filesystem::remove(path_);
    path_ = (std::filesystem::temp_directory_path() /
             ("stakemine-input-" + std::to_string(::getpid()) + "-" + std::to_string(++files)))
                .string();
    std::ofstream(path_, std::ios::binary) << bytes;
    notes_.clear();
    return path_;
  }

  /// The notes and warnings, each with a line end.
  [[nodiscard]] const std::string& notes() const { return notes_; }

  template <class Read>
  [[nodiscard]] static std::string error_of(const Read& read) {
    try {
      (void)read();
    } catch (const UserError& error) {
      return error.what();
    }
    return "no error";
  }

 private:
  std::string path_, notes_;
  InputListener listener_{[this](const std::string& line) { notes_ += line + "\n"; }};
};

}  // namespace stakemine::test
