// The routes that restart, signal or pause the tasks of an allocation.
#include "agent/api/answers/file_answer.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/quoted.hpp"
#include "io/os/processes/signals.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

// Returns a string member of the body, or "" if it is absent. Returns nullopt after sending an
// error response for another type.
std::optional<std::string> text_of(const ExchangePtr& exchange, const JsonValue& body,
                                   const char* name) {
    const JsonValue* const found = body.find(name);
    if (found == nullptr || found->is_null()) return std::string{};
    if (found->text() != nullptr) return *found->text();
    exchange->fail(400, std::string{name} + ": expected a string, not " + found->kind());
    return std::nullopt;
}

std::optional<TaskRequest> parse_restart_request(const ExchangePtr& exchange,
                                                 const JsonValue& body) {
    const auto task = text_of(exchange, body, "TaskName");
    if (!task) return std::nullopt;
    const JsonValue* const all = body.find("AllTasks");
    const bool has_all = all != nullptr && !all->is_null();
    if (has_all && all->boolean() == nullptr) {
        exchange->fail(400, std::string{"AllTasks: expected a boolean, not "} + all->kind());
        return std::nullopt;
    }
    const bool all_tasks = has_all && *all->boolean();
    if (all_tasks && !task->empty()) {
        exchange->fail(400, "TaskName and AllTasks exclude each other: set one of them");
        return std::nullopt;
    }
    return TaskRequest{{}, TaskRequest::Kind::restart, *task, all_tasks, {}};
}

std::optional<TaskRequest> parse_signal_request(const ExchangePtr& exchange,
                                                const JsonValue& body) {
    const auto task = text_of(exchange, body, "Task");
    const auto signal = task ? text_of(exchange, body, "Signal") : std::nullopt;
    if (!signal) return std::nullopt;
    if (signal->empty()) {
        exchange->fail(400, "Signal must be set, as \"SIGHUP\"");
        return std::nullopt;
    }
    if (!drivers::parse_signal(*signal)) {
        exchange->fail(400, "invalid signal " + drover::quoted(*signal) +
                                "; use a name such as SIGTERM or a number");
        return std::nullopt;
    }
    return TaskRequest{{}, TaskRequest::Kind::signal, *task, false, *signal};
}

std::optional<TaskRequest> parse_pause_request(const ExchangePtr& exchange, const JsonValue& body) {
    const auto task = text_of(exchange, body, "Task");
    const auto state = task ? text_of(exchange, body, "ScheduleState") : std::nullopt;
    if (!state) return std::nullopt;
    TaskRequest task_request{{}, TaskRequest::Kind::change_hours, *task};
    if (*state == "run") {
        task_request.hours = TaskRequest::ScheduleOverride::run;
    } else if (*state == "scheduled") {
        task_request.hours = TaskRequest::ScheduleOverride::scheduled;
    } else if (*state != "pause") {
        exchange->fail(400, "Not a valid task schedule state: ScheduleState is \"" + *state +
                                "\"; write pause, run or scheduled");
        return std::nullopt;
    }
    return task_request;
}

using TaskRequestParser = std::optional<TaskRequest> (*)(const ExchangePtr&, const JsonValue&);

template <TaskRequestParser parse, bool needs_body = true>
void operate_on_tasks(const ExchangePtr& exchange, const std::string& allocation) {
    const auto id = Uuid::from_text(allocation);
    if (!id) return exchange->fail(404, "Unknown allocation \"" + allocation + "\"");
    std::optional<JsonValue> body = JsonValue::Object{};
    if (needs_body || !exchange->request().body.empty()) body = exchange->body();
    if (!body) return;
    if (body->object() == nullptr) return exchange->fail(400, "the body must be a JSON object");
    auto task_request = parse(exchange, *body);
    if (!task_request) return;
    task_request->allocation = *id;
    ask_node_of_allocation(exchange, *task_request);
}

}  // namespace

Routes task_routes() {
    return {
        {on_write, "/v1/client/allocation/{id}/restart",
         operate_on_tasks<parse_restart_request, false>, "alloc-lifecycle", free_form,
         small_body()},
        {on_write, "/v1/client/allocation/{id}/signal", operate_on_tasks<parse_signal_request>,
         "alloc-lifecycle", free_form, small_body()},
        {on_write, "/v1/client/allocation/{id}/pause", operate_on_tasks<parse_pause_request>,
         "pause-allocation", free_form, small_body()},
    };
}

}  // namespace drover::agent
