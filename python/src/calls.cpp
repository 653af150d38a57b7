// SPDX-License-Identifier: Apache-2.0
#include "calls.hpp"

#include "arrays.hpp"
#include "config/python_name.hpp"
#include "core/interruption.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <exception>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/core.h>

namespace stakemine::python {

namespace py = pybind11;

namespace {

constexpr std::chrono::milliseconds kLongestWait{50};  // until signals are checked

thread_local const Calls* running_here = nullptr;  // whose work this thread is doing, if that is not their server
thread_local Calls* of_this_thread = nullptr;
std::atomic<Calls*> of_study = nullptr;

// Turns the binding's own errors, such as those for a wrong type, into Python exceptions.
void raise_errors_of(const std::function<void()>& work) {
  try {
    work();
  } catch (const py::builtin_exception& error) {
    error.set_error();
    throw py::error_already_set{};
  }
}

}  // namespace

Calls::Calls(py::object rules)
    : rules_(rules.is_none() ? py::module_::import("stakemine._members").attr("Rules")() : std::move(rules)),
      outer_(std::exchange(of_this_thread, this)) {
  if (rules_.attr("is_in_study").cast<bool>() && (of_study == nullptr || !of_study.load()->rules_.is(rules_)))
    outer_study_ = of_study.exchange(this);
}

Calls::~Calls() {
  of_this_thread = outer_;
  if (outer_study_) of_study = *outer_study_;
}

Calls* Calls::current() {
  return of_this_thread != nullptr ? of_this_thread : of_study.load();
}

std::unique_lock<std::recursive_mutex> Calls::wait_for_other_runs() {
  return is_concurrent_ ? std::unique_lock<std::recursive_mutex>{} : std::unique_lock{one_run_};
}

// pybind11 imports NumPy within the initialiser of a static variable. A second thread would wait for that variable
// while it holds the interpreter's lock, which the import needs. So the first array is made before threads start.
void Calls::allow_concurrent_calls() {
  (void)zeros(1, 1);
  is_concurrent_ = true;
}

void Calls::serve(const std::function<void()>& simulation, const std::function<void()>& watch) {
  server_ = std::this_thread::get_id();
  std::exception_ptr failure;
  std::thread thread{[&] {
    of_this_thread = this;
    try {
      simulation();
    } catch (...) {
      failure = std::current_exception();
    }
    const std::scoped_lock lock{mutex_};
    has_ended_ = true;
    is_wanted_.notify_one();
  }};
  for (bool has_ended = false; !has_ended;) {
    const std::function<void()>* work = nullptr;
    {
      const py::gil_scoped_release unlocked;
      std::unique_lock lock{mutex_};
      is_wanted_.wait_for(lock, kLongestWait, [this] { return work_ != nullptr || has_ended_; });
      work = work_;
      has_ended = has_ended_;
    }
    if (work != nullptr) {
      (*work)();
      const std::scoped_lock lock{mutex_};
      work_ = nullptr;
      is_done_.notify_one();
    }
    perform([&] {
      if (PyErr_CheckSignals() != 0) throw py::error_already_set{};
      watch();
    });
  }
  {
    const py::gil_scoped_release unlocked;
    thread.join();
  }
  if (failure) std::rethrow_exception(failure);
}

void Calls::call(const std::string& place, Round round, const std::function<void()>& work) {
  if (is_concurrent_ || std::this_thread::get_id() == server_ || running_here == this)
    return call_on_this_thread(place, round, work);
  const std::function<void()> noted = [&] { perform_with_note(place, round, work); };
  const std::scoped_lock alone{one_call_};
  std::unique_lock lock{mutex_};
  if (!has_failed_) {
    work_ = &noted;
    is_wanted_.notify_one();
    // A wait without a limit would need a newer C++ library than Red Hat 9 has.
    while (work_ != nullptr) is_done_.wait_for(lock, std::chrono::seconds{1});
  }
  if (has_failed_) throw Interrupted{};
}

void Calls::call_on_this_thread(const std::string& place, Round round, const std::function<void()>& work) {
  if (std::this_thread::get_id() == server_ || running_here == this) return work();
  const py::gil_scoped_acquire locked;
  const auto leave = [](const Calls*) { running_here = nullptr; };
  const std::unique_ptr<const Calls, decltype(leave)> within{running_here = this, leave};
  perform_with_note(place, round, work);
  if (error_) throw Interrupted{};
}

void Calls::call_as_one(const std::string& place, Round round, const std::function<void()>& work) {
  const std::atomic<bool>* const is_abandoned = Interruptible::flag();
  std::exception_ptr failure;
  call(place, round, [&] {
    const Interruptible scope{is_abandoned};
    try {
      raise_errors_of(work);
    } catch (const py::error_already_set&) {
      throw;
    } catch (...) {
      failure = std::current_exception();
    }
  });
  if (failure) std::rethrow_exception(failure);
}

std::size_t Calls::join_workers(py::handle workers) {
  workers.attr("has_run_failed") = py::cpp_function{[this] { return error_ != nullptr; }};
  return workers.attr("calls_at_once").cast<std::size_t>();
}

void Calls::perform_with_note(const std::string& place, Round round, const std::function<void()>& work) {
  if (error_) return;
  perform([&] {
    try {
      raise_errors_of(work);
    } catch (const py::error_already_set& error) {
      if (py::hasattr(error.value(), "add_note"))
        error.value().attr("add_note")(fmt::format("in the function at {}, round {}", place, round));
      throw;
    }
  });
}

void Calls::perform(const std::function<void()>& work) {
  try {
    work();
  } catch (const py::error_already_set& error) {
    fail(error);
  }
}

void Calls::fail(const py::error_already_set& error) {
  if (!error_) error_ = std::make_unique<py::error_already_set>(error);
  {
    const std::scoped_lock lock{mutex_};
    has_failed_ = true;
  }
  request_stop();
}

BlockRunner waiting_threads(std::size_t most) {
  return [most](std::size_t count, const BlockWork& work) {
    const std::atomic<bool>* const is_abandoned = Interruptible::flag();
    std::vector<std::exception_ptr> failures(count);
    std::atomic<std::size_t> next = 0;
    const auto take_blocks = [&] {
      const Interruptible scope{is_abandoned};
      for (std::size_t block = next++; block < count; block = next++) {
        try {
          interruption_point();
          work(block);
        } catch (...) {
          failures[block] = std::current_exception();
          next = count;
        }
      }
    };
    std::vector<std::jthread> threads;
    while (threads.size() < std::min(most, count)) threads.emplace_back(take_blocks);
    threads.clear();
    for (const std::exception_ptr& failure : failures)
      if (failure) std::rethrow_exception(failure);
  };
}

std::string name_of(py::handle callable) {
  const py::handle named = py::hasattr(callable, "__name__") ? callable : py::type::handle_of(callable);
  return std::string{named.attr("__name__").cast<std::string>()} + std::string{config::kPythonMark};
}

}  // namespace stakemine::python
