#include "sim/model/access/refusals.hpp"

#include <algorithm>

namespace drover::sim::model::access {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t payload_bytes_max = 16384;
constexpr std::size_t name_bytes_max = 128;
constexpr std::size_t description_bytes_max = 256;
constexpr const char* wrong_index = "the modify index differs";

struct Proposal {
    const schema::Request& request;
    const Store& store;
    std::string space = target_space(request);
    const schema::Job* job = store.find<schema::Job>("jobs", written_job(request), space);
};

// ---- jobs

std::string missing_home(const Proposal& write, const schema::Job& job) {
    if (write.store.lacks("namespaces", write.space)) return "the namespace does not exist";
    const bool lacks_pool =
        !job.node_pool().empty() && write.store.lacks("node_pools", job.node_pool());
    return lacks_pool ? "the node pool does not exist" : "";
}

bool is_outside_limits(const schema::TaskGroup& group, std::int64_t count) {
    return group.has_scaling() && (count < group.scaling().min() || count > group.scaling().max());
}

bool is_invalid_count(const schema::Job& job, std::int64_t count) {
    return count < 0 || (job.type().starts_with("sys") && count > 1);
}

// The simulated clients write a wildcard only at the end of a pattern.
bool forbids_pool(const schema::NamespaceNodePools& rules, const std::string& pool) {
    const auto matches = [&](const std::string& pattern) {
        return pattern.ends_with('*') ? pool.starts_with(pattern.substr(0, pattern.size() - 1))
                                      : pool == pattern;
    };
    if (pool.empty() || pool == (rules.default_().empty() ? "default" : rules.default_()))
        return false;
    if (!rules.denied().empty())
        return pool == "all" || std::ranges::any_of(rules.denied(), matches);
    return (rules.allows_only_default() || !rules.allowed().empty()) &&
           std::ranges::none_of(rules.allowed(), [&](const std::string& pattern) {
               return pool == "all" ? has_word("all *", pattern) : matches(pattern);
           });
}

// The simulated clients deny Consul clusters only by their names.
std::string against_rules(const Proposal& write, const schema::Job& job) {
    const auto* const home = write.store.find<schema::Namespace>("namespaces", write.space);
    if (home == nullptr) return {};
    if (forbids_pool(home->node_pool_configuration(), job.node_pool()))
        return "the namespace forbids the node pool";
    const auto& denied = home->consul_configuration().denied();
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.has_consul() && std::ranges::count(denied, group.consul().cluster()) != 0)
            return "the namespace forbids the Consul cluster";
    }
    return {};
}

// A version that was scaled with PolicyOverride cannot be registered again.
std::string inadmissible_job(const Proposal& write, const schema::Job& job) {
    const auto* const home = write.store.find<schema::Namespace>("namespaces", write.space);
    if (home == nullptr) return {};
    if (std::string why = against_rules(write, job); !why.empty()) return why;
    const auto& enabled = home->capabilities().enabled_task_drivers();
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.has_count() && is_outside_limits(group, group.count()))
            return "a count is outside the scaling limits";
        if (is_invalid_count(job, group.count())) return "a count is not valid";
        if (group.count() > 1 && has_single_writer(group))
            return "the volume is for a single writer";
        for (const schema::Task& task : group.tasks()) {
            if (std::ranges::count(home->capabilities().disabled_task_drivers(), task.driver()) !=
                    0 ||
                (!enabled.empty() && std::ranges::count(enabled, task.driver()) == 0))
                return "the namespace forbids the driver";
        }
    }
    return {};
}

Refusals of_registration(const Proposal& write) {
    const auto& body = write.request.register_job();
    const std::uint64_t index = write.job != nullptr ? write.job->job_modify_index() : 0;
    if (body.enforce_index() && body.job_modify_index() != index) return {wrong_index};
    return {missing_home(write, body.job()), inadmissible_job(write, body.job())};
}

Refusals of_revert(const Proposal& write) {
    const auto& body = write.request.revert_job();
    const auto* const target = write.store.versions(body.job_id(), write.space)[body.version()];
    if (target == nullptr || write.job == nullptr) return {"the version does not exist"};
    if (body.version() == write.job->version()) return {"the version is the current one"};
    if (body.enforce_prior_version() && body.prior_version() != write.job->version())
        return {"the prior version differs"};
    return {missing_home(write, *target), inadmissible_job(write, *target)};
}

bool is_deploying(const Store& store, const schema::Job& job) {
    const schema::Deployment* latest = nullptr;
    for (const Row& row : store.rows("deployments")) {
        const auto& one = row.as<schema::Deployment>();
        if (one.job_id() == job.id() && one.job_create_index() == job.create_index() &&
            (latest == nullptr || one.create_index() > latest->create_index()))
            latest = &one;
    }
    return latest != nullptr && !has_word("successful failed cancelled", latest->status());
}

Refusals of_scaling(const Proposal& write) {
    const auto& body = write.request.scale_job();
    if (write.job == nullptr || find_group(*write.job, body.group()).name().empty())
        return {"the group does not exist"};
    if (body.only_note()) return {};
    if (body.enforce_index() && body.job_modify_index() != write.job->job_modify_index())
        return {wrong_index};
    if (is_invalid_count(*write.job, body.count())) return {"the count is not valid"};
    if (!body.policy_override() && exceeds_limits(body, *write.job))
        return {"the count is outside the scaling limits"};
    if (is_deploying(write.store, *write.job))
        return {missing_home(write, *write.job), "a deployment is active"};
    const schema::TaskGroup& group = find_group(*write.job, body.group());
    const bool grows = body.count() > group.count();
    if (grows && body.count() > 1 && has_single_writer(group))
        return {missing_home(write, *write.job), "the volume is for a single writer"};
    return {missing_home(write, *write.job), grows ? against_rules(write, *write.job) : ""};
}

std::string wrong_parameters(const schema::DispatchJobRequest& body, const schema::Job& parent) {
    if (!parent.has_parameterized_job() || parent.stop()) return "the job takes no dispatches";
    const auto& rules = parent.parameterized_job();
    if (rules.payload() == (body.payload().empty() ? "required" : "forbidden"))
        return "a payload is " + rules.payload();
    if (body.payload().size() > payload_bytes_max) return "the payload is too large";
    auto meta = as_map(body.meta());
    for (const std::string& key : rules.meta_required()) {
        if (meta.erase(key) == 0) return "a required meta key is missing";
    }
    for (const std::string& key : rules.meta_optional()) meta.erase(key);
    return meta.empty() ? "" : "a meta key is not allowed";
}

Refusals of_dispatch(const Proposal& write) {
    if (write.job == nullptr) return {.on_arrival = "the job does not exist"};
    const std::string wrong = wrong_parameters(write.request.dispatch_job(), *write.job);
    return {missing_home(write, *write.job),
            wrong.empty() ? against_rules(write, *write.job) : wrong};
}

Refusals of_tagging(const Proposal& write) {
    const auto& body = write.request.tag_job_version();
    const auto versions = write.store.versions(body.job_id(), write.space);
    const auto tagged = std::ranges::find(
        versions, body.name(), [](const auto& one) { return one.second->version_tag().name(); });
    if (body.remove()) return {tagged == versions.end() ? "no version has the tag" : ""};
    if (!versions.contains(body.version())) return {"the version does not exist"};
    const bool is_taken = tagged != versions.end() && tagged->first != body.version();
    return {is_taken ? "another version has the tag" : ""};
}

Refusals of_stability(const Proposal& write) {
    const auto& body = write.request.set_job_stability();
    const bool exists = write.store.versions(body.job_id(), write.space).contains(body.version());
    return {exists ? "" : "the version does not exist"};
}

Refusals unless_rejecting_jobs(const Store& store, Refusals refusals) {
    const auto* const settings = store.find<schema::SchedulerConfiguration>("settings", "");
    if (settings != nullptr && settings->reject_job_registration())
        refusals.on_arrival = "the scheduler configuration rejects jobs";
    return refusals;
}

// ---- variables, names and settings

bool is_valid_name(const std::string& name, const std::string& signs) {
    const std::string allowed =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789" + signs;
    return !name.empty() && name.size() <= name_bytes_max &&
           name.find_first_not_of(allowed) == name.npos;
}

bool is_valid_path(const std::string& path) {
    if (!is_valid_name(path, "-_~/")) return false;
    const std::string folder = path + "/";
    if (folder.starts_with("nomad/job-templates/")) return std::ranges::count(path, '/') == 2;
    return !folder.starts_with("nomad/") || folder.starts_with("nomad/jobs/") ||
           folder.starts_with("nomad/sentinel/");
}

Refusals of_variable(const Proposal& write) {
    using Change = schema::VariableChange;
    const Change& change = write.request.change_variable();
    const schema::Variable& sent = change.variable();
    const auto* const found =
        write.store.find<schema::Variable>("variables", sent.path(), write.space);
    const schema::Variable& stored =
        found != nullptr ? *found : schema::Variable::default_instance();
    if (change.has_check_index() && change.check_index() != stored.modify_index())
        return {wrong_index};
    if (change.operation() == Change::REKEY) return {};
    if (stored.has_lock() && stored.lock().id() != sent.lock().id())
        return {"another caller holds the lock"};
    if (change.operation() == Change::REMOVE) return {};
    if (!is_valid_path(sent.path())) return {"the path is not valid"};
    if (write.store.lacks("namespaces", write.space)) return {"the namespace does not exist"};
    if (change.operation() == Change::ACQUIRE) {
        const Duration ttl{sent.lock().ttl()};
        return {ttl != 0s && (ttl < 10s || ttl > 24h) ? "the TTL is out of bounds" : ""};
    }
    const bool needs_lock = sent.has_lock() || change.operation() == Change::RELEASE;
    return {needs_lock && !stored.has_lock() ? "the lock has ended" : ""};
}

// Returns an object whose `field` is the name, other than a dead job or an ended allocation.
std::string user_of(const Store& store, std::string_view tables, const char* field,
                    const std::string& name) {
    for (const std::string_view table : words_of(tables)) {
        for (const Row& row : store.rows(table)) {
            const bool has_ended =
                text_in(*row.body, "status") == "dead" ||
                has_word("stop evict", text_in(*row.body, "desired_status")) ||
                has_word("complete failed lost", text_in(*row.body, "client_status"));
            if (!has_ended && text_in(*row.body, field) == name) return row.key() + " uses it";
        }
    }
    return {};
}

Refusals of_namespace_deletion(const Proposal& write) {
    const std::string& name = write.request.delete_namespace();
    if (name == "default" || write.store.lacks("namespaces", name))
        return {"it is built in or missing"};
    return {user_of(write.store, "jobs allocations variables host_volumes csi_volumes", "namespace",
                    name)};
}

Refusals of_pool_deletion(const Proposal& write) {
    const std::string& name = write.request.delete_node_pool();
    if (has_word("default all", name) || write.store.lacks("node_pools", name))
        return {"it is built in or missing"};
    return {user_of(write.store, "jobs nodes", "node_pool", name)};
}

Refusals of_settings(const auto& change, const Message* stored, std::uint64_t first_index) {
    const std::uint64_t index =
        stored != nullptr ? number_in(*stored, "modify_index") : first_index;
    return {change.enforce_index() && change.modify_index() != index ? wrong_index : ""};
}

}  // namespace

std::optional<Refusals> refusals_of(const schema::Request& request, const Store& store,
                                    WallTime now) {
    using Request = schema::Request;
    const Proposal write{request, store};
    switch (request.body_case()) {
        case Request::kRegisterJob:
            return unless_rejecting_jobs(store, of_registration(write));
        case Request::kRevertJob:
            return unless_rejecting_jobs(store, of_revert(write));
        case Request::kScaleJob:
            return unless_rejecting_jobs(store, of_scaling(write));
        case Request::kDispatchJob:
            return unless_rejecting_jobs(store, of_dispatch(write));
        case Request::kDeregisterJob:
            return Refusals{};
        case Request::kSetJobStability:
            return of_stability(write);
        case Request::kTagJobVersion:
            if (!request.tag_job_version().has_version()) return std::nullopt;
            return of_tagging(write);
        case Request::kChangeVariable:
            if (request.change_variable().operation() == schema::VariableChange::RENEW)
                return std::nullopt;
            return of_variable(write);
        case Request::kUpsertNamespace:
            if (const std::string& quota = request.upsert_namespace().quota();
                !quota.empty() && store.lacks("quotas", quota))
                return Refusals{"the quota does not exist"};
            return naming_refusals(request.upsert_namespace(), "-");
        case Request::kDeleteNamespace:
            return of_namespace_deletion(write);
        case Request::kUpsertNodePool:
            if (has_word("default all", request.upsert_node_pool().name()))
                return Refusals{"it is built in"};
            return naming_refusals(request.upsert_node_pool(), "-_");
        case Request::kDeleteNodePool:
            return of_pool_deletion(write);
        case Request::kSetSchedulerConfiguration:
            return of_settings(request.set_scheduler_configuration(), store.find("settings", ""),
                               0);
        case Request::kChangeAutopilot:
            return of_settings(request.change_autopilot(), store.find("autopilot", ""), 1);
        case Request::kChangeAcl:
            return acl_refusals_of(request, store, now);
        default:
            return std::nullopt;
    }
}

Refusals naming_refusals(const Message& object, const std::string& signs) {
    if (!is_valid_name(text_in(object, "name"), signs)) return {"the name is not valid"};
    const bool is_too_long = text_in(object, "description").size() > description_bytes_max;
    return {is_too_long ? "the description is too long" : ""};
}

std::string written_job(const schema::Request& request) {
    if (request.has_register_job()) return request.register_job().job().id();
    const std::vector<const Message*> parts = parts_of(request);
    return parts.empty() ? "" : text_in(*parts.back(), "job_id");
}

bool exceeds_limits(const schema::ScaleJobRequest& scale, const schema::Job& job) {
    return !scale.only_note() && is_outside_limits(find_group(job, scale.group()), scale.count());
}

bool has_single_writer(const schema::TaskGroup& group) {
    return std::ranges::any_of(group.volumes(), [](const schema::VolumeRequest& one) {
        return one.type() == "csi" && one.access_mode() == "single-node-writer" &&
               !one.read_only() && !one.per_alloc();
    });
}

}  // namespace drover::sim::model::access
