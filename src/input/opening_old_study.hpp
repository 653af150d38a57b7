// SPDX-License-Identifier: Apache-2.0
/// Releases before 0.16.0 ran some configs that are refused today. Their studies must still open.
#pragma once

#include <utility>

namespace stakemine::config {

/// While it lives, this thread reads such configs and their files as those releases did. It must not run them.
class OpeningOldStudy {
 public:
  OpeningOldStudy() : outer_(std::exchange(flag(), true)) {}
  ~OpeningOldStudy() { flag() = outer_; }
  OpeningOldStudy(const OpeningOldStudy&) = delete;
  OpeningOldStudy& operator=(const OpeningOldStudy&) = delete;

  [[nodiscard]] static bool is_active() { return flag(); }

 private:
  static bool& flag() {
    thread_local bool active = false;
    return active;
  }

  bool outer_;
};

}  // namespace stakemine::config
