// SPDX-License-Identifier: Apache-2.0
#include "calls.hpp"

#include "stakemine/config/python_name.hpp"
#include "stakemine/core/interruption.hpp"

#include "arrays.hpp"

#include <chrono>
#include <exception>
#include <thread>

#include <fmt/core.h>

namespace stakemine::python {

namespace py = pybind11;

namespace {

constexpr std::chrono::milliseconds kLongestWait{50};  // until signals are checked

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
  thread_local const Calls* running_here = nullptr;
  if (std::this_thread::get_id() == server_ || running_here == this) return work();
  const std::function<void()> noted = [&] {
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
  };
  if (is_concurrent_) {
    const py::gil_scoped_acquire locked;
    const auto leave = [](const Calls*) { running_here = nullptr; };
    const std::unique_ptr<const Calls, decltype(leave)> within{running_here = this, leave};
    noted();
    if (error_) throw Interrupted{};
    return;
  }
  const std::scoped_lock alone{one_call_};
  std::unique_lock lock{mutex_};
  if (!has_failed_) {
    work_ = &noted;
    is_wanted_.notify_one();
    is_done_.wait(lock, [this] { return work_ == nullptr; });
  }
  if (has_failed_) throw Interrupted{};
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

std::string name_of(py::handle callable) {
  const py::handle named = py::hasattr(callable, "__name__") ? callable : py::type::handle_of(callable);
  return std::string{named.attr("__name__").cast<std::string>()} + std::string{config::kPythonMark};
}

}  // namespace stakemine::python
