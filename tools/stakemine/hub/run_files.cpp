// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/run_files.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/hub/table_rows.hpp"

#include "core/platform/platform.hpp"
#include "engine/workers.hpp"
#include "input/json/json.hpp"
#include "input/table/csv.hpp"

#include <algorithm>
#include <functional>
#include <tuple>
#include <unordered_map>
#include <utility>

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stakemine::tools::hub {
namespace {

constexpr std::size_t kMostListItems = 100;  // of a list in a config that become fields of the table

bool is_plain_name(const std::string& name) {
  return !name.empty() && name.front() != '.' && name.find('/') == std::string::npos &&
         name.find('\0') == std::string::npos;
}

void collect_fields(const config::Value& value, const std::string& pointer,
                    std::vector<std::pair<std::string, std::string>>& fields) {
  if (value.is_object()) {
    for (const config::Entry& entry : value.object()) collect_fields(entry.value, pointer + '/' + entry.key, fields);
  } else if (value.is_array()) {
    for (std::size_t i = 0; i < std::min(value.array().size(), kMostListItems); ++i)
      collect_fields(value.array()[i], fmt::format("{}/{}", pointer, i), fields);
  } else {
    fields.emplace_back(pointer, config::to_json(value));
  }
}

const char* state_of(const config::Value& summary) {
  const config::Value* const interrupted = summary.find("interrupted");
  if (interrupted != nullptr && interrupted->is_bool() && interrupted->boolean()) return "interrupted";
  return summary.find("failure") != nullptr ? "failed" : "done";
}

config::Value row_of(const StartedRun& run) {
  return config::Value::make_object({{"id", run.id},
                                     {"state", run.state},
                                     {"started", run.started},
                                     {"description", run.description},
                                     {"seed", run.seed},
                                     {"miners", run.miners},
                                     {"digest", nullptr},
                                     {"test_accuracy", nullptr},
                                     {"rounds", run.round},
                                     {"round", run.round},
                                     {"rounds_configured", run.rounds}});
}

}  // namespace

RunFile::RunFile(int number, std::uint64_t bytes, std::int64_t modified_ns)
    : number_(number), bytes_(bytes), modified_ns_(modified_ns) {}

RunFile::RunFile(RunFile&& other) noexcept
    : number_(std::exchange(other.number_, -1)), bytes_(other.bytes_), modified_ns_(other.modified_ns_) {}

RunFile::~RunFile() {
  if (number_ >= 0) ::close(number_);
}

std::optional<RunFile> RunFile::open(const std::filesystem::path& root, const std::string& run,
                                     const std::string& name) {
  if (!is_plain_name(run) || !is_plain_name(name)) return std::nullopt;
  return open_in(::open((root / run).c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC), name);
}

std::optional<RunFile> RunFile::open_page(const std::filesystem::path& root, const std::string& name) {
  if (!is_plain_name(name) || !name.ends_with(".html")) return std::nullopt;
  return open_in(::open(root.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC), name);
}

std::optional<RunFile> RunFile::open_in(int folder, const std::string& name) {
  if (folder < 0) return std::nullopt;
  // Without O_NONBLOCK, opening a pipe could wait forever.
  const int file = ::openat(folder, name.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  ::close(folder);
  if (file < 0) return std::nullopt;
  struct stat status {};
  const bool is_file = ::fstat(file, &status) == 0 && S_ISREG(status.st_mode);
  RunFile opened{file, static_cast<std::uint64_t>(status.st_size), platform::modified_ns(status)};
  return is_file ? std::optional{std::move(opened)} : std::nullopt;
}

std::string RunFile::path() const {
  return platform::path_of_open_file(number_);
}

std::string RunFile::text() const {
  std::string text(bytes_, '\0');
  std::size_t done = 0;
  while (done < text.size()) {
    const ssize_t count = ::pread(number_, text.data() + done, text.size() - done, static_cast<off_t>(done));
    if (count < 0) throw RunError("a file of the run cannot be read");
    if (count == 0) break;
    done += static_cast<std::size_t>(count);
  }
  text.resize(done);
  return text;
}

struct RunTable::Row {
  std::int64_t modified_ns = 0;
  std::string started;
  config::Value run;  // an object; null if the folder is not a run directory that this build can read
  config::Value study;                                      // an object if the folder is that of a study
  std::vector<std::pair<std::string, std::string>> fields;  // pointer and value as JSON
};

std::shared_ptr<const RunTable::Row> RunTable::read(const std::string& id, const std::shared_ptr<const Row>& known) {
  const auto summary_file = RunFile::open(root_, id, "summary.json");
  const std::int64_t modified_ns = summary_file ? summary_file->modified_ns() : 0;
  // The files of a study appear one by one, so it is read every time.
  if (known && known->run.is_object() && known->modified_ns == modified_ns) return known;
  auto row = std::make_shared<Row>();
  row->modified_ns = modified_ns;
  row->study = study_row(root_, id);
  if (!summary_file || row->study.is_object()) return row;
  constexpr std::uint64_t kMostBytes = 16 << 20;
  const auto manifest_file = RunFile::open(root_, id, "manifest.json"),
             config_file = RunFile::open(root_, id, "config.json");
  if (!manifest_file || !config_file || summary_file->bytes() > kMostBytes || manifest_file->bytes() > kMostBytes)
    return row;
  try {
    const config::Value summary = config::parse_json(summary_file->text(), id);
    const config::Value* const digest = summary.find("digest");
    const config::Value* const rounds = summary.find("rounds");
    if (digest == nullptr || rounds == nullptr || !rounds->is_number()) return row;  // the directory of a study
    const config::Value manifest = config::parse_json(manifest_file->text(), id);
    const config::Value* const started = manifest.find("started");
    if (started != nullptr && started->is_string()) row->started = started->string();
    row->run = config::Value::make_object({{"id", id}, {"state", state_of(summary)}, {"started", row->started}});
    for (const char* key : {"description", "seed", "rounds", "rounds_configured", "miners", "digest", "test_accuracy",
                            "train_loss", "virtual_time_s", "wall_time_s"})
      if (const config::Value* const value = summary.find(key)) row->run.set(key, *value);
    add_judgement(summary, row->run);
    if (config_file->bytes() <= kMostBytes)
      collect_fields(config::parse_json(config_file->text(), id), "", row->fields);
  } catch (const std::exception&) {  // not written by stakemine
    row->run = {};
  }
  return row;
}

void RunTable::refresh() {
  std::vector<std::string> ids;
  std::error_code error;
  for (std::filesystem::directory_iterator entry{root_, error}, end; !error && entry != end; entry.increment(error)) {
    std::string name = entry->path().filename().string();
    // Folders of unfinished runs have no result yet.
    if (name.find(".partial-") == std::string::npos && !name.ends_with(".checkpoints")) ids.push_back(std::move(name));
  }
  std::vector<std::shared_ptr<const Row>> read_rows(ids.size());
  constexpr std::size_t kBlock = 64;
  (void)engine::run_jobs((ids.size() + kBlock - 1) / kBlock, engine::worker_count(0), {},
                         [&](std::uint64_t block) -> std::function<void()> {
                           for (std::size_t i = block * kBlock; i < std::min(ids.size(), (block + 1) * kBlock); ++i) {
                             const auto known = rows_.find(ids[i]);
                             read_rows[i] = read(ids[i], known == rows_.end() ? nullptr : known->second);
                           }
                           return [] {};
                         });
  std::map<std::string, std::shared_ptr<const Row>> rows;
  for (std::size_t i = 0; i < ids.size(); ++i)
    if (read_rows[i]) rows.emplace(std::move(ids[i]), std::move(read_rows[i]));
  rows_ = std::move(rows);
}

void RunTable::write(config::JsonWriter& json, const std::vector<StartedRun>& started) {
  const std::scoped_lock lock{mutex_};
  refresh();
  std::vector<const Row*> rows;
  for (const auto& [id, row] : rows_)
    if (row->run.is_object()) rows.push_back(row.get());
  // The newest run is first. Runs that began in the same second are ordered by their end.
  std::ranges::stable_sort(rows, std::greater{},
                           [](const Row* row) { return std::tie(row->started, row->modified_ns); });
  const std::size_t all = rows.size() + started.size();
  json.begin_object();
  json.key("folder");
  json.string(root_.string());
  json.key("runs");
  json.begin_array();
  for (const StartedRun& run : started) json.value(row_of(run));
  for (const Row* row : rows) json.value(row->run);
  json.end_array();
  json.key("studies");
  json.begin_array();
  for (const auto& [id, row] : rows_)
    if (row->study.is_object()) json.value(row->study);
  json.end_array();
  json.key("figures");
  json.value(column_figures());

  struct Field {
    std::string_view pointer;
    std::vector<std::string_view> values;
    std::vector<std::int64_t> of;                                // [runs] index into values, or -1
    std::unordered_map<std::string_view, std::int64_t> indices;  // of the values
  };
  std::vector<Field> fields;  // in the order in which they appear
  std::unordered_map<std::string_view, std::size_t> places;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    for (const auto& [pointer, value] : rows[i]->fields) {
      const auto [place, is_new] = places.emplace(pointer, fields.size());
      if (is_new) fields.push_back({pointer, {}, std::vector<std::int64_t>(all, -1), {}});
      Field& field = fields[place->second];
      const auto [index, is_new_value] = field.indices.emplace(value, static_cast<std::int64_t>(field.values.size()));
      if (is_new_value) field.values.emplace_back(value);
      field.of[started.size() + i] = index->second;
    }
  }
  json.key("fields");
  json.begin_object();
  for (const Field& field : fields) {
    if (std::all_of(field.of.begin() + static_cast<std::ptrdiff_t>(started.size()), field.of.end(),
                    [](std::int64_t value) { return value == 0; }))
      continue;
    json.key(field.pointer);
    json.begin_object();
    json.key("values");
    json.begin_array();
    for (const std::string_view value : field.values) json.value(config::parse_json(value, "value"));
    json.end_array();
    json.key("of");
    json.begin_array();
    for (const std::int64_t value : field.of) json.integer(value);
    json.end_array();
    json.end_object();
  }
  json.end_object();
  json.end_object();
}

Curve read_curve(const RunFile& rounds, const std::string& x, const std::string& y, std::size_t points) {
  config::CsvReader reader{rounds.path()};
  const std::size_t x_column = reader.column_index(x), y_column = reader.column_index(y);
  std::vector<std::pair<double, double>> all;
  while (reader.next()) {
    std::pair<double, double> point;
    if (config::parse_number(reader.row()[x_column], point.first) &&
        config::parse_number(reader.row()[y_column], point.second))
      all.push_back(point);
  }
  Curve curve;
  const std::size_t intervals = std::min(all.size(), points);
  for (std::size_t k = 0; k < intervals; ++k) {
    const auto begin = all.begin() + static_cast<std::ptrdiff_t>(k * all.size() / intervals);
    const auto end = all.begin() + static_cast<std::ptrdiff_t>((k + 1) * all.size() / intervals);
    const auto [low, high] =
        std::minmax_element(begin, end, [](const auto& a, const auto& b) { return a.second < b.second; });
    curve.x.push_back((end - 1)->first);
    curve.low.push_back(low->second);
    curve.high.push_back(high->second);
  }
  return curve;
}

}  // namespace stakemine::tools::hub
