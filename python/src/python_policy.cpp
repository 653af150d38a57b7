// SPDX-License-Identifier: Apache-2.0
#include "python_policy.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/interruption.hpp"

#include "arrays.hpp"
#include "strategies.hpp"

#include <string>

namespace stakemine::python {
namespace {

namespace py = pybind11;
using py::literals::operator""_a;  // NOLINT(misc-unused-using-decls): clang-tidy 16 does not see the uses of literals.

// The fields of PastAssignment, as rows of numbers.
py::array_t<double> ended_rows(std::span<const stake::PastAssignment> ended) {
  constexpr std::size_t kFields = 6;
  py::array_t<double> rows = zeros(ended.size(), kFields);
  double* next = rows.mutable_data();
  for (const stake::PastAssignment& work : ended)
    for (const double field : {static_cast<double>(work.miner), static_cast<double>(work.shards), work.sent_s,
                               work.time_s, work.compute_s, static_cast<double>(static_cast<int>(work.outcome))})
      *next++ = field;
  return rows;
}

// stakemine._policy.Session has the state of one run, and calls the user's code.
template <class Base>
class PythonPolicy : public Base {
 public:
  struct Options : Function {
    static const config::ObjectDescription& description() {
      static const auto described = config::Description<Options>("python_policy", "A Python function or object.");
      return described;
    }
  };
  explicit PythonPolicy(const Options& options) : function_(options) {}
  PythonPolicy(const PythonPolicy&) = delete;
  PythonPolicy& operator=(const PythonPolicy&) = delete;
  ~PythonPolicy() override {
    if (session_ == nullptr) return;
    const PyGILState_STATE lock = PyGILState_Ensure();
    Py_DECREF(session_);
    PyGILState_Release(lock);
  }

  void weigh(const stake::AllocationRound& round, std::span<double> weights) override {
    call(round.round, [&](const py::handle session) {
      const py::object known =
          make_call(round.round, round.random,
                    py::dict("now_s"_a = round.now_s, "shards"_a = round.shards, "tokens"_a = copy(round.tokens),
                             "cores"_a = copy(round.cores), "reputation"_a = copy(round.reputation),
                             "present"_a = copy_integers(round.present), "weights"_a = copy(weights)));
      read_answer(session.attr("weigh")(known, ended_rows(round.ended)), weights);
    });
  }

  void serialize(Archive& archive) override {
    std::string saved;
    if (!archive.reads()) keep([&](const py::handle session) { saved = session.attr("save")().cast<py::bytes>(); });
    archive(saved);
    if (archive.reads()) keep([&](const py::handle session) { session.attr("load")(py::bytes(saved)); });
  }

 protected:
  void call(Round round, const std::function<void(py::handle)>& work) {
    function_.call(round, [&] {
      if (session_ == nullptr)
        session_ = py::module_::import("stakemine._policy").attr("Session")(function_.callable).release().ptr();
      work(session_);
    });
  }

 private:
  // After Ctrl-C or an exception, no call is served. The finished rounds still need the policy's state.
  void keep(const std::function<void(py::handle)>& work) {
    try {
      return call(0, work);
    } catch (const Interrupted&) {
      if (session_ == nullptr) throw;
    }
    const py::gil_scoped_acquire locked;
    try {
      work(session_);
    } catch (const py::error_already_set&) {  // The first error is reported.
      throw Interrupted{};
    }
  }

  Function function_;
  PyObject* session_ = nullptr;
};

class PythonChunkPolicy final : public PythonPolicy<stake::ChunkPolicy> {
 public:
  using PythonPolicy::PythonPolicy;

  [[nodiscard]] std::int64_t chunk(const stake::AllocationRound& round, const stake::FreeMiner& free) override {
    std::int64_t shards = 0;
    call(round.round, [&](const py::handle session) {
      const py::dict asks("now_s"_a = round.now_s, "miner"_a = free.miner, "share"_a = free.share,
                          "free_cores"_a = free.cores, "waiting"_a = free.waiting, "under_way"_a = free.under_way,
                          "usual"_a = free.usual);
      shards = session.attr("chunk")(asks, ended_rows(round.ended)).cast<std::int64_t>();
    });
    return shards;
  }
};

template <class Policy>
config::Choice<stake::AllocationPolicy> choose_as(const Function& function) {
  return choose_outsider<Policy, stake::AllocationPolicy>(name_of(function.callable), {function});
}

}  // namespace

config::Choice<stake::AllocationPolicy> choose_policy(const Function& function) {
  return py::hasattr(function.callable, "chunk") ? choose_as<PythonChunkPolicy>(function)
                                                 : choose_as<PythonPolicy<stake::AllocationPolicy>>(function);
}

}  // namespace stakemine::python
