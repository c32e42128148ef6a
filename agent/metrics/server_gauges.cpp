// See server_gauges.hpp.
#include "agent/metrics/server_gauges.hpp"

#include <future>

#include "agent/server_host.hpp"
#include "io/clock.hpp"

namespace drover::agent::metrics {
namespace {

constexpr Duration engine_patience = std::chrono::seconds{2};

// `ask` gets a callback, which may be called late or never.
template <class Answer, class Ask>
std::optional<Answer> await_engine(const Ask& ask) {
    const auto promise = std::make_shared<std::promise<Answer>>();
    auto future = promise->get_future();
    ask([promise](Answer answer) { promise->set_value(std::move(answer)); });
    if (future.wait_for(engine_patience) != std::future_status::ready) return std::nullopt;
    return future.get();
}

server::ResponsePtr response_of(ServerHost& server, schema::Request request) {
    request.set_timeout_ns(engine_patience.count());
    const auto response = await_engine<server::ResponsePtr>(
        [&](auto then) { server.reception().ask_as_server(std::move(request), std::move(then)); });
    return response ? *response : std::make_shared<const schema::Response>();
}

void gather_autopilot(ServerHost& server, Report& to) {
    schema::Request request;
    request.mutable_autopilot_health();
    const server::ResponsePtr response = response_of(server, std::move(request));
    if (!response->has_autopilot_health()) return;
    const schema::AutopilotHealth& health = response->autopilot_health();
    to.gauges.push_back({"nomad.autopilot.healthy", health.healthy() ? 1.0 : 0.0});
    to.gauges.push_back(
        {"nomad.autopilot.failure_tolerance", static_cast<double>(health.failure_tolerance())});
    const Instant now = io::now();
    for (const schema::ServerHealth& one : health.servers()) {
        if (one.leader() || !one.alive()) continue;
        server.meter().last_contact.add_since(now - Duration{one.last_contact_ns()}, now);
    }
}

Labels labels_of_job(const schema::Job& job) {
    Labels labels{{"job", job.id()}, {"namespace", job.namespace_()}};
    for (const std::string kind : {"dispatch", "periodic"}) {
        const std::string opening = job.parent_id() + "/" + kind + "-";
        if (!job.id().starts_with(opening)) continue;
        labels.emplace_back("parent_id", job.parent_id());
        labels.emplace_back(kind + "_id", job.id().substr(opening.size()));
    }
    return labels;
}

void gather_summary(const schema::Job& job, const schema::JobSummary& summary, Report& to) {
    for (const schema::TaskGroupSummary& group : summary.summary()) {
        const auto labels = std::make_shared<Labels>(labels_of_job(job));
        labels->emplace_back("task_group", group.group());
        const auto add = [&](const std::string& state, std::int32_t count) {
            to.gauges.push_back({"nomad.job_summary." + state, static_cast<double>(count), labels});
        };
        add("queued", group.queued());
        add("starting", group.starting());
        add("running", group.running());
        add("complete", group.complete());
        add("failed", group.failed());
        add("lost", group.lost());
        add("unknown", group.unknown());
    }
}

void gather_state(const state::StateView& view, const Telemetry& telemetry, Report& to) {
    std::map<std::string, double> jobs{{"pending", 0.0}, {"running", 0.0}, {"dead", 0.0}};
    for (const state::JobPtr& job : view.jobs()) {
        ++jobs[job->status()];
        if (job->dispatched() && telemetry.disable_dispatched_job_summary_metrics) continue;
        if (const auto summary = view.job_summary({job->namespace_(), job->id()}))
            gather_summary(*job, *summary, to);
    }
    for (const auto& [status, count] : jobs)
        to.gauges.push_back({"nomad.job_status." + status, count});
    double escaped = 0;
    for (const state::EvaluationPtr& evaluation : view.evaluations()) {
        if (evaluation->escaped_computed_class() && evaluation->status() == "blocked") ++escaped;
    }
    to.gauges.push_back({"nomad.blocked_evals.total_escaped", escaped});
    to.gauges.push_back({"nomad.blocked_evals.total_quota_limit", 0});  // there are no quotas
}

}  // namespace

void gather_server(ServerHost& server, const Telemetry& telemetry, Report& to) {
    schema::Request request;
    request.set_consistency(schema::STALE);
    request.mutable_query()->mutable_gauges();
    const server::ResponsePtr response = response_of(server, std::move(request));
    for (const auto& gauge : response->gauges().gauges())
        to.gauges.push_back({gauge.key(), gauge.value()});
    if (server.running() && server.meter().leads()) {
        gather_autopilot(server, to);
        const auto view =
            await_engine<state::StateView>([&](auto then) { server.show_state(std::move(then)); });
        if (view) gather_state(*view, telemetry, to);
    }
    server.meter().report(io::now(), telemetry.in_memory_retention_period, to);
}

}  // namespace drover::agent::metrics
