// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/checkpoints.hpp"

#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/core/versions.hpp"

#include "core/file_owner.hpp"
#include "core/platform/folder_access.hpp"
#include "core/platform/now_ns.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::experiment {
namespace {

namespace fs = std::filesystem;

class CheckpointOfOtherConfig final : public ForeignCheckpoint {
 public:
  using ForeignCheckpoint::ForeignCheckpoint;
};

[[noreturn]] void refuse_foreign(const fs::path& file, const ForeignCheckpoint& error, std::string_view more = "") {
  throw UserError(fmt::format("{}: {}; undo the change, name another --out, or start again with --force{}",
                              file.string(), error.what(), more));
}

constexpr std::string_view kCheckpointMark = "stakemine-checkpoint";
constexpr std::string_view kExtension = ".checkpoint";
constexpr std::size_t kChecksumLine = 17;  // 16 digits and the end of the line
constexpr int kSlots = 2;
constexpr double kMaxShareOfTime = 1.0 / 50;

std::uint64_t parse_number(std::string_view word) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
  if (error != std::errc{} || end != word.data() + word.size() || word.empty())
    throw UserError("damaged: its first line is invalid");
  return number;
}

std::array<std::string_view, 6> split_words(std::string_view line) {
  std::array<std::string_view, 6> words;
  for (std::string_view& word : words) {
    const std::size_t end = std::min(line.find(' '), line.size());
    word = line.substr(0, end);
    line.remove_prefix(std::min(end + 1, line.size()));
  }
  if (!line.empty()) throw UserError("damaged: its first line is invalid");
  return words;
}

// Reads only the second word of the first line, since a newer format may have other words after it.
std::uint64_t format_of(std::string_view head) {
  const std::string_view rest = head.substr(kCheckpointMark.size() + 1);
  return parse_number(rest.substr(0, rest.find_first_of(" \n")));
}

std::string outdated_because(std::uint64_t format, const IdentityMatch& match) {
  if (match.kind == IdentityMatch::Kind::other_results) return match.reason;
  if (match.kind == IdentityMatch::Kind::other_input || format >= oldest_restorable_checkpoint()) return "";
  return "an older release of stakemine saved their state in a form that this one cannot restore";
}

std::string checksum_line(std::string_view text, std::string_view more) {
  const std::uint64_t first = hash_text(text);
  return fmt::format("{:016x}\n", hash_bytes(std::as_bytes(std::span{more.data(), more.size()}), first));
}

// The first line of a checkpoint names its run, so a user's copy under another name does not count.
bool is_saved_state(const fs::path& file) {
  if (std::error_code ignored; file.extension() != kExtension || !fs::is_regular_file(file, ignored)) return false;
  std::string mark, format, identity, run;
  std::ifstream{file, std::ios::binary} >> mark >> format >> identity >> run;
  return mark == kCheckpointMark && (file.stem() == run + "-0" || file.stem() == run + "-1");
}

// Only the main run has fixed names. The content tells the checkpoints of baselines from the files of the user.
bool is_checkpoint(const fs::path& file) {
  return file.filename() == "run-0.checkpoint" || file.filename() == "run-1.checkpoint" || is_saved_state(file);
}

bool is_auxiliary_file(std::string_view name) {
  return name.ends_with("-0.checkpoint.partial") || name.ends_with("-1.checkpoint.partial") || name == "run.rounds" ||
         name == "run.history";
}

UserError foreign_folder(const fs::path& folder) {
  return UserError(
      fmt::format("{}: the checkpoints of this run need this name, but stakemine did not create what is there; rename "
                  "it, or name another --out",
                  folder.string()));
}

// A state can have gigabytes, so it is read in one piece, and not copied.
std::string read_whole(std::ifstream& in) {
  std::string text(static_cast<std::size_t>(std::max<std::streamoff>(0, in.seekg(0, std::ios::end).tellg())), '\0');
  text.resize(static_cast<std::size_t>(in.seekg(0).read(text.data(), std::ssize(text)).gcount()));
  return text;
}

// Returns the round and the state.
std::pair<std::uint64_t, std::string_view> check_checkpoint(std::string_view file, std::string_view identity,
                                                            std::string_view run) {
  const std::size_t line_end = file.find('\n');
  if (!file.starts_with(kCheckpointMark)) throw UserError("not a checkpoint");
  if (line_end == std::string_view::npos) throw UserError("damaged: it ends within its first line");
  const std::string_view head = file.substr(0, line_end + 1);
  const std::uint64_t format = format_of(head);
  refuse_newer(StoredFormat::checkpoint, format, "this checkpoint");
  const auto [mark, version, stored_identity, name, round, size] = split_words(file.substr(0, line_end));
  const std::uint64_t bytes = parse_number(size);
  const std::string_view rest = file.substr(head.size());
  if (rest.size() < kChecksumLine || bytes != rest.size() - kChecksumLine)
    throw UserError(
        fmt::format("damaged: {} bytes follow its first line, expected {}", rest.size(), bytes + kChecksumLine));
  const std::string_view state = rest.substr(0, bytes);
  if (rest.substr(bytes) != checksum_line(head, state)) throw UserError("damaged: its checksum is wrong");
  const IdentityMatch match = match_identity(stored_identity, identity);
  if (const std::string reason = outdated_because(format, match); !reason.empty()) throw OutdatedCheckpoint(reason);
  if (match.has_other_config) throw CheckpointOfOtherConfig("belongs to another run (changed since: config)");
  if (match.kind == IdentityMatch::Kind::other_input || name != run)
    throw ForeignCheckpoint(match.reason.empty()
                                ? "belongs to another run"
                                : fmt::format("belongs to another run (changed since: {})", match.reason));
  return {parse_number(round), state};
}

}  // namespace

Checkpoint parse_checkpoint(std::string_view file, std::string_view identity, std::string_view run) {
  const auto [round, state] = check_checkpoint(file, identity, run);
  return {round, std::string{state}};
}

Checkpoints::Checkpoints(fs::path folder, std::string identity, double interval_s, Warn warn, const Audience& audience)
    : folder_(std::move(folder)),
      identity_(std::move(identity)),
      interval_s_(interval_s),
      warn_(std::move(warn)),
      audience_(audience),
      next_ns_(now_ns() + static_cast<std::int64_t>(interval_s * 1e9)) {}

void Checkpoints::adopt_unmarked(const fs::path& folder) {
  if (OwnedFolder::is_marked(folder) || has_other_owner(folder)) return;
  std::error_code error;
  if (!fs::is_directory(fs::symlink_status(folder, error))) return;
  bool has_state = false;
  for (fs::directory_iterator entry{folder, error}, end; !error && entry != end; entry.increment(error))
    has_state = has_state || is_saved_state(entry->path());
  if (has_state) (void)FileDescriptor::try_open(folder / OwnedFolder::kMark, O_WRONLY | O_CREAT | O_EXCL);
}

bool Checkpoints::exist_in(const fs::path& folder) {
  if (!OwnedFolder::is_marked(folder)) return false;
  std::error_code error;
  for (fs::directory_iterator entry{folder, error}, end; !error && entry != end; entry.increment(error))
    if (is_checkpoint(entry->path())) return true;
  return false;
}

void Checkpoints::check_folder(const fs::path& folder) {
  refuse_other_owner(folder);
  std::error_code ignored;
  if (fs::exists(fs::symlink_status(folder, ignored)) && !OwnedFolder::is_marked(folder)) throw foreign_folder(folder);
}

void Checkpoints::lock() {
  if (owned_.is_held()) return;
  const OwnedFolder::Claim claim = owned_.claim(folder_, audience_);
  if (claim == OwnedFolder::Claim::foreign) throw foreign_folder(folder_);
  if (claim == OwnedFolder::Claim::in_use)
    throw InUseError(fmt::format("{}: another process is working on this run", folder_.string()));
  // RUN.checkpoints contains the model, so it must be as private as the folder RUN.
  if (folder_.extension() == ".checkpoints")
    platform::copy_folder_access(fs::path{folder_}.replace_extension().c_str(), folder_.c_str());
  audience_.close_folder(folder_);
}

fs::path Checkpoints::file(std::string_view run, int slot) const {
  return folder_ / fmt::format("{}-{}{}", run, slot, kExtension);
}

std::optional<Checkpoint> Checkpoints::load_latest(std::string_view run) {
  if (const auto latest = in_memory_.find(run); latest != in_memory_.end()) return latest->second;
  if (!exist_in(folder_)) return std::nullopt;
  lock();
  std::optional<Checkpoint> latest;
  std::vector<std::string> damaged;
  std::optional<int> newer_slot;
  std::uint64_t newer_format = 0;
  for (int slot = 0; slot < kSlots; ++slot) {
    std::error_code ignored;
    std::ifstream in{file(run, slot), std::ios::binary};
    if (!in || !fs::is_regular_file(file(run, slot), ignored)) continue;
    std::string text = read_whole(in);
    try {
      const auto [round, state] = check_checkpoint(text, identity_, run);
      if (latest && latest->round > round) continue;
      text.erase(0, text.size() - state.size() - kChecksumLine).resize(state.size());
      latest = {round, std::move(text)};
      slot_.insert_or_assign(std::string{run}, (slot + 1) % kSlots);
    } catch (const OutdatedCheckpoint&) {
      throw;
    } catch (const NewerFormat&) {  // Beside a readable checkpoint, the number is damaged.
      newer_slot = slot;
      newer_format = format_of(text);
      damaged.push_back(fmt::format("{}: damaged: its first line is invalid", file(run, slot).string()));
    } catch (const CheckpointOfOtherConfig& error) {
      refuse_foreign(file(run, slot), error, ". To add rounds to a trained model, see /task/start_from");
    } catch (const ForeignCheckpoint& error) {
      refuse_foreign(file(run, slot), error);
    } catch (const UserError& error) {
      damaged.push_back(fmt::format("{}: {}", file(run, slot).string(), error.what()));
    }
  }
  if (newer_slot && !latest) refuse_newer(StoredFormat::checkpoint, newer_format, file(run, *newer_slot).string());
  for (const std::string& line : damaged)
    warn_(latest ? fmt::format("{}; the other checkpoint, of round {}, is used", line, latest->round)
                 : fmt::format("{}; there is no other checkpoint, so the run starts again", line));
  return latest;
}

std::string Checkpoints::describe_other_results() const {
  std::string reason;
  std::error_code error;
  if (!exist_in(folder_)) return reason;
  for (fs::directory_iterator entry{folder_, error}, end; !error && entry != end; entry.increment(error)) {
    std::string line;
    if (!is_checkpoint(entry->path()) || !entry->is_regular_file(error) ||
        !std::getline(std::ifstream{entry->path(), std::ios::binary}, line) || line.size() <= kCheckpointMark.size())
      continue;
    try {
      const std::string_view stored_identity = split_words(line)[2];
      const IdentityMatch match = match_identity(stored_identity, identity_);
      if (format_of(line) > format_version(StoredFormat::checkpoint)) continue;  // load_latest() refuses it.
      reason = outdated_because(format_of(line), match);
      if (reason.empty()) return reason;
    } catch (const UserError&) {  // load_latest() reports the damage.
      continue;
    }
  }
  return reason;
}

bool Checkpoints::is_due() const {
  return !has_failed_ && now_ns() >= next_ns_;
}

void Checkpoints::write(std::string_view run, const Checkpoint& checkpoint) {
  write(run, checkpoint.round,
        StateSource{checkpoint.state.size(), [&](const Archive::Sink& sink) { sink(checkpoint.state); }});
}

void Checkpoints::write(std::string_view run, std::uint64_t round, const std::function<void(Archive&)>& write_state) {
  if (has_failed_) return;
  const auto pass_to = [&](const Archive::Sink& sink) {
    Archive archive{sink};
    write_state(archive);
    archive.finish();
  };
  std::uint64_t bytes = 0;
  pass_to([&](std::string_view piece) { bytes += piece.size(); });
  write(run, round, StateSource{bytes, pass_to});
}

void Checkpoints::write(std::string_view run, std::uint64_t round, const StateSource& state) {
  const std::int64_t began_ns = now_ns();
  int& slot = slot_.try_emplace(std::string{run}, 0).first->second;
  try {
    lock();
    write_file(file(run, slot), run, round, state);
    slot = (slot + 1) % kSlots;
    discard_in_memory(run);
  } catch (const std::runtime_error& error) {  // the disk failed, or the folder is no longer ours
    has_failed_ = true;
    warn_(fmt::format("no more checkpoints: {}", error.what()));
  }
  const std::int64_t now = now_ns();
  const double pause_s =
      interval_s_ > 0 ? std::max(interval_s_, static_cast<double>(now - began_ns) * 1e-9 / kMaxShareOfTime) : 0;
  next_ns_ = now + static_cast<std::int64_t>(pause_s * 1e9);
}

void Checkpoints::store_in_memory(std::string_view run, Checkpoint checkpoint) {
  in_memory_.insert_or_assign(std::string{run}, std::move(checkpoint));
}

void Checkpoints::discard_in_memory(std::string_view run) {
  if (const auto found = in_memory_.find(run); found != in_memory_.end()) in_memory_.erase(found);
}

void Checkpoints::write_pending() {
  for (const auto& [run, checkpoint] : std::exchange(in_memory_, {}))
    if (!has_failed_) write(run, checkpoint);
}

void Checkpoints::write_file(const fs::path& file, std::string_view run, std::uint64_t round,
                             const StateSource& state) const {
  const fs::path beside = file.string() + ".partial";
  ::unlink(beside.c_str());  // a killed process left it
  const std::string head = fmt::format("{} {} {} {} {} {}\n", kCheckpointMark, format_version(StoredFormat::checkpoint),
                                       identity_, run, round, state.bytes);
  {
    const FileDescriptor out{beside, O_WRONLY | O_CREAT | O_EXCL, "create"};
    ContentHash checksum{hash_text(head)};
    out.write(head);
    state.write([&](std::string_view piece) {
      checksum.add(piece);
      out.write(piece);
    });
    out.write(checksum.text() + "\n");
    out.sync();
  }
  if (::rename(beside.c_str(), file.c_str()) != 0) throw_errno("name", file);
  owned_.sync();
}

void Checkpoints::remove() {
  if (!OwnedFolder::is_marked(folder_)) return;
  if (!owned_.is_held() && owned_.claim(folder_) != OwnedFolder::Claim::taken) return;
  // The checkpoints are removed first, because they cannot be used without the other files.
  owned_.remove_files([this](std::string_view name) { return is_checkpoint(folder_ / name); });
  if (!owned_.remove_files(is_auxiliary_file) && warn_)
    warn_(fmt::format("{}: was not removed, because it contains files that are not stakemine's", folder_.string()));
  owned_.release();
}

void Checkpoints::move_to(const fs::path& folder) {
  lock();
  owned_.give_to_user();
  if (::rename(folder_.c_str(), folder.c_str()) != 0) throw_errno("name", folder);
  slot_.clear();
  in_memory_.clear();
}

void Checkpoints::remove_from(const fs::path& folder) {
  Checkpoints{folder, "", 0, {}}.remove();
}

}  // namespace stakemine::experiment
