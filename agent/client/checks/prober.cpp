#include "agent/client/checks/prober.hpp"

#include <algorithm>
#include <optional>
#include <unordered_map>

#include "agent/client/checks/script_probes.hpp"
#include "agent/client/checks/web_probes.hpp"
#include "engine/client/services/probe_queue.hpp"
#include "io/os/process.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

using client::ProbeQueue;

// Probes are batched, because waking this thread and the engine's thread costs more than a probe.
constexpr Duration rest_between_probes = std::chrono::milliseconds{4};
// After this many starts, the loop serves ready sockets before it starts more probes.
constexpr int probe_starts_per_turn = 32;
// A closed connection holds its port for a minute, and the kernel is slow to find a free port when
// many are held.
constexpr Duration time_wait_span = std::chrono::minutes{1};
constexpr int connections_of_crowded_target = 2000;

std::size_t share_of_open_files(std::size_t divisor, std::size_t most) {
    return std::clamp<std::size_t>(os::open_files_max().value_or(0) / divisor, 1, most);
}

ProbeQueue::Limits limits_of_connections() {
    const std::size_t all = share_of_open_files(4, 4096);
    return {all, std::clamp<std::size_t>(all / 4, 1, 64)};
}

// A running script uses five descriptors, a process and a driver thread.
ProbeQueue::Limits limits_of_scripts() { return {share_of_open_files(40, 128), 4}; }

}  // namespace

// Everything except Prober::run() executes on the loop's thread.
struct Prober::Parts {
    struct Flight {
        ProbeQueue* queue;
        std::string lane;
        client::CheckTargetPtr target;
        OnResult on_result;  // empty after it has been called
        std::unique_ptr<Probe> probe{};
    };

    explicit Parts(Exec received) : exec{std::move(received)} {}
    ~Parts() { loop.stop(); }
    Parts(const Parts&) = delete;
    Parts& operator=(const Parts&) = delete;

    void enqueue(client::CheckTargetPtr target, OnResult on_result);
    void plan_turn();
    void turn();
    void launch(std::uint64_t number);
    [[nodiscard]] std::unique_ptr<Probe> start(ProbeRequest request);
    [[nodiscard]] bool count_connection(const std::string& endpoint);
    void finish(std::uint64_t number, client::ProbeResult result);

    const Exec exec;
    io::Strand loop{rest_between_probes};
    ProbeQueue connections{limits_of_connections()}, scripts{limits_of_scripts()};
    std::optional<WebProbes> web_probes;  // both are created on first use
    std::optional<ScriptProbes> script_probes;
    std::unordered_map<std::uint64_t, Flight> flights;
    std::vector<std::uint64_t> finished;
    std::uint64_t last_number{};
    bool is_turn_planned{};
    std::unordered_map<std::string, int> recent_connections;
};

void Prober::Parts::enqueue(client::CheckTargetPtr target, OnResult on_result) {
    const bool is_script = target->check.type() == "script";
    std::string lane = is_script ? target->allocation.raw() + target->task : endpoint_of(*target);
    ProbeQueue& queue = is_script ? scripts : connections;
    if (const auto overdue = queue.add(io::now(), lane, ++last_number)) {
        flights.extract(*overdue).mapped().on_result(
            {client::ProbeResult::Outcome::critical, 0,
             "the probe could not start, because too many others hang"});
    }
    flights.emplace(last_number,
                    Flight{&queue, std::move(lane), std::move(target), std::move(on_result)});
    plan_turn();
}

void Prober::Parts::plan_turn() {
    if (!std::exchange(is_turn_planned, true)) loop.after({}, [this] { turn(); });
}

void Prober::Parts::turn() {
    is_turn_planned = false;
    for (const std::uint64_t number : std::exchange(finished, {})) {
        const auto flight = flights.extract(number);
        flight.mapped().queue->release(flight.mapped().lane);
    }
    for (ProbeQueue* const queue : {&connections, &scripts}) {
        int starts = 0;
        while (const auto next = queue->take()) {
            launch(*next);
            if (++starts < probe_starts_per_turn) continue;
            plan_turn();
            break;
        }
    }
}

bool Prober::Parts::count_connection(const std::string& endpoint) {
    if (recent_connections.empty())
        loop.after(time_wait_span, [this] { recent_connections.clear(); });
    return ++recent_connections[endpoint] > connections_of_crowded_target;
}

void Prober::Parts::launch(std::uint64_t number) {
    Flight& flight = flights.at(number);
    const bool is_crowded = flight.queue == &connections && count_connection(flight.lane);
    flight.probe = start({std::move(flight.target), is_crowded,
                          [this, number](auto result) { finish(number, std::move(result)); }});
}

std::unique_ptr<Probe> Prober::Parts::start(ProbeRequest request) {
    const std::string& type = request.target->check.type();
    if (type == "script") {
        if (!script_probes) script_probes.emplace(loop, exec);
        return script_probes->start(std::move(request));
    }
    if (const auto ip = type == "tcp" ? io::Ip::parse(request.target->address) : std::nullopt) {
        if (auto probe = start_tcp_probe(loop, *ip, request)) return probe;
    }
    if (!web_probes) web_probes.emplace(loop);
    return web_probes->start(std::move(request));
}

void Prober::Parts::finish(std::uint64_t number, client::ProbeResult result) {
    const auto found = flights.find(number);
    if (found == flights.end() || !found->second.on_result) return;
    result.output = as_probe_output(std::move(result.output));
    std::exchange(found->second.on_result, {})(std::move(result));
    finished.push_back(number);
    plan_turn();
}

Prober::Prober(Exec exec) : parts_{std::make_unique<Parts>(std::move(exec))} {}
Prober::~Prober() = default;

void Prober::run(client::CheckTargetPtr target, OnResult on_result) {
    parts_->loop.post([parts = parts_.get(), target = std::move(target),
                       on_result = std::move(on_result)]() mutable {
        parts->enqueue(std::move(target), std::move(on_result));
    });
}

}  // namespace drover::agent
