// SPDX-License-Identifier: Apache-2.0
/// Lets a simulation call Python functions.
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/core/ids.hpp"

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>

#include <pybind11/pybind11.h>

namespace stakemine::python {

/// Runs a simulation on a thread of its own. The thread that started it calls the Python functions, one at a time, so
/// that they have its context variables and its debugger, and Ctrl-C interrupts them too.
class Calls {
 public:
  /// \param rules a Rules of `_members.py`; None: one with only the named members. Needs the interpreter's lock.
  explicit Calls(pybind11::object rules = pybind11::none{});
  Calls(const Calls&) = delete;
  Calls& operator=(const Calls&) = delete;
  ~Calls();

  /// Those that this thread has made or simulates for, or else those of the study with rules; null if there are none.
  [[nodiscard]] static Calls* current();
  [[nodiscard]] pybind11::handle rules() const { return rules_; }
  /// Functions may share a state. So a run holds this lock, which is empty after allow_concurrent_calls().
  [[nodiscard]] std::unique_lock<std::recursive_mutex> wait_for_other_runs();

  /// Runs `simulation` and returns when it has ended. \param watch is called many times per second on this thread, with
  /// the interpreter's lock. \throws what `simulation` throws
  void serve(const std::function<void()>& simulation, const std::function<void()>& watch);

  /// For the simulation's threads: runs `work` on the thread of serve() and waits for it. If it raises a Python
  /// exception, the simulation ends. \param place names the function for the exception's note.
  /// Within another call, `work` runs at once, and its exceptions go to the function that is running.
  /// \throws stakemine::Interrupted if this call or an earlier one has raised an exception
  void call(const std::string& place, Round round, const std::function<void()>& work);

  /// The same for library code that makes many calls, which then cost no switch between threads. \throws also what
  /// `work` throws, unless that is a Python exception
  void call_as_one(const std::string& place, Round round, const std::function<void()>& work);
  /// Like call(), but runs `work` on the thread that asks. For work that waits for a worker.
  void call_on_this_thread(const std::string& place, Round round, const std::function<void()>& work);
  /// Lets a Workers of `_workers/calls.py` stop waiting when the run fails. Needs the interpreter's lock. \return the
  /// number of calls that should be under way at once
  std::size_t join_workers(pybind11::handle workers);

  /// From here on, call() runs its work on the thread that asks, so that the functions of several runs can overlap.
  /// Call it before serve(), with the interpreter's lock.
  void allow_concurrent_calls();

  /// From here on, an exception in a rule or in a user's work fails only its own run, as it does in C++. A search needs
  /// this, because it tries designs that the user has not written. Thread-safe.
  void fail_only_runs() { fails_only_runs_ = true; }
  [[nodiscard]] bool fails_only_runs() const { return fails_only_runs_; }

  /// Runs `work` at once; a Python exception ends the simulation. Needs the interpreter's lock.
  void perform(const std::function<void()>& work);
  /// Ends the simulation. Thread-safe.
  void request_stop() { stop_.request_stop(); }
  [[nodiscard]] std::stop_token stop_token() const { return stop_.get_token(); }
  /// The first exception that a function or a signal has raised; null if there was none. Call after serve().
  [[nodiscard]] const pybind11::error_already_set* error() const { return error_.get(); }

 private:
  void fail(const pybind11::error_already_set& error);
  void perform_with_note(const std::string& place, Round round, const std::function<void()>& work);

  pybind11::object rules_;
  Calls* outer_;                       // what current() was on this thread
  std::optional<Calls*> outer_study_;  // the same for all other threads, if this has replaced it
  std::recursive_mutex one_run_;
  std::stop_source stop_;
  std::unique_ptr<pybind11::error_already_set> error_;  // set and read with the interpreter's lock
  std::thread::id server_;                              // the thread of serve()
  bool is_concurrent_ = false;
  std::atomic<bool> fails_only_runs_ = false;
  std::mutex one_call_;
  std::mutex mutex_;  // guards the members below
  std::condition_variable is_wanted_, is_done_;
  const std::function<void()>* work_ = nullptr;
  bool has_ended_ = false, has_failed_ = false;
};

/// A Python function that takes the place of a strategy. The caller of serve() owns it.
struct Function {
  pybind11::handle callable;
  Calls* calls = nullptr;
  std::string place;  ///< JSON pointer

  explicit operator bool() const { return static_cast<bool>(callable); }
  void call(Round round, const std::function<void()>& work) const { calls->call(place, round, work); }
};

/// Runs blocks on up to this many threads of their own, for blocks that mostly wait.
[[nodiscard]] BlockRunner waiting_threads(std::size_t most);

/// The name under which stored configs and tables mention a function or an object.
[[nodiscard]] std::string name_of(pybind11::handle callable);

}  // namespace stakemine::python
