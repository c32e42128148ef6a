#include "sim/world/nodes/node_templates.hpp"

#include <algorithm>

#include "engine/base/match.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/state/view.hpp"
#include "sim/scenario/import/template_reads.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/scenario/watched_text.hpp"
#include "sim/world/invariants.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using TemplateWork = templates::Work::Kind;

constexpr Duration variable_wait = std::chrono::seconds{20};
constexpr Duration variable_timeout = std::chrono::seconds{10};

Result<templates::Fetched> fetched_from(const Answer& answer, bool must_exist) {
    if (!answer.response) return fail(Errc::timed_out, "no server answers");
    const auto code = static_cast<Errc>(answer.response->failure().code());
    if (answer.response->has_failure() && code != Errc::not_found)
        return fail(code, answer.response->failure().message());
    if (must_exist && !answer.response->has_variable())
        return templates::Fetched{std::nullopt, answer.response->index()};
    return templates::Fetched{schema::JsonValue{number_in(answer.response->variable())},
                              answer.response->index()};
}

bool follows_block(const client::TaskFilesChanged& change, const schema::Template& block) {
    const std::string& mode = block.change_mode();
    std::vector<std::string> signals;
    if (mode == "signal") signals.push_back(block.change_signal());
    return !block.once() && change.restart == (mode == "restart") && change.signals == signals &&
           change.scripts.size() == (mode == "script" ? 1U : 0U) &&
           change.rolling == (change.restart && block.rolling()) &&
           change.splay == Duration{block.splay()};
}

}  // namespace

bool renders_once(const schema::Task& task) {
    return std::ranges::any_of(task.templates(), [](const schema::Template& block) {
        return block.dest_path() == watched_template && block.once();
    });
}

bool NodeTemplates::add(World& world, const client::TaskKey& key, const schema::Task& task,
                        bool keeps, bool is_recovered) {
    if (!task.templates().empty() && has_imported_text(task.templates(0)))
        return add_imported(world, {key, {}, {}, keeps, is_recovered}, task);
    const std::string needed{variable_of(task, needed_variable_key)};
    const auto block = needed.empty() ? std::ranges::find(task.templates(), watched_template,
                                                          &schema::Template::dest_path)
                                      : task.templates().begin();
    if (block == task.templates().end()) return false;
    forget(world, key);
    const auto shared = std::make_shared<const schema::Template>(*block);
    const templates::TaskId id = agent_.watch.add(world.now(world.endpoint_of_node(node_)),
                                                  {key, {shared}, {}, keeps, is_recovered});
    agent_.tasks.emplace(id, Task{key, task.has_vault(), shared, needed});
    agent_.ids.emplace(key, id);
    step(world);
    return true;
}

void NodeTemplates::follow(World& world, const client::TaskKey& key) {
    const auto id = agent_.ids.find(key);
    if (id == agent_.ids.end()) return;
    agent_.watch.follow(world.now(world.endpoint_of_node(node_)), id->second);
    step(world);
}

void NodeTemplates::forget(World& world, const client::TaskKey& key) {
    const auto id = agent_.ids.extract(key);
    if (id.empty()) return;
    agent_.tasks.erase(id.mapped());
    templates::Effects effects;
    agent_.watch.forget(world.now(world.endpoint_of_node(node_)), id.mapped(), effects);
    step(world, std::move(effects));
}

void NodeTemplates::remove_files(const Uuid& allocation) {
    std::erase_if(files_, [&](const auto& file) { return file.first.first == allocation; });
}

// No effect steps an engine before this function returns.
void NodeTemplates::step(World& world, templates::Effects effects) {
    agent_.watch.step(world.now(world.endpoint_of_node(node_)), effects);
    judge_node_invariants(world, node_, agent_.watch);
    for (const templates::Effect& effect : effects) carry_out(world, effect);
    const std::optional<Instant> deadline =
        world.true_time(world.endpoint_of_node(node_), agent_.watch.next_deadline());
    if (!deadline || (agent_.wake_at && *agent_.wake_at <= *deadline)) return;
    agent_.wake_at = deadline;
    world.nodes[node_].after(world, *deadline - world.now(),
                             [deadline](World& later, NodeProcess& node) {
                                 if (node.templates.agent_.wake_at != deadline) return;
                                 node.templates.agent_.wake_at.reset();
                                 node.templates.step(later);
                             });
}

void NodeTemplates::carry_out(World& world, const templates::Effect& effect) {
    NodeProcess& node = world.nodes[node_];
    const Match handle{
        [&](const templates::Fetch& one) { fetch(world, one); },
        [&](const templates::CancelFetch& one) {
            const auto open = agent_.fetches.extract(one.id);
            if (open && open.mapped().request) node.link.abandon(world, *open.mapped().request);
        },
        [&](const templates::Work& one) { begin_work(world, one); },
        [&](const templates::Rendered& one) {
            node.after(world, Duration{},
                       [key = agent_.tasks.at(one.task).key, one](World& later, NodeProcess& same) {
                           same.setup.end_waiting_step(later, key, client::SetupStep::templates,
                                                       one.failure);
                       });
        },
        [&](const templates::Released& one) {
            if (const auto task = agent_.tasks.extract(one.task))
                agent_.ids.erase(task.mapped().key);
        },
        [&](const templates::Missing& one) {
            node.tell_later(
                world, Duration{},
                client::TaskProgress{agent_.tasks.at(one.task).key, one.text, "Template"});
        },
        [&](const client::TaskFilesChanged& one) { report_change(world, one); },
        [&](const Report& one) {
            world.trace.remark(world.now(), "node.report", node_ + 1, one.text);
        }};
    std::visit(handle, effect);
}

// Half of the time passes before the work reads its lookups, and half afterwards, so a value may
// change between the reading and the report.
void NodeTemplates::begin_work(World& world, const templates::Work& effect) {
    if (const auto task = agent_.tasks.find(effect.holder.task); task != agent_.tasks.end())
        task->second.began_at = world.now(world.endpoint_of_node(node_));
    const Duration half = world.scenario.world.tasks.render.draw(prng_) / 2;
    world.nodes[node_].after(world, half, [effect, half](World& later, NodeProcess& node) {
        templates::Effects effects;
        const templates::WorkDone done = node.templates.work(later, effect, effects);
        node.templates.step(later, std::move(effects));
        node.after(later, half, [effect, done](World& last, NodeProcess& same) {
            templates::Effects more;
            same.templates.agent_.watch.work_done(
                last.now(last.endpoint_of_node(same.templates.node_)), effect.holder.task, done,
                more);
            same.templates.step(last, std::move(more));
        });
    });
}

void NodeTemplates::fetch(World& world, const templates::Fetch& effect) {
    for (const auto& [id, open] : agent_.fetches) {
        if (open.key == effect.key)
            world.fail("templates", "a node fetches " + open.key + " twice");
    }
    if (effect.source) return fetch_credential(world, effect);
    if (fetch_service(world, effect)) return;
    auto request = std::make_shared<schema::Request>();
    const std::size_t at = effect.key.find('@');
    request->mutable_query()->set_variable(effect.key.substr(0, at));
    const bool must_exist = at != std::string::npos;
    if (must_exist) request->set_namespace_(effect.key.substr(at + 1));
    request->mutable_query()->set_min_index(effect.after);
    const Duration wait = effect.after == 0 ? Duration{} : variable_wait;
    request->mutable_query()->set_wait_ns(wait.count());
    request->set_timeout_ns((wait + variable_timeout).count());
    const auto on_answer = [node = node_, id = effect.id, must_exist](World& later,
                                                                      const Answer& answer) {
        later.nodes[node].templates.end_fetch(later, id, fetched_from(answer, must_exist));
    };
    agent_.fetches[effect.id] = {effect.key,
                                 world.nodes[node_].link.ask(world, std::move(request), on_answer)};
}

void NodeTemplates::fetch_credential(World& world, const templates::Fetch& effect) {
    agent_.fetches[effect.id] = {effect.key};
    const auto key = std::static_pointer_cast<const client::TaskKey>(effect.source);
    const auto then = [node = node_, id = effect.id, key](
                          World& later, const Result<consul_vault::Secret>& secret) {
        const auto fetched = secret.map([](const consul_vault::Secret& one) {
            return templates::Fetched{consul_vault::member(one.answer, "lease_id"), 1,
                                      one.again_after};
        });
        NodeTemplates& self = later.nodes[node].templates;
        if (const auto task = self.agent_.ids.find(*key); secret && task != self.agent_.ids.end())
            self.agent_.tasks.at(task->second).fetched_lease =
                consul_vault::text_in(secret->answer, "lease_id");
        self.end_fetch(later, id, fetched);
    };
    world.nodes[node_].integrations.fetch_secret(world, *key, effect.after == 0, then);
}

void NodeTemplates::end_fetch(World& world, templates::FetchId id,
                              Result<templates::Fetched> fetched) {
    if (agent_.fetches.erase(id) == 0) return;
    templates::Effects effects;
    agent_.watch.fetched(world.now(world.endpoint_of_node(node_)), id, std::move(fetched), effects);
    step(world, std::move(effects));
}

std::optional<std::string> NodeTemplates::render(const World& world, templates::TaskId id,
                                                 templates::Effects& effects) {
    const auto read = [&](const templates::Lookup& lookup) {
        return agent_.watch.subscribe(world.now(world.endpoint_of_node(node_)), id, lookup, effects)
            .value;
    };
    if (const Task& task = agent_.tasks.at(id); task.reads_vault) {
        const auto lease = read({task.key.allocation.text() + '/' + task.key.task,
                                 std::string{credentials_path},
                                 {},
                                 std::make_shared<const client::TaskKey>(task.key)});
        return lease ? std::optional{*lease->text()} : std::nullopt;
    }
    if (const std::string needed = agent_.tasks.at(id).needed_variable; !needed.empty()) {
        const auto value =
            read({needed, "nomad.var.block(" + needed + "." + world.scenario.cluster.region + ")"});
        return value ? std::optional{std::to_string(*value->integer())} : std::nullopt;
    }
    return text_from([&](const std::string& path) {
        const auto value = read({path, path});
        return value ? std::optional{*value->integer()} : std::nullopt;
    });
}

std::optional<std::string> NodeTemplates::text_of(const client::TaskKey& key) const {
    const auto file = files_.find({key.allocation, key.task});
    return file == files_.end() ? std::nullopt : std::optional{file->second};
}

bool NodeTemplates::is_replacing(const client::TaskKey& key, const std::string& lease) const {
    const auto id = agent_.ids.find(key);
    return id != agent_.ids.end() && text_of(key) == lease &&
           agent_.tasks.at(id->second).fetched_lease.value_or(lease) != lease;
}

bool NodeTemplates::owes_action(const client::TaskKey& key) const {
    const auto id = agent_.ids.find(key);
    if (id == agent_.ids.end()) return false;
    const Task& task = agent_.tasks.at(id->second);
    return task.has_unreported_change && task.block->change_mode() != "noop";
}

void NodeTemplates::note_update(World& world, Task& task) {
    task.has_unreported_change = true;
    const auto before = std::exchange(task.updated_at, task.began_at);
    world.judge("templates");
    if (task.block->once() ||
        (before && task.began_at - *before < Duration{task.block->wait().min()})) {
        world.fail("templates", "allocation " + task.key.allocation.text() +
                                    " renders its template again despite `once` or `wait`");
    }
}

void NodeTemplates::report_change(World& world, const client::TaskFilesChanged& change) {
    Task& task = agent_.tasks.at(agent_.ids.at(change.key));
    if (task.block) world.judge("templates");
    if (task.block && !follows_block(change, *task.block)) {
        world.fail("templates", "allocation " + change.key.allocation.text() +
                                    " does not react to a change as its template block says");
    }
    if (task.block && !std::exchange(task.has_unreported_change, false)) {
        world.fail("templates", "allocation " + change.key.allocation.text() +
                                    " reacts to a template whose file has not changed");
    }
    world.marks.add("task.changed");
    world.nodes[node_].tell_later(world, Duration{}, change);
}

templates::WorkDone NodeTemplates::work(World& world, const templates::Work& work,
                                        templates::Effects& effects) {
    const auto task = agent_.tasks.find(work.holder.task);
    if (task == agent_.tasks.end() || work.kind == TemplateWork::read_secrets) return {};
    if (work.kind == TemplateWork::reuse_text) {
        world.marks.add("template.kept");
        return {};
    }
    if (!task->second.block) return work_on_import(world, work, effects);
    const auto text = render(world, task->first, effects);
    const FileKey name{task->second.key.allocation, task->second.key.task};
    const auto file = files_.find(name);
    if (work.kind == TemplateWork::recover) world.marks.add("template.recovered");
    if (!text) return {.has_previous = file != files_.end()};
    const bool has_changed = file == files_.end() || file->second != *text;
    if (!has_changed) world.marks.add("template.unchanged");
    if (!has_changed || work.kind == TemplateWork::recover) return {.has_changed = has_changed};
    if (world.nodes[node_].disk.is_full(world.now())) {
        world.marks.add("template.write_failed");
        return {templates::SetupFailure{"no space left on device", true}};
    }
    files_[name] = *text;
    world.marks.add("template.written");
    if (work.kind == TemplateWork::render_again) note_update(world, task->second);
    return {.has_changed = true};
}

std::string NodeTemplates::difference(const client::TaskKey& key,
                                      const state::StateView& view) const {
    const auto file = files_.find({key.allocation, key.task});
    const auto id = agent_.ids.find(key);
    if (file == files_.end() ||
        (id != agent_.ids.end() && !agent_.tasks.at(id->second).needed_variable.empty()))
        return {};
    const auto expected = text_from([&](const std::string& path) {
        const auto variable = view.find<state::Variables>({"default", path});
        return std::optional{variable ? number_in(*variable) : 0};
    });
    if (expected == file->second) return {};
    return "the template of allocation " + key.allocation.text() + " says \"" + file->second +
           "\", but the state gives \"" + expected.value_or("") + "\"";
}

}  // namespace drover::sim
