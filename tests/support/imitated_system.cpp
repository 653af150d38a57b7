// SPDX-License-Identifier: Apache-2.0
// A library that tests load into the program with LD_PRELOAD. It answers as other systems are documented to answer.
//   IMITATED         any of these words:
//     windows        a folder cannot be renamed while it or a file in it is open, and renaming has no flags
//     nfs            a removed file keeps its folder from being removed until it is closed, and renaming has no flags
//     squashed       all files have one owner, who is not the user
//     foreign        the folder itself, but no new file, has another owner
//     no_locks       flock fails
//     other_math     the last digit of tanh differs
//     many_cores     the machine has 4,096 cores, of which the process may use the real ones
//   IMITATED_FOLDER  the folder to which the words about files apply
//   IMITATED_ROOT    a folder with proc/self/cgroup and sys/fs/cgroup, which replace the real ones
#include <cerrno>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <string_view>

#include <dlfcn.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/sysinfo.h>
#include <unistd.h>

namespace {

namespace fs = std::filesystem;

template <class Function>
Function* original(const char* name) {
  return reinterpret_cast<Function*>(dlsym(RTLD_NEXT, name));
}

std::string_view variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

bool imitates(std::string_view word) {
  return variable("IMITATED").find(word) != std::string_view::npos;
}

bool imitates(std::string_view word, std::string_view path) {
  return imitates(word) && path.starts_with(variable("IMITATED_FOLDER"));
}

std::string target_of(const fs::path& link) {
  std::error_code ignored;
  return fs::read_symlink(link, ignored).string();
}

std::string path_of(int file) {
  return target_of("/proc/self/fd/" + std::to_string(file));
}

// Whether the folder, or a file in it whose path has this ending, is open.
bool has_open_file(const std::string& folder, std::string_view ending) {
  bool is_found = false;
  for (const fs::directory_entry& link : fs::directory_iterator{"/proc/self/fd"}) {
    const std::string file = target_of(link.path());
    is_found = is_found || ((file + "/").starts_with(folder + "/") && file.ends_with(ending));
  }
  return is_found;
}

int fail(int reason) {
  errno = reason;
  return -1;
}

int with_owner(int result, std::string_view path, struct stat& status) {
  const bool is_foreign = imitates("foreign") && path == variable("IMITATED_FOLDER");
  if (result == 0 && (is_foreign || imitates("squashed", path))) status.st_uid = geteuid() + 1;
  return result;
}

std::FILE* open_stream(const char* name, std::string path, const char* mode) {
  if (path == "/proc/self/cgroup" || path.starts_with("/sys/fs/cgroup/")) path.insert(0, variable("IMITATED_ROOT"));
  return original<std::FILE*(const char*, const char*)>(name)(path.c_str(), mode);
}

}  // namespace

// The C library gives these parameters reserved names.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" {

int renameat2(int from_folder, const char* from, int to_folder, const char* to, unsigned flags) noexcept {
  if (flags != 0 && (imitates("windows", to) || imitates("nfs", to))) return fail(EINVAL);
  if (imitates("windows", to) && fs::is_directory(from) && has_open_file(from, "")) return fail(EACCES);
  return original<int(int, const char*, int, const char*, unsigned)>("renameat2")(from_folder, from, to_folder, to,
                                                                                  flags);
}

int rename(const char* from, const char* to) noexcept {
  if (imitates("windows", to) && fs::is_directory(from) && has_open_file(from, "")) return fail(EACCES);
  return original<int(const char*, const char*)>("rename")(from, to);
}

int rmdir(const char* path) noexcept {
  if (imitates("nfs", path) && has_open_file(path, " (deleted)")) return fail(ENOTEMPTY);
  return original<int(const char*)>("rmdir")(path);
}

int flock(int file, int operation) noexcept {
  return imitates("no_locks", path_of(file)) ? fail(ENOSYS) : original<int(int, int)>("flock")(file, operation);
}

int fstat(int file, struct stat* status) noexcept {
  const std::string path = path_of(file);
  return with_owner(original<int(int, struct stat*)>("fstat")(file, status), path, *status);
}

int lstat(const char* path, struct stat* status) noexcept {
  return with_owner(original<int(const char*, struct stat*)>("lstat")(path, status), path, *status);
}

std::FILE* fopen(const char* path, const char* mode) {
  return open_stream("fopen", path, mode);
}

std::FILE* fopen64(const char* path, const char* mode) {
  return open_stream("fopen64", path, mode);
}

double tanh(double x) noexcept {
  static auto* const kTanh = original<double(double)>("tanh");
  return imitates("other_math") ? std::nextafter(kTanh(x), 0.0) : kTanh(x);
}

int get_nprocs() noexcept {
  constexpr int kManyCores = 4096;
  return imitates("many_cores") ? kManyCores : original<int()>("get_nprocs")();
}

}  // extern "C"
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
