// SPDX-License-Identifier: Apache-2.0
#include "learning/data/kept_rows.hpp"

#include "stakemine/core/error.hpp"

#include <algorithm>
#include <new>

#include <sys/mman.h>
#include <unistd.h>

namespace stakemine::learning {
namespace {

// Reserves addresses for all rows, and memory only for the kept ones. Reading elsewhere ends the program.
template <class T>
std::shared_ptr<T> reserve_rows(const Dataset& data, std::span<const IndexRange> kept) {
  const std::size_t row_bytes = data.features.columns * sizeof(T), bytes = data.rows() * row_bytes;
  void* const addresses = ::mmap(nullptr, bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (addresses == MAP_FAILED) throw std::bad_alloc{};
  std::shared_ptr<T> numbers{static_cast<T*>(addresses), [bytes](T* first) { ::munmap(first, bytes); }};
  const auto page_bytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
  for (const IndexRange rows : kept) {
    const std::size_t begin = rows.begin * row_bytes / page_bytes * page_bytes;
    if (::mprotect(static_cast<char*>(addresses) + begin, rows.end * row_bytes - begin, PROT_READ | PROT_WRITE) != 0)
      throw std::bad_alloc{};
  }
  return numbers;
}

template <class T>
std::shared_ptr<const T> copy_rows(const Dataset& data, std::span<const IndexRange> kept, const DataSource& source) {
  const std::shared_ptr<T> numbers = reserve_rows<T>(data, kept);
  std::vector<std::uint32_t> wanted, row_of(std::size_t{std::ranges::max(data.source_rows)} + 1);
  for (const IndexRange rows : kept)
    for (std::size_t row = rows.begin; row < rows.end; ++row)
      row_of[wanted.emplace_back(data.source_rows[row])] = static_cast<std::uint32_t>(row);
  const auto take = [&](std::uint32_t source_row, std::span<const double> features) {
    if (features.size() != data.features.columns) throw UserError(data.name + ": has changed while it was read");
    std::ranges::transform(features, numbers.get() + row_of[source_row] * features.size(),
                           [](double feature) { return static_cast<T>(feature); });
  };
  if (data.features.data.empty()) {
    std::ranges::sort(wanted);
    source.read_rows(wanted, take);
  } else {
    for (const std::uint32_t source_row : wanted) take(source_row, data.features.row(row_of[source_row]));
  }
  return numbers;
}

}  // namespace

void keep_rows(Dataset& data, std::span<const IndexRange> rows, Precision precision, const DataSource& source) {
  STAKEMINE_ASSERT(!data.is_sparse() && !data.is_narrow());
  if (precision == Precision::float32) {
    data.kept_narrow = copy_rows<float>(data, rows, source);
  } else {
    data.kept = copy_rows<double>(data, rows, source);
  }
  std::vector<double>{}.swap(data.features.data);
}

}  // namespace stakemine::learning
