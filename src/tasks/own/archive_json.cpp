// SPDX-License-Identifier: Apache-2.0
// Shows what an archive writes as JSON.
#include "stakemine/input/json_writer.hpp"
#include "stakemine/tasks/shard_code.hpp"

#include "input/json/json.hpp"

#include <limits>

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

template <class Number>
Number number_in(std::string_view bytes) {
  Number number{};
  std::memcpy(&number, bytes.data(), sizeof number);
  return number;
}

template <class Byte, class Short, class Half, class Whole>
Whole integer_in(std::string_view bytes) {
  if (bytes.size() == sizeof(Byte)) return number_in<Byte>(bytes);
  if (bytes.size() == sizeof(Short)) return number_in<Short>(bytes);
  return bytes.size() == sizeof(Half) ? number_in<Half>(bytes) : number_in<Whole>(bytes);
}

config::Value scalar_of(ArchiveObserver::Kind kind, std::string_view bytes) {
  using Kind = ArchiveObserver::Kind;
  if (kind == Kind::text) return bytes;
  if (kind == Kind::boolean) return bytes.front() != 0;
  if (kind == Kind::floating && bytes.size() == sizeof(float)) return double{number_in<float>(bytes)};
  if (kind == Kind::floating) return number_in<double>(bytes);
  if (kind == Kind::signed_integer && bytes.size() <= sizeof(std::int64_t))
    return integer_in<std::int8_t, std::int16_t, std::int32_t, std::int64_t>(bytes);
  if (kind == Kind::unsigned_integer && bytes.size() <= sizeof(std::uint64_t))
    return integer_in<std::uint8_t, std::uint16_t, std::uint32_t, std::uint64_t>(bytes);
  std::string digits;
  for (const char byte : bytes) digits += fmt::format("{:02x}", static_cast<unsigned char>(byte));
  return digits;
}

class JsonOfArchive final : public ArchiveObserver {
 public:
  explicit JsonOfArchive(config::JsonWriter& json) : json_(json) {}
  [[nodiscard]] double epsilon() const { return epsilon_; }

  void open(Shape shape) override {
    begin_part();
    levels_.push_back({.shape = shape, .is_object = shape == Shape::table});
  }
  void close() override {
    const Level level = levels_.back();
    levels_.pop_back();
    if (level.shape == Shape::nothing) {
      json_.null();
      return;
    }
    if (level.parts == 0) begin(level);
    if (level.is_object) {
      json_.end_object();
    } else {
      json_.end_array();
    }
  }
  void name(std::string_view text) override { name_ = text; }
  void value(Kind kind, std::string_view content) override {
    if (kind == Kind::floating && content.size() == sizeof(float)) epsilon_ = std::numeric_limits<float>::epsilon();
    const bool is_key = !levels_.empty() && levels_.back().shape == Shape::table && levels_.back().parts % 2 == 0;
    begin_part();
    if (!is_key) {
      json_.value(scalar_of(kind, content));
      return;
    }
    json_.key(kind == Kind::text ? std::string{content} : config::to_json(scalar_of(kind, content)));
  }

 private:
  struct Level {
    Shape shape = Shape::list;
    bool is_object = false;
    std::size_t parts = 0;
  };

  void begin(const Level& level) {
    if (level.is_object) {
      json_.begin_object();
    } else {
      json_.begin_array();
    }
  }
  // A record is an object if its first part has a name. Parts without one then get their number.
  void begin_part() {
    if (levels_.empty()) return;
    Level& level = levels_.back();
    if (level.parts == 0) {
      level.is_object = level.is_object || !name_.empty();
      begin(level);
    }
    if (level.shape == Shape::record && level.is_object) json_.key(name_.empty() ? std::to_string(level.parts) : name_);
    name_.clear();
    ++level.parts;
  }

  config::JsonWriter& json_;
  std::vector<Level> levels_;
  std::string name_;
  double epsilon_ = std::numeric_limits<double>::epsilon();
};

}  // namespace

double write_as_json(const std::function<void(Archive&)>& transfer, config::JsonWriter& json) {
  JsonOfArchive observer{json};
  Archive archive{observer};
  transfer(archive);
  return observer.epsilon();
}

}  // namespace stakemine::tasks
