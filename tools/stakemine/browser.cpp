// SPDX-License-Identifier: Apache-2.0
#include "stakemine/browser.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/file_descriptor.hpp"

#include "input/json/json.hpp"
#include "input/json/own_json.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <vector>

#include <fcntl.h>
#include <fmt/core.h>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

const config::Value& reply_member(const config::Value& reply, std::string_view key) {
  const config::Value* const found = reply.find(key);
  if (found == nullptr) throw RunError(fmt::format("the browser failed: {:.300}", config::to_json(reply)));
  return *found;
}

void throw_script_error(const config::Value& reply) {
  if (const config::Value* const details = reply.find("exceptionDetails"))
    throw RunError(fmt::format("a script of the page failed: {:.300}",
                               config::to_json(reply_member(reply_member(*details, "exception"), "description"))));
}

constexpr const char* kBrowserMessages = "/messages.txt";  // in the profile

// Says in one line that the browser has ended, and what it wrote last.
std::string describe_early_end(const std::string& program, const std::string& profile) {
  constexpr std::size_t kMostLines = 3;
  std::deque<std::string> last;
  std::ifstream messages{profile + kBrowserMessages};
  for (std::string line; std::getline(messages, line);) {
    std::erase_if(line, [](unsigned char character) { return character < ' '; });
    if (!line.empty()) last.push_back(line);
    if (last.size() > kMostLines) last.pop_front();
  }
  if (last.empty()) return fmt::format("{0}: ended early without a message; `{0} --headless` may show why", program);
  std::string text = program + ": ended early; its last messages:";
  for (const std::string& line : last) text += fmt::format(" \"{:.500}\"", line);
  return text;
}

// Returns the path of a program, or nothing if it is not installed.
std::string program_path(const std::string& name) {
  const char* const variable = std::getenv("PATH");
  std::istringstream folders{name.find('/') != std::string::npos ? "." : variable != nullptr ? variable : "/usr/bin"};
  for (std::string folder; std::getline(folders, folder, ':');)
    if (const auto file = std::filesystem::path{folder} / name; ::access(file.c_str(), X_OK) == 0)
      return std::filesystem::absolute(file);
  return {};
}

}  // namespace

std::string find_browser() {
  if (const char* const chosen = std::getenv("STAKEMINE_BROWSER")) {
    if (std::string path = program_path(chosen); !path.empty()) return path;
    throw UserError(fmt::format("STAKEMINE_BROWSER: \"{}\" is not a program; expected Chromium or Chrome", chosen));
  }
  for (const char* name : {"chromium", "chromium-browser", "google-chrome"})
    if (std::string path = program_path(name); !path.empty()) return path;
  throw UserError(
      "--figures: needs Chromium or Chrome; install one (`apt-get install chromium`), name it in STAKEMINE_BROWSER, or "
      "use the buttons of the page");
}

void Browser::Process::start(const std::string& program) {
  std::string folder = std::filesystem::absolute(std::filesystem::temp_directory_path()) / "stakemine-browser-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr) throw_errno("create", folder);
  profile = folder;
  // The variables keep all files of the browser in its profile, so that it needs no home directory. TMPDIR is relative,
  // because the path of a socket in it must be short.
  std::vector<std::string> words{"/usr/bin/env",
                                 "HOME=" + profile,
                                 "TMPDIR=.",
                                 "/bin/sh",
                                 "-c",
                                 R"(cd && exec "$0" "$@")",
                                 program,
                                 "--headless",
                                 "--disable-gpu",
                                 "--no-first-run",
                                 "--disable-background-networking",
                                 "--disable-component-update",
                                 "--disable-extensions",
                                 "--no-proxy-server",
                                 "--host-resolver-rules=MAP * ~NOTFOUND",
                                 "--font-render-hinting=none",
                                 "--no-startup-window",
                                 "--user-data-dir=" + profile,
                                 "--remote-debugging-pipe"};
  if (::geteuid() == 0) words.emplace_back("--no-sandbox");  // Chromium has no sandbox for root
  std::vector<char*> arguments;
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);

  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) throw_errno("connect to", program);
  socket = ends[0];
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  for (const int number : {3, 4}) ::posix_spawn_file_actions_adddup2(&files, ends[1], number);  // commands, replies
  for (const int number : {0, 1}) ::posix_spawn_file_actions_addopen(&files, number, "/dev/null", O_RDWR, 0);
  const std::string messages = profile + kBrowserMessages;
  ::posix_spawn_file_actions_addopen(&files, STDERR_FILENO, messages.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);  // so that its children can be ended with it
  const int error = ::posix_spawn(&id, arguments.front(), &files, &attributes, arguments.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  ::close(ends[1]);
  errno = error;
  if (error != 0) throw_errno("start", program);
}

Browser::Process::~Process() {
  if (id > 0) {
    ::kill(-id, SIGKILL);
    ::waitpid(id, nullptr, 0);
  }
  if (socket >= 0) ::close(socket);
  std::error_code ignored;
  if (!profile.empty()) std::filesystem::remove_all(profile, ignored);
}

Browser::Browser(std::string program, std::stop_token stop) : program_(std::move(program)), stop_(std::move(stop)) {
  using config::Value;
  process_.start(program_);
  tab_ = reply_member(call("Target.createTarget", Value::make_object({{"url", "about:blank"}})), "targetId").string();
  const Value attached = call("Target.attachToTarget", Value::make_object({{"targetId", tab_}, {"flatten", true}}));
  session_ = reply_member(attached, "sessionId").string();
  call("Runtime.enable", Value::make_object());  // reports the errors of scripts
}

void Browser::show(std::string_view html) {
  call("Page.setDocumentContent", config::Value::make_object({{"frameId", tab_}, {"html", html}}));
  evaluate("document.readyState === 'complete' || new Promise((done) => addEventListener('load', () => done(true)))");
}

config::Value Browser::evaluate(std::string_view expression) {
  const config::Value reply =
      call("Runtime.evaluate",
           config::Value::make_object({{"expression", expression}, {"awaitPromise", true}, {"returnByValue", true}}));
  throw_script_error(reply);
  return reply_member(reply_member(reply, "result"), "value");
}

std::string Browser::print() {
  const auto options =
      config::Value::make_object({{"preferCSSPageSize", true}, {"generateTaggedPDF", false}, {"pageRanges", "1"}});
  return reply_member(call("Page.printToPDF", options), "data").string();
}

config::Value Browser::call(std::string_view method, config::Value parameters) {
  auto command = config::Value::make_object({{"id", ++calls_}, {"method", method}, {"params", std::move(parameters)}});
  if (!session_.empty()) command.set("sessionId", session_);
  const std::string text = config::to_json(command) + '\0';
  for (std::string_view rest = text; !rest.empty();) {
    const ssize_t sent = ::send(process_.socket, rest.data(), rest.size(), MSG_NOSIGNAL);
    if (sent < 0) break;  // receive() reports the reason
    rest.remove_prefix(static_cast<std::size_t>(sent));
  }
  for (;;) {
    const config::Value message = receive();
    if (message.find("id") != nullptr) return reply_member(message, "result");
    throw_script_error(reply_member(message, "params"));
  }
}

config::Value Browser::receive() {
  constexpr int kWait_ms = 100, kMostWaits = 3000;
  std::size_t end = received_.find('\0');
  for (int waits = 0; end == std::string::npos;) {
    if (stop_.stop_requested()) throw RunError("interrupted");
    pollfd ready{.fd = process_.socket, .events = POLLIN, .revents = 0};
    if (::poll(&ready, 1, kWait_ms) <= 0) {
      if (++waits == kMostWaits) throw RunError(fmt::format("{}: has not answered for five minutes", program_));
      continue;
    }
    std::array<char, 1 << 16> piece;
    const ssize_t count = ::read(process_.socket, piece.data(), piece.size());
    if (count <= 0) throw RunError(describe_early_end(program_, process_.profile));
    const std::size_t before = received_.size();
    end = received_.append(piece.data(), static_cast<std::size_t>(count)).find('\0', before);
  }
  config::Value message = config::parse_own_json(std::string_view{received_}.substr(0, end), program_);
  received_.erase(0, end + 1);
  return message;
}

}  // namespace stakemine::tools
