// SPDX-License-Identifier: Apache-2.0
// Counts the words of book.txt. A shard is one word.
#include "stakemine/shard_work.hpp"

#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <vector>

using Counts = std::map<std::string, std::uint64_t>;

struct WordCount {
  std::vector<std::string> words;
  Counts state{};

  [[nodiscard]] std::uint64_t shards() const { return words.size(); }
  [[nodiscard]] Counts compute(stakemine::protocol::ShardRange range) const {
    Counts counts;
    for (const std::string& word : std::span{words}.subspan(range.first, range.count)) ++counts[word];
    return counts;
  }
  static void merge(Counts& all, const Counts& next) {
    for (const auto& [word, count] : next) all[word] += count;
  }
  void apply(Counts all) { state = std::move(all); }
};

int main(int argc, char** argv) {
  std::ifstream book{"book.txt"};
  return stakemine::run_main(argc, argv, WordCount{{std::istream_iterator<std::string>{book}, {}}});
}
