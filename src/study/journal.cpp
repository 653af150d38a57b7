// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/journal.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/core/versions.hpp"

#include "core/platform/now_ns.hpp"
#include "core/write_error.hpp"
#include "study/old_formats.hpp"

#include <cerrno>
#include <charconv>
#include <cstring>
#include <fstream>
#include <iterator>
#include <map>
#include <utility>

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::study {
namespace {

constexpr std::string_view kJournalMark = "stakemine-trials ";
constexpr std::string_view kAbsent = "-";
constexpr char kOverwritten = '#';
constexpr std::int64_t kSyncIntervalNs = 1'000'000'000;

void append_number(std::string& line, std::optional<double> number) {
  if (number) {
    line += fmt::format(" {}", *number);
  } else {
    line += " -";
  }
}

// Returns the line without its checksum. The texts come last, because they may contain spaces.
std::string format_record(const TrialRecord& record) {
  std::string line = fmt::format("{} {}", record.trial, record.digest.empty() ? kAbsent : record.digest);
  append_number(line, record.cost.wall_s);
  append_number(line, record.cost.cpu_s);
  append_number(line, record.cost.peak_memory_bytes);
  line += " 0 ";
  const auto append_text = [&](const std::string& text) {
    for (const char c : text) line += static_cast<unsigned char>(c) < ' ' ? ' ' : c;
  };
  append_text(record.failure);
  for (const auto& [path, value] : record.key_figures) line += fmt::format("\t{}={}", path, value);
  for (const auto& [topic, text, kind] : record.notes) {
    line += fmt::format("\t{}/{}:", topic, kind);
    append_text(text);
  }
  for (const auto& [name, value] : record.figures) {
    line += fmt::format("\t@{} ", value);
    append_text(name);
  }
  return line;
}

// Reads the words of a line one by one. failed() tells whether one was missing or malformed.
class Words {
 public:
  explicit Words(std::string_view line) : rest_(line) {}

  std::string_view next() {
    const std::size_t end = rest_.find(' ');
    if (end == std::string_view::npos) {
      failed_ = true;
      return {};
    }
    const std::string_view word = rest_.substr(0, end);
    rest_.remove_prefix(end + 1);
    return word;
  }
  template <class Number>
  Number number() {
    const std::string_view word = next();
    Number value{};
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), value);
    failed_ = failed_ || error != std::errc{} || end != word.data() + word.size();
    return value;
  }
  std::optional<double> optional_number() {
    if (!rest_.starts_with("- ")) return number<double>();
    (void)next();
    return std::nullopt;
  }
  [[nodiscard]] std::string_view rest() const { return rest_; }
  [[nodiscard]] bool failed() const { return failed_; }

 private:
  std::string_view rest_;
  bool failed_ = false;
};

std::string checksum(std::string_view line) {
  return fmt::format("{:016x}", hash_text(line));
}

// Returns the line without its checksum, or nullopt if the checksum is wrong.
std::optional<std::string_view> without_checksum(std::string_view line) {
  const std::size_t space = line.rfind(' ');
  if (space == std::string_view::npos || line.substr(space + 1) != checksum(line.substr(0, space))) return std::nullopt;
  return line.substr(0, space);
}

// \param unnamed receives the figures that an old format has stored without names.
std::optional<TrialRecord> parse_record(std::string_view line, FigureValues& unnamed) {
  const auto text = without_checksum(line);
  if (!text) return std::nullopt;
  Words words{*text};
  TrialRecord record;
  record.trial = words.number<std::uint64_t>();
  record.digest = words.next();
  if (record.digest == kAbsent) record.digest.clear();
  record.cost.wall_s = words.number<double>();
  record.cost.cpu_s = words.optional_number();
  record.cost.peak_memory_bytes = words.optional_number();
  for (auto left = words.number<std::uint32_t>(); left > 0 && !words.failed(); --left)
    unnamed.push_back(words.optional_number());
  std::string_view rest = words.rest();
  record.failure = rest.substr(0, rest.find('\t'));
  for (rest.remove_prefix(record.failure.size()); !rest.empty();) {
    const std::string entry{rest.substr(1, rest.find('\t', 1) - 1)};
    rest.remove_prefix(entry.size() + 1);
    if (entry.starts_with('@')) {
      Words figure{std::string_view{entry}.substr(1)};
      const auto value = figure.number<double>();
      record.figures.push_back({std::string{figure.rest()}, value});
      continue;
    }
    const std::size_t sign = entry.find_first_of("=:");
    if (sign == std::string::npos) return std::nullopt;
    const std::string name = entry.substr(0, sign), content = entry.substr(sign + 1);
    if (const std::size_t slash = name.find('/'); entry[sign] == ':')
      record.notes.push_back({name.substr(0, slash), content, slash == std::string::npos ? kind_of_old_note(name, content) : name.substr(slash + 1)});
    if (entry[sign] == '=') record.key_figures.push_back({name, Words{content + ' '}.number<double>()});
  }
  return words.failed() ? std::nullopt : std::optional{std::move(record)};
}

struct JournalHead {
  std::uint64_t format = 0;
  std::string identity;
};

// Returns nullopt if the line is damaged.
std::optional<JournalHead> parse_head(const std::filesystem::path& file, std::string_view line) {
  if (!line.starts_with(kJournalMark)) return std::nullopt;
  Words words{line.substr(kJournalMark.size())};
  const auto format = words.number<std::uint64_t>();
  if (words.failed()) return std::nullopt;
  refuse_newer(StoredFormat::journal, format, file.string());
  const std::string_view identity = words.rest().substr(0, words.rest().rfind(' '));
  const bool is_intact = has_head_checksum(format) ? without_checksum(line).has_value() : identity == words.rest();
  return is_intact ? std::optional{JournalHead{format, std::string{identity}}} : std::nullopt;
}

struct Content {
  std::optional<JournalHead> head;  ///< nullopt if the first line is damaged
  std::vector<TrialRecord> records;
  std::map<std::uint64_t, FigureValues> unnamed_figures;
  struct Bytes {
    std::size_t begin = 0, count = 0;
  };
  std::vector<Bytes> damaged;  ///< lines, without the line feed
  std::uint64_t first_damaged = 0;
  std::size_t complete_bytes = 0;  ///< up to the last line feed
};

Content read_content(const std::filesystem::path& file) {
  std::error_code ignored;
  std::ifstream in{file, std::ios::binary};
  if (!in || std::filesystem::is_directory(file, ignored))
    throw UserError(fmt::format("{}: cannot be read; expected the journal of a study", file.string()));
  Content content;
  std::string line;
  std::size_t place = 0;
  bool may_be_unfinished = true;
  for (std::uint64_t number = 1; std::getline(in, line); ++number, place += line.size() + 1) {
    const bool has_end = !in.eof();
    if (has_end) content.complete_bytes = place + line.size() + 1;
    may_be_unfinished = number == 1 && (line.starts_with(kJournalMark) || kJournalMark.starts_with(line));
    if (number == 1 && has_end) {
      content.head = parse_head(file, line);
      if (content.head) continue;
    }
    if (line.find_first_not_of(kOverwritten) == std::string::npos) continue;
    FigureValues unnamed;
    if (auto record = has_end ? parse_record(line, unnamed) : std::nullopt) {
      content.unnamed_figures.erase(record->trial);
      if (!unnamed.empty()) content.unnamed_figures[record->trial] = std::move(unnamed);
      content.records.push_back(std::move(*record));
    } else {
      if (content.damaged.empty()) content.first_damaged = number;
      content.damaged.push_back({place, line.size()});
    }
  }
  if (!content.head && content.records.empty() && (content.complete_bytes > 0 || !may_be_unfinished))
    throw UserError(fmt::format("{}: not the journal of a study", file.string()));
  return content;
}

std::string first_line(std::string_view identity) {
  const std::string line = fmt::format("{}{} {}", kJournalMark, format_version(StoredFormat::journal), identity);
  return fmt::format("{} {}\n", line, checksum(line));
}

void truncate_file(const FileDescriptor& file, std::size_t bytes) {
  if (::ftruncate(file.number(), static_cast<off_t>(bytes)) != 0) throw_errno("truncate", file.path());
}

// Overwrites the lines in place, so that all other lines survive if the process is killed.
void overwrite_lines(const std::filesystem::path& path, const std::vector<Content::Bytes>& lines) {
  if (lines.empty()) return;
  const FileDescriptor file{path, O_WRONLY};  // pwrite to a file that is open for appending would append
  for (const auto& [begin, count] : lines) {
    const std::string overwritten(count, kOverwritten);
    if (::pwrite(file.number(), overwritten.data(), count, static_cast<off_t>(begin)) != static_cast<ssize_t>(count))
      throw_write_error("write", path);
  }
  file.sync();
}

DamagedLines damaged_lines(const Content& content) {
  return {.count = content.damaged.size(), .first = content.first_damaged};
}

void refuse_other_study(const std::filesystem::path& file, std::string_view stored, std::string_view identity) {
  const IdentityMatch match = match_identity(stored, identity);
  const std::string& changed = match.reason;
  if (match.kind == IdentityMatch::Kind::same) return;
  if (match.kind == IdentityMatch::Kind::other_results)
    throw UserError(
        fmt::format("{}: its runs cannot be continued, because {}; name another --out", file.string(), changed));
  // The reason is only the first difference. A user who undoes that one must know that the config differs too.
  const auto config_of = [](std::string_view hashes) {
    std::vector<NamedHash> parts = parse_hashes(hashes);
    std::erase_if(parts, [](const NamedHash& part) { return part.name != "config"; });
    return parts;
  };
  const char* const further = !match.has_other_config && config_of(stored) != config_of(identity) ? "; config" : "";
  throw UserError(
      fmt::format("{}: belongs to another study{}, and the results must not be mixed; undo the change, name "
                  "another --out, or start again with --force",
                  file.string(), changed.empty() ? "" : fmt::format(" (changed since: {}{})", changed, further)));
}

}  // namespace

bool StoredTrials::has_current_format() const {
  return format == format_version(StoredFormat::journal);
}

Journal::Journal(FileDescriptor file) : file_(std::move(file)), next_sync_ns_(now_ns() + kSyncIntervalNs) {}

Journal Journal::begin(const std::filesystem::path& file, std::string_view identity) {
  Journal journal{FileDescriptor{file, O_WRONLY | O_APPEND | O_CREAT | O_EXCL, "create"}};
  (void)journal.file_.try_lock();
  journal.file_.write(first_line(identity));
  journal.sync();
  return journal;
}

Journal Journal::resume(const std::filesystem::path& file, std::string_view identity) {
  FileDescriptor descriptor = FileDescriptor::try_open(file, O_RDWR | O_APPEND);
  if (!descriptor.is_open()) throw UserError(fmt::format("{}: {}", file.string(), std::strerror(errno)));
  Journal journal{std::move(descriptor)};
  if (!journal.file_.try_lock() && errno == EWOULDBLOCK)  // Without locks, only the folder's lock file protects it.
    throw UserError(fmt::format("{}: another process is writing this study; wait until it ends", file.string()));
  Content content = read_content(file);
  if (content.complete_bytes == 0) {  // the process was killed before it had written the first line
    truncate_file(journal.file_, 0);
    journal.file_.write(first_line(identity));
    return journal;
  }
  if (!content.head)
    throw UserError(
        fmt::format("{}: its first line, which identifies the study, is damaged; name another --out, or start again "
                    "with --force (`stakemine report` shows the remaining results)",
                    file.string()));
  refuse_other_study(file, content.head->identity, identity);
  if (content.head->format != format_version(StoredFormat::journal))
    throw UserError(fmt::format("{}: its runs cannot be continued in its old format; name another --out", file.string()));
  journal.damaged_ = damaged_lines(content);
  truncate_file(journal.file_, content.complete_bytes);
  std::erase_if(content.damaged, [&](const Content::Bytes& line) { return line.begin >= content.complete_bytes; });
  overwrite_lines(file, content.damaged);
  journal.records_ = std::move(content.records);
  return journal;
}

StoredTrials Journal::read(const std::filesystem::path& file) {
  Content content = read_content(file);
  std::map<std::uint64_t, TrialRecord> latest;
  for (TrialRecord& record : content.records) latest[record.trial] = std::move(record);
  const JournalHead head = content.head.value_or(JournalHead{});
  StoredTrials stored{
      .identity = parse_hashes(head.identity), .records = {}, .damaged = damaged_lines(content), .format = head.format};
  for (auto& [trial, record] : latest) stored.records.push_back(std::move(record));
  stored.unnamed_figures = std::move(content.unnamed_figures);
  return stored;
}

void Journal::append(TrialRecord record) {
  if (file_.is_open()) {
    std::string line = format_record(record);
    line += ' ' + checksum(line) + '\n';
    file_.write(line);
  }
  records_.push_back(std::move(record));
  if (now_ns() >= next_sync_ns_) sync();
}

void Journal::sync() {
  if (!file_.is_open()) return;
  file_.sync();
  next_sync_ns_ = now_ns() + kSyncIntervalNs;
}

std::vector<bool> Journal::finished(std::uint64_t trial_count) const {
  std::vector<bool> finished(trial_count);
  for (const TrialRecord& record : records_)
    if (record.failure.empty() && record.trial < trial_count) finished[record.trial] = true;
  return finished;
}

std::vector<TrialRecord> Journal::records() const {
  std::map<std::uint64_t, std::size_t> latest;
  for (std::size_t place = 0; place < records_.size(); ++place) latest[records_[place].trial] = place;
  std::vector<TrialRecord> sorted;
  sorted.reserve(latest.size());
  for (const auto& [trial, place] : latest) sorted.push_back(records_[place]);
  return sorted;
}

}  // namespace stakemine::study
