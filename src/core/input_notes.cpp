// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/input_notes.hpp"

#include "core/printable.hpp"

#include <mutex>
#include <utility>
#include <vector>

namespace stakemine {
namespace {

struct InputListeners {
  std::mutex mutex;
  std::vector<InputListener*> all;
};

InputListeners& input_listeners() {
  static InputListeners listeners;
  return listeners;
}

// Texts of the file must not break the line or steer the terminal.
std::string input_line(std::string_view kind, std::string_view file, std::string_view what) {
  std::string line{kind};
  line.append(": ").append(file).append(": ").append(what);
  return printable(line);
}

}  // namespace

void note_input(std::string_view file, std::string_view what) {
  InputListener::tell_all(input_line("note", file, what));
}

void warn_of_input(std::string_view file, std::string_view what) {
  InputListener::tell_all(input_line("warning", file, what));
}

InputListener::InputListener(std::function<void(const std::string&)> receive) : receive_(std::move(receive)) {
  const std::scoped_lock lock{input_listeners().mutex};
  input_listeners().all.push_back(this);
}

InputListener::~InputListener() {
  const std::scoped_lock lock{input_listeners().mutex};
  std::erase(input_listeners().all, this);
}

void InputListener::tell_all(const std::string& line) {
  const std::scoped_lock lock{input_listeners().mutex};
  for (InputListener* const listener : input_listeners().all)
    if (listener->received_.insert(line).second) listener->receive_(line);
}

}  // namespace stakemine
