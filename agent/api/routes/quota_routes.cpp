// See quota_routes.hpp.
#include "agent/api/routes/quota_routes.hpp"

#include "agent/api/json/known_keys.hpp"
#include "engine/schema/json.hpp"

namespace drover::agent {
namespace {

void list_quota_objects(const ExchangePtr& exchange, const Rest& rest,
                        schema::Nothing* (schema::Query::*choose)()) {
    if (!rest.empty()) return exchange->fail(404, "");
    if (!exchange->is_get()) return exchange->invalid_method();
    auto request = exchange->envelope();
    (request->mutable_query()->*choose)();
    exchange->query(std::move(request), [](Exchange& one, const schema::Response& response) {
        schema::JsonValue::Array list;
        for (const auto& row : response.quotas().quotas())
            list.push_back(schema::to_json_value(row));
        for (const auto& row : response.quotas().usages())
            list.push_back(schema::to_json_value(row));
        one.answer(std::move(list), &response);
    });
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

}  // namespace

void route_quotas(const ExchangePtr& exchange, const Rest& rest) {
    list_quota_objects(exchange, rest, &schema::Query::mutable_list_quotas);
}

void route_quota_usages(const ExchangePtr& exchange, const Rest& rest) {
    list_quota_objects(exchange, rest, &schema::Query::mutable_list_quota_usages);
}

void route_quota(const ExchangePtr& exchange, const Rest& rest) {
    const bool is_usage = rest.size() == 2 && rest[0] == "usage";
    if (rest.size() > 1 && !is_usage) return exchange->fail(404, "");
    const std::string name = rest.empty() ? "" : rest.back();
    if (name.empty() && !exchange->is_write()) return exchange->fail(400, "Missing Quota Name");
    auto request = exchange->envelope();
    if (exchange->is_get()) {
        schema::Query& query = *request->mutable_query();
        *(is_usage ? query.mutable_quota_usage() : query.mutable_quota()) = name;
        return exchange->query(
            std::move(request), [](Exchange& one, const schema::Response& response) {
                const auto& usages = response.quotas().usages();
                one.answer(usages.empty() ? schema::to_json_value(response.quota())
                                          : schema::to_json_value(usages[0]),
                           &response);
            });
    }
    if (is_usage || (!exchange->is_write() && !exchange->is_delete()))
        return exchange->invalid_method();
    if (exchange->is_delete()) {
        request->set_delete_quota(name);
    } else {
        const auto body = exchange->body();
        if (!body) return;
        if (const auto read = read_quota_body(*body, name, *request->mutable_upsert_quota()); !read)
            return exchange->fail(400, read.error().message);
    }
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer_empty(&response);
    });
}

}  // namespace drover::agent
