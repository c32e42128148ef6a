#include "sim/model/tasks/launch.hpp"

#include <cctype>

#include "engine/base/uuid.hpp"

namespace drover::sim::task_model {
namespace {

using Values = std::map<std::string, std::string>;

// Returns nullopt if the text has an escape, or names something that the model does not know.
std::optional<std::string> interpolated(std::string text, const Values& known) {
    if (text.contains("$${")) return std::nullopt;
    for (auto open = text.find("${"); open != std::string::npos; open = text.find("${", open)) {
        const auto close = text.find('}', open);
        const auto value = known.find(text.substr(open + 2, close - open - 2));
        if (close == std::string::npos || value == known.end()) return std::nullopt;
        text.replace(open, close + 1 - open, value->second);
        open += value->second.size();
    }
    return text;
}

Values names_of(const Allocation& allocation, const Task& task, const schema::Node& node) {
    const schema::Allocation& row = *allocation.row;
    const auto index = row.name().rfind('[') + 1;
    Values values{{"NOMAD_ALLOC_ID", Uuid::from_raw(row.id())->text()},
                  {"NOMAD_ALLOC_NAME", row.name()},
                  {"NOMAD_ALLOC_INDEX", row.name().substr(index, row.name().size() - index - 1)},
                  {"NOMAD_JOB_ID", row.job_id()},
                  {"NOMAD_JOB_NAME", allocation.job->name()},
                  {"NOMAD_GROUP_NAME", row.task_group()},
                  {"NOMAD_TASK_NAME", task.name()},
                  {"NOMAD_NAMESPACE", row.namespace_()},
                  {"NOMAD_DC", node.datacenter()},
                  {"node.unique.name", node.name()},
                  {"node.datacenter", node.datacenter()},
                  {"node.class", node.node_class()}};
    if (!allocation.job->parent_id().empty())
        values["NOMAD_JOB_PARENT_ID"] = allocation.job->parent_id();
    for (const auto& pair : node.meta()) values["meta." + pair.key()] = pair.value();
    for (const auto& pair : node.attributes()) {
        if (pair.key().starts_with("kernel.")) values["attr." + pair.key()] = pair.value();
    }
    return values;
}

void add_resources(Values& values, const schema::AllocatedResources& granted, const Task& task) {
    for (const auto& own : granted.tasks()) {
        for (const auto& network : own.networks()) {
            for (const auto* ports : {&network.reserved_ports(), &network.dynamic_ports()}) {
                for (const schema::Port& port : *ports) {
                    values["NOMAD_IP_" + own.task() + "_" + port.label()] = network.ip();
                    values["NOMAD_PORT_" + own.task() + "_" + port.label()] =
                        std::to_string(port.value());
                }
            }
        }
        if (own.task() != task.name()) continue;
        for (const auto& [name, amount] :
             {std::pair{"NOMAD_CPU_LIMIT", own.cpu().cpu_shares()},
              {"NOMAD_MEMORY_LIMIT", own.memory().memory_mb()},
              {"NOMAD_MEMORY_MAX_LIMIT", own.memory().memory_max_mb()}}) {
            if (amount != 0) values[name] = std::to_string(amount);
        }
        if (own.cpu().reserved_cores_size() == 1)
            values["NOMAD_CPU_CORES"] = std::to_string(own.cpu().reserved_cores(0));
    }
    for (const auto& port : granted.shared().ports()) {
        const std::string& ip = port.host_ip();
        const bool is_v6 = ip.contains(':');
        values["NOMAD_PORT_" + port.label()] =
            std::to_string(port.to() > 0 ? port.to() : port.value());
        values["NOMAD_ALLOC_PORT_" + port.label()] = values["NOMAD_PORT_" + port.label()];
        values["NOMAD_HOST_PORT_" + port.label()] = std::to_string(port.value());
        values["NOMAD_IP_" + port.label()] = values["NOMAD_HOST_IP_" + port.label()] = ip;
        values[(is_v6 ? "NOMAD_IPv6_" : "NOMAD_IPv4_") + port.label()] = ip;
        values["NOMAD_ADDR_" + port.label()] = values["NOMAD_HOST_ADDR_" + port.label()] =
            (is_v6 ? "[" + ip + "]:" : ip + ":") + std::to_string(port.value());
    }
}

// The new values do not see each other.
void add_interpolated(Values& values, const Values& written) {
    const Values known = values;
    for (const auto& [name, text] : written) {
        values.erase(name);
        if (const auto value = interpolated(text, known)) values[name] = *value;
    }
}

Values meta_of(const Allocation& allocation, const Task& task) {
    Values meta;
    for (const auto* pairs :
         {&allocation.job->meta(), &allocation.group->meta(), &task.block->meta()}) {
        for (const auto& pair : *pairs) meta["NOMAD_META_" + pair.key()] = pair.value();
    }
    for (const auto& [name, value] : Values{meta}) {
        std::string upper = name;
        for (char& letter : upper)
            letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
        meta.try_emplace(upper, value);
    }
    return meta;
}

// The result also has the node's attributes, whose names contain a dot.
Values values_of(const Allocation& allocation, const Task& task, const schema::Node& node) {
    Values values = names_of(allocation, task, node), own;
    add_resources(values, allocation.row->allocated_resources(), task);
    add_interpolated(values, meta_of(allocation, task));
    for (const auto& pair : task.block->env()) own[pair.key()] = pair.value();
    add_interpolated(values, own);
    return values;
}

bool is_variable(const std::string& name) {
    return std::ranges::all_of(
        name, [](unsigned char letter) { return std::isalnum(letter) != 0 || letter == '_'; });
}

bool is_same_task(const schema::Task& written, const schema::Task& sent, const Values& values) {
    const auto matches = [&](const std::string& text, const std::string& actual) {
        return interpolated(text, values).value_or(actual) == actual;
    };
    const auto same_option = [&](const auto& one, const auto& other) {
        return one.key() == other.key() && matches(one.value().text(), other.value().text());
    };
    const auto source = &schema::TaskArtifact::getter_source;
    if (!matches(written.user(), sent.user()) ||
        !std::ranges::equal(written.config(), sent.config(), same_option) ||
        !std::ranges::equal(written.artifacts(), sent.artifacts(), matches, source, source))
        return false;
    const auto rest_of = [](schema::Task task) {
        task.clear_user();
        task.clear_config();
        task.clear_env();
        task.clear_meta();
        return task.SerializeAsString();
    };
    const std::string rest = rest_of(written);
    return rest.contains("${") || rest == rest_of(sent);
}

}  // namespace

void judge_launch(const Allocation& allocation, const Task& task, const schema::Node& node,
                  const Launch& launch, StepContext& context) {
    const Values values = values_of(allocation, task, node);
    const Values actual{launch.environment.begin(), launch.environment.end()};
    const auto wrong = std::ranges::find_if(values, [&](const auto& expected) {
        const auto found = actual.find(expected.first);
        return is_variable(expected.first) && (found == actual.end() || *found != expected);
    });
    const auto require = [&](bool holds, const std::string& part) {
        context.require(Rule::start, holds, "task ", task.name(), " starts with a wrong ", part);
    };
    require(wrong == values.end(), wrong == values.end() ? "" : wrong->first);
    require(is_same_task(*task.block, launch.task, values), "task block");
    require(launch.allocation.allocated_resources().SerializeAsString() ==
                allocation.row->allocated_resources().SerializeAsString(),
            "set of resources");
    require(launch.payload.value_or("") ==
                (task.block->has_dispatch_payload() ? allocation.job->payload() : ""),
            "payload");
    require(launch.keeps_templates ==
                (task.has_run && !allocation.restart_policy(task).render_templates()),
            "render_templates");
}

}  // namespace drover::sim::task_model
