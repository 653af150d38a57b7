// SPDX-License-Identifier: Apache-2.0
/// Chromium without a window, in which the program runs the scripts of its own pages.
#pragma once

#include "stakemine/input/value.hpp"

#include <cstdint>
#include <stop_token>
#include <string>
#include <string_view>

namespace stakemine::tools {

/// The program that the variable STAKEMINE_BROWSER names, or else Chromium or Chrome from the PATH.
/// \throws UserError if there is none.
[[nodiscard]] std::string find_browser();

/// A browser process with one tab, a temporary profile and no network. It is controlled through a pair of sockets with
/// the Chrome DevTools Protocol. All functions throw RunError if the browser fails or a stop is requested.
class Browser {
 public:
  Browser(std::string program, std::stop_token stop);

  /// Loads a page, and waits until its scripts have run.
  void show(std::string_view html);
  /// The value of a JavaScript expression in the page. Waits for a promise.
  config::Value evaluate(std::string_view expression);
  /// Prints the page on paper of the size that its style asks for. \return a PDF file, in base64.
  [[nodiscard]] std::string print();

 private:
  struct Process {
    Process() = default;
    Process(const Process&) = delete;
    ~Process();
    void start(const std::string& program);

    std::string profile;
    int id = 0, socket = -1;
  };

  config::Value call(std::string_view method, config::Value parameters);
  config::Value receive();

  std::string program_;
  std::stop_token stop_;
  Process process_;
  std::string tab_, session_, received_;
  std::uint64_t calls_ = 0;
};

}  // namespace stakemine::tools
