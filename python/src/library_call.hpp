// SPDX-License-Identifier: Apache-2.0
/// Calls the library from Python.
#pragma once

#include "calls.hpp"
#include "core/input_notes.hpp"
#include "core/interruption.hpp"
#include "core/printable.hpp"

#include <atomic>
#include <functional>
#include <mutex>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include <pybind11/stl.h>

namespace stakemine::python {

/// One call of the library. It runs on another thread, so that Ctrl-C is noticed, and its notes become warnings.
class LibraryCall {
 public:
  /// \param rules as for Calls.
  explicit LibraryCall(pybind11::object rules = pybind11::none{}) : calls_(std::move(rules)) {}

  /// Runs work that has a use for `stop()`. \return whether Ctrl-C has stopped it.
  bool run_until_stopped(const std::function<void()>& work, const std::function<void()>& watch) {
    {
      const InputListener listener{notify()};
      calls_.serve(work, watch);
    }
    const pybind11::error_already_set* const error = calls_.error();
    if (error != nullptr && !error->matches(PyExc_KeyboardInterrupt)) throw pybind11::error_already_set{*error};
    return error != nullptr;
  }

  /// Runs work that Ctrl-C abandons.
  void run(const std::function<void()>& work) {
    std::atomic<bool> is_abandoned = false;
    const std::stop_callback abandon{stop(), [&] { is_abandoned = true; }};
    const auto interruptible = [&] {
      const Interruptible scope{&is_abandoned};
      try {
        work();
      } catch (const Interrupted&) {  // The exception of Python follows below.
      }
    };
    if (run_until_stopped(interruptible, [] {})) throw pybind11::error_already_set{*calls_.error()};
  }

  [[nodiscard]] std::stop_token stop() const { return calls_.stop_token(); }
  [[nodiscard]] Calls& calls() { return calls_; }

  [[nodiscard]] std::function<void(const std::string&)> notify() {
    return [this](const std::string& line) {
      const std::scoped_lock lock{mutex_};
      notes_.push_back(printable(line));
    };
  }

  /// Adds the notes to the result. Call it after the work.
  [[nodiscard]] pybind11::dict with_notes(pybind11::dict result) const {
    result["notes"] = notes_;
    return result;
  }

 private:
  Calls calls_;
  std::mutex mutex_;  // guards the notes
  std::vector<std::string> notes_;
};

}  // namespace stakemine::python
