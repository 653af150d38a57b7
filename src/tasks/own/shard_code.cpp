// SPDX-License-Identifier: Apache-2.0
#include "stakemine/tasks/shard_code.hpp"

#include "core/platform/busy_time.hpp"
#include "tasks/own/chosen_work.hpp"

#include <mutex>

#include <boost/core/demangle.hpp>

namespace stakemine::tasks {
namespace {

struct OpenScopes {
  std::mutex mutex;
  std::vector<const WorkScope*> list;
};

OpenScopes& open_scopes() {
  static OpenScopes scopes;
  return scopes;
}

constinit thread_local const WorkScope* chosen_scope = nullptr;

}  // namespace

ShardResult ShardCode::timed_compute(protocol::ShardRange range, double& busy_s) const {
  const platform::BusyTime time;
  ShardResult result = compute(range);
  busy_s += time.elapsed_s();
  return result;
}

ChosenWork::ChosenWork(const WorkScope& scope) : before_(std::exchange(chosen_scope, &scope)) {}

ChosenWork::~ChosenWork() {
  chosen_scope = before_;
}

// The workload is registered process-wide, because sweeps and plans read configs in many places. Once a config has been
// read, the config itself holds the workload, so no run depends on the registration.
WorkScope::WorkScope(std::shared_ptr<const ShardCode> code) : code_(std::move(code)) {
  const std::scoped_lock lock{open_scopes().mutex};
  open_scopes().list.push_back(this);
}

WorkScope::~WorkScope() {
  const std::scoped_lock lock{open_scopes().mutex};
  std::erase(open_scopes().list, this);
}

std::shared_ptr<const ShardCode> WorkScope::current() {
  if (chosen_scope != nullptr) return chosen_scope->code_;
  const std::scoped_lock lock{open_scopes().mutex};
  return open_scopes().list.empty() ? nullptr : open_scopes().list.back()->code_;
}

std::string name_of_type(const std::type_info& type) {
  std::string name = boost::core::demangle(type.name());
  name = name.substr(0, name.find('<'));
  return name.substr(name.rfind(':') + 1);
}

}  // namespace stakemine::tasks
