// The routes of quotas and their usage.
#include "agent/api/json/known_keys.hpp"
#include "agent/api/json/quotas.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {
namespace {

void answer_quota_objects(Exchange& one, const schema::Response& response) {
    const auto& usages = response.quotas().usages();
    one.answer(usages.empty() ? json_list(response.quotas().quotas()) : json_list(usages),
               &response);
}

// `name` is that of the path, and may be empty.
Result<void> read_quota_body(const schema::JsonValue& body, const std::string& name,
                             schema::QuotaSpec& quota) {
    const auto read = check_json_keys(body, *schema::QuotaSpec::descriptor()).and_then([&] {
        return schema::from_json_value(body, quota);
    });
    if (!read)
        return fail(Errc::invalid_argument, "the quota cannot be read: " + read.error().message);
    if (!name.empty() && quota.name() != name)
        return fail(Errc::invalid_argument, "Quota name does not match request path");
    return {};
}

// `regions` has a name on each line, and is empty if they are unknown.
std::string quota_warning(const schema::QuotaSpec& quota, const std::string& regions,
                          std::vector<std::string> idle) {
    constexpr std::size_t parts_max = 5;
    const auto known = split(regions, '\n');
    for (const schema::QuotaLimit& limit : quota.limits()) {
        if (!regions.empty() && std::ranges::count(known, limit.region()) == 0)
            idle.push_back("there is no region " + percent_encoded(limit.region()) +
                           ", so its limit");
        for (const schema::QuotaResources& pool : limit.region_limit().node_pools()) {
            if (pool.storage().variables_mb() != 0)
                idle.push_back("variables belong to no node pool, so their limit in " +
                               pool.node_pool());
        }
    }
    idle.resize(std::min(idle.size(), parts_max));
    for (std::string& one : idle) one += " has no effect";
    return joined(idle, "; ");
}

void write_quota(const ExchangePtr& exchange, const std::string& name) {
    auto body = exchange->body();
    if (!body) return;
    std::vector<std::string> idle;
    adapt_nomad_quota(*body, idle);
    auto request = exchange->envelope();
    if (const auto read = read_quota_body(*body, name, *request->mutable_upsert_quota()); !read)
        return exchange->fail(400, read.error().message);
    exchange->ask(request, [request, idle](Exchange& one, const schema::Response& response) {
        auto regions = one.envelope();
        regions->mutable_host_call()->set_name(regions_call);
        regions->mutable_host_call()->set_payload(all_regions);
        one.consult(std::move(regions), [request, idle, written = response](
                                            Exchange& same, const schema::Response& known) {
            // The answer lists only the other regions.
            const std::string all = known.host_answer() + same.backend().config().region;
            same.warn(quota_warning(request->upsert_quota(), known.has_failure() ? "" : all, idle));
            same.answer_empty(&written);
        });
    });
}

void answer_quota_object(Exchange& one, const schema::Response& response) {
    const auto& usages = response.quotas().usages();
    one.answer(
        usages.empty() ? schema::to_json_value(response.quota()) : schema::to_json_value(usages[0]),
        &response);
}

}  // namespace

Routes quota_routes() {
    using schema::Query;
    const RouteBody body = replicated(small_body(object_of<schema::QuotaSpec>()));
    return {
        {on_get, "/v1/quotas", read_all<&Query::mutable_list_quotas, answer_quota_objects>,
         any_token, array_of<schema::QuotaSpec>()},
        {on_get, "/v1/quota-usages",
         read_all<&Query::mutable_list_quota_usages, answer_quota_objects>, "quota:read",
         array_of<schema::QuotaUsage>()},
        {on_write, "/v1/quota", write_quota, "quota:write", no_content, body},
        {on_get, "/v1/quota/{name}", read_one<&Query::mutable_quota, answer_quota_object>,
         "quota:read", object_of<schema::QuotaSpec>()},
        {on_write, "/v1/quota/{name}", write_quota, "quota:write", no_content, body},
        {on_delete, "/v1/quota/{name}", write_one<&schema::Request::mutable_delete_quota>,
         "quota:write", no_content},
        {on_get, "/v1/quota/usage/{name}",
         read_one<&Query::mutable_quota_usage, answer_quota_object>, "quota:read",
         object_of<schema::QuotaUsage>()},
    };
}

}  // namespace drover::agent
