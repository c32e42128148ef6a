// Draws requests of every kind by reflection, so that a new kind is sent without a change here.
// See drawn_requests.hpp.
#include <algorithm>

#include "sim/script/workloads/tenants/drawn_requests.hpp"

namespace drover::sim {
namespace {

using model::access::has_word;
using model::access::Message;
using ProbeField = google::protobuf::FieldDescriptor;

// The first word that occurs in the name of a field decides which table the field refers to.
constexpr std::pair<std::string_view, std::string_view> tables_by_word[]{
    {"node_pool", "node_pools"},
    {"job", "jobs"},
    {"node", "nodes"},
    {"evaluation", "evaluations"},
    {"deployment", "deployments"},
    {"allocation", "allocations"},
    {"namespace", "namespaces"},
    {"variable", "variables"},
    {"scaling", "scaling_policies"},
    {"acl_polic", "acl_policies"},
    {"role", "acl_roles"},
    {"token", "acl_tokens"},
    {"service", "services"},
    {"auth_method", "auth_methods"},
    {"binding_rule", "binding_rules"},
    {"host_volume", "host_volumes"},
    {"csi_volume", "csi_volumes"},
};

constexpr std::string_view paged_lists =
    "list_jobs list_allocations list_evaluations list_deployments list_nodes list_node_pools "
    "list_namespaces list_variables list_acl_policies list_acl_roles list_acl_tokens";

std::string_view table_of_field(std::string_view name) {
    for (const auto& [word, table] : tables_by_word) {
        if (name.find(word) != name.npos) return table;
    }
    return {};
}

std::string draw_reference(const Chooser& choose, const ProbeField& field) {
    const std::string_view table = table_of_field(field.name());
    if (field.type() == ProbeField::TYPE_BYTES) return choose.id_in(table);
    if (table == "variables" && choose.percent(60))
        return choose.percent(60) ? choose.word(tenant_paths) : draw_task_path(choose);
    const auto* const row = choose.percent(90) ? choose.row(table) : nullptr;
    if (row == nullptr) return "unknown";
    if (table == "services") return row->as<schema::ServiceRegistration>().service_name();
    return table == "acl_roles" ? row->as<schema::AclRole>().name() : row->id;
}

void fill_probe_field(const Chooser& choose, Message& message, const ProbeField& field) {
    const google::protobuf::Reflection& reflection = *message.GetReflection();
    if (field.cpp_type() == ProbeField::CPPTYPE_STRING)
        return reflection.SetString(&message, &field, draw_reference(choose, field));
    if (field.type() == ProbeField::TYPE_BOOL)
        return reflection.SetBool(&message, &field, choose.percent(50));
    if (const auto* const values = field.enum_type()) {
        const auto position = choose.prng.below(static_cast<std::uint64_t>(values->value_count()));
        return reflection.SetEnum(&message, &field, values->value(static_cast<int>(position)));
    }
    Message& body = *reflection.MutableMessage(&message, &field);
    for (int i = 0; i < body.GetDescriptor()->field_count(); ++i) {
        const ProbeField& inner = *body.GetDescriptor()->field(i);
        if (has_word("job_id node_id allocation_id deployment_id action kind purge all only_global",
                     inner.name()))
            fill_probe_field(choose, body, inner);
    }
}

// Sets one field of the message's oneof. The favourites are kinds with many cases.
void fill_probe(const Chooser& choose, Message& message, std::string_view favourites) {
    const auto& kinds = *message.GetDescriptor()->oneof_decl(0);
    const auto position = choose.prng.below(static_cast<std::uint64_t>(kinds.field_count()));
    fill_probe_field(choose, message,
                     choose.percent(60)
                         ? *kinds.field(static_cast<int>(position))
                         : *message.GetDescriptor()->FindFieldByName(choose.word(favourites)));
}

std::string draw_text_comparison(const Chooser& choose, const std::string& field) {
    const std::string text = '"' + choose.word("default team-a a e t r1 rack") + '"';
    const std::string negation = choose.percent(40) ? "not " : "";
    if (choose.percent(15)) return field + " is " + negation + "empty";
    if (choose.percent(25)) return text + " " + negation + "in " + field;
    if (choose.percent(40)) return field + " " + choose.word("== !=") + " " + text;
    return field + " " + negation + choose.word("contains matches") + " " + text;
}

std::string draw_node_comparison(const Chooser& choose) {
    if (choose.percent(15)) return "TLSEnabled == " + choose.word("true false");
    if (choose.percent(20)) return '"' + choose.word("rack fast none") + "\" in Meta";
    if (choose.percent(25))
        return draw_text_comparison(choose, choose.word(R"(Events.0.Message Events["0"].Message)"));
    const std::string quantifier = choose.word("any all");
    if (choose.percent(40))
        return quantifier + " Events as event { " + draw_text_comparison(choose, "event.Message") +
               " }";
    return quantifier + " Meta as key, value { " +
           draw_text_comparison(choose, choose.word("key value")) + " }";
}

std::string draw_comparison(const Chooser& choose, std::string_view table) {
    if (table == "nodes" && choose.percent(80)) return draw_node_comparison(choose);
    const model::access::Row& row = *choose.row(table);
    if (choose.percent(60))
        return draw_text_comparison(choose, row.space.empty() ? "Name" : "Namespace");
    const std::string field = choose.word(R"(ModifyIndex ModifyIndex "/ModifyIndex")");
    return field + " " + choose.word("== !=") + " " +
           std::to_string(model::access::number_in(*row.body, "modify_index"));
}

std::string draw_filter(const Chooser& choose, std::string_view table) {
    std::string filter = choose.percent(20) ? "not " : "";
    filter += choose.percent(15) ? "(" + draw_filter(choose, table) + ")"
                                 : draw_comparison(choose, table);
    if (choose.percent(60)) return filter;
    filter += " " + choose.word("and or") + " ";
    return filter + draw_filter(choose, table);
}

void draw_page(const Chooser& choose, std::string_view table, schema::Query& query) {
    query.set_reverse(choose.percent(30));
    query.set_per_page(static_cast<std::int32_t>(choose.prng.below(4)));
    const auto* const row = choose.row(table);
    if (row == nullptr) return;
    if (choose.percent(30)) query.set_prefix(row->id.substr(0, 2 * choose.prng.between(1, 4)));
    if (choose.percent(table == "nodes" ? 80 : 30)) query.set_filter(draw_filter(choose, table));
}

void draw_subscription(const Chooser& choose, schema::Query& query) {
    const std::uint64_t index = choose.store.index();
    query.set_min_index(index - choose.prng.below(std::min<std::uint64_t>(index, 30)));
    query.mutable_events()->set_continues(true);
    do {
        auto& topic = *query.mutable_events()->add_topics();
        topic.set_name(choose.word(
            "Job Job Evaluation Allocation Deployment Service Node HostVolume CSIVolume "
            "CSIPlugin NodePool Variable Variable ACLToken ACLPolicy ACLRole *"));
        const auto* const job = choose.percent(20) ? choose.row("jobs") : nullptr;
        topic.set_key(job != nullptr ? job->id : "*");
    } while (choose.percent(30));
}

void draw_access_check(const Chooser& choose, schema::AccessCheck& check) {
    check.set_need(draw_capability(choose));
    if (choose.percent(75)) check.clear_allocation_id();
    while (choose.percent(10)) check.add_one_of(draw_capability(choose));
}

void draw_search(const Chooser& choose, schema::FuzzySearch& search) {
    search.set_text(choose.word("e a o"));
    search.set_limit_query(20);
    search.set_limit_results(20);
    do {
        search.add_contexts(choose.word("jobs allocs nodes vars namespaces node_pools"));
    } while (choose.percent(60));
}

void draw_probed_job(const Chooser& choose, schema::Job& job) {
    job = draw_tenant_job(choose, "tenant-probe");
    if (choose.percent(50)) job.set_namespace_(choose.word(tenant_spaces));
    schema::TaskGroup& group = *job.mutable_task_groups(0);
    if (choose.percent(20)) group.add_volumes()->set_type("csi");
    if (choose.percent(20)) group.mutable_tasks(0)->mutable_csi_plugin_config();
}

// The servers carry these two out even with check_only, so they name a server that does not exist.
void aim_at_no_server(const Chooser& choose, schema::Request& request) {
    if (request.has_transfer_leadership()) request.mutable_transfer_leadership()->set_raft_id(999);
    if (!request.has_remove_peer()) return;
    auto& peer = *request.mutable_remove_peer();
    choose.percent(70) ? peer.set_name("unknown") : peer.set_id(choose.new_id().text());
}

}  // namespace

schema::Request draw_query(const Chooser& choose) {
    schema::Request request;
    schema::Query& query = *request.mutable_query();
    fill_probe(choose, query,
               "check_access check_access check_access check_access variable variable "
               "list_variables list_jobs list_nodes events view fuzzy_search");
    const std::string kind = model::access::kind_of(request);
    const bool is_list = kind.starts_with("list_") ||
                         has_word("events view fuzzy_search job_statuses node_pool_jobs", kind);
    request.set_namespace_(is_list && choose.percent(50)
                               ? "*"
                               : choose.word("default default default team team-a team-b"));
    if (choose.percent(85)) request.set_consistency(schema::STALE);
    if (choose.percent(20)) query.set_min_index(choose.store.index());
    query.set_wait_ns(Duration{std::chrono::seconds{4}}.count());
    if (has_word(paged_lists, kind)) draw_page(choose, table_of_field(kind), query);
    if (has_word("list_jobs node_pool_jobs", kind) && choose.percent(80)) query.mutable_job_stubs();
    if (query.has_list_scaling_policies() && choose.percent(70))
        query.mutable_list_scaling_policies()->Clear();
    if (query.has_events()) draw_subscription(choose, query);
    if (query.has_check_access()) draw_access_check(choose, *query.mutable_check_access());
    if (query.has_fuzzy_search()) draw_search(choose, *query.mutable_fuzzy_search());
    if (query.view().kind() == schema::ViewQuery::ALLOCATION)
        query.mutable_view()->set_id(model::access::uuid_text(choose.id_in("allocations")));
    return request;
}

schema::Request draw_checked_write(const Chooser& choose) {
    schema::Request request;
    request.set_namespace_(choose.word(tenant_spaces));
    fill_probe(
        choose, request,
        "register_job deregister_job scale_job scale_job update_deployment update_deployment csi "
        "change_variable change_variable");
    if (request.has_query()) return draw_query(choose);
    if (request.has_register_job())
        draw_probed_job(choose, *request.mutable_register_job()->mutable_job());
    if (request.has_plan_job()) draw_probed_job(choose, *request.mutable_plan_job()->mutable_job());
    if (request.has_upsert_node_pool())
        request.mutable_upsert_node_pool()->set_name(choose.word(tenant_pools));
    if (request.has_update_allocations())
        request.mutable_update_allocations()->add_allocations()->set_id(
            choose.id_in("allocations"));
    if (request.has_change_root_key()) {
        request.mutable_change_root_key()->set_remove(choose.id_in("root_keys"));
        if (choose.percent(50)) request.mutable_change_root_key()->mutable_add()->set_material("-");
    }
    if (request.has_scale_job()) request = draw_job_write(choose);
    if (request.has_change_variable()) request = draw_variable_write(choose);
    if (request.has_change_acl()) request = draw_acl_write(choose);
    aim_at_no_server(choose, request);
    request.set_check_only(true);
    return request;
}

}  // namespace drover::sim
