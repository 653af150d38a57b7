// SPDX-License-Identifier: Apache-2.0
/// The messages that actors exchange. The engine transports and orders them; only the actors know the meaning of a kind
/// or a body.
#pragma once

#include "stakemine/core/time.hpp"

#include <array>
#include <bit>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <tuple>
#include <type_traits>

namespace stakemine::engine {

using ActorId = std::uint32_t;

/// The payload of a message: any trivially copyable value of up to 24 bytes. Padding and unused bytes are zero, so that
/// equal values have equal bytes and equal hashes.
struct Body {
  static constexpr std::size_t kBytes = 24;

  alignas(8) std::array<std::byte, kBytes> bytes{};

  template <class T>
  [[nodiscard]] static Body of(T value) noexcept {
    require_fit<T>();
#if defined(__has_builtin) && __has_builtin(__builtin_clear_padding)
    __builtin_clear_padding(&value);
#else
    static_assert(std::has_unique_object_representations_v<T> || std::is_floating_point_v<T>,
                  "this compiler cannot clear padding; give the struct of a message only integers, without gaps");
#endif
    Body body;
    std::memcpy(body.bytes.data(), &value, sizeof(T));
    return body;
  }

  /// Returns the value that of() stored. The message kind determines the type; this is not checked.
  template <class T>
  [[nodiscard]] T as() const noexcept {
    require_fit<T>();
    std::array<std::byte, sizeof(T)> raw;
    std::memcpy(raw.data(), bytes.data(), sizeof(T));
    return std::bit_cast<T>(raw);
  }

  [[nodiscard]] bool operator==(const Body&) const noexcept = default;

 private:
  template <class T>
  static constexpr void require_fit() noexcept {
    static_assert(std::is_trivially_copyable_v<T> && sizeof(T) <= kBytes,
                  "a message holds at most 24 bytes, and no string or container; "
                  "keep such data in a table that the actors share, and send its index");
  }
};

/// The origin of an event. Actors receive messages and timers. Notes, and deadlines of scatter requests, appear only in
/// logs and digests. Starts and slices are internal to the engine.
enum class Origin : std::uint32_t { message, timer, note, deadline, start, slice };

/// A message or, with another origin, any other event of an actor. Trivially copyable, without padding, and exactly one
/// cache line long, because the engine spends most of its time moving messages.
struct Message {
  VirtualTime time{};  ///< departure, then arrival once the transport has set it; wall-clock runtime: when it was sent
  /// Number of this event among all messages, timers and notes of its source, from 1. Wall-clock runtime: numbers
  /// timers, and the messages that a Delay sees; 0 for a received message.
  std::uint64_t sequence = 0;
  std::uint64_t bytes = 0;  ///< size on the wire; 0 for timers and notes
  ActorId source = 0;
  ActorId target = 0;
  std::uint32_t kind = 0;  ///< its meaning is defined by the actors
  Origin origin = Origin::message;
  Body body{};

  [[nodiscard]] bool operator==(const Message&) const noexcept = default;
};

static_assert(sizeof(Message) == 64 && std::is_trivially_copyable_v<Message>);
static_assert(std::has_unique_object_representations_v<Message>, "a message is hashed as bytes");

/// The order in which events are committed: (time, source, sequence). It is total, because a source never repeats a
/// sequence number.
struct CommitOrder {
  [[nodiscard]] bool operator()(const Message& a, const Message& b) const noexcept {
    return std::tie(a.time, a.source, a.sequence) < std::tie(b.time, b.source, b.sequence);
  }
};

}  // namespace stakemine::engine
