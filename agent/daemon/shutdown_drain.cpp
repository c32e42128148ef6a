// Requests the drain and polls until it is complete. See shutdown_drain.hpp.
#include "agent/daemon/shutdown_drain.hpp"

#include <algorithm>
#include <future>
#include <thread>

#include "agent/log/log.hpp"
#include "agent/streams/node_request.hpp"
#include "engine/base/duration.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {
namespace {

using Clock = std::chrono::steady_clock;

constexpr Duration poll_interval = std::chrono::seconds{1};
constexpr Duration answer_timeout = std::chrono::seconds{5};
constexpr Duration start_timeout = std::chrono::seconds{10};  // longer than an election
constexpr Duration deadline_grace = std::chrono::seconds{5};

Result<server::ResponsePtr> ask_servers(Backend& backend, const Uuid& node,
                                        schema::Request request) {
    const Credential own = node_credential(backend.config(), node);
    request.mutable_authentication()->set_node_id(own.node_id);
    request.mutable_authentication()->set_node_secret(own.node_secret);
    request.set_request_id(backend.mint().raw());
    request.set_region(backend.config().region);
    request.set_namespace_("*");
    const auto promise = std::make_shared<std::promise<server::ResponsePtr>>();
    auto future = promise->get_future();
    const auto ticket = backend.ask(
        std::make_shared<const schema::Request>(std::move(request)),
        [promise](server::ResponsePtr response) { promise->set_value(std::move(response)); });
    if (future.wait_for(answer_timeout) != std::future_status::ready) {
        backend.abandon(ticket);
        return fail(Errc::timed_out, "no server answers");
    }
    server::ResponsePtr response = future.get();
    if (!response->has_failure()) return response;
    return fail(static_cast<Errc>(response->failure().code()), response->failure().message());
}

// A repeated request only moves the deadline, so an unknown outcome is safe to retry.
Result<void> start_drain(Backend& backend, const Uuid& node, const ShutdownDrain& drain) {
    schema::Request request;
    auto& update = *request.mutable_update_node_drain();
    update.set_node_id(node.raw());
    update.mutable_spec()->set_deadline(drain.force ? -1 : drain.deadline.count());
    update.mutable_spec()->set_ignore_system_jobs(drain.ignore_system_jobs);
    auto& reason = *update.add_meta();
    reason.set_key("message");
    reason.set_value("the agent is shutting down");
    const auto began = Clock::now();
    while (true) {
        const auto answer = ask_servers(backend, node, request);
        if (answer) return {};
        if (Clock::now() - began >= start_timeout)
            return fail(answer.error().code, "the drain did not start: " + answer.error().message);
        std::this_thread::sleep_for(poll_interval);
    }
}

bool is_stopping(const schema::Allocation& allocation) {
    const std::string& status = allocation.client_status();
    return (status == "running" || status == "pending") &&
           (allocation.desired_status() != "run" || allocation.desired_transition().migrate());
}

// Also checks the allocations, because a drain that reaches its deadline completes before its tasks
// have stopped.
bool is_drained(Backend& backend, const Uuid& node) {
    schema::Request request;
    request.mutable_query()->set_node(node.raw());
    const auto row = ask_servers(backend, node, request);
    if (!row || (*row)->node().has_drain_strategy()) return false;
    request.mutable_query()->set_node_allocations(node.raw());
    const auto list = ask_servers(backend, node, request);
    if (!list) return false;
    const auto& allocations = (*list)->allocations().allocations();
    return std::none_of(allocations.begin(), allocations.end(), is_stopping);
}

}  // namespace

Result<void> drain_own_node(Backend& backend, const Uuid& node, const ShutdownDrain& drain) {
    if (auto started = start_drain(backend, node, drain); !started) return started;
    log(LogLevel::info, "client", "the node is draining; a second signal stops the agent at once");
    const auto began = Clock::now();
    while (!is_drained(backend, node)) {
        if (drain.deadline > Duration{} && Clock::now() - began - deadline_grace > drain.deadline) {
            return fail(Errc::timed_out, "the drain did not finish within its deadline of " +
                                             duration_text(drain.deadline));
        }
        std::this_thread::sleep_for(poll_interval);
    }
    log(LogLevel::info, "client",
        "the drain has ended; `drover node eligibility -enable` lets the node take work again");
    return {};
}

}  // namespace drover::agent
