// SPDX-License-Identifier: Apache-2.0
#include "tasks/loaded_data.hpp"

#include "stakemine/config/description.hpp"

#include "core/input_notes.hpp"
#include "core/input_warnings.hpp"
#include "core/platform/free_memory.hpp"
#include "input/json/json.hpp"
#include "tasks/known_losses.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::tasks {
namespace {

constexpr double kShare = 1.0 / 8;  // of the usable memory, which is 80 % of the free memory

std::string key_of(const config::Choice<learning::DataSource>& source, const learning::DataRequest& request) {
  config::ValueBuilder options;
  source.info().options->write(source.options(), options);
  return fmt::format("{} {} {} {} {}", source.name(), config::to_json(options.take()), request.placement_column,
                     static_cast<int>(request.target), static_cast<int>(request.most));
}

}  // namespace

learning::Dataset LoadedData::load(const config::Choice<learning::DataSource>& source,
                                   const learning::DataRequest& request) {
  const auto reader = source.make();
  if (reader->draws_rows()) return reader->load(request);
  std::unique_lock lock{mutex_};
  Rows& rows = rows_[key_of(source, request)];
  if (!usable_bytes_ && request.memory_limit_bytes)
    usable_bytes_ = kShare * std::min(*request.memory_limit_bytes, usable_memory_bytes());
  lock.unlock();
  std::unique_lock reading{rows.reading};
  if (!rows.kept) {
    const InputWarnings warnings;
    learning::DataSource::Raw read = reader->read(request);
    if (!can_keep(read.data)) return reader->prepare(std::move(read), request);
    rows.kept = std::move(read);
    rows.warnings = warnings.list();
  }
  reading.unlock();
  for (const auto& [file, what] : rows.warnings) warn_of_input(file, what);  // Each run of these rows has them.
  return reader->prepare(*rows.kept, request);
}

void LoadedData::share_losses() {
  const std::scoped_lock lock{mutex_};
  shares_losses_ = true;
}

KnownLosses* LoadedData::known_losses() {
  const std::scoped_lock lock{mutex_};
  if (shares_losses_ && losses_ == nullptr) losses_ = std::make_shared<KnownLosses>(kShare * usable_memory_bytes());
  return losses_.get();
}

bool LoadedData::can_keep(const learning::Dataset& data) {
  const double bytes = static_cast<double>(sizeof(double) * data.features.data.size() +
                                           sizeof(std::uint32_t) * (data.pattern.columns.size() + data.rows()));
  const std::scoped_lock lock{mutex_};
  if (!usable_bytes_) usable_bytes_ = kShare * usable_memory_bytes();
  if (bytes > *usable_bytes_) return false;
  *usable_bytes_ -= bytes;
  return true;
}

learning::Dataset load_data(const config::Choice<learning::DataSource>& source, const learning::DataRequest& request,
                            LoadedData* loaded) {
  return loaded != nullptr ? loaded->load(source, request) : source.make()->load(request);
}

}  // namespace stakemine::tasks
