// SPDX-License-Identifier: Apache-2.0
/// Writes miners.csv, which is by far the largest file of most runs.
#include "stakemine/core/assert.hpp"

#include "core/text_stream.hpp"
#include "input/json/number_text.hpp"
#include "report/store/csv_writer.hpp"
#include "report/store/joining_columns.hpp"
#include "report/store/tables.hpp"

#include <algorithm>
#include <charconv>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace stakemine::report {
namespace {

using experiment::MinerTable;

void write_holder(CsvWriter& csv, const learning::HolderScores& holder) {
  csv.cell(holder.rows);
  csv.cell(holder.test_rows);
  csv.cell(holder.accuracy);
  csv.cell(holder.rmse);
  csv.cell(holder.loss);
  csv.cell(holder.auc);
}

// The text of consecutive rows. Numbers go straight into it, and all other cells through a CsvWriter.
class MinerRows {
 public:
  void format(const MinerTable& miners, std::span<const MinerColumn> columns, std::size_t first, std::size_t end) {
    size_ = 0;
    latest_.assign(columns.size(), {});
    std::string group, place;
    for (std::size_t i = first; i < end; ++i) {
      add_count(i);
      if (!miners.names.empty()) add(cells([&] { csv_.cell(miners.names[i]); }));
      if (i == first || miners.group[i] != miners.group[i - 1])
        group = cells([&] {
          csv_.cell(miners.group_names.at(miners.group[i]));
          csv_.cell(miners.behavior_names.at(miners.group[i]));
        });
      add(group);
      add_numbers(columns, i);
      if (!miners.holders.empty()) add(cells([&] { write_holder(csv_, miners.holders[i]); }));
      if (!miners.joining.empty()) add(cells([&] { write_joining_cells(csv_, miners.joining[i]); }));
      if (!miners.place.empty()) {
        if (i == first || miners.place[i] != miners.place[i - 1])
          place = cells([&] { csv_.cell(miners.place_names[miners.place[i]]); });
        add(place);
      }
      text_[size_ - 1] = '\n';
    }
  }
  [[nodiscard]] std::string_view text() const { return {text_.data(), size_}; }

 private:
  static constexpr std::size_t kCellBytes = config::kNumberTextBytes;

  // A number and the place of its text. Many columns repeat one value.
  struct Written {
    double number = 0;
    std::size_t first = 0, size = 0;
  };

  std::string_view cells(const auto& write) {
    stream_.str("");
    write();
    csv_.end_row();
    return stream_.view().substr(0, stream_.view().size() - 1);
  }
  char* begin_cell(std::size_t most_bytes) {
    if (text_.size() <= size_ + most_bytes) text_.resize(size_ + size_ / 4 + most_bytes + 1);
    return text_.data() + size_;
  }
  void end_cell(char* end) {
    size_ = static_cast<std::size_t>(end - text_.data()) + 1;
    *end = ',';
  }
  void add(std::string_view cell) { end_cell(std::ranges::copy(cell, begin_cell(cell.size())).out); }
  void add_count(std::uint64_t count) {
    char* const cell = begin_cell(kCellBytes);
    end_cell(std::to_chars(cell, cell + kCellBytes, count).ptr);
  }
  void add_number(double number, Written& latest) {
    char* const cell = begin_cell(kCellBytes);
    if (number == latest.number && number != 0) {  // 0 equals −0, but has another text.
      std::memmove(cell, text_.data() + latest.first, kCellBytes);
    } else {
      latest = {number, size_, static_cast<std::size_t>(config::write_number(cell, number) - cell)};
    }
    end_cell(cell + latest.size);
  }
  [[gnu::flatten]] void add_numbers(std::span<const MinerColumn> columns, std::size_t miner) {
    for (std::size_t column = 0; column < columns.size(); ++column) {
      if (const auto* const numbers = std::get_if<std::span<const double>>(&columns[column].values)) {
        add_number((*numbers)[miner], latest_[column]);
      } else {
        add_count(std::get<std::span<const std::uint64_t>>(columns[column].values)[miner]);
      }
    }
  }

  std::string text_;  // The first size_ bytes are used.
  std::size_t size_ = 0;
  std::vector<Written> latest_;  // [columns]
  TextStream stream_;
  CsvWriter csv_{stream_};
};

// Formats blocks of rows in parallel. Meanwhile, one thread writes the blocks before them.
void write_miner_rows(std::ostream& out, const MinerTable& miners, std::span<const MinerColumn> columns,
                      const BlockRunner& runner) {
  constexpr std::size_t kRows = 256, kBlocks = 64, kFewRows = 4096;
  const std::size_t count = miners.size();
  std::vector<MinerRows> blocks(runner ? std::min(kBlocks, count / kRows + 1) : 1), formatted(blocks.size());
  const auto write_formatted = [&] {
    for (const MinerRows& rows : formatted) out << rows.text();
  };
  for (std::size_t first = 0; first < count; first += blocks.size() * kRows) {
    run_blocks(count < kFewRows ? BlockRunner{} : runner, 1 + blocks.size(), [&](std::size_t task) {
      if (task == 0) {
        write_formatted();
        return;
      }
      blocks[task - 1].format(miners, columns, first + (task - 1) * kRows, std::min(count, first + task * kRows));
    });
    blocks.swap(formatted);
  }
  write_formatted();
}

}  // namespace

void write_miners_csv(std::ostream& out, const MinerTable& miners, const BlockRunner& runner) {
  const std::size_t count = miners.size();
  const std::vector<MinerColumn> columns = miner_columns(miners);
  for (const MinerColumn& column : columns)
    STAKEMINE_ASSERT(std::visit([](const auto& values) { return values.size(); }, column.values) == count,
                     "every column has one entry a miner");
  CsvWriter csv{out};
  const bool is_named = !miners.names.empty();
  csv.cell("miner");
  if (is_named) csv.cell("name");
  csv.cell("group");
  csv.cell("behavior");
  for (const MinerColumn& column : columns) csv.cell(column.name);
  if (!miners.holders.empty())
    for (const char* column : {"rows", "test_rows", "test_accuracy", "test_rmse", "test_loss", "test_auc"})
      csv.cell(column);
  if (!miners.joining.empty()) write_joining_header(csv);
  if (!miners.place.empty()) csv.cell("place");
  csv.end_row();
  write_miner_rows(out, miners, columns, runner);
}

}  // namespace stakemine::report
