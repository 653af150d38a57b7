// SPDX-License-Identifier: Apache-2.0
/// The base of a stage that makes several requests. The stage is a coroutine, so it reads as a loop that sends and
/// waits:
///
///     while (has_work()) {
///       const engine::Responses responses = co_await send(next_request());
///       take(responses);
///     }
///
/// Checkpoints are saved between rounds, so they never contain a suspended coroutine.
#pragma once

#include "protocol/round_stage.hpp"

#include <coroutine>
#include <optional>
#include <utility>

namespace stakemine::protocol {

/// Owns the coroutine of a stage for one round.
class StageSteps {
 public:
  // The language fixes these names, and calls the functions on an object.
  // NOLINTBEGIN(readability-identifier-naming,readability-convert-member-functions-to-static)
  struct promise_type {
    StageSteps get_return_object() { return StageSteps{Handle::from_promise(*this)}; }
    std::suspend_always initial_suspend() { return {}; }
    std::suspend_always final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() { throw; }
  };
  // NOLINTEND(readability-identifier-naming,readability-convert-member-functions-to-static)

  StageSteps() = default;
  StageSteps(StageSteps&& other) noexcept : handle_(std::exchange(other.handle_, nullptr)) {}
  StageSteps& operator=(StageSteps&& other) noexcept {
    std::swap(handle_, other.handle_);
    return *this;
  }
  ~StageSteps() {
    if (handle_) handle_.destroy();
  }

  /// Runs the coroutine up to its next request, or to its end. Its exceptions reach the caller.
  void resume() const { handle_.resume(); }

 private:
  using Handle = std::coroutine_handle<promise_type>;
  explicit StageSteps(Handle handle) : handle_(handle) {}

  Handle handle_;
};

class CoroutineStage : public RoundStage {
 public:
  std::optional<Request> begin(RoundState& round, engine::Context& context) final {
    steps_ = run(round);
    return resume(context);
  }
  std::optional<Request> on_responses(RoundState& /*round*/, const engine::Responses& responses,
                                      engine::Context& context) final {
    responses_ = responses;
    return resume(context);
  }

 protected:
  /// `co_await` on it returns the responses. Their arrays are valid until the next request.
  struct PendingRequest : std::suspend_always {
    const engine::Responses* responses = nullptr;

    engine::Responses await_resume() const { return *responses; }  // NOLINT(modernize-use-nodiscard): a wait has none
  };

  /// The coordinator's side of the stage in one round.
  virtual StageSteps run(RoundState& round) = 0;

  [[nodiscard]] PendingRequest send(const Request& request) {
    request_ = request;
    return {{}, &responses_};
  }
  /// Lets time pass without any message.
  [[nodiscard]] PendingRequest wait(Duration time, WaitKind cause) {
    return send({.timeout = time, .waits_for = cause});
  }

  /// Each `co_await` replaces the context, so do not keep it.
  [[nodiscard]] engine::Context& context() const { return *context_; }
  [[nodiscard]] VirtualTime now() const { return context_->now(); }

 private:
  std::optional<Request> resume(engine::Context& context) {
    context_ = &context;
    steps_.resume();
    return std::exchange(request_, std::nullopt);
  }

  StageSteps steps_;
  engine::Context* context_ = nullptr;
  std::optional<Request> request_;  // from send() until the coroutine is suspended
  engine::Responses responses_;
};

}  // namespace stakemine::protocol
