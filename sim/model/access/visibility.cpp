#include "sim/model/access/visibility.hpp"

namespace drover::sim::model::access {
namespace {

bool shows_secret(const Message& object, const schema::Query& query, const Caller& caller) {
    const std::string_view type = object.GetDescriptor()->name();
    if (type == "RootKey") return !static_cast<const schema::RootKey&>(object).material().empty();
    if (type == "Variable") {
        const auto& variable = static_cast<const schema::Variable&>(object);
        return (!variable.sealed().empty() && !query.has_variable()) ||
               (variable.has_lock() && (query.has_events() || !caller.is_unlimited()));
    }
    return !text_in(object, "secret_id").empty() && !query.has_acl_token() &&
           !query.has_own_acl_token();
}

std::string leak_below(const Message& message, const schema::Query& query, const Caller& caller) {
    for (const Message* const part : parts_of(message)) {
        const auto name = [&] {
            return std::string{part->GetDescriptor()->name()} + " " + id_of(*part);
        };
        if (shows_secret(*part, query, caller)) return "a secret of " + name();
        const std::optional<bool> is_visible = may_see(caller, *part);
        if (is_visible == false) return name();
        if (is_visible == true) continue;
        if (std::string leak = leak_below(*part, query, caller); !leak.empty()) return leak;
    }
    return {};
}

bool may_see_match(const Caller& caller, const std::string& context,
                   const schema::FuzzyMatches::Match& match) {
    if (context == "nodes") return caller.has_level("node", "read");
    if (context == "namespaces") return caller.may_anything_in(match.id());
    if (context == "node_pools") return caller.may({"node_pool", match.id(), ""}, "read");
    if (context == "vars") return caller.may({"variables", match.scope(0), match.id()}, "list");
    return !has_word("jobs groups tasks allocs", context) ||
           caller.may_in(match.scope(0), "read-job");
}

// A conflict returns the stored variable, to a caller who may have only the right to write it.
std::string leak_of_write(const schema::Variable& returned, const schema::Variable& sent,
                          const Caller& caller) {
    if (returned.has_lock() && !sent.lock().id().empty() &&
        returned.lock().id() != sent.lock().id())
        return "the lock of another holder";
    const bool shows_items = !returned.sealed().empty() && returned.sealed() != sent.sealed();
    if (shows_items && !caller.may({"variables", returned.namespace_(), returned.path()}, "read"))
        return "the items of variable " + returned.path();
    return {};
}

}  // namespace

std::optional<bool> may_see(const Caller& caller, const Message& object) {
    const std::string_view type = object.GetDescriptor()->name();
    const auto has = [&](const char* capability) {
        return caller.may_in(space_of(object), capability);
    };
    if (type == "Job") {
        const bool is_stub = static_cast<const schema::Job&>(object).task_groups().empty();
        return has("read-job") || (is_stub && has("list-jobs"));
    }
    if (type == "JobStatus")
        return caller.may_in(static_cast<const schema::JobStatus&>(object).job().namespace_(),
                             "read-job");
    if (has_word("JobRow JobSummary", type)) return has("read-job") || has("list-jobs");
    if (has_word("Allocation AllocRow Evaluation Deployment", type)) return has("read-job");
    if (has_word("HostVolume HostVolumeClaim", type)) return has("host-volume-read");
    if (has_word("ServiceRegistration NamespaceServices", type))
        return caller.may_read_services(space_of(object));
    if (type == "ScalingPolicy") return has("list-scaling-policies");
    if (type == "CsiVolume") return has("csi-list-volume");
    if (type == "CsiPlugin") return caller.has_level("plugin", "list");
    if (type == "CsiNode") return caller.has_level("plugin", "read");
    if (type == "QuotaSpec") return caller.has_level("quota", "read");
    if (type == "QuotaJob") return has("list-jobs");
    if (type == "Move") return caller.may_in(space_of(object), "read-job");
    if (type == "Node") return caller.has_level("node", "read");
    if (type == "NodePool") return caller.may({"node_pool", id_of(object), ""}, "read");
    if (type == "Namespace") return caller.may_anything_in(id_of(object));
    if (type == "Variable")
        return caller.may({"variables", space_of(object), id_of(object)}, "list");
    if (type == "AclPolicy")
        return caller.is_unlimited() || caller.policies.contains(id_of(object));
    if (type == "AclRole") return caller.is_unlimited() || caller.roles.contains(id_of(object));
    if (type == "AclToken") return caller.is_unlimited() || caller.id == id_of(object);
    return std::nullopt;
}

std::string leak_in(const schema::Response& response, const schema::Request& request,
                    const Caller& caller) {
    if (request.has_change_variable()) {
        return leak_of_write(response.variable_written().variable(),
                             request.change_variable().variable(), caller);
    }
    if (!request.has_query() || caller.kind == Caller::Kind::server) return {};
    if (caller.kind == Caller::Kind::node)
        return response.node().secret_id().empty() ? "" : "the secret of a node";
    // The permission for these queries covers their whole response.
    if (has_word("check_access scaling_policy acl_policy replication", kind_of(request))) return {};
    for (const auto& context : response.fuzzy_matches().contexts()) {
        for (const auto& match : context.matches()) {
            if (!may_see_match(caller, context.name(), match)) return "the match " + match.id();
        }
    }
    return leak_below(response, request.query(), caller);
}

}  // namespace drover::sim::model::access
