// SPDX-License-Identifier: Apache-2.0
/// Writes state to bytes and reads it back, for checkpoints. A class lists its state once:
///
///     void serialize(Archive& archive) { archive(round_, balances_, memory_); }
///
/// An archive that was made for writing appends these values to its bytes; one that was made for reading sets them from
/// its bytes. Values are copied as they lie in memory, so an archive can only be read by the same build on the same
/// kind of machine.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace stakemine {

/// Learns the structure and the types of what an archive writes, for example to show it as JSON.
class ArchiveObserver {
 public:
  enum class Shape : std::uint8_t {
    list,
    table,    ///< keys and values in turn; the keys are texts or integers
    record,   ///< the parts of a class
    nothing,  ///< an optional without a value
  };
  enum class Kind : std::uint8_t { boolean, signed_integer, unsigned_integer, floating, text, bytes };

  virtual ~ArchiveObserver() = default;
  virtual void open(Shape shape) = 0;
  virtual void close() = 0;
  /// Names the next part of a record.
  virtual void name(std::string_view name) = 0;
  virtual void value(Kind kind, std::string_view bytes) = 0;
};

/// Not thread-safe. When reading, sizes are checked against the remaining bytes before anything is allocated.
class Archive {
 public:
  /// Takes written bytes.
  using Sink = std::function<void(std::string_view piece)>;

  /// An archive for writing.
  Archive() = default;
  /// An archive for writing that passes its bytes on in pieces of about a megabyte, instead of keeping them. finish()
  /// passes on the last piece.
  explicit Archive(Sink sink) : sink_(std::move(sink)) {}
  /// An archive for reading `bytes`, which must outlive it.
  explicit Archive(std::string_view bytes) : unread_(bytes), reads_(true) {}
  /// An archive for writing that shows the values to the observer, instead of keeping their bytes.
  explicit Archive(ArchiveObserver& observer) : observer_(&observer) {}

  [[nodiscard]] bool reads() const { return reads_; }

  /// Writes or sets each of the parts. Supported are numbers, enums, times and other plain values; strings; standard
  /// containers, pairs, tuples and optionals of supported types; and classes with a serialize(Archive&).
  /// \throws UserError if the bytes end early or a bool is neither 0 nor 1.
  template <class... Parts>
  void operator()(Parts&... parts) {
    (transfer(parts), ...);
  }

  /// The same for one part, whose name an observer learns.
  template <class Part>
  void named(std::string_view name, Part& part) {
    if (observer_ != nullptr) observer_->name(name);
    transfer(part);
  }

  /// Writes or sets numbers whose count the reader knows.
  void numbers(std::span<double> values) { transfer_row(values.data(), values.size()); }

  /// Marks the beginning of a part, so that bytes with another layout are refused rather than misread. \throws
  /// UserError that names the part.
  void section(std::string_view name);
  /// When reading: checks that no bytes are left. \throws UserError
  void finish();
  /// When writing: the bytes so far.
  [[nodiscard]] const std::string& bytes() const& { return bytes_; }
  [[nodiscard]] std::string bytes() && { return std::move(bytes_); }
  /// When writing: allocates memory for this number of bytes at once.
  void reserve(std::size_t bytes) { bytes_.reserve(bytes); }

 private:
  template <class T>
  static constexpr bool kHasSerialize = requires(T& value, Archive& archive) {
    value.serialize(archive);
  };
  /// The type can be copied byte by byte: equal values have equal bytes, or it is a floating-point type.
  template <class T>
  static constexpr bool kIsPlain = std::is_trivially_copyable_v<T> && !std::is_pointer_v<T> &&
                                   (std::has_unique_object_representations_v<T> || std::is_floating_point_v<T>);

  void raw(void* bytes, std::size_t count);
  /// Writes or reads the length of a list. When reading, checks that the remaining bytes can hold that many entries of
  /// at least `minimum_bytes` each.
  std::size_t count(std::size_t size, std::size_t minimum_bytes);

  using Shape = ArchiveObserver::Shape;
  using Kind = ArchiveObserver::Kind;
  template <class T>
  static constexpr bool kIsCopiedInRows = kIsPlain<T> && !kHasSerialize<T> && !std::is_same_v<T, bool>;
  template <class T>
  static constexpr Kind kKindOf = std::is_floating_point_v<T>                ? Kind::floating
                                  : std::is_unsigned_v<T>                    ? Kind::unsigned_integer
                                  : std::is_signed_v<T> || std::is_enum_v<T> ? Kind::signed_integer
                                                                             : Kind::bytes;

  void plain(Kind kind, void* value, std::size_t size);
  void open(Shape shape);
  void close();
  /// Calls `write` for each entry, in an order that depends only on their values.
  void write_sorted(const std::vector<const void*>& entries, void (*write)(Archive&, const void*));

  template <class T>
  void transfer(T& value) {
    if constexpr (kHasSerialize<T>) {
      open(Shape::record);
      value.serialize(*this);
      close();
    } else if constexpr (requires { typename T::key_type; }) {
      transfer_keyed(value);
    } else if constexpr (requires { value.resize(0); }) {
      constexpr bool kIsList = requires { *value.begin(); };
      static_assert(kIsList, "a matrix is no list; serialise its rows, its columns and then its numbers()");
      if constexpr (kIsList) transfer_list(value);
    } else if constexpr (std::is_array_v<T> || requires { value.fill(value[0]); }) {
      transfer_row(std::data(value), std::size(value));
    } else if constexpr (requires { std::tuple_size<T>::value; }) {
      open(Shape::list);
      std::apply(*this, value);
      close();
    } else {
      static_assert(kIsPlain<T> && !std::ranges::enable_view<T>, "the class needs a function serialize(Archive&)");
      plain(kKindOf<T>, &value, sizeof value);
    }
  }
  void transfer(bool& flag);
  void transfer(std::string& text);
  void transfer(std::vector<bool>& flags);
  template <class T>
  void transfer(std::optional<T>& value) {
    bool has_value = value.has_value();
    if (observer_ == nullptr) transfer(has_value);
    if (reads_) value = has_value ? std::optional<T>{T{}} : std::nullopt;
    if (has_value) return transfer(*value);
    open(Shape::nothing);
    close();
  }

  template <class T>
  void transfer_row(T* values, std::size_t number) {
    open(Shape::list);
    if (kIsCopiedInRows<T> && observer_ == nullptr) {
      if (number > 0) raw(values, number * sizeof(T));
    } else {
      for (std::size_t index = 0; index < number; ++index) transfer(values[index]);
    }
    close();
  }
  template <class List>
  void transfer_list(List& list) {
    using T = typename List::value_type;
    const std::size_t length =
        count(static_cast<std::size_t>(std::distance(list.begin(), list.end())), kIsCopiedInRows<T> ? sizeof(T) : 1);
    if (reads_) list.resize(length);
    if constexpr (requires { list.data(); }) {
      transfer_row(list.data(), length);
    } else {
      open(Shape::list);
      for (T& entry : list) transfer(entry);
      close();
    }
  }
  /// For all kinds of sets and maps.
  template <class Keyed>
  void transfer_keyed(Keyed& entries) {
    using Key = typename Keyed::key_type;
    std::size_t left = count(entries.size(), 1);
    if (!reads_) return write_keyed(entries);
    for (entries.clear(); left > 0; --left) {
      Key key{};
      transfer(key);
      if constexpr (requires { typename Keyed::mapped_type; }) {
        typename Keyed::mapped_type mapped{};
        transfer(mapped);
        entries.emplace(std::move(key), std::move(mapped));
      } else {
        entries.insert(std::move(key));
      }
    }
  }
  template <class Keyed, class Key = typename Keyed::key_type>
  static constexpr bool kIsTable = (std::is_integral_v<Key> || std::is_same_v<Key, std::string>) &&
                                   requires(Keyed& entries, Key& key) { entries.at(key); };
  template <class Keyed>
  void write_keyed(const Keyed& entries) {
    open(kIsTable<Keyed> ? Shape::table : Shape::list);
    if constexpr (requires { typename Keyed::hasher; }) {
      std::vector<const void*> unordered;
      for (const auto& entry : entries) unordered.push_back(&entry);
      write_sorted(unordered, write_entry<Keyed>);
    } else {
      for (const auto& entry : entries) write_entry<Keyed>(*this, &entry);
    }
    close();
  }
  template <class Keyed>
  static void write_entry(Archive& archive, const void* address) {
    auto& entry = *static_cast<typename Keyed::value_type*>(const_cast<void*>(address));  // Writing changes nothing.
    if constexpr (requires { typename Keyed::mapped_type; }) {
      if (!kIsTable<Keyed>) archive.open(Shape::list);
      archive(const_cast<typename Keyed::key_type&>(entry.first), entry.second);
      if (!kIsTable<Keyed>) archive.close();
    } else {
      archive(entry);
    }
  }

  std::string bytes_;
  Sink sink_;
  std::string_view unread_;
  bool reads_ = false;
  ArchiveObserver* observer_ = nullptr;
};

}  // namespace stakemine
