// SPDX-License-Identifier: Apache-2.0
/// Ends a run at a mistake in a user's member, so that its finished rounds are kept.
#pragma once

#include "stakemine/core/error.hpp"

#include "config/python_name.hpp"
#include "core/printable.hpp"
#include "experiment/run/network_run.hpp"
#include "protocol/protocol_run.hpp"

#include <exception>
#include <new>
#include <string>

#include <fmt/core.h>

namespace stakemine::experiment {

class MemberMistakes {
 public:
  /// The engine then takes such a mistake for an interruption. All arguments must outlive the run.
  MemberMistakes(const ExperimentConfig& config, const Ranks& ranks, engine::RuntimeOptions& runtime) {
    // The other ranks store nothing, and tell the first one of their exception.
    if (!ranks.is_first()) return;
    runtime.tolerates = [this, &config](const std::exception_ptr& thrown) {
      mistake_ = describe(config, thrown);
      return has_happened();
    };
  }
  MemberMistakes(const MemberMistakes&) = delete;
  MemberMistakes& operator=(const MemberMistakes&) = delete;

  [[nodiscard]] bool has_happened() const { return !mistake_.empty(); }

  /// Makes the mistake the run's failure. \throws MemberError if no round is finished, or if all are.
  void note(const ExperimentConfig& config, NetworkRun& run) const {
    if (!has_happened()) return;
    const Round finished = run.totals.rounds();
    if (finished == config.rounds) throw MemberError(fmt::format("after round {}, {}", finished, mistake_));
    run.failure = fmt::format("in round {}, {}", finished + 1, mistake_);
    run.report.ending = engine::Ending::stopped;
    if (finished == 0) throw MemberError(run.failure);
  }

  /// Call it after note().
  void throw_if_any(const NetworkRun& run) const {
    if (has_happened()) throw MemberError(run.failure);
    if (!in_last_payment_.empty()) throw MemberError(in_last_payment_);
  }

  /// An asynchronous run makes its last payment here. If the reward fails, the outcome lacks that payment.
  [[nodiscard]] protocol::RunOutcome outcome_of(const protocol::ProtocolRun& protocol) try {
    return protocol.outcome();
  } catch (const MemberError& error) {
    in_last_payment_ = fmt::format("in the last payment, {}", error.what());
    return protocol.outcome();
  }
  /// The failure of that payment; empty if there was none.
  [[nodiscard]] const std::string& in_last_payment() const { return in_last_payment_; }

 private:
  template <class Base>
  static std::string if_users(const config::Choice<Base>& choice) {
    if (choice.info().is_built_in || choice.name().ends_with(config::kPythonMark)) return {};
    return fmt::format("your {} \"{}\"", Base::family().name(), choice.name());
  }

  // Empty if the exception is no such mistake.
  static std::string describe(const ExperimentConfig& config, const std::exception_ptr& thrown) try {
    std::rethrow_exception(thrown);
  } catch (const MemberError& error) {
    return error.what();
  } catch (const UserError&) {
    return {};
  } catch (const RunError&) {
    return {};
  } catch (const std::bad_alloc&) {
    return {};
  } catch (const std::exception& error) {
    // These two members build objects of their own, which the run calls in many places.
    for (const std::string& suspect : {if_users(config.task), if_users(config.network)})
      if (!suspect.empty())
        return fmt::format("an exception was thrown, probably by {}: {}", suspect, printable(error.what()));
    return {};
  } catch (...) {
    return {};
  }

  std::string mistake_, in_last_payment_;
};

}  // namespace stakemine::experiment
