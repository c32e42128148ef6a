#include "agent/client/templates/cluster_reader.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "agent/rpc/identity_calls.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent::lookups {
namespace {

using schema::JsonValue;

// The timeout of a non-blocking request.
constexpr Duration answer_timeout = std::chrono::seconds{15};
// Servers do not hold a blocking query longer than this.
constexpr Duration blocking_wait_max = std::chrono::minutes{5};

// Each part is prefixed with its length, so that different parts cannot produce the same key.
std::string key_of(std::initializer_list<std::string_view> parts) {
    std::string key = cluster_key_prefix;
    for (const std::string_view part : parts)
        key.append(" ").append(std::to_string(part.size())).append(":").append(part);
    return key;
}

std::string id_text(const std::string& raw) { return Uuid::from_raw(raw).value_or(Uuid{}).text(); }

JsonValue sorted_tags(const google::protobuf::RepeatedPtrField<std::string>& given) {
    std::vector<std::string> tags{given.begin(), given.end()};
    std::ranges::sort(tags);
    return JsonValue::Array(tags.begin(), tags.end());
}

const char* status_of(const schema::ServiceRegistration& instance) {
    if (!schema::takes_traffic(instance)) return "critical";
    return instance.health() == schema::ServiceRegistration::WARNING ? "warning" : "passing";
}

Result<Fetched> instances_in(const schema::Response& response) {
    if (response.has_failure()) return tl::unexpected{error_in(response)};
    JsonValue::Array list;
    for (const schema::ServiceRegistration& one : response.services().instances()) {
        list.emplace_back(JsonValue::Object{{"ID", one.id()},
                                            {"Name", one.service_name()},
                                            {"Node", id_text(one.node_id())},
                                            {"Address", one.address()},
                                            {"Port", one.port()},
                                            {"Datacenter", one.datacenter()},
                                            {"Tags", sorted_tags(one.tags())},
                                            {"JobID", one.job_id()},
                                            {"AllocID", id_text(one.alloc_id())},
                                            {"Status", status_of(one)},
                                            {"Weight", schema::current_weight(one)}});
    }
    return Fetched{JsonValue{std::move(list)}, response.index()};
}

Result<Fetched> service_names_in(const schema::Response& response) {
    if (response.has_failure()) return tl::unexpected{error_in(response)};
    JsonValue::Array list;
    for (const schema::NamespaceServices& space : response.service_names().namespaces()) {
        for (const schema::ServiceName& one : space.services()) {
            list.emplace_back(
                JsonValue::Object{{"Name", one.service_name()}, {"Tags", sorted_tags(one.tags())}});
        }
    }
    return Fetched{JsonValue{std::move(list)}, response.index()};
}

JsonValue metadata_of(const schema::Variable& variable) {
    return JsonValue::Object{
        {"Namespace", variable.namespace_()},     {"Path", variable.path()},
        {"CreateIndex", variable.create_index()}, {"ModifyIndex", variable.modify_index()},
        {"CreateTime", variable.create_time()},   {"ModifyTime", variable.modify_time()}};
}

JsonValue items_of(const schema::Variable& variable) {
    JsonValue::Object items;
    for (const auto& pair : variable.items()) items.emplace_back(pair.key(), pair.value());
    std::ranges::sort(items, {}, &JsonValue::Member::first);
    return items;
}

Result<Fetched> variable_in(const schema::Response& response, ClusterReader::VariableForm form) {
    using Form = ClusterReader::VariableForm;
    const bool exists = !response.has_failure();
    if (!exists && !has_failed_with(response, Errc::not_found))
        return tl::unexpected{error_in(response)};
    if (form == Form::existence) return Fetched{JsonValue{exists}, response.index()};
    if (!exists) return Fetched{std::nullopt, response.index()};
    if (form == Form::items) return Fetched{items_of(response.variable()), response.index()};
    JsonValue whole = metadata_of(response.variable());
    whole.set("Items", items_of(response.variable()));
    return Fetched{std::move(whole), response.index()};
}

schema::Request request_in(const std::string& space) {
    schema::Request query;
    query.set_namespace_(space);
    return query;
}

void sign_as_node(schema::Request& request, const ClusterAccess& access) {
    request.mutable_authentication()->set_node_id(access.node_id);
    request.mutable_authentication()->set_node_secret(access.node_secret);
}

// Adds jitter to the wait. Otherwise lookups that started together would repeat together forever.
Duration spread_wait(const ClusterAccess& access, const schema::Request& request) {
    constexpr std::size_t steps = 1024;
    const Duration half = std::min(access.wait, blocking_wait_max) / 2;
    const auto step = std::hash<std::string>{}(request.SerializeAsString()) % steps;
    return half + half * static_cast<std::int64_t>(step) / static_cast<std::int64_t>(steps);
}

void send_query(const ClusterAccess& access, schema::Request request, std::uint64_t after,
                const std::stop_token& cancelled,
                std::function<Result<Fetched>(const schema::Response&)> convert, OnFetched done) {
    if (cancelled.stop_requested()) return;
    Duration timeout = answer_timeout;
    if (after != 0) {
        const Duration wait = spread_wait(access, request);
        request.mutable_query()->set_min_index(after);
        request.mutable_query()->set_wait_ns(wait.count());
        timeout += wait + wait / 16;  // servers add up to 1/16 as jitter
    }
    request.set_region(access.region);
    request.set_timeout_ns(answer_timeout.count());
    // The reply callback owns the stop callback, which thus lives as long as the request.
    const auto on_cancel =
        std::make_shared<std::optional<std::stop_callback<std::function<void()>>>>();
    auto abandon = access.ask(std::make_shared<schema::Request>(std::move(request)), timeout,
                              [on_cancel, convert = std::move(convert), done = std::move(done)](
                                  const client::ResponsePtr& response, const std::string& reason) {
                                  if (response) return done(convert(*response));
                                  done(fail(Errc::timed_out, reason));
                              });
    // Cancelling destroys the reply callback and this lambda with it, so `abandon` is moved to the
    // stack first.
    on_cancel->emplace(cancelled, [abandon = std::move(abandon)]() mutable {
        const auto own = std::move(abandon);
        own();
    });
}

}  // namespace

Lookup ClusterReader::service(const std::string& name) {
    schema::Request query = request_in(own_namespace());
    query.mutable_query()->set_service(name);
    return {key_of({"service", own_namespace(), name}), "nomad.service(" + name + ")",
            access_->retry, as_node(std::move(query), instances_in), false};
}

// Only the instance id reveals the owner. The id consists of the allocation, the group or task, the
// service and the port.
bool ClusterReader::is_of_own_group(const JsonValue& instance) const {
    if (*instance.find("JobID")->text() != workload_.job) return false;
    static const std::size_t prefix_size = schema::instance_id_prefix(Uuid{}).size();
    std::string_view id = *instance.find("ID")->text();
    id.remove_prefix(std::min(prefix_size, id.size()));
    const std::string service = "-" + *instance.find("Name")->text() + "-";
    const auto is_owner = [&](const std::string& owner) { return id.starts_with(owner + service); };
    return is_owner("group-" + workload_.group) || is_owner(workload_.task) ||
           std::ranges::any_of(workload_.tasks_with_services, is_owner);
}

Lookup ClusterReader::services() {
    schema::Request query = request_in(own_namespace());
    query.mutable_query()->mutable_list_services();
    return {key_of({"services", own_namespace()}), "nomad.services", access_->retry,
            as_node(std::move(query), service_names_in), false};
}

Lookup ClusterReader::variable(const std::string& space, const std::string& path,
                               VariableForm form) {
    schema::Request query = request_in(space);
    query.mutable_query()->set_variable(path);
    const auto convert = [self = shared_from_this(), path,
                          form](const schema::Response& response) -> Result<Fetched> {
        if (!has_failed_with(response, Errc::permission_denied)) return variable_in(response, form);
        return fail(Errc::permission_denied, self->denial(path));
    };
    const bool blocks = form != VariableForm::existence;
    return {key_of({"variable", std::to_string(static_cast<int>(form)), rights(), space, path}),
            std::string{blocks ? "nomad.var.block(" : "nomad.var.get("} + path + "@" + space + "." +
                region() + ")",
            access_->retry, as_task(std::move(query), convert), blocks};
}

Lookup ClusterReader::variables(const std::string& space, const std::string& prefix,
                                bool needs_one) {
    schema::Request query = request_in(space);
    query.mutable_query()->mutable_list_variables();
    query.mutable_query()->set_prefix(prefix);
    const auto convert = [needs_one](const schema::Response& response) -> Result<Fetched> {
        if (response.has_failure()) return tl::unexpected{error_in(response)};
        JsonValue::Array list;
        for (const auto& one : response.variables().variables()) list.push_back(metadata_of(one));
        if (list.empty() && needs_one) return Fetched{std::nullopt, response.index()};
        return Fetched{JsonValue{std::move(list)}, response.index()};
    };
    return {key_of({needs_one ? "some variables" : "variables", rights(), space, prefix}),
            "nomad.var.list(" + prefix + "@" + space + "." + region() + ")", access_->retry,
            as_task(std::move(query), convert), false};
}

std::string ClusterReader::rights() const {
    return key_of({workload_.namespace_, workload_.job, workload_.group, workload_.task});
}

std::string ClusterReader::denial(const std::string& path) const {
    // A dispatched or periodic child job has the permissions of its parent.
    const std::string& id = workload_.job;
    const std::string job = id.substr(0, std::min(id.find("/dispatch-"), id.find("/periodic-")));
    return "Permission denied: the task's identity may not read the variable " + path +
           "; use the path nomad/jobs/" + job +
           ", or give the job a policy with `drover acl policy apply -namespace " +
           workload_.namespace_ + " -job " + job + "`";
}

Fetch ClusterReader::as_node(schema::Request query, Convert convert) {
    sign_as_node(query, *access_);
    return [access = access_, query = std::move(query), convert = std::move(convert)](
               std::uint64_t after, const std::stop_token& cancelled, OnFetched done) {
        send_query(*access, query, after, cancelled, convert, std::move(done));
    };
}

Fetch ClusterReader::as_task(schema::Request query, Convert convert) {
    const auto self = shared_from_this();
    // Servers reject a token whose root key was removed, so the next attempt fetches a new token.
    const Convert doubting = [self, convert = std::move(convert)](const schema::Response& answer) {
        if (has_failed_with(answer, Errc::permission_denied)) self->discard_token();
        return convert(answer);
    };
    return [self, query = std::move(query), doubting](
               std::uint64_t after, const std::stop_token& cancelled, OnFetched done) {
        self->with_token([=, done = std::move(done)](const Result<std::string>& token) {
            if (!token) return done(tl::unexpected{token.error()});
            schema::Request request = query;
            request.mutable_authentication()->set_token(*token);
            send_query(*self->access_, std::move(request), after, cancelled, doubting, done);
        });
    };
}

// All lookups of the task share one request for the workload identity token.
void ClusterReader::with_token(OnToken then) {
    std::unique_lock lock{mutex_};
    if (!token_.empty()) {
        const std::string token = token_;
        lock.unlock();
        return then(token);
    }
    awaiting_token_.push_back(std::move(then));
    if (awaiting_token_.size() > 1) return;
    lock.unlock();
    auto call = std::make_shared<schema::Request>();
    call->set_region(region());
    call->set_timeout_ns(answer_timeout.count());
    sign_as_node(*call, *access_);
    call->mutable_host_call()->set_name(secrets::workload_identity_call);
    call->mutable_host_call()->set_payload(schema::print_json(JsonValue::Object{
        {"Allocation", workload_.allocation}, {"Task", workload_.task}, {"Identity", "default"}}));
    (void)access_->ask(std::move(call), answer_timeout,
                       [self = shared_from_this()](const client::ResponsePtr& response,
                                                   const std::string& reason) {
                           self->on_token(schema::host_answer_in(response.get(), reason));
                       });
}

void ClusterReader::on_token(const Result<std::string>& token) {
    std::vector<OnToken> awaiting;
    {
        const std::lock_guard lock{mutex_};
        token_ = token.value_or("");
        awaiting.swap(awaiting_token_);
    }
    for (const OnToken& then : awaiting) then(token);
}

void ClusterReader::discard_token() {
    const std::lock_guard lock{mutex_};
    token_.clear();
}

}  // namespace drover::agent::lookups
