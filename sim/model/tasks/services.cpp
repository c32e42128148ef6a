#include "sim/model/tasks/services.hpp"

#include "engine/base/uuid.hpp"

namespace drover::sim::task_model {
namespace {

using Registration = schema::ServiceRegistration;

void for_each_service(const schema::TaskGroup& group, const auto& visit) {
    for (const schema::Service& service : group.services()) visit(std::string{}, service);
    for (const schema::Task& task : group.tasks()) {
        for (const schema::Service& service : task.services()) visit(task.name(), service);
    }
}

bool is_interpolated(const std::string& text) { return text.contains("${"); }

bool may_become(const std::string& written, const std::string& actual) {
    return written == actual || is_interpolated(written);
}

// "Consul connects to each sidecar every 10 seconds, and this check counts like one of the group."
const schema::ServiceCheck& sidecar_check() {
    static const schema::ServiceCheck block = [] {
        constexpr Duration interval = std::chrono::seconds{10};
        schema::ServiceCheck made;
        made.set_name("Connect Sidecar Listening");
        made.set_type("tcp");
        made.set_interval(interval.count());
        made.set_timeout(interval.count());
        return made;
    }();
    return block;
}

// A job from before release 0.5.0 has the block without the proxy.
bool has_checked_sidecar(const schema::TaskGroup& group, const schema::Service& service) {
    return service.connect().has_sidecar_service() &&
           !service.connect().sidecar_service().disable_default_tcp_check() &&
           std::ranges::count(group.tasks(), "connect-proxy:" + service.name(),
                              &schema::Task::kind) != 0;
}

bool is_probe_of(const Check& check, const ProbeRequest& probe) {
    const schema::ServiceCheck &block = check.history.block(), &sent = probe.check;
    return check.owner == probe.owner && may_become(check.service->name(), probe.service) &&
           may_become(block.name(), sent.name()) && may_become(block.path(), sent.path()) &&
           may_become(block.command(), sent.command()) &&
           may_become(block.port_label(), sent.port_label()) && block.type() == sent.type() &&
           block.interval() == sent.interval() && block.timeout() == sent.timeout();
}

bool is_offered(const Allocation& allocation, const std::string& owner) {
    // A proxy needs the registration for its next start.
    const auto withholds = [&](const Task& task) {
        return task.is_leaving &&
               (task.phase == Phase::running ||
                !allocation.any_task([](const Task& one) { return !one.block->kind().empty(); }));
    };
    if (owner.empty())
        return allocation.any_task(&Task::has_work) && !allocation.any_task(withholds);
    return allocation.any_task(
        [&](const Task& task) { return task.name() == owner && task.serves(); });
}

bool has_right_health(const Allocation& allocation, const schema::Service& service,
                      const Registration& instance) {
    constexpr std::array by_status{Registration::PASSING, Registration::WARNING,
                                   Registration::UNCHANGED, Registration::PENDING,
                                   Registration::FAILING};
    Status worst = Status::passing;
    for (const Check& check : allocation.checks) {
        if (check.service != &service) continue;
        if (check.history.is_borderline()) return instance.health() != Registration::PASSING;
        worst = std::max(worst, check.history.status());
    }
    return instance.health() == by_status.at(static_cast<std::size_t>(worst));
}

// `block` says which address and port are meant.
bool is_right_endpoint(const schema::Allocation& row, const schema::Service& block,
                       const std::string& address, std::int64_t number) {
    const auto& ports = row.allocated_resources().shared().ports();
    const auto port = std::ranges::find(ports, block.port_label(), &schema::PortMapping::label);
    if (port == ports.end()) return true;
    const bool is_inside = block.address_mode().starts_with("alloc");
    const std::string& outside = block.address().empty() ? port->host_ip() : block.address();
    return number == (is_inside && port->to() > 0 ? port->to() : port->value()) &&
           is_inside != may_become(outside, address);
}

bool has_right_tags(const schema::Allocation& row, const schema::Service& service,
                    const auto& tags) {
    const bool is_canary = row.deployment_status().canary() && !service.canary_tags().empty();
    return std::ranges::equal(is_canary ? service.canary_tags() : service.tags(), tags, may_become);
}

bool has_right_fields(const schema::Allocation& row, const schema::Service& service,
                      const Registration& instance) {
    return is_right_endpoint(row, service, instance.address(), instance.port()) &&
           has_right_tags(row, service, instance.tags()) &&
           instance.weight() == service.weights().passing() &&
           instance.warning_weight() == service.weights().warning();
}

bool has_right_consul_fields(const schema::Allocation& row, const schema::Service& service,
                             const schema::Service& sent) {
    const auto is_same = [](const schema::StringPair& written, const schema::StringPair& actual) {
        return may_become(written.key(), actual.key()) &&
               may_become(written.value(), actual.value());
    };
    const bool is_canary = row.deployment_status().canary() && !service.canary_meta().empty();
    return may_become(service.name(), sent.name()) && has_right_tags(row, service, sent.tags()) &&
           std::ranges::equal(is_canary ? service.canary_meta() : service.meta(), sent.meta(),
                              is_same) &&
           std::ranges::equal(service.tagged_addresses(), sent.tagged_addresses(), is_same) &&
           service.enable_tag_override() == sent.enable_tag_override() &&
           service.kind() == sent.kind();
}

bool has_right_target(const schema::Allocation& row, const Check& check,
                      const ProbeRequest& probe) {
    const schema::ServiceCheck& block = check.history.block();
    schema::Service meant;
    if (&block == &sidecar_check()) {
        const std::string& label = check.service->connect().sidecar_service().port();
        meant.set_port_label(label.empty() ? "connect-proxy-" + check.service->name() : label);
        return is_right_endpoint(row, meant, probe.address, probe.port);
    }
    meant.set_port_label(block.port_label().empty() ? check.service->port_label()
                                                    : block.port_label());
    meant.set_address_mode(block.address_mode());
    if (block.address_mode().empty()) meant.set_address(check.service->address());
    return block.type() == "script" || is_right_endpoint(row, meant, probe.address, probe.port);
}

}  // namespace

std::vector<Check> checks_of(const schema::TaskGroup& group) {
    std::vector<Check> checks;
    for_each_service(group, [&](const std::string& owner, const schema::Service& service) {
        for (const schema::ServiceCheck& block : service.checks()) {
            const auto& subject =
                block.task_name().empty() ? service.task_name() : block.task_name();
            if (!block.expose() || service.connect().sidecar_service().proxy().has_expose())
                checks.push_back({owner, subject, &service, CheckHistory{block}});
        }
        if (has_checked_sidecar(group, service))
            checks.push_back({owner, "", &service, CheckHistory{sidecar_check()}});
    });
    return checks;
}

bool has_host_address(const schema::Service& service) {
    const auto is_on_host = [](const auto& block) {
        const std::string& mode = block.address_mode();
        return (mode.empty() || mode == "auto" || mode == "host") &&
               !is_interpolated(block.port_label());
    };
    return !service.has_connect() && is_on_host(service) &&
           std::ranges::all_of(service.checks(), is_on_host);
}

bool may_be_registered(const Allocation& allocation, const std::string& owner, Instant now) {
    const bool is_stopped = allocation.row->desired_status() != "run";
    return !is_stopped && is_offered(allocation, owner) &&
           !(owner.empty() && allocation.must_end(now));
}

void follow_tasks(Allocation& allocation, const StepContext& context) {
    if (allocation.any_task([](const Task& task) { return task.phase == Phase::recovering; }))
        return;
    const bool resumes = std::exchange(allocation.resumes_checks, false);
    for (Check& check : allocation.checks) {
        std::uint64_t attempts = 0;
        for (const Task& task : allocation.tasks) {
            if (task.serves() && is_subject(check, task)) attempts += task.attempt;
        }
        if (!is_offered(allocation, check.owner)) attempts = 0;
        const std::uint64_t before = std::exchange(check.attempts, attempts);
        if (attempts == before) continue;
        if (attempts == 0) {
            check.history.stop();
            check.id.clear();
        } else if (resumes) {
            check.history.resume(context.now);
        } else if (before == 0) {
            check.history.start(context.now);
        } else {
            check.history.begin_grace(context.now);
        }
    }
}

// The agent gives a check a new ID, and starts it again, if its address or its Consul changes.
void judge_probe(Allocation& allocation, const ProbeRequest& probe, StepContext& context) {
    Check* found = nullptr;
    for (Check& check : allocation.checks) {
        if (!is_probe_of(check, probe) || !has_right_target(*allocation.row, check, probe))
            continue;
        if (found == nullptr || check.id == probe.id || (check.id.empty() && found->id != probe.id))
            found = &check;
    }
    context.require(Rule::health, found != nullptr, "check ", probe.check.name(),
                    " differs from the job's");
    if (found == nullptr) return;
    if (!found->id.empty() && found->id != probe.id) found->history.start(context.now);
    found->id = probe.id;
    if (allocation.may_end(context.now)) found->history.allow_early_probe();
    found->history.probe_sent(probe.number, probe.asks_consul, context);
}

// A check of the whole group restarts nothing while only hooks and sidecars run.
void probe_ended(Allocation& allocation, const std::string& id, std::uint64_t number, Probe result,
                 const StepContext& context) {
    const auto check = std::ranges::find(allocation.checks, id, &Check::id);
    if (check == allocation.checks.end()) return;
    check->history.probe_ended(number, result, context);
    const auto is_serving_main = [](const Task& task) {
        return task.serves() && is_main(*task.block);
    };
    if (!check->history.demands_restart() ||
        (check->subject.empty() && !allocation.any_task(is_serving_main)))
        return;
    for (Task& task : allocation.tasks) {
        Instant& due = task.process.restart.latest;
        if (task.serves() && is_subject(*check, task)) due = std::min(due, context.now);
    }
}

void judge_consul_service(const Allocation& allocation, const std::string& owner,
                          const schema::Service& sent, const std::string& address, int port,
                          StepContext& context) {
    bool is_written = false;
    for_each_service(*allocation.group, [&](const std::string& task, const auto& service) {
        is_written = is_written || (task == owner && service.provider() != "nomad" &&
                                    has_right_consul_fields(*allocation.row, service, sent) &&
                                    is_right_endpoint(*allocation.row, service, address, port));
    });
    context.require(Rule::start, is_written, "service ", sent.name(),
                    " goes to Consul with other values than the job's");
}

void judge_registrations(const Allocation& allocation, const schema::ServiceReport& report,
                         StepContext& context) {
    const schema::TaskGroup& group = *std::ranges::find(
        allocation.first_job->task_groups(), allocation.group->name(), &schema::TaskGroup::name);
    const std::string prefix = "_nomad-task-" + Uuid::from_raw(allocation.row->id())->text() + "-";
    for_each_service(group, [&](const std::string& owner, const schema::Service& service) {
        const std::string id = prefix + (owner.empty() ? "group-" + group.name() : owner) + "-" +
                               service.name() + "-" + service.port_label();
        if (service.provider() != "nomad" || is_interpolated(id)) return;
        const auto require = [&](Rule rule, bool holds, const char* otherwise) {
            context.require(rule, holds, "service ", service.name(), otherwise);
        };
        const bool is_allowed = may_be_registered(allocation, owner, context.now);
        const bool is_steady = !allocation.may_end(context.now) && allocation.prepared_at != never;
        const auto instance = std::ranges::find(report.instances(), id, &Registration::id);
        if (instance == report.instances().end())
            return require(Rule::start, !is_allowed || !is_steady || !has_host_address(service),
                           " is not registered");
        require(Rule::stop, is_allowed,
                " is registered although its task is stopping or has ended");
        require(Rule::start, has_right_fields(*allocation.row, service, *instance),
                " is registered with a wrong address, port, tag or weight");
        require(Rule::health, !is_steady || has_right_health(allocation, service, *instance),
                " is registered with a status that its probes do not give");
    });
}

}  // namespace drover::sim::task_model
