#include "agent/cli/commands/quota.hpp"

#include <iostream>
#include <set>

#include "agent/cli/commands/tables.hpp"
#include "agent/cli/files/job_file.hpp"
#include "agent/cli/files/quota_file.hpp"
#include "agent/cli/files/specification.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"
#include "engine/state/quotas/quota_jobs.hpp"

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

JsonValue find_quota(const Invocation& invocation) {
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

std::string quota_amount_text(std::int64_t amount) {
    return amount < 0 ? "unlimited" : std::to_string(amount);
}

// `used` is null if the region has not answered.
void add_limit_rows(std::vector<Row>& rows, const std::string& region, const JsonValue& limit,
                    const JsonValue& used) {
    const std::string pool = text(limit, "NodePool");
    const auto add = [&](const std::string& resource, std::int64_t use, const std::string& most) {
        rows.push_back({region, pool.empty() ? "*" : pool, resource,
                        used.is_null() ? "unknown" : quota_amount_text(use), most});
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

void print_warning(const Reply& reply) {
    if (const std::string warning = text(reply.json, "Warning"); !warning.empty())
        std::cerr << "Warning: " << warning << "\n";
}

int quota_apply(const Invocation& invocation) {
    const std::string& path = invocation.arguments()[0];
    std::vector<std::string> idle;
    const auto quota = read_source(path).and_then([&](const std::string& contents) {
        return read_quota({path, contents, invocation.flags.on("json")}, idle);
    });
    for (const std::string& key : idle) std::cerr << "Warning: " << key << " has no effect\n";
    if (!quota) return report_error("Error reading the quota: " + quota.error().message);
    const Reply reply = or_fail(invocation.api->put("/v1/quota", schema::to_json_value(*quota)),
                                "Error applying quota");
    print_warning(reply);
    std::cout << "Quota \"" << quota->name() << "\" is applied\n";
    return 0;
}

// Each source needs another right, and the first two need none beyond the quota's.
std::string region_of_quota(ApiClient& api, const std::string& name) {
    if (!api.region().empty()) return api.region();
    if (const auto usage = api.get("/v1/quota/usage/" + segment(name))) {
        for (const auto& [hash, limit] : object(usage->json, "Used")) return text(limit, "Region");
    }
    if (const auto all = api.get("/v1/regions"); all && elements(all->json).size() == 1) {
        if (const std::string* const only = elements(all->json).front().text()) return *only;
    }
    if (const auto self = api.get("/v1/agent/self"))
        return text(at(self->json, "config"), "Region");
    throw CommandError{"the agent does not tell its region; add -region"};
}

schema::QuotaResources& limits_in(schema::QuotaSpec& quota, const std::string& region,
                                  const std::string& pool) {
    auto& limits = *quota.mutable_limits();
    const auto own = std::ranges::find(limits, region, &schema::QuotaLimit::region);
    schema::QuotaLimit& limit = own != limits.end() ? *own : *limits.Add();
    limit.set_region(region);
    if (pool.empty()) return *limit.mutable_region_limit();
    auto& pools = *limit.mutable_region_limit()->mutable_node_pools();
    const auto known = std::ranges::find(pools, pool, &schema::QuotaResources::node_pool);
    schema::QuotaResources& resources = known != pools.end() ? *known : *pools.Add();
    resources.set_node_pool(pool);
    return resources;
}

std::string change_limits(const Invocation& invocation) {
    ApiClient& api = *invocation.api;
    const std::string& name = invocation.arguments()[0];
    schema::QuotaSpec quota;
    or_fail(schema::from_json_value(or_fail(api.get("/v1/quota/" + segment(name))).json, quota));
    std::string region = region_of_quota(api, name);
    schema::QuotaResources& limits =
        limits_in(quota, region, invocation.flags.value_or("node-pool", ""));
    std::set<std::string> named;
    for (const std::string& setting : std::span{invocation.arguments()}.subspan(1)) {
        or_fail(set_quota_limit(limits, setting));
        if (const std::string limit = setting.substr(0, setting.rfind('='));
            !named.insert(limit).second)
            throw CommandError{limit + " is given twice; keep one value"};
    }
    print_warning(or_fail(api.put("/v1/quota", schema::to_json_value(quota))));
    return region;
}

int quota_set(const Invocation& invocation) {
    const std::string name = drover::quoted(invocation.arguments()[0]);
    const std::string region =
        in_context("Error changing quota " + name, [&] { return change_limits(invocation); });
    std::cout << "Quota " << name << " is changed in region " << drover::quoted(region) << "\n";
    return 0;
}

int quota_delete(const Invocation& invocation) {
    const std::string& name = invocation.arguments()[0];
    or_fail(invocation.api->remove("/v1/quota/" + segment(name)), "Error deleting quota");
    std::cout << "Quota \"" << name << "\" is deleted\n";
    return 0;
}

int quota_init(const Invocation& invocation) {
    const bool is_json = invocation.flags.on("json");
    const std::string usual = is_json ? "spec.json" : "spec.hcl";
    std::vector<std::string> idle;
    const JsonValue json = schema::to_json_value(read_quota({usual, example_quota}, idle).value());
    return write_example("quota",
                         invocation.arguments().empty() ? usual : invocation.arguments()[0],
                         is_json ? schema::print_json(json, true) : example_quota);
}

int quota_inspect(const Invocation& invocation) {
    const JsonValue quota = find_quota(invocation);
    if (const auto code = print_as_asked(invocation, quota)) return *code;
    JsonValue usages = JsonValue::Object{}, failures = JsonValue::Object{};
    for (const JsonValue& limit : list(quota, "Limits")) {
        const std::string region = text(limit, "Region");
        if (const auto usage = usage_in_region(*invocation.api, quota, region))
            usages.set(region, usage->json);
        else
            failures.set(region, usage.error().message);
    }
    return print(
        JsonValue::Object{{"Spec", quota}, {"Usages", usages}, {"UsageLookupErrors", failures}});
}

int quota_list(const Invocation& invocation) {
    const Reply reply = or_fail(invocation.api->list("/v1/quotas"), "Error retrieving quotas");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    std::vector<Row> rows{{"Name", "Description"}};
    for (const JsonValue& one : elements(reply.json))
        rows.push_back({text(one, "Name"), text(one, "Description")});
    std::cout << (rows.size() == 1 ? "No quotas found\n" : columns(rows));
    return 0;
}

// `head` names the columns of the allocations and the amounts.
std::string quota_jobs_text(const JsonValue& usage, const char* title, const Row& head) {
    const auto& jobs = list(usage, title);
    if (jobs.empty()) return {};
    std::vector<Row> rows{{"Namespace", "Job", "Priority", head[0], head[1]}};
    for (const JsonValue& job : jobs) {
        std::string amounts;
        for (const JsonValue& one : list(job, "Amounts")) {
            const std::int64_t amount = integer(one, "Amount");
            amounts +=
                (amounts.empty() ? "" : ", ") + text(one, "Name") + " " + quota_amount_text(amount);
            if (amount >= 0 && !text(one, "Unit").empty()) amounts += " " + text(one, "Unit");
        }
        rows.push_back({text(job, "Namespace"), text(job, "JobID"),
                        std::to_string(integer(job, "Priority")),
                        std::to_string(integer(job, "Allocations")), amounts});
    }
    const bool is_cut = jobs.size() == state::quota_jobs_max;
    return "\n" + std::string{title} +
           (is_cut ? " (the first " + std::to_string(jobs.size()) + ")\n" : "\n") + columns(rows);
}

int quota_status(const Invocation& invocation) {
    const JsonValue quota = find_quota(invocation);
    if (const auto code = print_as_asked(invocation, quota)) return *code;
    std::cout << key_values(
                     {{"Name", text(quota, "Name")}, {"Description", text(quota, "Description")}})
              << "\n"
              << quota_limits_text(*invocation.api, quota);
    const Reply usage =
        or_fail(invocation.api->get("/v1/quota/usage/" + segment(text(quota, "Name"))),
                "Error listing the quota's jobs");
    std::cout << quota_jobs_text(usage.json, "Users", {"Allocations", "Uses"})
              << quota_jobs_text(usage.json, "Waiters", {"Missing", "Needs Next"});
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
         .run = quota_apply},
        {.names = {"quota delete"},
         .usage = "[options] <quota>",
         .summary = "Delete a quota that no namespace uses",
         .run = quota_delete},
        {.names = {"quota init"},
         .usage = "[options] [<path>]",
         .summary = "Write an example quota file",
         .flags = {{"json", false, "write spec.json instead of spec.hcl"}},
         .run = quota_init,
         .uses_api = false},
        {.names = {"quota inspect"},
         .usage = "[options] <quota>",
         .summary = "Print a quota and its use as JSON",
         .flags = {json_flag, template_flag},
         .run = quota_inspect},
        {.names = {"quota list"},
         .summary = "List quotas",
         .flags = {json_flag, template_flag},
         .run = quota_list},
        {.names = {"quota set"},
         .usage = "[options] <quota> <limit>=<value>...",
         .summary = "Change some limits of a quota in one region",
         .help = "The limits are cpu, cores, memory, memory_max, secrets, variables, host_volumes "
                 "and device/NAME, with the values of a quota file: `drover quota set small "
                 "memory=900`. All other limits stay as they are.",
         .flags = {{"node-pool", true, "change the limits for this node pool"}},
         .arguments = {2, 64},
         .run = quota_set},
        {.names = {"quota status"},
         .usage = "[options] <quota>",
         .summary = "Show a quota's limits, their use, and the jobs that use or await it",
         .flags = {json_flag, template_flag},
         .run = quota_status},
    };
}

}  // namespace drover::agent::cli
