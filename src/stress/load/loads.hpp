// SPDX-License-Identifier: Apache-2.0
/// The loads and their options. N denotes the number of actors.
#pragma once

#include "stakemine/stress/load.hpp"

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

namespace stakemine::stress {

/// In each round, a coordinator on its own thread sends a shard to each of N − 1 workers, and each sends it back: 2(N −
/// 1) messages per round.
class ScatterGather final : public Load {
 public:
  explicit ScatterGather() = default;

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override { return 2 * (actors - 1); }
};

/// Like ScatterGather, but with Context::scatter, which the rounds of a network use.
class Questions final : public Load {
 public:
  explicit Questions() = default;

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override { return 2 * (actors - 1); }
};

/// Each actor a sends `size` messages at once to its partner, actor (a + N/2) mod N, which acknowledges the last one.
class Burst final : public Load {
 public:
  struct Options {
    std::uint64_t size = 256;  ///< [1, 2^20]
    static const config::ObjectDescription& description();
  };
  explicit Burst(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override {
    return actors * (options_.size + 1);
  }
  Options options_;
};

/// N − 1 producers send `size` messages each to one consumer, which acknowledges the last message of each.
class ManyToOne final : public Load {
 public:
  using Options = Burst::Options;
  explicit ManyToOne(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override {
    return (actors - 1) * (options_.size + 1);
  }
  Options options_;
};

/// Like ManyToOne, but the consumer works for some time on each message.
class SlowConsumer final : public Load {
 public:
  struct Options {
    std::uint64_t size = 16;
    double work_s = 2e-6;  ///< [0, 1]
    static const config::ObjectDescription& description();
  };
  explicit SlowConsumer(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override {
    return (actors - 1) * (options_.size + 1);
  }
  Options options_;
};

/// Says which actor receives the messages of FullMailbox.
enum class Receiver : std::uint8_t {
  next,    ///< each actor sends to the next one, in a ring
  single,  ///< N − 1 producers send to one consumer, which has its own thread and mailbox
};
[[nodiscard]] std::span<const std::pair<std::string_view, Receiver>> enum_names(Receiver);

/// Each actor repeatedly sends `size` messages to its receiver when a timer fires, even if the mailbox is full.
/// Tolerates losses.
class FullMailbox final : public Load {
 public:
  struct Options {
    std::uint64_t size = 512;
    double gap_s = 1e-5;  ///< [0, 1] time between two bursts of an actor
    Receiver receiver = Receiver::next;
    double work_s = 0;  ///< [0, 1] time that the receiver works on each message
    static const config::ObjectDescription& description();
  };
  explicit FullMailbox(const Options& options) : options_(options) {}
  [[nodiscard]] bool tolerates_losses() const override { return true; }

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override {
    return (options_.receiver == Receiver::single ? actors - 1 : actors) * options_.size;
  }
  Options options_;
};

/// Like Burst, but actors leave and return while messages are in flight. An absent actor returns each message to its
/// sender.
class Churn final : public Load {
 public:
  struct Options {
    std::uint64_t size = 8;
    double stay_s = 2e-5;  ///< (0, 1] mean time for which an actor is present, and for which it is absent
    static const config::ObjectDescription& description();
  };
  explicit Churn(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override {
    return actors * 2 * options_.size;
  }
  Options options_;
};

/// Each actor sends to all others, in phases. It starts the next phase after receiving N − 1 messages per phase. At
/// most 2,048 actors.
class AllToAll final : public Load {
 public:
  explicit AllToAll() = default;
  [[nodiscard]] std::uint32_t maximum_actors() const override { return 2048; }

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override { return actors * (actors - 1); }
};

/// Each actor always has `each` pending timers with random delays of at most `spread`.
class Timers final : public Load {
 public:
  struct Options {
    std::uint64_t each = 100;  ///< [1, 10^5]
    double spread_s = 0.01;    ///< (0, 10]
    static const config::ObjectDescription& description();
  };
  explicit Timers(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override {
    return actors * options_.each;
  }
  Options options_;
};

/// Like Timers, but each timer that fires also cancels another one, which is set again.
class CancelStorm final : public Load {
 public:
  using Options = Timers::Options;
  explicit CancelStorm(const Options& options) : options_(options) {}

 private:
  [[nodiscard]] std::unique_ptr<LoadRun> do_build(const LoadRequest& request) const override;
  [[nodiscard]] std::uint64_t do_messages_a_round(std::uint64_t actors) const override {
    return actors * options_.each;
  }
  Options options_;
};

}  // namespace stakemine::stress
