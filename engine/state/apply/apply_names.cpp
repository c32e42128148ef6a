// Node pools and namespaces: they come, change, and go once nobody uses them.
#include "engine/base/quoted.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/state/apply/apply.hpp"
#include "engine/state/quotas/ledger.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {
namespace {

bool is_over(const schema::Job& job) { return job.status() == "dead"; }

tl::unexpected<Error> in_use(const std::string& what, const std::string& by,
                             const std::string& remedy) {
    return fail(Errc::conflict, what + " cannot be deleted while " + by + ": " + remedy);
}

// Looks at every node and every job: a pool goes once in a long while.
Result<void> check_pool_unused(const Tables& tables, const std::string& name) {
    const std::string what = "node pool " + quoted(name);
    for (const NodePtr& node : tables.of<Nodes>().all()) {
        if (node->node_pool() != name) continue;
        return in_use(what, "node " + quoted(node->name()) + " is in it",
                      "start the node's agent with another client.node_pool first, or wait until "
                      "a node that is gone is forgotten");
    }
    for (const JobPtr& job : tables.of<Jobs>().all()) {
        if (job->node_pool() != name || is_over(*job)) continue;
        return in_use(
            what,
            "job " + quoted(job->id()) + " in namespace " + quoted(job->namespace_()) + " uses it",
            "stop the job first, or give it another node_pool");
    }
    return {};
}

Result<void> check_namespace_unused(const Tables& tables, const std::string& name) {
    const std::string what = "namespace " + quoted(name);
    const std::string remedy = "stop what is in it first";
    for (const JobPtr& job : tables.of<Jobs>().from({name, ""})) {
        if (job->namespace_() != name) break;
        if (!is_over(*job)) return in_use(what, "job " + quoted(job->id()) + " is in it", remedy);
    }
    const auto variable = tables.of<Variables>().lower_bound({name, ""});
    if (!variable.at_end() && variable.key().namespace_ == name)
        return in_use(what, "variable " + quoted(variable.key().id) + " is in it",
                      "purge it first");
    const auto volume = tables.derived.volumes_by_name.lower_bound({{name, ""}, {}});
    if (!volume.at_end() && volume.key().owner.namespace_ == name)
        return in_use(what, "volume " + quoted(volume.key().owner.id) + " is in it", "delete it");
    const auto csi = tables.of<CsiVolumes>().lower_bound({name, ""});
    if (!csi.at_end() && csi.key().namespace_ == name)
        return in_use(what, "volume " + quoted(csi.key().id) + " is in it", "deregister it");
    // Of purged jobs, whose allocations have yet to be stopped.
    const auto jobs = tables.derived.jobs_in_use.from({name, ""});
    for (auto at = jobs.begin(); at != jobs.end() && at.key().namespace_ == name; ++at) {
        if ((*at).live == 0) continue;
        return in_use(what, "allocations of job " + quoted(at.key().id) + " are in it", remedy);
    }
    return {};
}

Result<void> remove_pool(Context& context, const std::string& name) {
    if (is_built_in_pool(name)) {
        return fail(Errc::invalid_argument,
                    "node pool " + quoted(name) + " is built in and cannot be deleted");
    }
    if (!context.tables().of<NodePools>().contains(name)) {
        return fail(Errc::not_found, "node pool " + quoted(name) + " not found");
    }
    if (auto unused = check_pool_unused(context.tables(), name); !unused) return unused;
    context.write.erase<NodePools>(name);
    return {};
}

Result<void> remove_namespace(Context& context, const std::string& name) {
    if (name == default_name) {
        return fail(Errc::invalid_argument,
                    "namespace " + quoted(name) + " is built in and cannot be deleted");
    }
    if (!context.tables().of<Namespaces>().contains(name)) {
        return fail(Errc::not_found, "namespace " + quoted(name) + " not found");
    }
    if (auto unused = check_namespace_unused(context.tables(), name); !unused) return unused;
    context.write.erase<Namespaces>(name);
    return {};
}

}  // namespace

Result<void> check_name_unused(const Tables& tables, Table table, const std::string& name) {
    if (table == Table::node_pools) return check_pool_unused(tables, name);
    if (table == Table::quotas) {
        const std::vector<std::string> users = namespaces_with(tables, name);
        if (users.empty()) return {};
        return in_use("quota " + quoted(name), "namespace " + quoted(users.front()) + " uses it",
                      "run `drover namespace apply -quota= " + users.front() + "` first");
    }
    // Without its row, the default namespace is the built-in one again.
    if (table != Table::namespaces || name == default_name) return {};
    return check_namespace_unused(tables, name);
}

Result<void> apply_body(Context& context, const schema::NodePoolChange& body) {
    if (!body.has_pool()) return remove_pool(context, body.remove());
    const std::string& name = body.pool().name();
    if (name.empty() || is_built_in_pool(name)) {
        return fail(Errc::invalid_argument, "node pool " + quoted(name) + " cannot be changed");
    }
    context.upsert<NodePools>(body.pool());
    return {};
}

Result<void> apply_body(Context& context, const schema::NamespaceChange& body) {
    if (!body.has_namespace_()) return remove_namespace(context, body.remove());
    schema::Namespace wanted = body.namespace_();
    if (wanted.name().empty()) return fail(Errc::invalid_argument, "a namespace needs a name");
    if (!wanted.quota().empty() && !context.tables().of<Quotas>().contains(wanted.quota())) {
        return fail(Errc::invalid_argument,
                    "quota " + quoted(wanted.quota()) +
                        " does not exist: create it with `drover quota apply`, or leave it out");
    }
    const auto before = find_namespace(context.tables(), wanted.name());
    wanted.set_create_index(before ? before->create_index() : context.index());
    context.put<Namespaces>(std::move(wanted));
    return {};
}

std::span<const Applier> name_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::change_node_pool>(schema::Entry::kChangeNodePool),
        applier<&schema::Entry::change_namespace>(schema::Entry::kChangeNamespace),
    };
    return table;
}

}  // namespace drover::state
