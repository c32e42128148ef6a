#include "engine/jobspec/implied_constraints.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/mesh.hpp"

namespace drover::jobspec {
namespace {

void require(schema::TaskGroup& group, const char* left, const char* operation,
             const std::string& right) {
    const bool known = std::ranges::any_of(group.constraints(), [&](const auto& one) {
        return one.l_target() == left && one.operand() == operation && one.r_target() == right;
    });
    if (known) return;
    auto& constraint = *group.add_constraints();
    constraint.set_l_target(left);
    constraint.set_operand(operation);
    constraint.set_r_target(right);
}

bool places_by_memory_node(const schema::Task& task) {
    const std::string& affinity = task.resources().numa().affinity();
    return affinity == "prefer" || affinity == "require";
}

bool is_signal_number(const std::string& text) {
    constexpr int last = 64;
    const int number = parse_number<int>(text).value_or(0);
    return number > 0 && number <= last;
}

// As nodes name their signals: "SIGTERM" for "term". None where a node cannot but know it, or where
// it is known only there.
std::optional<std::string> signal_name(const std::string& text) {
    if (text.empty() || text.find("${") != text.npos || is_signal_number(text)) return std::nullopt;
    const std::string name = ascii_upper(text);
    return name.starts_with("SIG") ? name : "SIG" + name;
}

void require_signals(schema::TaskGroup& group) {
    std::set<std::string> names;
    for (const schema::Task& task : group.tasks()) {
        if (auto name = signal_name(task.kill_signal())) names.insert(std::move(*name));
    }
    const std::string list = joined(names, ",");
    if (!list.empty()) require(group, "${attr.os.signals}", "set_contains", list);
}

// What makes a bridge network on the node.
void require_network_plugins(schema::TaskGroup& group) {
    for (const schema::Service& service : group.services()) {
        if (service.connect().sidecar_service().proxy().has_transparent_proxy() &&
            schema::mesh_task_of(group, service) != nullptr)
            require(group, "${attr.plugins.cni.version.consul-cni}", "semver", ">= 1.4.2");
    }
    const bool asked = std::ranges::any_of(
        group.networks(), [](const auto& network) { return network.mode() == "bridge"; });
    if (!asked) return;
    for (const char* const attribute :
         {"${attr.plugins.cni.version.bridge}", "${attr.plugins.cni.version.firewall}",
          "${attr.plugins.cni.version.host-local}", "${attr.plugins.cni.version.loopback}",
          "${attr.plugins.cni.version.portmap}"}) {
        require(group, attribute, "semver", ">= 0.4.0");
    }
}

// The features of a group for which Nomad's servers, or Drover's, add a constraint.
struct Needs {
    bool native_service{}, native_check{}, consul{}, vault{}, signal{}, secret{};

    void add_task(const schema::Task& task) {
        add_services(task);
        vault = vault || task.has_vault();
        secret = secret || !task.secrets().empty();
        signal = signal || !task.kill_signal().empty() || !task.vault().change_signal().empty() ||
                 std::ranges::any_of(task.templates(), [](const schema::Template& one) {
                     return !one.change_signal().empty();
                 });
    }

    template <class Owner>
    void add_services(const Owner& owner) {
        for (const schema::Service& service : owner.services()) {
            const bool is_native = service.provider() == "nomad";
            (is_native ? native_service : consul) = true;
            native_check = native_check || (is_native && !service.checks().empty());
        }
    }

    [[nodiscard]] bool implies(const schema::Constraint& one) const {
        const std::string &target = one.l_target(), &value = one.r_target();
        const auto is_version_of = [&](const char* prefix, std::string_view versions) {
            return target.starts_with(prefix) && target.ends_with(".version}") &&
                   (one.operand() == "is_set" ||
                    (!value.empty() && versions.find(value) != std::string_view::npos));
        };
        if (target == "${attr.os.signals}") return signal && one.operand() == "set_contains";
        if (target == "${attr.nomad.service_discovery}") return native_service && value == "true";
        if (target == "${attr.nomad.version}")
            return (native_check && value == ">= 1.4.0") || value == ">= 1.7.0-a" ||
                   (consul && value == ">= 1.8.0-dev");
        return (vault && is_version_of("${attr.vault.", ">= 0.6.1")) ||
               (consul && is_version_of("${attr.consul.", ">= 1.7.0, >= 1.8.0")) ||
               (secret && target.starts_with("${attr.plugins.secrets."));
    }
};

std::string key_of(const schema::Constraint& one) {
    return one.l_target() + '\0' + one.operand() + '\0' + one.r_target();
}

}  // namespace

void add_implied_constraints(schema::TaskGroup& group) {
    require_signals(group);
    require_network_plugins(group);
    if (!std::ranges::any_of(group.tasks(), places_by_memory_node)) return;
    require(group, "${attr.nomad.version}", "semver", ">= 1.6.3-dev");
    require(group, "${attr.kernel.name}", "=", "linux");
}

void add_implied_constraints(schema::Job& job) {
    for (schema::TaskGroup& group : *job.mutable_task_groups()) add_implied_constraints(group);
}

void remove_implied_constraints(schema::TaskGroup& stored, const schema::TaskGroup& written) {
    const auto all = std::exchange(*stored.mutable_constraints(), {});
    add_implied_constraints(stored);
    std::set<std::string> implied;
    for (const auto& one : std::exchange(*stored.mutable_constraints(), {}))
        implied.insert(key_of(one));
    Needs needs;
    needs.add_services(stored);
    for (const schema::Task& task : stored.tasks()) needs.add_task(task);
    // Servers append their constraints, so the written ones come first.
    for (const schema::Constraint& one : all) {
        if (stored.constraints_size() < written.constraints_size() ||
            (!implied.contains(key_of(one)) && !needs.implies(one)))
            *stored.add_constraints() = one;
    }
}

void remove_implied_constraints(schema::Task& stored, const schema::Task& written) {
    Needs needs;
    needs.add_task(stored);
    while (stored.constraints_size() > written.constraints_size() &&
           needs.implies(*stored.constraints().rbegin()))
        stored.mutable_constraints()->RemoveLast();
}

}  // namespace drover::jobspec
