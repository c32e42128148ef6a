// `service`: reads and edits the catalog of services with provider "nomad".
#include <algorithm>
#include <iostream>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "io/net/address.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* no_registrations = "No service registrations found\n";

std::string tags_text(const JsonValue& service) {
    return "[" + list_text(service, "Tags", ",") + "]";
}

int service_list(const Invocation& invocation) {
    const Parameters parameters = invocation.flags.renamed({{"name", "prefix"}});
    const Reply reply = or_fail(invocation.api->get("/v1/services", parameters),
                                "Error listing service registrations");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::vector<Row> rows{{"Service Name", "Namespace", "Tags"}};
    for (const JsonValue& space : elements(reply.json)) {
        for (const JsonValue& one : list(space, "Services"))
            rows.push_back({text(one, "ServiceName"), text(space, "Namespace"), tags_text(one)});
    }
    if (invocation.api->namespace_name() != "*") {
        for (Row& row : rows) row.erase(row.begin() + 1);
    }
    std::cout << (rows.size() == 1 ? no_registrations : columns(rows));
    return 0;
}

struct NamedService {
    std::string name, space;
};

// Finds the service by its name or by a unique prefix.
NamedService find_service(const Invocation& invocation, const std::string& prefix) {
    const Reply reply = or_fail(invocation.api->get("/v1/services", {{"prefix", prefix}}),
                                "Error listing service registrations");
    std::vector<NamedService> found;
    for (const JsonValue& space : elements(reply.json)) {
        for (const JsonValue& one : list(space, "Services"))
            found.push_back({text(one, "ServiceName"), text(space, "Namespace")});
    }
    if (std::ranges::count(found, prefix, &NamedService::name) != 0)
        std::erase_if(found, [&](const NamedService& one) { return one.name != prefix; });
    if (found.empty()) return NamedService{prefix, {}};
    if (found.size() == 1) return found.front();
    std::vector<Row> rows{{"Service Name", "Namespace"}};
    for (const NamedService& one : found) rows.push_back({one.name, one.space});
    throw CommandError{"Prefix matched multiple services\n\n" + columns(rows)};
}

std::string instance_address(const JsonValue& instance) {
    const auto port = static_cast<std::uint16_t>(integer(instance, "Port"));
    const std::string address = text(instance, "Address");
    return port == 0 ? address : io::join_address(address, port);
}

std::string instances_text(JsonValue::Array instances, bool verbose) {
    std::ranges::stable_sort(instances, {}, [](const auto& one) { return text(one, "JobID"); });
    std::vector<Row> rows{{"Job ID", "Address", "Tags", "Node ID", "Alloc ID"}};
    std::string blocks;
    for (const JsonValue& one : instances) {
        rows.push_back({text(one, "JobID"), instance_address(one), tags_text(one),
                        short_id(text(one, "NodeID"), false),
                        short_id(text(one, "AllocID"), false)});
        blocks +=
            (blocks.empty() ? "" : "\n") + key_values({{"ID", text(one, "ID")},
                                                       {"Service Name", text(one, "ServiceName")},
                                                       {"Namespace", text(one, "Namespace")},
                                                       {"Job ID", text(one, "JobID")},
                                                       {"Alloc ID", text(one, "AllocID")},
                                                       {"Node ID", text(one, "NodeID")},
                                                       {"Datacenter", text(one, "Datacenter")},
                                                       {"Address", instance_address(one)},
                                                       {"Tags", tags_text(one)}});
    }
    return verbose ? blocks : columns(rows);
}

int service_info(const Invocation& invocation) {
    const NamedService service = find_service(invocation, invocation.arguments()[0]);
    Parameters parameters = paging(invocation.flags);
    if (!service.space.empty()) parameters.emplace_back("namespace", service.space);
    const Reply reply =
        or_fail(invocation.api->get("/v1/service/" + segment(service.name), parameters),
                "Error listing service registrations");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    const JsonValue::Array& instances = elements(reply.json);
    std::cout << (instances.empty() ? no_registrations
                                    : instances_text(instances, invocation.flags.on("verbose")));
    return tell_next_page(reply);
}

int service_delete(const Invocation& invocation) {
    const auto& arguments = invocation.arguments();
    or_fail(invocation.api->remove("/v1/service/" + segment(arguments[0]) + "/" +
                                   segment(arguments[1])),
            "Error deleting service registration");
    std::cout << "Successfully deleted service registration\n";
    return 0;
}

}  // namespace

std::vector<Command> service_commands() {
    return {
        {.names = {"service list"},
         .summary = "List services with their tags",
         .flags = {{"name", true, "list only services whose name starts with this prefix"},
                   json_flag,
                   template_flag},
         .run = service_list},
        {.names = {"service info"},
         .usage = "[options] <service>",
         .summary = "List the instances of a service",
         .help = "The list includes instances with failing health checks. Use `alloc checks` to "
                 "see the check results.",
         .flags = {filter_flag, per_page_flag, page_token_flag, json_flag, template_flag,
                   verbose_flag},
         .run = service_info},
        {.names = {"service delete"},
         .usage = "[options] <service> <id>",
         .summary = "Remove a service instance from the catalog",
         .help =
             "`service info -verbose` shows the instance IDs. The task keeps running, and its node "
             "registers the instance again when a service or a check of the allocation changes.",
         .run = service_delete},
    };
}

}  // namespace drover::agent::cli
