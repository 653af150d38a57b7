// SPDX-License-Identifier: Apache-2.0
#include "core/input_notes.hpp"

#include "core/input_transcript.hpp"
#include "core/input_warnings.hpp"
#include "core/printable.hpp"
#include "core/trial_reading.hpp"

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

// Files are read in many places, so a thread-local scope collects their warnings.
InputWarnings*& innermost_warnings() {
  thread_local InputWarnings* innermost = nullptr;
  return innermost;
}

InputTranscript*& open_transcript() {
  thread_local InputTranscript* transcript = nullptr;
  return transcript;
}

bool& is_trial_reading() {
  thread_local bool is_trial = false;
  return is_trial;
}

bool& are_notes_muted() {
  thread_local bool are_muted = false;
  return are_muted;
}

// Texts of the file must not break the line or steer the terminal.
std::string input_line(std::string_view kind, std::string_view file, std::string_view what) {
  std::string line{kind};
  line.append(": ").append(file).append(": ").append(what);
  return printable(line);
}

}  // namespace

InputTranscript transcribe_input(const std::function<void()>& read) {
  struct Scope {
    InputTranscript lines{};
    InputTranscript* outer = std::exchange(open_transcript(), &lines);
    ~Scope() { open_transcript() = outer; }
  } scope;
  read();
  return std::move(scope.lines);
}

void note_input(std::string_view file, std::string_view what) {
  if (InputTranscript* const lines = open_transcript())
    lines->emplace_back(std::bind_front(note_input, std::string{file}, std::string{what}));
  if (!are_notes_muted() && !is_trial_reading()) InputListener::tell_all(input_line("note", file, what));
}

MutedInputNotes::MutedInputNotes() : outer_(std::exchange(are_notes_muted(), true)) {}

MutedInputNotes::~MutedInputNotes() {
  are_notes_muted() = outer_;
}

TrialReading::TrialReading() : outer_(std::exchange(is_trial_reading(), true)) {}

TrialReading::~TrialReading() {
  is_trial_reading() = outer_;
}

void warn_of_input(std::string_view file, std::string_view what) {
  warn_with_kind(file, what, kInputWarning);
}

void warn_with_kind(std::string_view file, std::string_view what, std::string_view kind) {
  if (InputTranscript* const lines = open_transcript())
    lines->emplace_back(std::bind_front(warn_with_kind, std::string{file}, std::string{what}, std::string{kind}));
  if (is_trial_reading()) return;
  if (InputWarnings* const scope = InputWarnings::current()) scope->add(file, what, kind);
  InputListener::tell_all(input_line("warning", file, what));
}

InputWarnings::InputWarnings(InputWarnings* outer)
    : outer_(outer), before_(std::exchange(innermost_warnings(), this)) {}

InputWarnings::~InputWarnings() {
  innermost_warnings() = before_;
}

InputWarnings* InputWarnings::current() {
  return innermost_warnings();
}

void InputWarnings::add(std::string_view file, std::string_view what, std::string_view kind) {
  const std::scoped_lock lock{input_listeners().mutex};
  for (InputWarnings* scope = this; scope != nullptr; scope = scope->outer_) {
    scope->list_.emplace(file, what);
    scope->kinds_.emplace(what, kind);
  }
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
