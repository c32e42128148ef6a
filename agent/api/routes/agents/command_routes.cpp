// The routes that run commands in tasks, over a WebSocket, and that list a job's actions.
#include <utility>

#include "agent/api/answers/exec_answer.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

const schema::TaskGroup* group_of(const schema::Allocation& allocation) {
    for (const auto& group : allocation.job().task_groups()) {
        if (group.name() == allocation.task_group()) return &group;
    }
    return nullptr;
}

tl::unexpected<Error> unknown_allocation(const Uuid& id) {
    return fail(Errc::not_found, "Unknown allocation \"" + id.text() + "\"");
}

// Validates the task name. An empty name selects the task if the group has only one.
Result<std::string> task_of(const schema::Allocation& allocation, const std::string& named) {
    std::string names;
    const schema::TaskGroup* const group = group_of(allocation);
    for (int i = 0; group != nullptr && i < group->tasks_size(); ++i) {
        const std::string& name = group->tasks(i).name();
        if (name == named || (named.empty() && group->tasks_size() == 1)) return name;
        names += (names.empty() ? "" : ", ") + name;
    }
    return fail(Errc::invalid_argument,
                (named.empty() ? "must provide task name" : "unknown task name \"" + named + "\"") +
                    "; the allocation has: " + names);
}

// Parses a non-empty JSON array of strings: the program and its arguments.
Result<std::vector<std::string>> arguments_of(const std::string& command_json) {
    const auto json = schema::parse_json(command_json, {.rejects_invalid_text = true});
    std::vector<std::string> arguments;
    const bool is_list = json && json->array() != nullptr;
    for (const JsonValue& one : is_list ? *json->array() : JsonValue::Array{}) {
        if (one.text() == nullptr || one.text()->contains('\0')) break;
        arguments.push_back(*one.text());
    }
    if (is_list && !arguments.empty() && arguments.size() == json->array()->size())
        return arguments;
    return fail(Errc::invalid_argument,
                "command: expected the program and its arguments as a JSON array of strings, as "
                "[\"ls\",\"-l\"]");
}

// Returns an action's program and arguments, or an empty list if the task has no such action.
std::vector<std::string> action_of(const schema::Task& task, const std::string& name) {
    for (const schema::Action& action : task.actions()) {
        if (action.name() != name) continue;
        std::vector<std::string> arguments{action.command()};
        arguments.insert(arguments.end(), action.args().begin(), action.args().end());
        return arguments;
    }
    return {};
}

// Looks the action up in the allocation's own job version, because a later version may have changed
// it.
Result<ExecTarget> find_action(const schema::Response& response, ExecRequest exec_request,
                               const std::string& job, const std::string& in_group,
                               const std::string& action) {
    const schema::Allocation& allocation = response.allocation();
    const auto node = Uuid::from_raw(allocation.node_id());
    if (!node) return unknown_allocation(exec_request.allocation);
    if (allocation.job_id() != job) {
        return fail(Errc::invalid_argument, "allocation " + exec_request.allocation.text() +
                                                " does not belong to job \"" + job + "\"");
    }
    const schema::TaskGroup* const group = group_of(allocation);
    if (!in_group.empty() && in_group != allocation.task_group()) {
        return fail(Errc::invalid_argument, "allocation " + exec_request.allocation.text() +
                                                " does not belong to group \"" + in_group + "\"");
    }
    for (int i = 0; group != nullptr && i < group->tasks_size(); ++i) {
        const schema::Task& task = group->tasks(i);
        if (!exec_request.task.empty() && task.name() != exec_request.task) continue;
        exec_request.arguments = action_of(task, action);
        if (exec_request.arguments.empty()) continue;
        exec_request.task = task.name();
        return ExecTarget{*node, std::move(exec_request)};
    }
    return fail(Errc::not_found,
                "action \"" + action + "\" not found" +
                    (exec_request.task.empty() ? "" : " in task \"" + exec_request.task + "\"") +
                    "; `drover job action -job " + job + "` lists the job's actions");
}

void run_job_action(const ExchangePtr& exchange, const std::string& job) {
    const std::string action = exchange->text("action");
    const auto id = Uuid::from_text(exchange->text("allocID"));
    const auto tty = exchange->truth("tty");
    if (!tty) return;
    if (action.empty()) return exchange->fail(400, "must provide action name");
    if (!id) return exchange->fail(400, "must provide a valid allocID");
    answer_with_command(exchange, *id,
                        [job, group = exchange->text("group"), action,
                         exec_request = ExecRequest{*id, exchange->text("task"), {}, *tty}](
                            const schema::Response& response) {
                            return find_action(response, exec_request, job, group, action);
                        });
}

void answer_job_actions(Exchange& one, const schema::Response& response) {
    JsonValue::Array actions;
    for (const auto& group : response.job().task_groups()) {
        for (const auto& task : group.tasks()) {
            for (const auto& action : task.actions()) {
                const JsonValue::Array arguments(action.args().begin(), action.args().end());
                actions.push_back(JsonValue::Object{{"Name", action.name()},
                                                    {"Command", action.command()},
                                                    {"Args", null_if_empty(arguments)},
                                                    {"TaskGroupName", group.name()},
                                                    {"TaskName", task.name()},
                                                    {"JobID", response.job().id()}});
            }
        }
    }
    one.answer(std::move(actions), &response);
}

void exec_in_task(const ExchangePtr& exchange, const std::string& allocation) {
    const auto id = Uuid::from_text(allocation);
    if (!id) return exchange->fail(404, "Unknown allocation \"" + allocation + "\"");
    const auto tty = exchange->truth("tty");
    if (!tty) return;
    auto arguments = arguments_of(exchange->text("command"));
    if (!arguments) return exchange->fail(400, arguments.error().message);
    ExecRequest exec_request{*id, exchange->text("task"), std::move(*arguments), *tty};
    answer_with_command(exchange, *id,
                        [exec_request = std::move(exec_request)](
                            const schema::Response& response) -> Result<ExecTarget> {
                            const auto node = Uuid::from_raw(response.allocation().node_id());
                            if (!node) return unknown_allocation(exec_request.allocation);
                            ExecTarget exec_target{*node, exec_request};
                            auto task = task_of(response.allocation(), exec_request.task);
                            if (!task) return tl::unexpected{task.error()};
                            exec_target.exec_request.task = std::move(*task);
                            return exec_target;
                        });
}

}  // namespace

Routes command_routes() {
    return {
        {on_get, "/v1/client/allocation/{id}/exec", exec_in_task, "alloc-exec", raw_bytes},
        {on_get, "/v1/job/{id+}/action", run_job_action, "alloc-exec", raw_bytes},
        {on_get, "/v1/job/{id+}/actions", read_one<&schema::Query::mutable_job, answer_job_actions>,
         "read-job"},
    };
}

}  // namespace drover::agent
