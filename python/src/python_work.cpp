// SPDX-License-Identifier: Apache-2.0
#include "python_work.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/input/json_writer.hpp"

#include "core/platform/busy_time.hpp"
#include "tasks/own/own_work_task.hpp"

#include <pybind11/stl.h>

namespace stakemine::python {
namespace {

namespace py = pybind11;

// Any thread may drop the result.
std::shared_ptr<py::object> shared_object(py::object object) {
  return {new py::object{std::move(object)}, [](const py::object* held) {
            const py::gil_scoped_acquire locked;
            delete held;
          }};
}

// \param value as `_values.Plain` returns it.
void write_plain_value(py::handle value, config::JsonWriter& json) {
  if (value.is_none()) {
    json.null();
  } else if (py::isinstance<py::bool_>(value)) {
    json.boolean(value.cast<bool>());
  } else if (py::isinstance<py::float_>(value)) {
    json.number(value.cast<double>());
  } else if (py::isinstance<py::str>(value)) {
    json.string(value.cast<std::string>());
  } else if (py::isinstance<py::int_>(value) && value < py::int_{0}) {
    json.integer(value.cast<std::int64_t>());
  } else if (py::isinstance<py::int_>(value)) {
    json.unsigned_integer(value.cast<std::uint64_t>());
  } else if (py::isinstance<py::dict>(value)) {
    json.begin_object();
    for (const py::handle key : value) {
      json.key(key.cast<std::string>());
      write_plain_value(PyDict_GetItem(value.ptr(), key.ptr()), json);
    }
    json.end_object();
  } else {
    json.begin_array();
    for (const py::handle item : value) write_plain_value(item, json);
    json.end_array();
  }
}

// The default decides the type. \param usual a bool, an int, a float or a str.
py::object option_of(WorkStart& run, const std::string& name, const py::object& usual) {
  if (py::isinstance<py::bool_>(usual)) return py::bool_{run.option(name, usual.cast<bool>())};
  if (py::isinstance<py::int_>(usual)) return py::int_{run.option(name, usual.cast<std::int64_t>())};
  if (py::isinstance<py::float_>(usual)) return py::float_{run.option(name, usual.cast<double>())};
  return py::str{run.option(name, usual.cast<std::string>())};
}

struct PythonMemoryError final : std::bad_alloc {
  explicit PythonMemoryError(std::string message) : text(std::move(message)) {}
  [[nodiscard]] const char* what() const noexcept override { return text.c_str(); }
  std::string text;
};

class PythonWork final : public tasks::ShardCode {
 public:
  PythonWork(py::object code, Calls& calls)
      : code_(shared_object(std::move(code))),
        calls_(&calls),
        name_(code_->attr("name").cast<std::string>()),
        shards_(code_->attr("shards").cast<std::uint64_t>()),
        has_start_(has_member("on_work_start")),
        has_metrics_(has_member("on_work_round")),
        has_finish_(has_member("on_work_finish")) {
    if (const py::object workers = code_->attr("workers"); !workers.is_none())
      runner_ = waiting_threads(calls.join_workers(workers));
  }

  [[nodiscard]] py::object state() const { return code_->attr("work").attr("state"); }
  // Makes the call of the module end with the user's own exception.
  void raise(const std::string& fault) const {
    if (calls_->fails_only_runs()) return;
    const py::gil_scoped_acquire locked;
    calls_->perform([&] { code_->attr("raise_fault")(fault); });
  }

  [[nodiscard]] std::string name() const override { return name_; }
  [[nodiscard]] std::uint64_t shards() const override { return shards_; }
  [[nodiscard]] BlockRunner worker_runner() const override { return runner_; }
  [[nodiscard]] bool can_race() const override { return false; }
  [[nodiscard]] std::shared_ptr<ShardCode> copy() const override {
    const py::gil_scoped_acquire locked;
    return std::make_shared<PythonWork>(call("copy"), *calls_);
  }
  [[nodiscard]] tasks::ShardResult compute(protocol::ShardRange range) const override {
    double busy_s = 0;
    return timed_compute(range, busy_s);
  }
  // The time begins when the interpreter is free. A worker measures its own.
  [[nodiscard]] tasks::ShardResult timed_compute(protocol::ShardRange range, double& busy_s) const override {
    tasks::ShardResult result;
    for_miner([&] {
      const platform::BusyTime time;
      const py::object value = call("compute", range.first, range.count);
      busy_s += runner_ ? value.attr("time_s").cast<double>() : time.elapsed_s();
      result = shared_object(runner_ ? value : call("result_of", value));
    });
    return result;
  }
  [[nodiscard]] bool has_start() const override { return has_start_; }
  void start(WorkStart& run) override {
    if (!has_start_) return;
    calls_->call_as_one("/task", 0, [&] {
      const py::cpp_function read{
          [&run](const std::string& name, const py::object& usual) { return option_of(run, name, usual); }};
      shards_ = call("start", read, run.seed()).cast<std::uint64_t>();
    });
  }
  [[nodiscard]] bool has_metrics() const override { return has_metrics_; }
  void set_metrics(WorkRound& round) const override {
    if (!has_metrics_) return;
    calls_->call_as_one("/task", 0, [&] {
      for (const auto& [name, value] : call("metrics").cast<std::vector<std::pair<std::string, double>>>())
        round.set(name, value);
    });
  }
  void finish(const WorkFinish& run) const override {
    if (has_finish_) calls_->call_as_one("/task", 0, [&] { call("finish", py::bytes{run.folder()}); });
  }
  void merge(const tasks::ShardResult& all, const tasks::ShardResult& next) const override {
    calls_->call_as_one("/task", 0, [&] { call("merge", object_of(all), object_of(next)); });
  }
  void apply(const tasks::ShardResult& all, const std::vector<protocol::ShardRange>& missing) override {
    calls_->call_as_one("/task", 0, [&] {
      py::list ranges;
      for (const protocol::ShardRange& range : missing) ranges.append(py::make_tuple(range.first, range.count));
      call("apply", object_of(all), ranges);
    });
  }

  // These run on any thread, and also after the run was stopped.
  [[nodiscard]] std::string result_bytes(const tasks::ShardResult& result) const override {
    return bytes_from("result_bytes", object_of(result));
  }
  [[nodiscard]] std::string state_bytes() const override { return bytes_from("state_bytes"); }
  [[nodiscard]] std::optional<std::string> save_state() const override { return bytes_from("save_state"); }
  [[nodiscard]] tasks::ShardResult read_result(std::string_view) const override {
    STAKEMINE_ASSERT(false, "a run in Python has one rank");
  }
  void load_state(std::string_view saved) override {
    const py::gil_scoped_acquire locked;
    call("load_state", py::bytes{saved.data(), saved.size()});
  }
  double write_result(const tasks::ShardResult& result, config::JsonWriter& json) const override {
    const py::gil_scoped_acquire locked;
    const auto [value, epsilon] = call("plain_result", object_of(result)).cast<std::pair<py::object, double>>();
    write_plain_value(value, json);
    return epsilon;
  }
  void write_state(config::JsonWriter& json) const override {
    const py::gil_scoped_acquire locked;
    write_plain_value(call("plain_state"), json);
  }

 private:
  [[nodiscard]] bool has_member(const char* name) const { return py::hasattr(code_->attr("work"), name); }
  void for_miner(const std::function<void()>& work) const {
    if (runner_) {
      calls_->call_on_this_thread("/task", 0, work);
    } else {
      calls_->call_as_one("/task", 0, work);
    }
  }
  static const py::object& object_of(const tasks::ShardResult& result) {
    return *static_cast<const py::object*>(result.get());
  }
  // Needs the interpreter's lock. Ctrl-C stays an exception of Python.
  template <class... Arguments>
  py::object call(const char* method, const Arguments&... arguments) const {
    try {
      return code_->attr(method)(arguments...);
    } catch (const py::error_already_set& error) {
      if (!error.matches(PyExc_Exception) || calls_->error() != nullptr) throw;
      if (error.trace()) PyException_SetTraceback(error.value().ptr(), error.trace().ptr());
      const std::string text = py::str{code_->attr("remember")(error.value())};
      if (error.matches(PyExc_MemoryError)) throw PythonMemoryError{text};
      throw RunError(text);
    }
  }
  template <class... Arguments>
  std::string bytes_from(const char* method, const Arguments&... arguments) const {
    const py::gil_scoped_acquire locked;
    return py::bytes{call(method, arguments...)};
  }

  std::shared_ptr<py::object> code_;
  Calls* calls_;
  std::string name_;
  std::uint64_t shards_;
  bool has_start_, has_metrics_, has_finish_;
  BlockRunner runner_;
};

}  // namespace

void put_work(config::Choice<tasks::Task>& task, const Function& work) {
  const auto code = std::make_shared<PythonWork>(py::reinterpret_borrow<py::object>(work.callable), *work.calls);
  if (tasks::own_work_of(task) == nullptr)
    throw UserError("/task/type: would replace your work; replace the whole /task instead");
  tasks::OwnWorkTask::Options options = *tasks::own_work_of(task);
  options.code = code;
  options.notice_fault = [code](const std::exception& fault) { code->raise(fault.what()); };
  task = tasks::OwnWorkTask::choose(std::move(options));
}

py::object state_of_work(const experiment::RunResult& result) {
  const auto* const work = dynamic_cast<const PythonWork*>(result.work.get());
  return work != nullptr ? work->state() : py::none{};
}

}  // namespace stakemine::python
