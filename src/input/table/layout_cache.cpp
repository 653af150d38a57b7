// SPDX-License-Identifier: Apache-2.0
#include "input/table/layout_cache.hpp"

#include "core/input_transcript.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <deque>
#include <memory>
#include <mutex>
#include <tuple>
#include <utility>

namespace stakemine::config {
namespace {

struct KnownLayout {
  std::string path, head;
  TableRequest request;
  TableLayout layout{};
  InputTranscript notes{};

  [[nodiscard]] auto key() const {
    const auto& [separator, decimal_comma, encoding, header_line, sheet, list, comments, columns] = request.text.format;
    return std::pair{std::tie(path, request.text.column, request.usual_separator, request.usual_decimal_comma,
                              separator, decimal_comma, encoding, header_line, sheet, list, comments, head),
                     columns ? to_json(*columns) : ""};
  }
};

class LayoutCache {
 public:
  [[nodiscard]] std::shared_ptr<const KnownLayout> find(const KnownLayout& wanted) {
    const std::scoped_lock lock{mutex_};
    const auto found = std::ranges::find(known_, wanted.key(), &KnownLayout::key);
    return found == known_.end() ? nullptr : *found;
  }

  // The cache lives as long as the process, so it leaves out very wide tables.
  void add(const KnownLayout& found) {
    constexpr std::size_t kMaxLayouts = 4, kMaxCells = 100'000;
    if ((found.layout.sample.size() + 1) * found.layout.names.size() > kMaxCells) return;
    const std::scoped_lock lock{mutex_};
    if (known_.size() == kMaxLayouts) known_.pop_back();
    known_.push_front(std::make_shared<const KnownLayout>(found));
  }

 private:
  std::mutex mutex_;
  std::deque<std::shared_ptr<const KnownLayout>> known_;  // the newest first
};

}  // namespace

TableLayout cached_layout(const std::string& path, std::string head, const TableRequest& request, LayoutFinder find) {
  static LayoutCache cache;
  KnownLayout wanted{path, std::move(head), request};
  if (const std::shared_ptr<const KnownLayout> known = cache.find(wanted)) {
    for (const auto& repeat : known->notes) repeat();
    return known->layout;
  }
  wanted.notes = transcribe_input([&] { wanted.layout = find(path, wanted.head, request); });
  cache.add(wanted);
  return std::move(wanted.layout);
}

}  // namespace stakemine::config
