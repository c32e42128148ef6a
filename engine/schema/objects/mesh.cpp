#include "engine/schema/objects/mesh.hpp"

#include <algorithm>

#include "engine/base/numbers.hpp"

namespace drover::schema {

std::string mesh_role(const ConsulConnect& block) {
    if (block.has_sidecar_service()) return "proxy";
    if (block.native()) return "native";
    if (block.gateway().has_ingress()) return "ingress";
    if (block.gateway().has_terminating()) return "terminating";
    return block.gateway().has_mesh() ? "mesh" : "";
}

std::string mesh_kind(const Service& service) {
    return "connect-" + mesh_role(service.connect()) + ":" + service.name();
}

std::string mesh_name(const Service& service) {
    std::string name = service.name();  // it may have variables that only a node knows
    std::erase_if(name, [](char c) { return c == '$' || c == '{' || c == '}'; });
    return "connect-" + mesh_role(service.connect()) + "-" + name;
}

std::string sidecar_port_label(const Service& service) {
    const std::string& own = service.connect().sidecar_service().port();
    return own.empty() ? mesh_name(service) : own;
}

const Task* mesh_task_of(const TaskGroup& group, const Service& service) {
    if (!service.has_connect()) return nullptr;
    // A native task has the kind of only one of its services.
    const auto found =
        std::ranges::find_if(group.tasks(), [&, kind = mesh_kind(service)](const Task& task) {
            return task.kind() == kind ||
                   (service.connect().native() && task.name() == service.task_name() &&
                    task.kind().starts_with("connect-native:"));
        });
    return found == group.tasks().end() ? nullptr : &*found;
}

const Service* mesh_service_of(const TaskGroup& group, const Task& task) {
    if (task.kind().empty()) return nullptr;
    const std::string_view name = std::string_view{task.kind()}.substr(task.kind().find(':') + 1);
    const auto found = std::ranges::find_if(group.services(), [&](const Service& one) {
        return one.name() == name && mesh_kind(one) == task.kind();
    });
    return found == group.services().end() || !found->has_connect() ? nullptr : &*found;
}

bool has_idle_connect(const TaskGroup& group) {
    return std::ranges::any_of(group.services(), [&](const Service& one) {
        return one.has_connect() && mesh_task_of(group, one) == nullptr;
    });
}

bool is_on_host_network(const TaskGroup& group) {
    return group.networks().empty() || group.networks(0).mode().empty() ||
           group.networks(0).mode() == "host";
}

int port_number(const std::string& text) { return parse_number<std::uint16_t>(text).value_or(0); }

}  // namespace drover::schema
