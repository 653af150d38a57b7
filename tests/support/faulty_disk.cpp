// SPDX-License-Identifier: Apache-2.0
// A library that tests load into the program with LD_PRELOAD. It makes a call fail, or records how a folder changes.
//   FAULTY_DISK    the folder, or the beginning of the paths of some files; other files are left alone
//   FAULTY_CALL    for example write:3, the third write to a file in the folder; also sync, rename, open, and allocate
//                  (an allocation with `new` after the first file in the folder was opened)
//   FAULTY_SIGNAL  the number of a signal; the program gets it before the call, and the call does not fail
//   FAULTY_LOG     a file to which every change of the folder is appended (support/disk_record.hpp), or "failed" when
//                  the call has failed
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdarg>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <new>
#include <string>
#include <thread>

#include <dlfcn.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace {

template <class Function>
Function* original(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

const char* variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::atomic<long> g_calls{0};
std::atomic<bool> g_is_open{false};

void log(const char* text, std::size_t bytes) {
  const int file = static_cast<int>(
      syscall(SYS_openat, AT_FDCWD, variable("FAULTY_LOG"), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (file < 0) return;
  (void)!syscall(SYS_write, file, text, bytes);
  syscall(SYS_close, file);
}

// Counts calls of this kind, and returns true for the one that must fail, or sends the signal instead.
bool fails(const char* kind) {
  static const char* const wanted = variable("FAULTY_CALL");
  const std::size_t length = std::strlen(kind);
  if (std::strncmp(wanted, kind, length) != 0 || wanted[length] != ':') return false;
  static const long number = std::atol(wanted + length + 1);
  if (++g_calls != number) return false;
  if (const int signal = std::atoi(variable("FAULTY_SIGNAL")); signal != 0) {
    kill(getpid(), signal);
    std::this_thread::sleep_for(std::chrono::milliseconds{500});  // another thread of the program handles the signal
    return false;
  }
  log("failed\n", 7);
  return true;
}

bool is_inside(const char* path) {
  static const char* const folder = variable("FAULTY_DISK");
  return *folder != '\0' && std::strncmp(path, folder, std::strlen(folder)) == 0;
}

bool is_inside(int file) {
  char link[40], path[4096];
  std::snprintf(link, sizeof link, "/proc/self/fd/%d", file);  // no allocation, which could be the one that fails
  const ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 0) return false;
  path[length] = '\0';
  return is_inside(path);
}

bool records() {
  static const bool wanted = *variable("FAULTY_LOG") != '\0' && *variable("FAULTY_CALL") == '\0';
  return wanted;
}

unsigned long inode(const std::string& path) {
  struct stat status {};
  return lstat(path.c_str(), &status) == 0 ? status.st_ino : 0;
}

unsigned long inode(int file) {
  struct stat status {};
  return fstat(file, &status) == 0 ? status.st_ino : 0;
}

// The folder's inode and the name in it.
std::string place(const char* path) {
  const std::string whole = path;
  const std::size_t slash = whole.rfind('/');
  return std::to_string(inode(whole.substr(0, slash))) + " " + whole.substr(slash + 1);
}

// One change at a time, so that the record has their order.
std::mutex& order() {
  static std::mutex mutex;
  return mutex;
}

void note(const std::string& line) {
  log((line + "\n").c_str(), line.size() + 1);
}

int open_file(const char* path, int flags, mode_t mode) {
  static auto* const next = original<int(const char*, int, ...)>("open");
  if (!is_inside(path)) return next(path, flags, mode);
  g_is_open = true;
  if (fails("open")) {
    errno = EIO;
    return -1;
  }
  if (!records()) return next(path, flags, mode);
  const std::lock_guard lock{order()};
  const bool is_new = (flags & O_CREAT) != 0 && inode(path) == 0;
  const int file = next(path, flags, mode);
  if (is_new && file >= 0) note("create " + place(path) + " " + std::to_string(inode(file)));
  return file;
}

// The program only reads files in this way.
std::FILE* open_stream(const char* path, const char* mode, const char* name) {
  if (is_inside(path)) {
    g_is_open = true;
    if (fails("open")) {
      errno = EIO;
      return nullptr;
    }
  }
  return original<std::FILE*(const char*, const char*)>(name)(path, mode);
}

int sync_file(int file, const char* name) {
  if (is_inside(file)) {
    if (fails("sync")) {
      errno = EIO;
      return -1;
    }
    if (records()) {
      const std::lock_guard lock{order()};
      note("sync " + std::to_string(inode(file)));
    }
  }
  return original<int(int)>(name)(file);
}

ssize_t write_at(int file, const void* text, std::size_t bytes, off_t offset) {
  static auto* const write_next = original<ssize_t(int, const void*, std::size_t)>("write");
  static auto* const pwrite_next = original<ssize_t(int, const void*, std::size_t, off_t)>("pwrite");
  const auto next = [&] { return offset < 0 ? write_next(file, text, bytes) : pwrite_next(file, text, bytes, offset); };
  if (file <= STDERR_FILENO || !is_inside(file)) return next();
  if (fails("write")) {
    errno = ENOSPC;
    return -1;
  }
  if (!records()) return next();
  const std::lock_guard lock{order()};
  struct stat status {};
  fstat(file, &status);
  const bool appends = (fcntl(file, F_GETFL) & O_APPEND) != 0;
  const off_t place = offset >= 0 ? offset : appends ? status.st_size : lseek(file, 0, SEEK_CUR);
  const ssize_t written = next();
  if (written > 0) {
    std::string line =
        "write " + std::to_string(status.st_ino) + " " + std::to_string(place) + " " + std::to_string(written) + "\n";
    line.append(static_cast<const char*>(text), static_cast<std::size_t>(written));
    log(line.c_str(), line.size());
  }
  return written;
}

template <class Call>
int rename_file(const char* from, const char* to, const Call& next) {
  if (!is_inside(to)) return next();
  if (fails("rename")) {
    errno = EIO;
    return -1;
  }
  if (!records()) return next();
  const std::lock_guard lock{order()};
  const std::string line = "rename " + place(from) + " " + place(to) + " " + std::to_string(inode(from));
  const int result = next();
  if (result == 0) note(line);
  return result;
}

template <class Call>
int remove_file(const char* path, const Call& next) {
  if (!records() || !is_inside(path)) return next();
  const std::lock_guard lock{order()};
  const std::string line = "remove " + place(path);
  const int result = next();
  if (result == 0) note(line);
  return result;
}

}  // namespace

extern "C" {

int open(const char* path, int flags, ...) {
  va_list more;
  va_start(more, flags);
  const mode_t mode = (flags & O_CREAT) != 0 ? va_arg(more, mode_t) : 0;
  va_end(more);
  return open_file(path, flags, mode);
}

std::FILE* fopen(const char* path, const char* mode) {
  return open_stream(path, mode, "fopen");
}
std::FILE* fopen64(const char* path, const char* mode) {
  return open_stream(path, mode, "fopen64");
}

int fsync(int file) {
  return sync_file(file, "fsync");
}
int fdatasync(int file) {
  return sync_file(file, "fdatasync");
}
ssize_t write(int file, const void* text, std::size_t bytes) {
  return write_at(file, text, bytes, -1);
}
ssize_t pwrite(int file, const void* text, std::size_t bytes, off_t offset) {
  return write_at(file, text, bytes, offset);
}

int ftruncate(int file, off_t size) noexcept {
  if (records() && is_inside(file)) note("truncate " + std::to_string(inode(file)) + " " + std::to_string(size));
  return original<int(int, off_t)>("ftruncate")(file, size);
}

int rename(const char* from, const char* to) noexcept {
  return rename_file(from, to, [&] { return original<int(const char*, const char*)>("rename")(from, to); });
}
int renameat2(int from_folder, const char* from, int to_folder, const char* to, unsigned flags) noexcept {
  return rename_file(from, to, [&] {
    return original<int(int, const char*, int, const char*, unsigned)>("renameat2")(from_folder, from, to_folder, to,
                                                                                    flags);
  });
}

int mkdir(const char* path, mode_t mode) noexcept {
  const int result = original<int(const char*, mode_t)>("mkdir")(path, mode);
  if (result == 0 && records() && is_inside(path))
    note("folder " + place(path) + " " + std::to_string(inode(path)) + " " + std::to_string(mode));
  return result;
}

int unlink(const char* path) noexcept {
  return remove_file(path, [&] { return original<int(const char*)>("unlink")(path); });
}
int rmdir(const char* path) noexcept {
  return remove_file(path, [&] { return original<int(const char*)>("rmdir")(path); });
}
int unlinkat(int folder, const char* name, int flags) noexcept {
  const std::string line = "remove " + std::to_string(inode(folder)) + " " + name;
  const int result = original<int(int, const char*, int)>("unlinkat")(folder, name, flags);
  if (result == 0 && records() && is_inside(folder)) note(line);
  return result;
}

}  // extern "C"

void* operator new(std::size_t bytes) {
  if (g_is_open && fails("allocate")) {
    errno = ENOMEM;  // as after malloc
    throw std::bad_alloc{};
  }
  if (void* const memory = std::malloc(bytes)) return memory;
  throw std::bad_alloc{};
}
void operator delete(void* memory) noexcept {
  std::free(memory);
}
void operator delete(void* memory, std::size_t) noexcept {
  std::free(memory);
}
