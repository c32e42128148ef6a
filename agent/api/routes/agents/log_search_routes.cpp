// /v1/client/fs/search/ID searches a task's log on its node.
#include "agent/api/answers/file_answer.hpp"
#include "agent/api/http/number_in.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/streams/required_capabilities.hpp"
#include "engine/base/quoted.hpp"

namespace drover::agent {
namespace {

Result<LogSearch> log_search_of(const Exchange& exchange) {
    const std::string type = exchange.text("type");
    if (type != "stdout" && type != "stderr")
        return fail(Errc::invalid_argument, "must provide log type (stdout/stderr)");
    LogSearch search;
    search.is_stderr = type == "stderr";
    search.is_regex = exchange.parameter("regex") != nullptr;
    if (search.is_regex && exchange.parameter("text") != nullptr)
        return fail(Errc::invalid_argument, "text and regex exclude each other; leave one out");
    search.pattern = exchange.text(search.is_regex ? "regex" : "text");
    search.before = exchange.text("before");
    for (const auto& [name, target] :
         {std::pair{"limit", &search.limit}, {"context", &search.context}}) {
        const std::string* const text = exchange.parameter(name);
        const auto number = text == nullptr ? *target : number_in<std::uint32_t>(*text);
        if (!number)
            return fail(Errc::invalid_argument, std::string{name} + " is " +
                                                    drover::quoted(exchange.text(name)) +
                                                    "; write a number of lines");
        *target = *number;
    }
    return search;
}

void search_task_log(const ExchangePtr& exchange, const std::string& allocation) {
    const auto id = Uuid::from_text(allocation);
    if (!id) return exchange->fail(400, "must provide a valid alloc id");
    const auto search = log_search_of(*exchange);
    if (!search) return exchange->fail(400, search.error().message);
    const TaskRequest request{.allocation = *id,
                              .kind = TaskRequest::Kind::search_log,
                              .task = exchange->text("task"),
                              .search = *search};
    exchange->ask(exchange->allocation_request(*id, required_capability(request)),
                  [exchange, request](Exchange&, const schema::Response& response) {
                      const auto node = Uuid::from_raw(response.allocation().node_id());
                      if (!node || task_in(response.allocation(), request.task) == nullptr)
                          return exchange->fail(
                              400, "unknown task name " + drover::quoted(request.task));
                      answer_with_result(exchange, *node, request);
                  });
}

}  // namespace

Routes log_search_routes() {
    return {
        {on_get, "/v1/client/fs/search/{id}", search_task_log, "read-logs"},
    };
}

}  // namespace drover::agent
