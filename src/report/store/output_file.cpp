// SPDX-License-Identifier: Apache-2.0
#include "report/store/output_file.hpp"

#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/file_descriptor.hpp"

#include "core/write_error.hpp"

#include <cerrno>
#include <streambuf>
#include <string_view>
#include <vector>

#include <fcntl.h>
#include <unistd.h>

namespace stakemine::report {
namespace {

constexpr std::size_t kBufferBytes = std::size_t{256} << 10;

}  // namespace

class OutputFile::Buffer final : public std::streambuf {
 public:
  Buffer(const std::filesystem::path& path, const Audience& audience)
      : file_(path, O_WRONLY | O_CREAT | O_EXCL, "create", audience.mode_for_new(path, 0666)), bytes_(kBufferBytes) {
    setp(bytes_.data(), bytes_.data() + bytes_.size());
    (void)file_.try_lock();  // tells others that the file is not left over
  }

  void finish() {
    drain();
    file_.sync();
    file_.close();
  }
  [[nodiscard]] std::string hash() const { return hash_.text(); }

 protected:
  int_type overflow(int_type character) override {
    drain();
    if (!traits_type::eq_int_type(character, traits_type::eof())) sputc(traits_type::to_char_type(character));
    return traits_type::not_eof(character);
  }

  int sync() override {
    drain();
    return 0;
  }

 private:
  void drain() {
    const std::string_view text{pbase(), pptr()};
    setp(bytes_.data(), bytes_.data() + bytes_.size());
    hash_.add(text);
    file_.write(text);
  }

  FileDescriptor file_;
  ContentHash hash_;
  std::vector<char> bytes_;
};

OutputFile::OutputFile(const std::filesystem::path& path, const Audience& audience)
    : std::ostream(nullptr), buffer_(std::make_unique<Buffer>(path, audience)) {
  rdbuf(buffer_.get());
  // Makes the stream rethrow exceptions of the buffer instead of swallowing them.
  exceptions(std::ios::badbit);
}

OutputFile::~OutputFile() = default;

void OutputFile::finish() {
  buffer_->finish();
}

std::string OutputFile::hash() const {
  return buffer_->hash();
}

void sync_directory(const std::filesystem::path& directory) {
  const FileDescriptor folder{directory, O_RDONLY | O_DIRECTORY};
  // Some file systems cannot sync a folder and report these errors.
  if (::fsync(folder.number()) != 0 && errno != EINVAL && errno != ENOTSUP) throw_write_error("sync", directory);
}

}  // namespace stakemine::report
