// Collects a server's gauges from its engine and from the replicated state. See gauges.hpp.
#include "agent/server/gauges.hpp"

#include <future>
#include <set>

#include "agent/metrics/task_labels.hpp"
#include "agent/server/server_host.hpp"
#include "engine/state/quotas/ledger.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/views/diagnosis.hpp"
#include "engine/views/waits/wait_kinds.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::metrics {
namespace {

constexpr Duration gauge_query_timeout = std::chrono::seconds{2};

// Waits for the engine's response, with a timeout. `ask` receives a callback, which the engine may
// call late or never.
template <class Answer, class Ask>
std::optional<Answer> await_engine(const Ask& ask) {
    const auto promise = std::make_shared<std::promise<Answer>>();
    auto future = promise->get_future();
    ask([promise](Answer answer) { promise->set_value(std::move(answer)); });
    if (future.wait_for(gauge_query_timeout) != std::future_status::ready) return std::nullopt;
    return future.get();
}

server::ResponsePtr response_of(ServerHost& server, schema::Request request) {
    request.set_timeout_ns(gauge_query_timeout.count());
    const auto response = await_engine<server::ResponsePtr>(
        [&](auto then) { server.front_end().ask_as_server(std::move(request), std::move(then)); });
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
    add_parent_labels(job, labels);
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

void gather_serving(const state::StateView& view, const state::JobPtr& job, Report& to) {
    const views::Diagnosis diagnosis = views::diagnose(view, job, views::Amounts::none);
    for (const auto& [name, group] : diagnosis.groups) {
        const auto labels = std::make_shared<Labels>(labels_of_job(*job));
        labels->emplace_back("task_group", name);
        const auto add = [&](const std::string& figure, std::int64_t value) {
            to.gauges.push_back(
                {"nomad.job_summary." + figure, static_cast<double>(value), labels});
        };
        add("serving", group.serving());
        add("desired", group.desired());
        add("down_since", group.down_since() / 1'000'000'000);
    }
}

void gather_waits_by_kind(const state::StateView& view, Report& to) {
    // Finished batch jobs are the most numerous, and only their stops can wait.
    std::set<state::JobKey> jobs;
    for (const state::JobPtr& job : view.jobs()) {
        if (job->status() != "dead" || !job->type().ends_with("batch"))
            jobs.insert(state::key_of(*job));
    }
    for (const state::AllocationPtr& row : state::ending_allocations(view.tables()))
        jobs.insert(state::job_of(*row));
    std::map<std::string, double> counts;
    for (const views::WaitRule& rule : views::wait_rules()) counts.emplace(rule.name, 0);
    for (const state::JobKey& job : jobs) {
        for (const schema::Wait& wait : views::waits_of(view, job, views::Amounts::none))
            ++counts[wait.kind()];
    }
    for (const auto& [kind, count] : counts)
        to.gauges.push_back(
            {"nomad.waits", count, std::make_shared<const Labels>(Labels{{"kind", kind}})});
}

// The resources that failed placements requested, in MHz and MB.
struct MissingResources {
    double cpu{}, memory{};
};
struct Shortage {
    std::map<Labels, MissingResources> by_job, by_node_group;
};

void add_shortage(const schema::Evaluation& evaluation, Shortage& shortage) {
    for (const auto& group : evaluation.failed_tg_allocs()) {
        const schema::AllocMetric& failed = group.value();
        const auto add_to = [&failed](MissingResources& sum) {
            for (const auto& task : failed.resources_exhausted()) {
                sum.cpu += task.value().cpu();
                sum.memory += task.value().memory_mb();
            }
        };
        add_to(shortage.by_job[Labels{{"job", evaluation.job_id()},
                                      {"namespace", evaluation.namespace_()}}]);
        std::vector<std::string> classes;
        for (const auto& pair : failed.class_exhausted()) classes.push_back(pair.key());
        if (classes.empty()) classes.emplace_back();
        for (const auto& datacenter : failed.nodes_available()) {
            for (const std::string& node_class : classes) {
                add_to(shortage.by_node_group[Labels{{"datacenter", datacenter.key()},
                                                     {"node_class", node_class},
                                                     {"node_pool", failed.node_pool()}}]);
            }
        }
    }
}

void gather_shortage(const std::string& prefix, const std::map<Labels, MissingResources>& sums,
                     Report& to) {
    for (const auto& [labels, sum] : sums) {
        const auto shared = std::make_shared<const Labels>(labels);
        to.gauges.push_back({prefix + "cpu", sum.cpu, shared});
        to.gauges.push_back({prefix + "memory", sum.memory, shared});
    }
}

void gather_wait(const schema::Evaluation& evaluation, WallTime now, Report& to) {
    const std::chrono::duration<double> left = WallTime{evaluation.wait_until()} - now;
    if (left.count() <= 0) return;
    const auto labels =
        std::make_shared<const Labels>(Labels{{"eval_id", state::to_uuid(evaluation.id()).text()},
                                              {"job", evaluation.job_id()},
                                              {"namespace", evaluation.namespace_()}});
    to.gauges.push_back({"nomad.broker.eval_waiting", left.count(), labels});
}

void gather_evaluations(const state::StateView& view, Report& to) {
    const WallTime now = io::wall_now();
    double escaped = 0;
    // A new blocked evaluation has not run yet, so its missing resources are read from the
    // evaluation that created it. A system job's evaluation creates one blocked evaluation per
    // node, but is counted only once.
    std::set<std::string> counted;
    Shortage shortage;
    double over_quota = 0;
    for (const state::EvaluationPtr& evaluation : view.evaluations()) {
        if (evaluation->status() == "pending") gather_wait(*evaluation, now, to);
        if (evaluation->status() != "blocked") continue;
        if (evaluation->escaped_computed_class()) ++escaped;
        if (!evaluation->quota_limit_reached().empty()) ++over_quota;
        state::EvaluationPtr failed = evaluation;
        if (failed->failed_tg_allocs().empty() && !failed->previous_eval().empty())
            failed = view.evaluation(state::to_uuid(evaluation->previous_eval()));
        if (failed && counted.insert(failed->id()).second) add_shortage(*failed, shortage);
    }
    gather_shortage("nomad.blocked_evals.", shortage.by_node_group, to);
    gather_shortage("nomad.blocked_evals.job.", shortage.by_job, to);
    to.gauges.push_back({"nomad.blocked_evals.total_escaped", escaped});
    to.gauges.push_back({"nomad.blocked_evals.total_quota_limit", over_quota});
}

void gather_replication(const schema::ServerStatus& status, Report& to) {
    if (!status.has_replication()) return;
    const std::chrono::duration<double> lag = Duration{status.replication().lag()};
    const bool is_healthy = status.replication().problem().empty() && lag.count() == 0;
    to.gauges.push_back({"nomad.replication.lag", lag.count()});
    to.gauges.push_back({"nomad.replication.healthy", is_healthy ? 1.0 : 0.0});
}

void gather_quotas(const state::Tables& tables, Report& to) {
    for (const auto& quota : tables.of<state::Quotas>().all()) {
        const schema::QuotaLimit* const limit = state::local_limit(tables, *quota);
        if (limit == nullptr) continue;
        const auto labels = std::make_shared<Labels>(
            Labels{{"quota_name", quota->name()}, {"region", limit->region()}});
        const auto add = [&](const std::string& prefix, const schema::QuotaResources& amounts) {
            for (const auto& [name, amount] :
                 {std::pair{"cpu", amounts.cpu()},
                  {"cores", amounts.cores()},
                  {"memory_mb", amounts.memory_mb()},
                  {"memory_max_mb", amounts.memory_max_mb()},
                  {"storage.variables_mb", amounts.storage().variables_mb()},
                  {"storage.host_volumes_mb", amounts.storage().host_volumes_mb()}})
                to.gauges.push_back({prefix + name, static_cast<double>(amount), labels});
        };
        add("nomad.quota.utilization.",
            state::quota_usage(tables, *quota).used(0).value().region_limit());
        add("nomad.quota.limit.", limit->region_limit());
    }
}

void gather_backups(const SnapshotHost& backups, Report& to) {
    const auto status = backups.status();
    if (!status) return;
    using Seconds = std::chrono::duration<double>;
    to.gauges.push_back(
        {"nomad.snapshot_schedule.age_seconds", Seconds{io::wall_now() - status->since}.count()});
    to.gauges.push_back(
        {"nomad.snapshot_schedule.interval_seconds", Seconds{backups.rules().interval}.count()});
    to.gauges.push_back({"nomad.snapshot_schedule.failing", status->error.empty() ? 0.0 : 1.0});
}

void gather_state(const state::StateView& view, const Telemetry& telemetry, Report& to) {
    std::map<std::string, double> jobs{{"pending", 0.0}, {"running", 0.0}, {"dead", 0.0}};
    for (const state::JobPtr& job : view.jobs()) {
        ++jobs[job->status()];
        if (job->dispatched() && telemetry.disable_dispatched_job_summary_metrics) continue;
        if (const auto summary = view.job_summary({job->namespace_(), job->id()}))
            gather_summary(*job, *summary, to);
        if (!job->type().ends_with("batch")) gather_serving(view, job, to);
    }
    for (const auto& [status, count] : jobs)
        to.gauges.push_back({"nomad.job_status." + status, count});
    gather_evaluations(view, to);
    gather_waits_by_kind(view, to);
}

}  // namespace

void gather_server(ServerHost& server, const Telemetry& telemetry, Report& to) {
    schema::Request request;
    request.set_consistency(schema::STALE);
    request.mutable_query()->mutable_gauges();
    const server::ResponsePtr response = response_of(server, std::move(request));
    for (const auto& gauge : response->gauges().gauges())
        to.gauges.push_back({gauge.key(), gauge.value()});
    if (server.engine().running() && server.meter().leads()) {
        gather_autopilot(server, to);
        gather_backups(server.backups(), to);
        gather_replication(*server.regions().status(), to);
        const auto view = await_engine<state::StateView>(
            [&](auto then) { server.engine().show_state(std::move(then)); });
        if (view) gather_state(*view, telemetry, to);
        if (view && !telemetry.disable_quota_utilization_metrics) gather_quotas(view->tables(), to);
    }
    server.meter().report(io::now(), telemetry.in_memory_retention_period, to);
}

}  // namespace drover::agent::metrics
