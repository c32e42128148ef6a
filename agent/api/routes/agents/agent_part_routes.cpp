// /v1/agent/servers, /v1/agent/schedulers and /v1/agent/reload: read and change a running agent's
// server list, scheduler workers and configuration.
#include <algorithm>
#include <thread>

#include "agent/api/routes/agents/inspection_routes.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr std::size_t server_addresses_max = 64;

JsonValue list_of_words(const std::vector<std::string>& words) {
    return JsonValue::Array(words.begin(), words.end());
}

void set_servers(const ExchangePtr& exchange) {
    if (exchange->parameter("address") == nullptr)
        return exchange->fail(400, "missing server address");
    std::vector<std::string> addresses;
    for (const auto& [name, value] : exchange->request().query) {
        if (name == "address") addresses.push_back(value);
    }
    if (addresses.size() > server_addresses_max)
        return exchange->fail(400, "address: at most 64 addresses are allowed, and one is enough");
    inspector_of(*exchange).set_servers(addresses, [exchange](const Result<void>& done) {
        if (done) return exchange->answer_empty();
        exchange->fail(done.error().code == Errc::overloaded ? 429 : 400, done.error().message);
    });
}

const char* need_of_method(const Exchange& exchange) {
    return exchange.is_write() ? "agent:write" : "agent:read";
}

void answer_workers(Exchange& exchange) {
    const SchedulerPool pool = inspector_of(exchange).schedulers();
    JsonValue::Array workers;
    for (const SchedulerPool::Worker& worker : pool.workers) {
        workers.push_back(JsonValue::Object{
            {"id", worker.id.text()},
            {"enabled_schedulers", list_of_words(all_scheduler_types())},
            {"started", schema::rfc3339_text(worker.started.value())},
            {"status", "Started"},
            {"workload_status", worker.is_planning ? "Scheduling" : "WaitingToDequeue"}});
    }
    exchange.answer(
        JsonValue::Object{{"server_id", pool.server}, {"schedulers", std::move(workers)}});
}

void answer_worker_config(Exchange& exchange) {
    const SchedulerPool pool = inspector_of(exchange).schedulers();
    exchange.answer(JsonValue::Object{{"server_id", pool.server},
                                      {"num_schedulers", std::int64_t{pool.count}},
                                      {"enabled_schedulers", list_of_words(pool.types)}});
}

// Returns nullopt unless every scheduler type is known and "_core" is among them.
std::optional<std::vector<std::string>> scheduler_types_in(const JsonValue* list) {
    if (list == nullptr || list->array() == nullptr) return std::nullopt;
    std::vector<std::string> types;
    for (const JsonValue& one : *list->array()) {
        if (one.text() == nullptr || std::ranges::count(all_scheduler_types(), *one.text()) == 0)
            return std::nullopt;
        if (std::ranges::count(types, *one.text()) == 0) types.push_back(*one.text());
    }
    if (std::ranges::count(types, std::string{"_core"}) == 0) return std::nullopt;
    return types;
}

void set_worker_config(Exchange& exchange) {
    const auto body = exchange.parsed_body();
    if (!body) return exchange.fail(400, "Invalid request: " + body.error().message);
    const JsonValue* const number = body->find("num_schedulers");
    const std::int64_t count = number == nullptr              ? 0
                               : number->integer() != nullptr ? *number->integer()
                                                              : -1;
    const std::int64_t most = std::max(std::thread::hardware_concurrency(),
                                       exchange.backend().config().server.num_schedulers);
    auto types = scheduler_types_in(body->find("enabled_schedulers"));
    // Nomad's clients compare the whole error text, so it cannot give details.
    if (count < 0 || count > most || !types) return exchange.fail(400, "Invalid request");
    if (count > 0 && types->size() < all_scheduler_types().size()) {
        return exchange.fail(400,
                             "Invalid request: enabled_schedulers: every worker of Drover plans "
                             "every type of job. Name service, batch, system, sysbatch and _core");
    }
    inspector_of(exchange).set_schedulers(static_cast<std::uint32_t>(count), std::move(*types));
    answer_worker_config(exchange);
}

void read_or_set_servers(const ExchangePtr& exchange) {
    exchange->require_even_without_leader(need_of_method(*exchange), [](Exchange& one) {
        if (!one.backend().config().client.enabled) return one.fail(501, "Invalid method");
        if (one.is_write()) return set_servers(one.shared_from_this());
        one.answer(list_of_words(inspector_of(one).servers()));
    });
}

template <void (*work)(Exchange&)>
void on_servers_only(const ExchangePtr& exchange) {
    exchange->require_even_without_leader(need_of_method(*exchange), [](Exchange& one) {
        if (!one.backend().config().server.enabled) return one.fail(400, "Server only endpoint");
        work(one);
    });
}

// Reloads the configuration, like SIGHUP.
void reload_agent(const ExchangePtr& exchange) {
    exchange->require_even_without_leader("agent:write", [](Exchange& one) {
        const auto reload = [self = one.shared_from_this()] {
            const auto done = self->backend().reload();
            // The detailed error is not returned, because it quotes the file, which no token may
            // read.
            if (!done)
                return self->fail(500,
                                  "the configuration has an error, and no setting has changed; "
                                  "the agent's log and `drover config validate` name it");
            self->answer_empty();
        };
        if (!one.backend().offer(reload))
            one.fail(429,
                     "too many requests of this kind are queued on this agent; try again later");
    });
}

}  // namespace

Routes agent_part_routes() {
    return {
        {on_get, "/v1/agent/servers", read_or_set_servers, "agent:read"},
        {on_write, "/v1/agent/servers", read_or_set_servers, "agent:write", no_content},
        {on_get, "/v1/agent/schedulers", on_servers_only<answer_workers>, "agent:read"},
        {on_get, "/v1/agent/schedulers/config", on_servers_only<answer_worker_config>,
         "agent:read"},
        {on_write, "/v1/agent/schedulers/config", on_servers_only<set_worker_config>, "agent:write",
         free_form, large_body()},
        {on_write, "/v1/agent/reload", reload_agent, "agent:write", no_content},
    };
}

}  // namespace drover::agent
