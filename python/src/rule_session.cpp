// SPDX-License-Identifier: Apache-2.0
#include "rule_session.hpp"

#include "stakemine/core/error.hpp"

#include "config/interpreter.hpp"
#include "core/interruption.hpp"
#include "core/printable.hpp"
#include "input/json/json.hpp"

#include <string>

namespace stakemine::python {

namespace py = pybind11;

RuleSession::~RuleSession() {
  if (session_ == nullptr) return;
  const PyGILState_STATE lock = PyGILState_Ensure();
  Py_DECREF(session_);
  PyGILState_Release(lock);
}

void RuleSession::call(Round round, const Work& work) {
  const Function& rule = options_.rule;
  STAKEMINE_ASSERT(rule.calls != nullptr, "the config was read outside a call of the module");
  const auto with_session = [&] {
    if (session_ == nullptr)
      session_ =
          rule.callable.attr("begin")(config::to_json(options_.given), rule.place, rule.calls->rules()).release().ptr();
    work(session_);
  };
  std::string mistake;
  const auto noting_mistake = [&] {
    const py::object line = rule.callable.attr("mistake_in")(py::cpp_function{with_session});
    if (!line.is_none()) mistake = line.cast<std::string>();
  };
  if (!config::interpreter().scripts.empty()) {
    const py::gil_scoped_acquire locked;
    noting_mistake();
  } else if (rule.calls->fails_only_runs()) {
    rule.call(round, noting_mistake);
  } else {
    rule.call(round, with_session);
  }
  if (!mistake.empty()) throw MemberError(printable(mistake));
}

void RuleSession::serialize(Archive& archive) {
  std::string saved;
  if (!archive.reads() && session_ != nullptr)
    call_even_after_failure([&](const py::handle session) { saved = session.attr("save")().cast<py::bytes>(); });
  archive(saved);
  if (archive.reads() && !saved.empty())
    call_even_after_failure([&](const py::handle session) { session.attr("load")(py::bytes(saved)); });
}

// After Ctrl-C or an exception, no call is served. The finished rounds still need the rule's state.
void RuleSession::call_even_after_failure(const Work& work) {
  try {
    call(0, work);
    return;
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

}  // namespace stakemine::python
