#include "agent/daemon/local_client.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "agent/api/json/checks.hpp"
#include "agent/api/json/stats.hpp"
#include "agent/client/identity/stored_jwt.hpp"
#include "agent/log/log.hpp"
#include "engine/client/pause_state.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/view.pb.h"

namespace drover::agent {

Result<void> LocalClient::start(const std::string& http_address, AskServer ask,
                                Migrations::Open open_data, Poller& poller) {
    if (config_.client.drain_on_shutdown && !config_.leave_on_terminate &&
        !config_.leave_on_interrupt) {
        log(LogLevel::warn, "agent",
            "client.drain_on_shutdown has no effect; set leave_on_terminate or leave_on_interrupt");
    }
    auto started = ClientHost::start(config_, http_address, std::move(ask), std::move(open_data));
    if (!started) return tl::unexpected{started.error()};
    host_ = std::move(*started);
    usage_sampling_ = poller.begin([this] {
        // A busy agent skips a sample.
        (void)work_.offer([this] { usage_history_.sample_all(*host_); });
        return UsageHistory::sample_interval;
    });
    return {};
}

LocalFiles LocalClient::find_files(const FileRequest& request) const {
    if (!host_) return {};
    LocalFiles files{host_->directories().path_of(request.allocation), {}};
    const bool follows_output = request.follow && request.wanted == FileRequest::Wanted::output;
    if (follows_output && !files.directory.empty())
        files.has_ended = host_->engine().watch_end(request.allocation, request.task);
    return files;
}

Result<schema::JsonValue> LocalClient::measure(const TaskRequest& request) {
    using Kind = TaskRequest::Kind;
    if (request.kind == Kind::measure_node) {
        schema::JsonValue stats = host_stats_json(config_.alloc_dir());
        stats.set("DeviceStats", host_->plugins().device_stats());
        return stats;
    }
    if (request.kind == Kind::measure_allocation)
        return allocation_stats_json(request.allocation, request.task,
                                     host_->running_tasks().main_processes(request.allocation),
                                     host_->running_tasks().reported_usage(request.allocation));
    if (request.kind != Kind::search_log)
        return schema::to_json_value(usage_history_.read(*host_, request.allocation, request.task));
    const std::string directory = host_->directories().path_of(request.allocation);
    if (directory.empty()) return fail(Errc::not_found, "the node has no files of this allocation");
    return search_log(directory + "/alloc/logs", request.task, request.search)
        .map([](const auto& found) { return schema::to_json_value(found); });
}

void LocalClient::execute(const TaskRequest& task_request, FileReceiver receiver) {
    if (!host_)
        return receiver.on_end(Error{Errc::not_found, "this agent runs no tasks yet; try again"});
    using Json = schema::JsonValue;
    using Kind = TaskRequest::Kind;
    const auto respond = [receiver](const Result<Json>& result) {
        if (!result) return receiver.on_end(result.error());
        (void)receiver.on_chunk({"", 0, schema::print_json(*result), ""});
        receiver.on_end({});
    };
    if (task_request.kind == Kind::tell_hours) {
        return host_->engine().inspect([task_request, respond](const client::Client& engine) {
            const auto state = client::pause_state(engine.allocations(), task_request.allocation,
                                                   task_request.task);
            respond(state.map(
                [](const auto& text) { return Json{Json::Object{{"ScheduleState", text}}}; }));
        });
    }
    if (task_request.kind == Kind::tell_checks) {
        return host_->engine().inspect([task_request, respond](const client::Client& engine) {
            // An allocation that has not arrived yet, or whose files were removed, has no results.
            const auto checks = engine.checks(task_request.allocation);
            respond(checks ? checks_json(*checks) : Json{Json::Object{}});
        });
    }
    const bool renews = task_request.kind == Kind::renew_identity;
    if (renews || task_request.kind == Kind::tell_identity) {
        return host_->ask_identity(renews, [respond, renews](const Result<StoredJwt>& held) {
            if (!held) return respond(tl::unexpected{held.error()});
            respond(Json{renews ? Json::Object{} : Json::Object{{"Claims", held->claims}}});
        });
    }
    constexpr std::array blocking{Kind::measure_node, Kind::measure_allocation, Kind::node_usage,
                                  Kind::allocation_usage, Kind::search_log};
    if (std::ranges::count(blocking, task_request.kind) == 0)
        return host_->engine().execute(task_request, std::move(receiver.on_end));
    if (work_.offer([this, task_request, respond] { respond(measure(task_request)); })) return;
    receiver.on_end(
        Error{Errc::overloaded,
              "too many requests for statistics are waiting on this agent; try again later"});
}

std::unique_ptr<ExecStream> LocalClient::run(ExecRequest task_request, CommandReceiver receiver) {
    if (host_) return host_->run(std::move(task_request), std::move(receiver));
    receiver.on_output(
        {.failure = Error{Errc::not_found, "this agent runs no tasks yet; try again"}});
    return nullptr;
}

}  // namespace drover::agent
