// The part of NodeTemplates that renders the templates of an import, and those of a job file that
// read services. A text is the list of the service instances that its template sees, so it changes
// when a real one with addresses would.
//
// An import has neither the catalog nor the files. The nodes fill the catalog again, so the first
// sight of an imported instance is no change: an imported task is taken to have it in its file.
#include <algorithm>

#include "engine/base/strings.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/scenario/import/template_reads.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/world/nodes/node_templates.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view service_key_prefix = "service ";
constexpr Duration service_wait = std::chrono::minutes{5};
constexpr Duration service_timeout = std::chrono::seconds{15};

std::string lookup_key_of(const ServiceRead& read) {
    return std::string{service_key_prefix} + read.name + "@" + read.namespace_;
}

// An instance is the lines of one text: "+" or "-" for its health, its ID, and its tags.
schema::JsonValue instance_value(const schema::ServiceRegistration& one) {
    return (schema::takes_traffic(one) ? "+\n" : "-\n") + one.id() + "\n" +
           joined(one.tags(), "\n");
}

// Follows the function nomadService of the agent.
std::string instances_text(const ServiceRead& read, const schema::JsonValue::Array& instances,
                           const Uuid& reader) {
    using enum ServiceRead::Health;
    std::vector<schema::ServiceRegistration> passing_ones, failing_ones;
    for (const schema::JsonValue& one : instances) {
        const auto lines = split(*one.text(), '\n');
        const auto has_tag = [&](std::string_view tag) {
            return std::find(lines.begin() + 2, lines.end(), tag) != lines.end();
        };
        if (has_tag(consul_tag) == read.is_in_consul && (read.tag.empty() || has_tag(read.tag)))
            (lines[0] == "+" ? passing_ones : failing_ones)
                .emplace_back()
                .set_id(std::string{lines[1]});
    }
    if (read.health == passing || (read.health == usual && !passing_ones.empty()))
        failing_ones.clear();
    if (read.health == failing) passing_ones.clear();
    std::vector<const schema::ServiceRegistration*> seen;
    for (const auto* const list : {&passing_ones, &failing_ones}) {
        for (const schema::ServiceRegistration& one : *list) seen.push_back(&one);
    }
    if (read.chosen != 0) schema::choose_instances(seen, read.chosen, reader.text());
    std::set<std::string_view> ids;
    for (const auto* const one : seen) ids.insert(one->id());
    return std::to_string(fingerprint(joined(ids, " "))) + "\n";
}

state::AllocationPtr imported_allocation(const World& world, const Uuid& id) {
    const auto& imported = world.scenario.cluster.state;
    return imported ? imported->view.allocation(id) : nullptr;
}

// An update in place may give an imported allocation a service that it did not have.
bool is_imported_instance(const World& world, const schema::ServiceRegistration& instance) {
    const auto row = imported_allocation(world, state::to_uuid(instance.alloc_id()));
    if (!row) return false;
    const auto has_it = [&](const auto& owner) {
        return std::ranges::any_of(owner.services(), [&](const schema::Service& one) {
            return one.name() == instance.service_name() || one.name().contains("${");
        });
    };
    const schema::TaskGroup& group = *state::indexed_group(row->job, row->body.task_group());
    return has_it(group) || std::ranges::any_of(group.tasks(), has_it);
}

bool waits_for_ever(const VariableRead& read) {
    return read.is_missing && read.waits == VariableRead::Waits::always;
}

}  // namespace

bool NodeTemplates::add_imported(World& world, templates::TaskSpec spec, const schema::Task& task) {
    Task own{spec.key, false, nullptr, std::string{variable_of(task, needed_variable_key)}};
    for (const schema::Template& block : task.templates()) {
        auto reads = std::make_shared<TemplateReads>(reads_of(block, {}));
        // Every other variable is taken to exist, and never to change.
        std::erase_if(reads->variables, [&](const VariableRead& one) {
            return own.needed_variable.empty() || !waits_for_ever(one);
        });
        if (reads->services.empty() && reads->variables.empty()) continue;
        own.reads.push_back(std::move(reads));
        spec.templates.push_back(std::make_shared<const schema::Template>(block));
    }
    if (own.reads.empty()) return false;
    forget(world, spec.key);
    const templates::TaskId id =
        agent_.watch.add(world.now(world.endpoint_of_node(node_)), std::move(spec));
    agent_.ids.emplace(own.key, id);
    agent_.tasks.emplace(id, std::move(own));
    step(world);
    return true;
}

bool NodeTemplates::fetch_service(World& world, const templates::Fetch& effect) {
    if (!effect.key.starts_with(service_key_prefix)) return false;
    std::string name = effect.key.substr(service_key_prefix.size());
    auto request = std::make_shared<schema::Request>();
    request->set_namespace_(cut_off(name, '@'));
    request->mutable_query()->set_service(name);
    request->mutable_query()->set_min_index(effect.after);
    const Duration wait = effect.after == 0 ? Duration{} : service_wait;
    request->mutable_query()->set_wait_ns(wait.count());
    request->set_timeout_ns((wait + wait / 16 + service_timeout).count());
    const auto on_answer = [node = node_, effect](World& later, const Answer& answer) {
        NodeTemplates& self = later.nodes[node].templates;
        if (!answer.response)
            return self.end_fetch(later, effect.id, fail(Errc::timed_out, "no server answers"));
        if (answer.response->has_failure())
            return self.end_fetch(later, effect.id, tl::unexpected{error_in(*answer.response)});
        auto& imported = self.imported_instances_[effect.key];
        schema::JsonValue::Array instances;
        for (const schema::ServiceRegistration& one : answer.response->services().instances()) {
            if (!imported.contains(one.id()) && is_imported_instance(later, one)) {
                if (one.health() == schema::ServiceRegistration::PENDING) continue;
                imported.emplace(one.id(), instance_value(one));
            }
            instances.push_back(instance_value(one));
        }
        self.end_fetch(later, effect.id,
                       templates::Fetched{std::move(instances), answer.response->index()});
    };
    agent_.fetches[effect.id] = {effect.key,
                                 world.nodes[node_].link.ask(world, std::move(request), on_answer)};
    return true;
}

templates::WorkDone NodeTemplates::work_on_import(World& world, const templates::Work& work,
                                                  templates::Effects& effects) {
    using enum templates::Work::Kind;
    const Task& task = agent_.tasks.at(work.holder.task);
    const Uuid& allocation = task.key.allocation;
    const FileKey name{allocation, task.key.task + "/" + std::to_string(work.holder.part)};
    const auto file = files_.find(name);
    const auto row = imported_allocation(world, allocation);
    const bool is_imported = row && row->client_status == state::ClientStatus::running;
    const bool has_previous = file != files_.end() || is_imported;
    if (work.kind == keep_file) return {.has_previous = has_previous};
    bool is_complete = true;
    const auto read = [&](templates::Lookup lookup) {
        auto value = agent_.watch
                         .subscribe(world.now(world.endpoint_of_node(node_)), work.holder.task,
                                    std::move(lookup), effects)
                         .value;
        is_complete = is_complete && value;
        return value;
    };
    const TemplateReads& reads = *task.reads.at(work.holder.part);
    std::string text, before = file != files_.end() ? file->second : "";
    for (const VariableRead& one : reads.variables) {
        const std::string path = one.path + "@" + one.namespace_;
        const auto value =
            read({path, "nomad.var.block(" + path + "." + world.scenario.cluster.region + ")"});
        if (value) text += std::to_string(*value->integer()) + "\n";
    }
    for (const ServiceRead& one : reads.services) {
        const auto value = read({lookup_key_of(one), "nomad.service(" + one.name + ")"});
        if (value) text += instances_text(one, *value->array(), allocation);
        if (!is_imported || file != files_.end()) continue;
        schema::JsonValue::Array known;
        for (const auto& [id, instance] : imported_instances_[lookup_key_of(one)])
            known.push_back(instance);
        before += instances_text(one, known, allocation);
    }
    if (!is_complete) return {.has_previous = has_previous};
    const bool has_changed = !has_previous || text != before;
    if (has_changed && work.kind != recover) files_[name] = text;
    return {.has_changed = has_changed};
}

}  // namespace drover::sim
