// SPDX-License-Identifier: Apache-2.0
#include "members.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/members.hpp"

#include "arrays.hpp"
#include "config/interpreter.hpp"
#include "input/json/json.hpp"
#include "python_policy.hpp"
#include "rule_session.hpp"
#include "strategies.hpp"

#include <cstddef>
#include <map>
#include <variant>

#include <pybind11/stl.h>

namespace stakemine::python {
namespace {

namespace py = pybind11;

// A parameter of a rule, whose values have the type T. Its object is a RuleOptions.
template <class T>
class ParameterField final : public config::Field {
 public:
  // \param option an Option of `_rule.py`.
  explicit ParameterField(py::handle option)
      : Field(option.attr("name").cast<std::string>(), "A parameter of your rule.",
              {.dimension = option.attr("kind").cast<std::string>() == "shared" ? config::Dimension::share
                                                                                : config::Dimension::none,
               .required = option.attr("is_required").cast<bool>()}),
        usual_(config::parse_json(option.attr("default_text").cast<std::string>(), name())) {}

  void read(void* object, const config::Value& value, config::Reader& reader) const override {
    if (value.is_null() && !options().required) return static_cast<RuleOptions*>(object)->given.set(name(), {});
    T checked{};
    config::Codec<T>::read(checked, value, options(), reader);
    static_cast<RuleOptions*>(object)->given.set(name(), std::move(checked));
  }
  void write(const void* object, config::JsonWriter& writer) const override { writer.value(value_in(object)); }
  [[nodiscard]] bool present(const void* object) const override {
    const config::Value& value = value_in(object);
    const bool is_shared = options().dimension == config::Dimension::share;  // The section has this key too.
    return !value.is_null() && (!config::Interpreter::omits_bound_arguments || (&value != &usual_ && !is_shared));
  }
  [[nodiscard]] config::Value schema(config::SchemaBuilder& builder) const override {
    return config::Codec<T>::schema(options(), builder);
  }
  [[nodiscard]] std::string type_text() const override {
    return std::is_same_v<T, config::Value> ? "any value" : config::Codec<T>::type_text(options());
  }
  [[nodiscard]] const config::ObjectDescription* nested() const override { return nullptr; }
  [[nodiscard]] const config::FamilyBase* family() const override { return nullptr; }
  void read_element(void*, std::size_t, const config::Value&, config::Reader&) const override {}
  [[nodiscard]] bool streamable() const override { return false; }
  bool swap_values(void* object, void* other) const override {
    config::Value first = value_in(object);
    static_cast<RuleOptions*>(object)->given.set(name(), value_in(other));
    static_cast<RuleOptions*>(other)->given.set(name(), std::move(first));
    return true;
  }

 private:
  [[nodiscard]] const config::Value& value_in(const void* object) const {
    const config::Value* const given = static_cast<const RuleOptions*>(object)->given.find(name());
    return given != nullptr && !given->is_null() ? *given : usual_;
  }

  config::Value usual_;
};

std::unique_ptr<config::Field> field_of(py::handle option) {
  const auto kind = option.attr("kind").cast<std::string>();
  if (kind == "bool") return std::make_unique<ParameterField<bool>>(option);
  if (kind == "int") return std::make_unique<ParameterField<std::int64_t>>(option);
  if (kind == "float" || kind == "shared") return std::make_unique<ParameterField<double>>(option);
  if (kind == "str") return std::make_unique<ParameterField<std::string>>(option);
  return std::make_unique<ParameterField<config::Value>>(option);
}

// The row of a rule, and the description of its options.
class RuleRow final : public config::ObjectDescription {
 public:
  // The rule owns its row.
  static const RuleRow& of(py::handle rule) {
    if (rule.attr("row").is_none())
      rule.attr("row") = py::capsule{new RuleRow{rule}, [](void* row) { delete static_cast<RuleRow*>(row); }};
    return *rule.attr("row").cast<py::capsule>().get_pointer<RuleRow>();
  }

  void add_to_family() const {
    std::visit([]<class Base>(const config::Member<Base>& row) { Base::family().add_or_replace(row); }, row_);
  }

  [[nodiscard]] config::UnlistedChoice choice(const Function& rule) const {
    give_each_run_fresh_memory();
    const auto choose = [&]<class Base>(const config::Member<Base>& row) -> config::UnlistedChoice {
      return {&Base::family(), &row.info, &row, std::make_shared<RuleOptions>(RuleOptions{.rule = rule})};
    };
    return std::visit(choose, row_);
  }

 private:
  explicit RuleRow(py::handle rule)
      : ObjectDescription(rule.attr("name").cast<std::string>(), rule.attr("summary").cast<std::string>()) {
    const auto usual = std::make_shared<RuleOptions>();
    defaults_ = usual;
    const auto family = rule.attr("family").cast<std::string>();
    if (family == "policy") row_ = policy_row(rule.attr("code"));
    if (family == "reward") row_ = reward_row();
    if (family == "aggregation") row_ = aggregation_row();
    if (family == "behavior") {
      row_ = behavior_row();
      const auto offset = reinterpret_cast<std::byte*>(&usual->knowledge) - reinterpret_cast<std::byte*>(usual.get());
      add(std::make_unique<config::MemberField<adversary::VisibleUpdates>>(
          "knowledge", static_cast<std::size_t>(offset), "Updates that the function sees.", config::FieldOptions{}));
    }
    for (const py::handle option : rule.attr("options")) add(field_of(option));
    config::MemberInfo& info = *std::visit([](auto& row) { return &row.info; }, row_);
    info.name = name();
    info.summary = summary();
    info.source = "—";
    info.options = this;
  }

  std::variant<config::Member<stake::AllocationPolicy>, config::Member<incentive::RewardRule>,
               config::Member<aggregation::Aggregator>, config::Member<adversary::Behavior>>
      row_;
};

std::optional<config::UnlistedChoice> find_rule(const config::FamilyBase& family, const std::string& name,
                                                const std::string& pointer) {
  const py::gil_scoped_acquire locked;
  Calls* const calls = Calls::current();
  if (calls == nullptr) return std::nullopt;
  const py::object rule = calls->rules().attr("by_name").attr("get")(py::make_tuple(family.name(), name));
  if (rule.is_none()) return std::nullopt;
  return RuleRow::of(rule).choice({py::handle{rule.ptr()}, calls, pointer});
}

#ifdef STAKEMINE_HAS_COMMANDS
// \param scripts paths, by their names in messages. \param package the path of a file of this package.
int run_script(std::vector<std::string> words, const py::object& rules,
               const std::map<std::string, std::string>& scripts, const std::string& package,
               const std::string& mpi_plug_in, std::vector<std::string> python_code) {
  const Calls calls{rules};
  (void)zeros(1, 1);  // Calls::allow_concurrent_calls() has the reason.
  for (const auto& [name, path] : scripts) config::interpreter().scripts.push_back({name, path});
  config::interpreter().shipped_configs = config::shipped_folder(package);
  config::interpreter().python_code = std::move(python_code);
  const auto end = [](void*) {
    config::interpreter().scripts.clear();
    config::interpreter().python_code.clear();
  };
  const std::shared_ptr<void> ending{nullptr, end};
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  const py::gil_scoped_release unlocked;
  return detail::run_commands_of_program(static_cast<int>(argv.size()), argv.data(), mpi_plug_in.c_str());
}
#endif

}  // namespace

config::Choice<aggregation::Aggregator> choose_aggregation(const Function& rule) {
  const config::UnlistedChoice chosen = RuleRow::of(rule.callable).choice(rule);
  return {*static_cast<const config::Member<aggregation::Aggregator>*>(chosen.row), chosen.options};
}

void bind_members(py::module_& module) {
  config::interpreter().find = &find_rule;
  module.attr("aggregation_keys") = aggregation::AggregationConfig::description().legal_keys(nullptr);
  module.def("add_member", [](py::handle rule) { RuleRow::of(rule).add_to_family(); });
#ifdef STAKEMINE_HAS_COMMANDS
  module.def("main", &run_script);
#endif
}

}  // namespace stakemine::python
