#include "agent/daemon/debug.hpp"

#include <algorithm>
#include <future>
#include <mutex>
#include <optional>
#include <thread>

#include "agent/config/release.hpp"
#include "agent/daemon/metrics_exporter.hpp"
#include "agent/debug/host_data.hpp"
#include "agent/debug/own_process.hpp"
#include "agent/debug/paced_answer.hpp"
#include "agent/streams/authorizer.hpp"
#include "agent/streams/node_request.hpp"
#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/strings.hpp"
#include "io/net/address.hpp"
#include "io/os/process.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr long inspections_max = 128;
constexpr Duration result_poll = std::chrono::milliseconds{2};
constexpr Duration eligibility_timeout = std::chrono::seconds{5};
constexpr const char* needs_debug =
    "Permission denied: this needs enable_debug = true on the agent, or access control";

const char* truth_text(bool truth) { return truth ? "true" : "false"; }

std::string server_id_of(const schema::ServerInfo& server) {
    return Uuid::from_raw(server.id()).value_or(Uuid{}).text();
}

JsonValue runtime_stats() {
    const os::SystemNames system = os::system_names();
    const std::string cores = std::to_string(std::thread::hardware_concurrency());
    return JsonValue::Object{{"kernel.name", system.kernel},
                             {"arch", drivers::architecture_name(system.machine)},
                             {"version", "drover" + std::string{release}},
                             {"max_procs", cores},
                             {"cpu_count", cores},
                             {"goroutines", std::to_string(own_memory().threads)}};
}

JsonValue raft_stats(ServerHost& server, const Config& config) {
    const metrics::RaftFigures& raft = server.meter().raft();
    const raft::Role role = raft.role;
    const Instant contact_time = raft.last_contact;
    const std::string contact =
        contact_time == Instant{} ? "never" : duration_text(io::now() - contact_time);
    const std::uint64_t applied = raft.applied;
    const std::uint64_t commit = std::max(raft.commit.load(), applied);
    return JsonValue::Object{
        {"state", role == raft::Role::leader     ? "Leader"
                  : role == raft::Role::follower ? "Follower"
                                                 : "Candidate"},
        {"term", std::to_string(raft.term.load())},
        {"commit_index", std::to_string(commit)},
        {"applied_index", std::to_string(applied)},
        {"fsm_pending", std::to_string(commit - applied)},
        {"last_log_index", std::to_string(raft.last.load())},
        {"last_log_term", std::to_string(raft.last_term.load())},
        {"last_contact", role == raft::Role::leader ? "0" : contact},
        {"num_peers", std::to_string(std::max<std::uint64_t>(raft.voters, 1) - 1)},
        {"protocol_version", std::to_string(config.server.raft_protocol)},
        {"log_syncs", std::to_string(server.storage().log_syncs())}};
}

// Returns the hosts of the endpoint's listen addresses, separated by spaces.
std::string hosts_of(const Endpoint& endpoint) {
    std::string hosts;
    for (const std::string& address : endpoint.listen) {
        const auto parts = io::split_address(address);
        if (!hosts.empty()) hosts += ' ';
        hosts += !parts ? address : parts->host.empty() ? "0.0.0.0" : parts->host;
    }
    return hosts;
}

// Returns an empty function if the kernel chooses the port.
std::function<std::size_t()> counter_of_connections(const std::vector<std::string>& addresses) {
    if (addresses.empty() || addresses.front().ends_with(":0")) return {};
    return [addresses] { return own_connections_at(addresses); };
}

// The scheduling workers as the API shows them. The engine knows only their number, which is part
// of the server's metadata.
class SchedulerWorkers {
public:
    SchedulerWorkers(OwnAddresses& addresses, ServerHost& server)
        : addresses_{addresses}, server_{server} {
        name_workers(std::max(addresses.self()->schedulers(), 1U));
    }

    SchedulerPool describe() {
        const std::lock_guard lock{mutex_};
        const server::ServerInfoPtr self = addresses_.self();
        const bool leads = server_.peers().leader() == self->raft_id();
        const std::uint32_t count = std::max(self->schedulers(), leads ? 1U : 0U);
        name_workers(count);
        SchedulerPool pool{self->name(), self->schedulers(), types_, {}};
        for (std::uint32_t i = 0; i < count; ++i) {
            pool.workers.push_back(workers_[i]);
            pool.workers.back().is_planning = server_.meter().is_planning(i);
        }
        return pool;
    }

    void set(std::uint32_t count, std::vector<std::string> types) {
        const std::lock_guard lock{mutex_};
        types_ = std::move(types);
        name_workers(count);
        addresses_.set_schedulers(count, std::bind_front(&Peers::moved, &server_.peers()));
    }

private:
    void name_workers(std::uint32_t count) {
        while (workers_.size() < count) workers_.push_back({mint_id(), io::wall_now(), false});
    }

    OwnAddresses& addresses_;
    ServerHost& server_;
    std::mutex mutex_;  // guards the members below, and is taken before the lock of `addresses_`
    std::vector<std::string> types_ = all_scheduler_types();
    std::vector<SchedulerPool::Worker> workers_;  // never shrinks, so a worker keeps its id
};

struct AgentInspector : Inspector {
    AgentInspector(Backend& agent_backend, const AgentBackend::Parts& parts)
        : backend{agent_backend},
          agent{parts},
          exporter{backend.config(),
                   parts.poller,
                   {parts.server, parts.client.host(),
                    counter_of_connections(parts.addresses.current().http.listen),
                    parts.security.credentials(), [this] { return ask_eligibility(); }}} {
        if (parts.server != nullptr) scheduler_workers.emplace(parts.addresses, *parts.server);
    }

    [[nodiscard]] ClientHost* client() const { return agent.client.host(); }

    std::future<std::string> ask_eligibility() {
        const auto node = client()->node().current();
        const auto request = std::make_shared<schema::Request>();
        request->mutable_authentication()->set_node_id(node->id());
        request->mutable_authentication()->set_node_secret(node->secret_id());
        request->set_request_id(mint_id().raw());
        request->set_region(backend.config().region);
        request->set_consistency(schema::STALE);
        request->set_timeout_ns(eligibility_timeout.count());
        request->mutable_query()->set_node(node->id());
        const auto promise = std::make_shared<std::promise<std::string>>();
        auto told = promise->get_future();
        (void)backend.ask(request, [promise](const server::ResponsePtr& response) {
            promise->set_value(response->node().scheduling_eligibility());
        });
        return told;
    }

    // ---- debug requests

    std::unique_ptr<FileStream> inspect(DebugRequest inspection, FileReceiver receiver) override {
        if (!inspection.region.empty()) {
            return agent.streams.read_in_region(inspection.region, opening_for(inspection),
                                                std::move(receiver));
        }
        const auto begin = [&](FileReceiver watched) -> std::unique_ptr<FileStream> {
            const auto way = next_hop(inspection);
            if (way && *way) {
                return agent.streams.read_from(**way, opening_for(inspection), std::move(watched));
            }
            auto producer =
                way ? producer_for(inspection) : Result<Producer>{tl::unexpected{way.error()}};
            if (!producer) {
                watched.on_end(producer.error());
                return nullptr;
            }
            return read_produced(
                agent.poller,
                [slot = stream_slots, produce = std::move(*producer)] { return produce(); },
                std::move(watched));
        };
        return agent.streams.access().read(grant_for(inspection), std::move(receiver), begin);
    }

    Result<std::optional<io::Target>> next_hop(DebugRequest& inspection) override {
        using Way = std::optional<io::Target>;
        if (inspection.node) {
            if (backend.config().client.enabled && *inspection.node == agent.node_id) return Way{};
            return Way{agent.rpc.route_to(*inspection.node)};
        }
        if (inspection.server.empty()) return Way{};
        if (!agent.server) return Way{io::Address{agent.rpc.link()->current()}};
        const std::string named = inspection.server;
        const std::uint64_t leader = agent.server->peers().leader();
        if (named == "leader" && leader == 0) return fail(Errc::no_leader, "No cluster leader");
        const auto is_meant = [&](const server::ServerInfoPtr& one) {
            if (named == "leader") return one->raft_id() == leader;
            return named == one->name() || named + "." + one->region() == one->name() ||
                   named == server_id_of(*one);
        };
        if (is_meant(agent.addresses.self())) return Way{};
        for (const server::ServerInfoPtr& one : agent.server->peers().servers()) {
            const auto address = agent.server->peers().destination(one->raft_id());
            if (!address || !is_meant(one)) continue;
            inspection.server = server_id_of(*one);
            return Way{*address};
        }
        return fail(Errc::not_found, unknown_server_text + named);
    }

    Result<Producer> producer_for(const DebugRequest& debug_request) {
        using Kind = DebugRequest::Kind;
        const Config& config = backend.config();
        if (stream_slots.use_count() > inspections_max) {
            return fail(
                Errc::overloaded,
                "this agent is already serving 128 monitors and profiles; stop some of them");
        }
        if (debug_request.kind == Kind::monitor)
            return log_monitor(debug_request.subject, debug_request.other_form);
        if (debug_request.kind == Kind::log_file) return log_file_content(config);
        if (debug_request.kind == Kind::read_meta || debug_request.kind == Kind::change_meta)
            return in_background([this, debug_request] { return meta_after(debug_request); });
        if (!backend.checks_access() && !config.enable_debug && !config.dev_mode)
            return fail(Errc::permission_denied, needs_debug);
        if (debug_request.kind == Kind::profile)
            return profile_called(debug_request.subject, debug_request.seconds,
                                  debug_request.other_form);
        const std::string id = agent.server && !debug_request.node ? agent.addresses.self()->name()
                                                                   : agent.node_id.text();
        return in_background([id] { return Result<JsonValue>{host_data(id)}; });
    }

    Result<JsonValue> meta_after(const DebugRequest& debug_request) {
        if (!client()) return fail(Errc::not_found, "No local Node and node_id not provided");
        if (debug_request.kind == DebugRequest::Kind::change_meta) {
            const auto changed = client()->node().change_meta(debug_request.subject);
            if (!changed) return tl::unexpected{changed.error()};
        }
        return client()->node().meta().json();
    }

    // Runs work that may block on a disk in the worker pool. The agent stops that pool before its
    // client.
    Result<Producer> in_background(std::function<Result<JsonValue>()> work) {
        const auto task =
            std::make_shared<std::packaged_task<Result<JsonValue>()>>(std::move(work));
        const std::shared_future<Result<JsonValue>> result = task->get_future();
        if (!agent.work.offer([task] { (*task)(); }))
            return fail(Errc::overloaded,
                        "too many requests are queued on this agent; try again later");
        // The producer also owns the task, because a task that is dropped at shutdown would break
        // its promise.
        return Producer{[task, result]() -> Result<Produced> {
            if (result.wait_for(Duration{}) != std::future_status::ready)
                return Produced{{}, result_poll};
            if (!result.get()) return tl::unexpected{result.get().error()};
            return Produced{schema::print_json(*result.get())};
        }};
    }

    // ---- the agent's metrics and statistics

    bool render_metrics(MetricsForm form, std::function<void(std::string)> then) override {
        return exporter.scrape(form, std::move(then));
    }

    void add_server_stats(JsonValue& stats) const {
        std::string leader;
        std::map<std::string, int> counts;
        std::set<std::string> regions{backend.config().region};
        const AgentFacts facts = backend.facts();
        for (const Member& member : facts.members) {
            if (member.leader) leader = io::join_address(member.address, member.rpc_port);
            ++counts[member.status];
            if (!member.region.empty()) regions.insert(member.region);
        }
        const bool leads = agent.server->peers().leader() == agent.addresses.self()->raft_id();
        stats.set("nomad",
                  JsonValue::Object{
                      {"server", "true"},
                      {"leader", truth_text(leads)},
                      {"leader_addr", leader},
                      {"bootstrap", truth_text(backend.config().server.bootstrap_expect == 1)},
                      {"known_regions", std::to_string(regions.size())}});
        stats.set("raft", raft_stats(*agent.server, backend.config()));
        stats.set("serf",
                  JsonValue::Object{
                      {"members", std::to_string(facts.members.size())},
                      {"failed", std::to_string(counts["failed"])},
                      {"left", std::to_string(counts["left"])},
                      {"encrypted", truth_text(agent.security.gossip_keyring() != nullptr)}});
    }

    JsonValue stats() const override {
        JsonValue stats = JsonValue::Object{{"runtime", runtime_stats()}};
        if (agent.server) add_server_stats(stats);
        if (!client()) return stats;
        const auto facts = client()->meter().facts();
        stats.set("client", JsonValue::Object{
                                {"node_id", agent.node_id.text()},
                                {"registered", truth_text(client()->registered())},
                                {"known_servers", joined(servers(), ",")},
                                {"num_allocations", std::to_string(facts.allocations)},
                                {"last_heartbeat", duration_text(io::now() - facts.last_heartbeat)},
                                {"heartbeat_ttl", duration_text(facts.heartbeat_ttl)}});
        return stats;
    }

    std::pair<Addresses, Addresses> addresses() const override {
        const Addressing where = agent.addresses.current();
        return {Addresses{hosts_of(where.http), hosts_of(where.rpc), hosts_of(where.serf)},
                Addresses{where.http.advertised, where.rpc.advertised, where.serf.advertised}};
    }

    // ---- the client's server list

    std::vector<std::string> servers() const override {
        std::set<std::string> addresses;
        if (agent.rpc.link()) addresses = agent.rpc.link()->servers();
        if (agent.server) {
            addresses.insert(agent.addresses.self()->address());
            for (const auto& one : agent.server->peers().servers()) {
                if (one->departure() == schema::STAYS) addresses.insert(one->address());
            }
        }
        addresses.erase("");
        return {addresses.begin(), addresses.end()};
    }

    // A client that shares its agent with a server may use only the servers of that server's
    // cluster.
    [[nodiscard]] bool may_turn_to(const std::string& id) const {
        if (!agent.server || id == server_id_of(*agent.addresses.self())) return true;
        return std::ranges::any_of(agent.server->peers().servers(),
                                   [&](const auto& one) { return id == server_id_of(*one); });
    }

    Result<void> turn_to(std::vector<std::string> addresses) {
        for (std::string& address : addresses) {
            auto whole = io::complete_address(address, Ports{}.rpc);
            if (!whole) return tl::unexpected{whole.error()};
            address = std::move(*whole);
        }
        auto meetings = io::dial(agent.security.dial_options(AgentPort::rpc),
                                 {addresses, io::DialPlan::Until::all_are_known});
        if (!meetings) return tl::unexpected{meetings.error()};
        std::vector<std::string> reached;
        std::string reasons;
        for (io::DialResult& meeting : *meetings) {
            if (meeting.peer && may_turn_to(meeting.peer->node)) reached.push_back(meeting.address);
            if (meeting.peer)
                meeting.failure = "it is not in the cluster of this agent's own server";
            reasons += (reasons.empty() ? "" : "; ") + ("Server at address " + meeting.address) +
                       " failed ping: " + meeting.failure;
        }
        if (reached.empty()) return fail(Errc::invalid_argument, reasons);
        if (agent.rpc.link()) agent.rpc.link()->turn_to(reached);
        return {};
    }

    void set_servers(std::vector<std::string> addresses,
                     std::function<void(Result<void>)> then) override {
        if (agent.work.offer_dialling([this, addresses, then] { then(turn_to(addresses)); }))
            return;
        then(fail(Errc::overloaded, "this agent is already dialling servers; try again later"));
    }

    // ---- the server's scheduler workers

    SchedulerPool schedulers() override { return scheduler_workers->describe(); }

    void set_schedulers(std::uint32_t count, std::vector<std::string> types) override {
        scheduler_workers->set(count, std::move(types));
    }

    void stop() override { exporter.stop(); }

    Backend& backend;
    const AgentBackend::Parts agent;
    std::optional<SchedulerWorkers> scheduler_workers;  // empty without a server
    metrics::Exporter exporter;
    // use_count() counts the debug streams.
    const std::shared_ptr<int> stream_slots = std::make_shared<int>();
};

}  // namespace

std::unique_ptr<Inspector> start_inspector(Backend& backend, const AgentBackend::Parts& parts) {
    return std::make_unique<AgentInspector>(backend, parts);
}

}  // namespace drover::agent
