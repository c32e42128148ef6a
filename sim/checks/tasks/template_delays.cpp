#include "sim/checks/tasks/template_delays.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/scenario/import/template_reads.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/scenario/watched_text.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// Returns nullopt unless the task has the template that follows the variables of a writer.
std::optional<Duration> wait_max_of(const schema::Task& task) {
    const auto block =
        std::ranges::find(task.templates(), watched_template, &schema::Template::dest_path);
    if (block == task.templates().end() || block->once() || has_imported_text(*block) ||
        task.has_vault() || !variable_of(task, needed_variable_key).empty())
        return std::nullopt;
    // reference/agent-configuration.md: without a `wait`, a node renders new data within a second.
    if (!block->has_wait()) return std::chrono::seconds{1};
    return block->wait().has_max() ? Duration{block->wait().max()}
                                   : 4 * Duration{block->wait().min()};
}

// The change may arrive during one rendering, and the next one takes its time too. Returns nullopt
// if that time has no bound.
std::optional<Duration> rendering_time_max(const Distribution& render) {
    if (render.kind == Distribution::Kind::exponential) return std::nullopt;
    return 2 * std::max(render.low, render.high) + std::chrono::milliseconds{500};
}

}  // namespace

void TemplateDelays::agent_step_begins(World& /*world*/, const NodeProcess& node,
                                       std::span<const client::Input> inputs) {
    const auto follow = [&](const client::TaskKey& key) {
        const NodeTasks::Task* const task = node.tasks.find(key);
        if (task == nullptr || !task->definition || !node.release().empty()) return;
        if (const auto wait = wait_max_of(*task->definition))
            nodes_[node.number()].tasks.try_emplace(key, Task{*wait});
    };
    for (const client::Input& input : inputs) {
        if (const auto* const one = std::get_if<client::TaskStarted>(&input)) follow(one->key);
        if (const auto* const one = std::get_if<client::TaskRecovered>(&input)) follow(one->key);
    }
}

void TemplateDelays::request_sent(World& world, std::uint64_t id, std::optional<std::uint32_t> from,
                                  std::uint32_t /*server*/, const schema::Request& request) {
    if (!from || *from < world.servers.size() || request.query().variable().empty()) return;
    const Lookup lookup{*from - world.endpoint_of_node(0), request.query().variable()};
    // The node has forgotten the value, or has never had it.
    if (request.query().min_index() == 0) nodes_[lookup.node].values.erase(lookup.path);
    lookups_.emplace(id, lookup);
}

void TemplateDelays::request_closed(World& world, std::uint64_t id,
                                    const schema::Response* response) {
    const auto lookup = lookups_.extract(id);
    if (lookup.empty()) return;
    const auto& [number, path] = lookup.mapped();
    Node& node = nodes_[number];
    node.values.erase(path);
    if (response != nullptr && (!response->has_failure() ||
                                static_cast<Errc>(response->failure().code()) == Errc::not_found))
        node.values[path] = number_in(response->variable());
    judge(world, world.nodes[number], node);
}

void TemplateDelays::machine_changed(World& world, std::uint32_t machine) {
    if (machine < world.servers.size()) return;
    const std::uint32_t number = machine - world.endpoint_of_node(0);
    if (world.nodes[number].agent_runs()) return;
    nodes_.erase(number);
    std::erase_if(lookups_, [&](const auto& one) { return one.second.node == number; });
}

void TemplateDelays::poll(World& world) {
    for (auto& [number, node] : nodes_) judge(world, world.nodes[number], node);
}

void TemplateDelays::judge(World& world, const NodeProcess& process, Node& node) {
    std::erase_if(node.tasks,
                  [&](const auto& one) { return !process.tasks.is_running(one.first); });
    const auto slack = rendering_time_max(world.scenario.world.tasks.render);
    if (node.tasks.empty() || !slack) return;
    const auto due = text_from([&](const std::string& path) {
        const auto value = node.values.find(path);
        return value == node.values.end() ? std::nullopt : std::optional{value->second};
    });
    // A failed write is repeated after five seconds.
    const bool can_write = process.resumes_at() < world.now() &&
                           !process.disk.is_full(world.now() - std::chrono::seconds{5} - *slack);
    const Instant now = world.now(world.endpoint_of_node(process.number()));
    for (auto& [key, task] : node.tasks) {
        const auto text = process.templates.text_of(key);
        if (std::exchange(task.text, text) != text || !due || due == text || !can_write)
            task.outdated_since.reset();
        if (!due || due == text || !can_write) continue;
        if (!task.outdated_since) {
            task.outdated_since = now;
            world.judge("templates");
        }
        const Duration age = now - *task.outdated_since;
        if (age > task.wait_max * 9 / 10) SOMETIMES("checks.template_waits_until_max");
        if (age <= task.wait_max + *slack) continue;
        world.fail("templates", "the template of allocation " + key.allocation.text() +
                                    " has been outdated for " + duration_text(age) +
                                    ", but its wait.max is " + duration_text(task.wait_max));
    }
}

}  // namespace drover::sim
