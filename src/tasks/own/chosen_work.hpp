// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "stakemine/tasks/shard_code.hpp"

namespace stakemine::tasks {

/// While it lives, WorkScope::current() returns the work of this scope on the calling thread.
class ChosenWork {
 public:
  /// \param scope must outlive this.
  explicit ChosenWork(const WorkScope& scope);
  ChosenWork(const ChosenWork&) = delete;
  ChosenWork& operator=(const ChosenWork&) = delete;
  ~ChosenWork();

 private:
  const WorkScope* before_;
};

}  // namespace stakemine::tasks
