// SPDX-License-Identifier: Apache-2.0
/// Calls a function periodically, for example to check whether a run still makes progress.
#pragma once

#include "stakemine/core/time.hpp"

#include <functional>
#include <memory>

namespace stakemine::engine {

/// Calls `tick` about every `every` > 0 on its own thread until destroyed. Calls never overlap, and there are none
/// after destruction. `tick` must not throw.
class Ticker {
 public:
  Ticker(Duration every, std::function<void()> tick);
  Ticker(const Ticker&) = delete;
  Ticker& operator=(const Ticker&) = delete;
  ~Ticker();

 private:
  struct Service;
  std::unique_ptr<Service> service_;
};

}  // namespace stakemine::engine
