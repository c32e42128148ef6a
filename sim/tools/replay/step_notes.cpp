#include "sim/tools/replay/step_notes.hpp"

#include "engine/base/match.hpp"
#include "engine/schema/request.pb.h"

namespace drover::sim {
namespace {

using Kind = RunNote::Kind;

StateLine role_line(const server::Server& engine) {
    return {"servers", "self", "this server", "",
            std::string{engine.raft().leads() ? "leader" : "follower"} + ", term " +
                std::to_string(engine.raft().term().value())};
}

std::string task_label(const client::TaskKey& key) {
    return "task " + key.task + " of " + allocation_label({}, key.allocation);
}

}  // namespace

std::vector<StateLine> engine_state(const server::Server& engine) {
    std::vector<StateLine> lines = state_lines(engine.view(), 0);
    lines.insert(lines.begin(), role_line(engine))->text +=
        ", applied index " + std::to_string(engine.view().applied_index()) + ", digest " +
        engine.view().digest().text();
    return lines;
}

std::vector<StateLine> engine_state(const client::Client& engine) {
    std::vector<StateLine> lines;
    for (const client::AllocationSummary& one : engine.allocations()) {
        const std::string id = one.id.text(), name = one.name + " (" + id.substr(0, 8) + ")";
        lines.push_back({"allocations", id, name, "", one.client_status});
        for (const client::TaskSummary& task : one.tasks) {
            lines.push_back({"tasks", id + "/" + task.name, task.name + " of " + name, "",
                             task.state->state() + ", attempt " + std::to_string(task.attempt)});
        }
    }
    return lines;
}

void StepNotes::begin_step(std::uint64_t step, Duration time) {
    step_ = step;
    time_ = time;
    writer_.add({.kind = Kind::routine, .machine = 0, .text = "step", .at = Instant{time}});
}

void StepNotes::add(Kind kind, const std::string& text, const StateLine& subject) {
    writer_.add({.kind = kind,
                 .machine = 0,
                 .text = text + " (step " + std::to_string(step_) + ")",
                 .table = subject.table,
                 .subject = subject.name,
                 .job = subject.job,
                 .at = Instant{time_}});
}

void StepNotes::add_request(const state::StateView& view, const schema::Request& request) {
    if (!request.has_query() && !request.has_update_node_status())
        add(Kind::request, request_text(view, request));
}

void StepNotes::add_if_changed(const StateLine& line) {
    if (std::exchange(texts_[line.id], line.text) != line.text)
        add(line.table == "servers" ? Kind::machine : Kind::state, line.text, line);
}

void StepNotes::describe(const server::Server& engine, const std::vector<server::Input>& inputs,
                         const std::vector<server::Effect>& effects) {
    for (const server::Input& input : inputs) {
        if (const auto* const one = std::get_if<server::RequestReceived>(&input))
            add_request(engine.view(), *one->request);
    }
    for (const server::Effect& effect : effects) {
        if (const auto* const one = std::get_if<Report>(&effect)) add(Kind::log, one->text);
        if (const auto* const one = std::get_if<server::Halt>(&effect))
            add(Kind::fault, one->reason);
    }
    add_if_changed(role_line(engine));
    const std::uint64_t before = std::exchange(applied_index_, engine.view().applied_index());
    if (before == applied_index_) return;
    for (const StateLine& line : state_lines(engine.view(), before)) add_if_changed(line);
}

void StepNotes::describe(const client::Client& engine, const std::vector<client::Input>& inputs,
                         const std::vector<client::Effect>& effects) {
    for (const client::Input& input : inputs) {
        if (const auto* const one = std::get_if<client::TaskExited>(&input))
            add(Kind::task,
                task_label(one->key) + " exits with " + std::to_string(one->status.exit_code));
        if (const auto* const one = std::get_if<client::RequestFailed>(&input))
            add(Kind::request, "a request fails: " + one->reason);
    }
    const Match describe_effect{
        [&](const Report& one) { add(Kind::log, one.text); },
        [&](const client::SendRequest& one) { add_request({}, *one.request); },
        [&](const client::StartTask& one) { add(Kind::task, task_label(one.key) + " is started"); },
        [&](const client::StopTask& one) { add(Kind::task, task_label(one.key) + " is stopped"); },
        [&](const client::WriteState&) {
            for (const StateLine& line : engine_state(engine)) add_if_changed(line);
        },
        [](const auto&) {}};
    for (const client::Effect& effect : effects) std::visit(describe_effect, effect);
}

std::string StepNotes::finish(const std::string& machine, const std::string& failure) {
    if (!failure.empty()) add(Kind::violation, failure);
    return writer_.finish("Recording of " + machine, std::nullopt, time_, {machine});
}

}  // namespace drover::sim
