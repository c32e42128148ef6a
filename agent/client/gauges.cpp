#include "agent/client/gauges.hpp"

#include <fstream>

#include "agent/client/client_host.hpp"
#include "agent/metrics/task_labels.hpp"
#include "engine/client/records/records.hpp"
#include "engine/schema/node.pb.h"
#include "engine/state/types.hpp"
#include "io/os/files/kernel_file.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/processes/process.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::metrics {
namespace {

using drivers::seconds_of_ticks;

constexpr std::int64_t bytes_of_mb = 1 << 20;
constexpr Duration eligibility_age_min = std::chrono::seconds{10};
constexpr Duration eligibility_timeout = std::chrono::milliseconds{200};

LabelsPtr with_label(const LabelsPtr& labels, const std::string& key, const std::string& value) {
    auto more = std::make_shared<Labels>(*labels);
    more->emplace_back(key, value);
    return more;
}

bool reports_oom(const schema::TaskEvent& event) {
    return std::ranges::any_of(event.details(), [](const auto& detail) {
        return detail.key() == "oom_killed" && detail.value() == "true";
    });
}

// Returns nullopt if the kernel does not report the value. With cgroups v2 it requires Linux 5.18.
std::optional<std::int64_t> kernel_bytes_of(const drivers::Cgroup& group) {
    if (const std::string path = group.file("memory.kmem.usage_in_bytes"); !path.empty())
        return drivers::number_in(path);
    std::ifstream lines{group.file("memory.stat")};
    std::string name;
    for (std::int64_t bytes = 0; lines >> name >> bytes;) {
        if (name == "kernel") return bytes;
    }
    return std::nullopt;
}

bool has_live_tasks(const client::records::StoredAllocation& stored) {
    return std::ranges::any_of(
        stored.tasks, [](const auto& task) { return task.second.state().state() != "dead"; });
}

// Returns the speed and the allocated bandwidth of each device, in Mbit/s. A network without ports
// has no address and is counted against the first device.
std::map<std::string, std::pair<std::int64_t, std::int64_t>> speeds_and_claims(
    const schema::Node& node, const std::map<std::string, std::int64_t>& mbits_by_address) {
    std::map<std::string, std::pair<std::int64_t, std::int64_t>> devices;
    std::map<std::string, std::string> device_of;
    for (const auto& network : node.node_resources().node_networks()) {
        if (network.mode() != "host" || network.device().empty()) continue;
        devices.try_emplace(network.device(), network.speed(), 0);
        device_of.try_emplace("", network.device());
        for (const auto& address : network.addresses())
            device_of.try_emplace(address.address(), network.device());
    }
    for (const auto& [address, mbits] : mbits_by_address) {
        if (device_of.contains(address)) devices[device_of[address]].second += mbits;
    }
    return devices;
}

}  // namespace

struct NodeGauges::Pass {
    explicit Pass(Report& report) : to{report} {}

    template <class Number>
    void add(const std::string& name, Number value, const LabelsPtr& labels) {
        to.gauges.push_back({"client." + name, static_cast<double>(value), labels});
    }
    // The processes are listed once for all tasks.
    void read_processes() {
        if (!processes.empty()) return;
        uptime = drivers::process_clock_seconds();
        for (const pid_t pid : drivers::every_process()) {
            const auto stat = drivers::process_stat(pid);
            if (!stat) continue;
            processes.emplace(pid, *stat);
            children[stat->parent].push_back(pid);
        }
    }

    void claim_bandwidth(const schema::AllocatedResources& resources) {
        for (const auto& network : resources.shared().networks())
            mbits[network.ip()] += network.mbits();
        for (const auto& task : resources.tasks()) {
            for (const auto& network : task.networks()) mbits[network.ip()] += network.mbits();
        }
    }
    void add_bandwidth(const schema::Node& node) {
        for (const auto& [device, both] : speeds_and_claims(node, mbits)) {
            const LabelsPtr labels = with_label(of_node, "device", device);
            add("allocated.network", both.second, labels);
            add("unallocated.network", both.first - both.second, labels);
        }
    }

    Report& to;
    const client::records::Stored* stored{};
    std::map<std::pair<std::string, std::string>, schema::Job> jobs;  // by job record and group
    std::map<std::string, std::int64_t> mbits;  // allocated bandwidth, by address
    Instant now = io::now();
    LabelsPtr of_node;
    double core_mhz{}, uptime{};
    state::Usage allocated;
    std::map<std::string, int> allocations{
        {"blocked", 0}, {"migrating", 0}, {"pending", 0}, {"running", 0}, {"terminal", 0}};
    std::map<std::string, int> tasks{{"pending", 0}, {"running", 0}, {"dead", 0}};
    std::map<pid_t, drivers::ProcessStat> processes;
    std::map<pid_t, std::vector<pid_t>> children;
    std::map<std::string, Spent> spent;
    std::map<std::pair<std::string, Labels>, Series> counters;
};

NodeGauges::NodeGauges(ClientHost& client, Telemetry telemetry, AskEligibility ask_eligibility)
    : client_{client},
      telemetry_{std::move(telemetry)},
      ask_eligibility_{std::move(ask_eligibility)},
      eligibility_{client.node().current()->scheduling_eligibility()} {}

// Refreshes the node's scheduling eligibility, which only the servers know. At most one request is
// sent per heartbeat interval, and a late response is used by the next collection.
void NodeGauges::learn_eligibility(Instant now) {
    Duration timeout{};
    if (!pending_eligibility_.valid() && now >= next_request_at_ && client_.registered()) {
        next_request_at_ =
            now + std::max(eligibility_age_min, client_.meter().facts().heartbeat_ttl);
        pending_eligibility_ = ask_eligibility_();
        timeout = eligibility_timeout;
    }
    if (!pending_eligibility_.valid() ||
        pending_eligibility_.wait_for(timeout) != std::future_status::ready)
        return;
    try {
        if (std::string received = pending_eligibility_.get(); !received.empty())
            eligibility_ = std::move(received);
    } catch (const std::future_error&) {
        pending_eligibility_ = {};  // the request was dropped, for example at shutdown
    }
}

std::pair<double, double> NodeGauges::percent(Pass& pass, const std::string& key, Spent now) {
    pass.spent[key] = now;
    const auto found = older_.find(key);
    const Spent before = found == older_.end() ? Spent{} : found->second;
    const double passed = now.passed - before.passed;
    if (passed <= 0) return {0, 0};
    // The total can decrease, because the CPU time of an exited child is no longer counted.
    return {100 * std::max(now.user - before.user, 0.0) / passed,
            100 * std::max(now.system - before.system, 0.0) / passed};
}

void NodeGauges::gather_host(Pass& pass) {
    const drivers::HostUse use = drivers::measure_host(Duration{});
    pass.add("uptime", use.uptime_seconds, pass.of_node);
    pass.add("host.memory.total", use.memory.total, pass.of_node);
    pass.add("host.memory.available", use.memory.available, pass.of_node);
    pass.add("host.memory.used", use.memory.used, pass.of_node);
    pass.add("host.memory.free", use.memory.free, pass.of_node);
    for (const drivers::DiskUse& disk : use.disks) {
        const LabelsPtr labels = with_label(pass.of_node, "disk", disk.device);
        pass.add("host.disk.size", disk.size, labels);
        pass.add("host.disk.used", disk.used, labels);
        pass.add("host.disk.available", disk.available, labels);
        pass.add("host.disk.used_percent", disk.used_percent, labels);
        pass.add("host.disk.inodes_percent", disk.inodes_percent, labels);
    }
    for (const drivers::CoreTicks& core : drivers::core_ticks()) {
        const auto [user, system] =
            percent(pass, core.name,
                    {seconds_of_ticks(core.user), seconds_of_ticks(core.system),
                     seconds_of_ticks(core.user + core.system + core.idle)});
        const LabelsPtr labels = with_label(pass.of_node, "cpu", core.name);
        pass.add("host.cpu.user", user, labels);
        pass.add("host.cpu.system", system, labels);
        pass.add("host.cpu.idle", std::max(100 - user - system, 0.0), labels);
        pass.add("host.cpu.total", user + system, labels);
        pass.add("host.cpu.total_percent", user + system, labels);
        pass.add("host.cpu.total_ticks", (user + system) / 100 * pass.core_mhz, labels);
    }
}

void NodeGauges::gather_use(Pass& pass, pid_t pid, const LabelsPtr& labels) {
    pass.read_processes();
    const auto main = pass.processes.find(pid);
    if (main == pass.processes.end()) return;
    const std::uint64_t start = main->second.start_ticks;
    Spent spent{0, 0, pass.uptime - seconds_of_ticks(start)};
    std::uint64_t resident = 0;
    for (std::vector<pid_t> waiting{pid}; !waiting.empty();) {
        const pid_t one = waiting.back();
        waiting.pop_back();
        spent.user += seconds_of_ticks(pass.processes[one].user_ticks);
        spent.system += seconds_of_ticks(pass.processes[one].system_ticks);
        resident += drivers::resident_bytes_of(one);
        for (const pid_t child : std::exchange(pass.children[one], {})) waiting.push_back(child);
    }
    const auto [user, system] =
        percent(pass, std::to_string(pid) + "/" + std::to_string(start), spent);
    pass.add("allocs.cpu.user", user, labels);
    pass.add("allocs.cpu.system", system, labels);
    pass.add("allocs.cpu.total_percent", user + system, labels);
    pass.add("allocs.cpu.total_ticks", (user + system) / 100 * pass.core_mhz, labels);
    pass.add("allocs.memory.rss", resident, labels);
    const auto group = drivers::cgroup_of(pid);
    if (!group) return;
    const drivers::CgroupUsage use = group->use();
    pass.add("allocs.cpu.throttled_periods", use.throttled_periods, labels);
    pass.add("allocs.cpu.throttled_time", use.throttled_nanoseconds, labels);
    pass.add("allocs.memory.usage", use.memory, labels);
    pass.add("allocs.memory.max_usage", use.memory_max, labels);
    pass.add("allocs.memory.cache", use.cache, labels);
    pass.add("allocs.memory.swap", use.swap, labels);
    if (const auto bytes = kernel_bytes_of(*group))
        pass.add("allocs.memory.kernel_usage", *bytes, labels);
}

// Counters are derived from the task's stored state, so the engine does not have to count events.
void NodeGauges::count_task(Pass& pass, const schema::TaskState& state, const LabelsPtr& labels) {
    const auto raise = [&](const std::string& what, auto count) {
        const std::pair key{"client.allocs." + what, *labels};
        pass.counters.insert(counters_.extract(key));
        if (count == 0) return;
        const Intervals intervals{telemetry_.in_memory_collection_interval};
        Series& series =
            pass.counters.try_emplace(key, key.first, Series::Kind::counter, intervals, labels)
                .first->second;
        const double more = static_cast<double>(count) - series.sum();
        if (more > 0) series.add(pass.now, more);
    };
    const bool is_dead = state.state() == "dead";
    const bool has_started = state.started_at() != 0;
    raise("running", has_started ? state.restarts() + (state.state() == "pending" ? 0U : 1U) : 0U);
    raise("restart", state.restarts());
    raise("complete", is_dead && !state.failed() ? 1 : 0);
    raise("failed", is_dead && state.failed() ? 1 : 0);
    raise("oom_killed", std::ranges::count_if(state.events(), reports_oom));
}

// Returns the state label of an allocation that has no running task yet. The logic mirrors
// Client::Core::is_clear and has_its_data in the engine.
const char* NodeGauges::waiting_state(const Pass& pass,
                                      const client::records::StoredAllocation& stored) const {
    const schema::Allocation& allocation = stored.record.allocation();
    if (stored.record.directory_built() || allocation.desired_status() != "run") return "pending";
    if (client_.meter().is_fetching(state::to_uuid(allocation.id()))) return "migrating";
    const auto& held = pass.stored->allocations;
    const auto is_in_the_way = [&](const std::string& id) {
        const auto found = held.find(state::to_uuid(id));
        return found != held.end() && has_live_tasks(found->second) &&
               found->second.record.allocation().desired_status() != "run";
    };
    if (std::ranges::any_of(allocation.preempted_allocations(), is_in_the_way)) return "blocked";
    const std::string& previous = allocation.previous_allocation();
    if (previous.empty()) return "pending";
    if (is_in_the_way(previous)) return "blocked";
    if (held.contains(state::to_uuid(previous)) || !stored.job) return "pending";
    const auto group = stored.job->group(allocation.task_group());
    return group && group->ephemeral_disk().migrate() ? "blocked" : "pending";
}

LabelsPtr NodeGauges::labels_of_task(Pass& pass, const client::records::StoredAllocation& stored,
                                     const std::string& task) const {
    const schema::Allocation& allocation = stored.record.allocation();
    const auto labels =
        std::make_shared<Labels>(Labels{{"alloc_id", state::to_uuid(allocation.id()).text()},
                                        {"job", allocation.job_id()},
                                        {"namespace", allocation.namespace_()},
                                        {"task_group", allocation.task_group()},
                                        {"task", task}});
    const bool wants_meta = telemetry_.include_alloc_metadata_in_metrics;
    const bool may_be_child = allocation.job_id().contains('/');
    if (!stored.job || (!wants_meta && !may_be_child)) return labels;
    const auto [job, is_new] = pass.jobs.try_emplace({stored.job->name(), allocation.task_group()});
    if (is_new) job->second = stored.job->with_only(allocation.task_group());
    add_parent_labels(job->second, *labels);
    if (wants_meta)
        add_meta_labels(job->second, allocation.task_group(), task, telemetry_, *labels);
    return labels;
}

void NodeGauges::gather_allocation(Pass& pass, const client::records::StoredAllocation& stored) {
    const schema::Allocation& allocation = stored.record.allocation();
    const Uuid id = state::to_uuid(allocation.id());
    state::Usage usage{.disk_mb = allocation.allocated_resources().shared().disk_mb()};
    std::map<std::string, LabelsPtr> running;
    bool waits = false;
    for (const auto& task : allocation.allocated_resources().tasks()) {
        const auto& memory = task.memory();
        usage += {.cpu_mhz = task.cpu().cpu_shares(),
                  .memory_mb = memory.memory_mb(),
                  .memory_max_mb = std::max(memory.memory_mb(), memory.memory_max_mb())};
        const auto record = stored.tasks.find(task.task());
        std::string state = record == stored.tasks.end() ? "" : record->second.state().state();
        if (state.empty()) state = "pending";
        ++pass.tasks[state];
        waits = waits || state == "pending";
        const LabelsPtr labels = labels_of_task(pass, stored, task.task());
        if (record != stored.tasks.end()) count_task(pass, record->second.state(), labels);
        if (state != "running") continue;
        running[task.task()] = labels;
        if (!*telemetry_.publish_allocation_metrics) continue;
        pass.add("allocs.cpu.allocated", task.cpu().cpu_shares(), labels);
        pass.add("allocs.memory.allocated", memory.memory_mb() * bytes_of_mb, labels);
        if (memory.memory_max_mb() > 0)
            pass.add("allocs.memory.max_allocated", memory.memory_max_mb() * bytes_of_mb, labels);
    }
    const bool lives = waits || !running.empty();
    ++pass.allocations[!running.empty() ? "running"
                       : lives          ? waiting_state(pass, stored)
                                        : "terminal"];
    if (lives && allocation.desired_status() == "run") {
        pass.allocated += usage;
        pass.claim_bandwidth(allocation.allocated_resources());
    }
    if (running.empty() || !*telemetry_.publish_allocation_metrics) return;
    for (const auto& [pid, task] : client_.running_tasks().main_processes(id)) {
        if (running.contains(task)) gather_use(pass, pid, running[task]);
    }
}

void NodeGauges::gather(Report& to) {
    Pass pass{to};
    const bool rotates = pass.now - newer_at_ >= std::chrono::seconds{1};
    if (rotates) older_ = std::move(newer_);
    const auto node = client_.node().current();
    learn_eligibility(pass.now);
    pass.of_node = std::make_shared<const Labels>(
        Labels{{"node_id", client_.node().id().text()},
               {"datacenter", node->datacenter()},
               {"node_class", node->node_class().empty() ? "none" : node->node_class()},
               {"node_pool", node->node_pool()},
               {"node_scheduling_eligibility", eligibility_},
               {"node_status", client_.meter().facts().status}});
    const auto& cpu = node->node_resources().cpu();
    pass.core_mhz = static_cast<double>(cpu.cpu_shares()) / std::max(cpu.total_cpu_cores(), 1U);
    if (*telemetry_.publish_node_metrics) gather_host(pass);
    const client::Conditions conditions = client_.conditions();
    pass.add("cluster_unknown", conditions.cluster_problem.empty() ? 0 : 1, pass.of_node);
    pass.add("disk_full", conditions.disk_problem.empty() ? 0 : 1, pass.of_node);
    pass.add("allocations.orphaned", conditions.orphaned_allocations, pass.of_node);
    pass.add("allocations.quarantined", conditions.quarantined_allocations, pass.of_node);
    if (const auto stored = client::records::read(client_.store().records(), node->id())) {
        pass.stored = &*stored;
        for (const auto& [id, allocation] : stored->allocations)
            gather_allocation(pass, allocation);
        for (const auto& [state, count] : pass.allocations)
            pass.add("allocations." + state, count, pass.of_node);
        for (const auto& [state, count] : pass.tasks)
            pass.add("tasks." + state, count, pass.of_node);
        const state::Capacity capacity = state::capacity_of(*node);
        const state::Usage& taken = pass.allocated;
        pass.add("allocated.cpu", taken.cpu_mhz, pass.of_node);
        pass.add("allocated.memory", taken.memory_mb, pass.of_node);
        pass.add("allocated.max_memory", taken.memory_max_mb, pass.of_node);
        pass.add("allocated.disk", taken.disk_mb, pass.of_node);
        pass.add("unallocated.cpu", capacity.cpu_mhz - taken.cpu_mhz, pass.of_node);
        pass.add("unallocated.memory", capacity.memory_mb - taken.memory_mb, pass.of_node);
        pass.add("unallocated.disk", capacity.disk_mb - taken.disk_mb, pass.of_node);
        pass.add_bandwidth(*node);
        counters_ = std::move(pass.counters);
    }
    for (const auto& [key, series] : counters_) series.report(pass.now, Duration{}, to);
    if (!rotates) return;
    newer_ = std::move(pass.spent);
    newer_at_ = pass.now;
}

}  // namespace drover::agent::metrics
