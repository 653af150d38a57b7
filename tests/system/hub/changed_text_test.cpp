// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/changed_text.hpp"

#include "stakemine/core/error.hpp"

#include "input/json/commented_json.hpp"

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace stakemine::tools::hub::changed_text_test {
namespace {

std::string with(std::string_view text, std::string_view change) {
  return changed_text(text, config::Override::parse(change));
}

TEST(ChangedText, ChangesNothingButTheValue) {
  EXPECT_EQ(with(R"(/* { */ {"a": [1, /* ] */ {"b" : 2/*,*/}], "c": "\"}"})", "/a/1/b=5 s"),
            R"(/* { */ {"a": [1, /* ] */ {"b" : "5 s"/*,*/}], "c": "\"}"})");
  EXPECT_EQ(with("{\n  \"a\": 1 // one\n}", "/b/c=2"), "{\n  \"b\": {\"c\":2},\n  \"a\": 1 // one\n}");
  EXPECT_EQ(with(R"({"a": "tree"})", "/a/n=2"), R"({"a": {"type":"tree","n":2}})");
  EXPECT_EQ(with(R"({"a": 1, "b": 2})", "/a=null"), R"({"b": 2})");
  EXPECT_THROW((void)with(R"({"a": 1 "b": 2})", "/a=3"), UserError);
}

TEST(ChangedText, MeansWhatTheOverrideMeans) {
  for (const char* const text : {R"({})", R"({ /* none */ })",
                                 "{\"a\": {\"b\": 1, // x\r\n \"c\": [1, {\"d\": -1e3}]} // y\n , \"e\": \"\\\\\"}",
                                 "\xEF\xBB\xBF{\"e\":true,\"a\":{\"c\":[[],{}],\"b\":null}} // end"}) {
    for (const char* const change :
         {"/a=1", "/a=null", "/e=null", "/a/b=null", "/a/b=x", "/a/z/y=2", "/e/f=3", "/z=null", "/a/c=[]"}) {
      config::Value expected = config::parse_commented_text(text, "text");
      config::apply_override(expected, config::Override::parse(change));
      EXPECT_EQ(nlohmann::json::parse(with(text, change), nullptr, true, true),
                nlohmann::json::parse(config::to_json(expected)))
          << text << ' ' << change;
    }
  }
}

}  // namespace
}  // namespace stakemine::tools::hub::changed_text_test
