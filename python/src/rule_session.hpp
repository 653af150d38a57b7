// SPDX-License-Identifier: Apache-2.0
/// What the members that call a rule in Python have in common. `stakemine/_session.py` is the other half.
#pragma once

#include "stakemine/adversary/behavior.hpp"
#include "stakemine/core/archive.hpp"
#include "stakemine/input/value.hpp"

#include "calls.hpp"

#include <functional>

namespace stakemine::python {

struct RuleOptions {
  adversary::VisibleUpdates knowledge = adversary::VisibleUpdates::honest_updates;  ///< only for a behaviour
  Function rule{};                                                                  ///< a Rule of `_rule.py`
  config::Value given = config::Value::make_object();  ///< the options that the config sets

  /// Each row replaces it by the parameters of its rule.
  static const config::ObjectDescription& description() { return config::NoOptions::description(); }
};

/// A rule in one run. Its Python object is made with the first call.
class RuleSession {
 public:
  using Work = std::function<void(pybind11::handle session)>;

  explicit RuleSession(const RuleOptions& options) : options_(options) {}
  RuleSession(const RuleSession&) = delete;
  RuleSession& operator=(const RuleSession&) = delete;
  ~RuleSession();

  /// As Calls::call(). On a script's command line, and after Calls::fail_only_runs(), a Python exception becomes a
  /// MemberError.
  void call(Round round, const Work& work);
  void serialize(Archive& archive);

 private:
  void call_even_after_failure(const Work& work);

  RuleOptions options_;
  PyObject* session_ = nullptr;
};

}  // namespace stakemine::python
