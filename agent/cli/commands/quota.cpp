// See quota.hpp.
#include "agent/cli/commands/quota.hpp"

#include <iostream>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/files/specification.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* example_quota = R"(name        = "team"
description = "What the team's namespaces may use together"

# Each region has its own limit. 0 is unlimited, and -1 forbids the resource.
limit {
  region = "global"

  region_limit {
    cpu    = 8000  # MHz
    memory = 16384 # MiB

    device "gpu" {
      count = 1
    }

    storage {
      variables    = 10 # MiB
      host_volumes = "100 GiB"
    }
  }
}
)";

std::optional<JsonValue> find_quota(const Invocation& invocation) {
    return find_by_name(invocation, "/v1/quotas", "/v1/quota/", "quota", invocation.arguments()[0]);
}

Result<Reply> usage_in_region(ApiClient& api, const JsonValue& quota, const std::string& region) {
    const std::string own = api.region();
    api.set_region(region);
    auto reply = api.get("/v1/quota/usage/" + segment(text(quota, "Name")));
    api.set_region(own);
    return reply;
}

JsonValue element_named(const JsonValue& json, const char* in, const char* key,
                        const std::string& name) {
    const auto found =
        std::ranges::find(list(json, in), name, [&](const auto& one) { return text(one, key); });
    return found == list(json, in).end() ? JsonValue{} : *found;
}

// `used` is null if the region has not answered.
void add_limit_rows(std::vector<Row>& rows, const std::string& region, const JsonValue& limit,
                    const JsonValue& used) {
    const std::string pool = text(limit, "NodePool");
    const auto add = [&](const std::string& resource, std::int64_t use, const std::string& most) {
        rows.push_back({region, pool.empty() ? "*" : pool, resource,
                        used.is_null() ? "unknown" : std::to_string(use), most});
    };
    const auto add_amount = [&](const char* resource, const JsonValue& of_limit,
                                const JsonValue& of_use, const char* key) {
        const std::int64_t most = integer(of_limit, key), use = integer(of_use, key);
        if (most != 0 || use != 0)
            add(resource, use,
                most > 0   ? std::to_string(most)
                : most < 0 ? "forbidden"
                           : "unlimited");
    };
    add_amount("cpu (MHz)", limit, used, "CPU");
    add_amount("cores", limit, used, "Cores");
    add_amount("memory (MiB)", limit, used, "MemoryMB");
    add_amount("memory_max (MiB)", limit, used, "MemoryMaxMB");
    add_amount("secrets (MiB)", limit, used, "SecretsMB");
    add_amount("variables (MiB)", at(limit, "Storage"), at(used, "Storage"), "VariablesMB");
    add_amount("host_volumes (MiB)", at(limit, "Storage"), at(used, "Storage"), "HostVolumesMB");
    for (const JsonValue& device : list(limit, "Devices")) {
        const std::string name = text(device, "Name");
        add("device " + name, integer(element_named(used, "Devices", "Name", name), "Count"),
            std::to_string(integer(device, "Count")));
    }
}

void warn_of_unknown_regions(ApiClient& api, const schema::QuotaSpec& quota) {
    const auto regions = api.get("/v1/regions");
    for (const schema::QuotaLimit& limit : quota.limits()) {
        if (regions && std::ranges::count(elements(regions->json), JsonValue{limit.region()}) == 0)
            std::cerr << "Warning: there is no region \"" << limit.region()
                      << "\", so its limit has no effect\n";
    }
}

int quota_apply(const Invocation& invocation) {
    const std::string& path = invocation.arguments()[0];
    const auto quota = read_source(path).and_then([&](const std::string& contents) {
        return read_quota({path, contents, invocation.flags.on("json")});
    });
    if (!quota) return report_error("Error reading the quota: " + quota.error().message);
    const auto reply = invocation.api->put("/v1/quota", schema::to_json_value(*quota));
    if (!reply) return report_error("Error applying quota: " + reply.error().message);
    warn_of_unknown_regions(*invocation.api, *quota);
    std::cout << "Quota \"" << quota->name() << "\" is applied\n";
    return 0;
}

int quota_delete(const Invocation& invocation) {
    const std::string& name = invocation.arguments()[0];
    const auto reply = invocation.api->remove("/v1/quota/" + segment(name));
    if (!reply) return report_error("Error deleting quota: " + reply.error().message);
    std::cout << "Quota \"" << name << "\" is deleted\n";
    return 0;
}

int quota_init(const Invocation& invocation) {
    const bool is_json = invocation.flags.on("json");
    const std::string usual = is_json ? "spec.json" : "spec.hcl";
    const JsonValue json = schema::to_json_value(read_quota({usual, example_quota}).value());
    return write_example("quota",
                         invocation.arguments().empty() ? usual : invocation.arguments()[0],
                         is_json ? schema::print_json(json, true) : example_quota);
}

int quota_inspect(const Invocation& invocation) {
    const auto quota = find_quota(invocation);
    if (!quota) return 1;
    if (const auto code = print_as_asked(invocation, *quota)) return *code;
    JsonValue usages = JsonValue::Object{}, failures = JsonValue::Object{};
    for (const JsonValue& limit : list(*quota, "Limits")) {
        const std::string region = text(limit, "Region");
        if (const auto usage = usage_in_region(*invocation.api, *quota, region))
            usages.set(region, usage->json);
        else
            failures.set(region, usage.error().message);
    }
    return print(
        JsonValue::Object{{"Spec", *quota}, {"Usages", usages}, {"UsageLookupErrors", failures}});
}

int quota_list(const Invocation& invocation) {
    const auto reply = invocation.api->list("/v1/quotas");
    if (!reply) return report_error("Error retrieving quotas: " + reply.error().message);
    if (const auto code = print_as_asked(invocation, reply->json)) return *code;
    std::vector<Row> rows{{"Name", "Description"}};
    for (const JsonValue& one : elements(reply->json))
        rows.push_back({text(one, "Name"), text(one, "Description")});
    std::cout << (rows.size() == 1 ? "No quotas found\n" : columns(rows));
    return 0;
}

int quota_status(const Invocation& invocation) {
    const auto quota = find_quota(invocation);
    if (!quota) return 1;
    if (const auto code = print_as_asked(invocation, *quota)) return *code;
    std::cout << key_values(
                     {{"Name", text(*quota, "Name")}, {"Description", text(*quota, "Description")}})
              << "\n"
              << quota_limits_text(*invocation.api, *quota);
    return 0;
}

}  // namespace

std::string quota_limits_text(ApiClient& api, const JsonValue& quota) {
    std::vector<Row> rows{{"Region", "Node Pool", "Resource", "Used", "Limit"}};
    std::string failures;
    for (const JsonValue& limit : list(quota, "Limits")) {
        const std::string region = text(limit, "Region");
        const auto usage = usage_in_region(api, quota, region);
        if (!usage)
            failures +=
                "Region " + region + " does not tell its use: " + usage.error().message + "\n";
        const JsonValue used =
            usage ? at(at(at(usage->json, "Used"), text(limit, "Hash")), "RegionLimit")
                  : JsonValue{};
        add_limit_rows(rows, region, at(limit, "RegionLimit"), used);
        for (const JsonValue& pool : list(at(limit, "RegionLimit"), "NodePools"))
            add_limit_rows(rows, region, pool,
                           element_named(used, "NodePools", "NodePool", text(pool, "NodePool")));
    }
    return (rows.size() == 1 ? "It limits nothing\n" : columns(rows)) + failures;
}

std::vector<Command> quota_commands() {
    return {
        {.names = {"quota apply"},
         .usage = "[options] <path>",
         .summary = "Create or change a quota",
         .help = "The file is HCL or JSON, and - reads standard input. A quota limits the "
                 "namespaces that name it: `drover namespace apply -quota NAME NAMESPACE`. A lower "
                 "limit stops nothing.",
         .flags = {json_file_flag},
         .arguments = {1, 1},
         .run = quota_apply},
        {.names = {"quota delete"},
         .usage = "[options] <quota>",
         .summary = "Delete a quota that no namespace uses",
         .arguments = {1, 1},
         .run = quota_delete},
        {.names = {"quota init"},
         .usage = "[options] [<path>]",
         .summary = "Write an example quota file",
         .flags = {{"json", false, "write spec.json instead of spec.hcl"}},
         .arguments = {0, 1},
         .run = quota_init,
         .uses_api = false},
        {.names = {"quota inspect"},
         .usage = "[options] <quota>",
         .summary = "Print a quota and its use as JSON",
         .flags = {json_flag, template_flag},
         .arguments = {1, 1},
         .run = quota_inspect},
        {.names = {"quota list"},
         .usage = "[options]",
         .summary = "List quotas",
         .flags = {json_flag, template_flag},
         .run = quota_list},
        {.names = {"quota status"},
         .usage = "[options] <quota>",
         .summary = "Show a quota's limits and their use in each region",
         .flags = {json_flag, template_flag},
         .arguments = {1, 1},
         .run = quota_status},
    };
}

}  // namespace drover::agent::cli
