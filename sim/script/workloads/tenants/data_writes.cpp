// Draws the tenants' writes of variables, names and settings. See drawn_requests.hpp.
#include "sim/script/workloads/tenants/drawn_requests.hpp"
#include "sim/world/servers/server_keys.hpp"

namespace drover::sim {
namespace {

std::string active_key_id(const model::access::Store& store) {
    for (const auto& row : store.rows("root_keys")) {
        if (row.as<schema::RootKey>().state() == "active") return row.as<schema::RootKey>().id();
    }
    return {};
}

void draw_variable_name(const Chooser& choose, schema::Variable& variable) {
    variable.set_namespace_(choose.word(tenant_spaces));
    variable.set_path(choose.percent(85) ? choose.word(tenant_paths) : draw_task_path(choose));
    if (choose.percent(10))
        variable.set_path(
            choose.word("nomad nomad/jobsx nomad/job-templates/a nomad/job-templates/a/b a.b"));
    if (choose.percent(4)) variable.set_path(std::string(choose.around(128), 'p'));
    const auto* const stored = choose.row("variables");
    if (stored == nullptr || !model::access::has_word(tenant_paths, stored->id) ||
        choose.percent(25))
        return;
    variable.set_namespace_(stored->space);
    variable.set_path(stored->id);
}

void draw_variable_change(const Chooser& choose, const std::string& key,
                          schema::VariableChange& change) {
    using Change = schema::VariableChange;
    constexpr std::array operations{Change::SET,     Change::SET,    Change::SET,
                                    Change::REMOVE,  Change::REMOVE, Change::ACQUIRE,
                                    Change::ACQUIRE, Change::RELEASE};
    const Change::Operation operation = operations[choose.prng.below(operations.size())];
    change.set_operation(operation);
    schema::Variable& variable = *change.mutable_variable();
    draw_variable_name(choose, variable);
    const auto* const stored =
        choose.store.find<schema::Variable>("variables", variable.path(), variable.namespace_());
    if (choose.percent(50))
        change.set_check_index(choose.around(stored != nullptr ? stored->modify_index() : 0));
    if (operation == Change::SET || (operation == Change::ACQUIRE && choose.percent(50))) {
        variable.set_key_id(key);
        variable.set_sealed(key + choose.new_id().text());
    }
    if (stored != nullptr && stored->has_lock() && choose.percent(50)) {
        *variable.mutable_lock() = stored->lock();
    } else if (operation == Change::ACQUIRE || operation == Change::RELEASE || choose.percent(10)) {
        variable.mutable_lock()->set_id(choose.new_id().text());
        variable.mutable_lock()->set_ttl(Duration{std::chrono::seconds{choose.around(10)}}.count());
    }
}

std::string draw_description(const Chooser& choose) {
    return choose.percent(15) ? std::string(choose.around(256), 'd') : choose.word("a b c");
}

void draw_pool_rules(const Chooser& choose, schema::Namespace& space) {
    if (space.name() == "default") return;  // the scenario's own jobs must still be accepted
    schema::NamespaceNodePools& rules = *space.mutable_node_pool_configuration();
    const std::string pattern =
        choose.word(tenant_pools).substr(0, choose.percent(50) ? 1 : 99) + "*";
    if (choose.percent(20)) return rules.set_allows_only_default(true);
    *(choose.percent(50) ? rules.add_allowed() : rules.add_denied()) = pattern;
}

void draw_namespace(const Chooser& choose, schema::Namespace& space) {
    space.set_name(choose.name("team-a team-b"));
    space.set_description(draw_description(choose));
    if (choose.percent(15))
        space.mutable_capabilities()->add_enabled_task_drivers(choose.word("exec mock_driver"));
    if (choose.percent(15))
        space.mutable_capabilities()->add_disabled_task_drivers(choose.word("exec mock_driver"));
}

// The write repeats the stored settings. A wrong index is one that they can never have, so that
// the write cannot undo a concurrent change.
void draw_settings_condition(const Chooser& choose, auto& change) {
    const std::uint64_t index = change.configuration().modify_index();
    change.set_enforce_index(true);
    change.set_modify_index(std::min(choose.around(index), index));
    if (choose.percent(15)) change.set_modify_index(~std::uint64_t{0});
}

void draw_settings(const Chooser& choose, schema::Request& request) {
    if (choose.percent(35)) {
        auto& change = *request.mutable_change_autopilot();
        *change.mutable_configuration() =
            choose.object<schema::AutopilotConfiguration>("autopilot");
        return draw_settings_condition(choose, change);
    }
    auto& change = *request.mutable_set_scheduler_configuration();
    auto& settings = *change.mutable_configuration() =
        choose.object<schema::SchedulerConfiguration>("settings");
    if (settings.modify_index() == 0)
        settings.mutable_preemption_config()->set_system_scheduler_enabled(true);
    settings.set_node_limit_for_feasibility_checks(
        static_cast<std::uint32_t>(choose.prng.below(100)));
    draw_settings_condition(choose, change);
}

}  // namespace

schema::Request draw_variable_write(const Chooser& choose) {
    schema::Request request;
    if (const std::string key = active_key_id(choose.store); key.empty()) {
        request.mutable_change_root_key()->set_only_first(true);
        request.mutable_change_root_key()->mutable_add()->set_id(choose.new_id().raw());
        request.mutable_change_root_key()->mutable_add()->set_material(std::string{plain_material});
    } else if (choose.percent(5)) {
        request.mutable_change_root_key()->set_remove(choose.id_in("root_keys"));
    } else {
        draw_variable_change(choose, key, *request.mutable_change_variable());
    }
    return request;
}

schema::Request draw_cluster_write(const Chooser& choose) {
    schema::Request request;
    if (choose.percent(choose.store.rows("namespaces").size() < 3 ? 50 : 10)) {
        draw_namespace(choose, *request.mutable_upsert_namespace());
        if (choose.percent(30)) draw_pool_rules(choose, *request.mutable_upsert_namespace());
        if (choose.has_cluster_rules && choose.percent(40))
            request.mutable_upsert_namespace()->mutable_consul_configuration()->add_denied(
                choose.word("east west"));
    } else if (choose.percent(25)) {
        request.set_delete_namespace(choose.percent(90) ? choose.word("team-a team-b") : "default");
    } else if (choose.percent(40)) {
        request.mutable_upsert_node_pool()->set_name(choose.name(tenant_pools));
        request.mutable_upsert_node_pool()->set_description(draw_description(choose));
    } else if (choose.percent(55)) {
        request.set_delete_node_pool(choose.word(tenant_pools));
    } else {
        draw_settings(choose, request);
    }
    return request;
}

}  // namespace drover::sim
