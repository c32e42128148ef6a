// /v1/operator/what-if. An agent runs one prediction at a time. A caller repeats its request until
// the response has the report.
#include <mutex>

#include "agent/api/http/prediction_process.hpp"
#include "agent/api/routes/routes.hpp"
#include "io/runtime/clock.hpp"
#include "io/runtime/poller.hpp"

namespace drover::agent {
namespace {

// A prediction ends when its caller has been silent for so long.
constexpr Duration prediction_lease = std::chrono::seconds{5};
constexpr std::size_t prediction_option_bytes_max = 256;
// None of these options of `sim what-if` names a file.
constexpr std::array prediction_options{
    "survive", "rebalance",      "lose-datacenter", "lose-pool", "lose-node",    "lose-server",
    "drain",   "drain-deadline", "max-outage",      "horizon",   "ignore-system"};

struct PredictionKey {
    std::string token, region;
    std::vector<std::string> options{};
    friend bool operator==(const PredictionKey&, const PredictionKey&) = default;
};

struct PredictionSlot {
    std::mutex mutex;
    std::optional<PredictionKey> holder;
    Instant asked_at;
    PredictionProcess process;
    std::unique_ptr<Poller::Handle> lease_check;
};

PredictionSlot& prediction_slot() {
    static PredictionSlot slot;
    return slot;
}

void answer_waiting(const Exchange& exchange, const char* state, const std::string& progress = {}) {
    exchange.answer(schema::JsonValue::Object{{"State", state}, {"Progress", progress}});
}

void release_slot(const PredictionKey& key) {
    PredictionSlot& slot = prediction_slot();
    const std::lock_guard lock{slot.mutex};
    if (slot.holder == key) slot.holder.reset();
}

// A request that holds the lock may be waiting for this call, in order to replace the handle.
std::optional<Duration> check_lease() {
    constexpr Duration interval = std::chrono::seconds{1};
    PredictionSlot& slot = prediction_slot();
    const std::unique_lock lock{slot.mutex, std::try_to_lock};
    if (!lock || io::now() - slot.asked_at <= prediction_lease) return interval;
    slot.holder.reset();
    slot.process.stop();
    return std::nullopt;
}

void launch_prediction(const Exchange& exchange, const PredictionKey& key,
                       const std::string& snapshot, const std::string& health) {
    PredictionSlot& slot = prediction_slot();
    const std::lock_guard lock{slot.mutex};
    if (slot.holder != key) return answer_waiting(exchange, "queued");
    slot.asked_at = io::now();
    const auto started = slot.process.start(key.options, snapshot, health);
    if (started) {
        slot.lease_check = exchange.backend().shared_poller().begin(check_lease);
        return answer_waiting(exchange, "running");
    }
    slot.holder.reset();
    exchange.fail(started.error().code == Errc::unsupported ? 501 : 500, started.error().message);
}

void take_snapshot_for(Exchange& exchange, const PredictionKey& key, const std::string& health) {
    auto request = exchange.envelope();
    request->mutable_query()->mutable_snapshot();
    exchange.consult(
        std::move(request), [key, health](Exchange& one, const schema::Response& response) {
            const auto copy = std::make_shared<const schema::Response>(response);
            const bool is_taken =
                one.backend().offer([self = one.shared_from_this(), key, health, copy] {
                    if (!copy->has_failure())
                        return launch_prediction(*self, key, copy->snapshot_file(), health);
                    release_slot(key);
                    self->fail(*copy);
                });
            if (!is_taken) one.fail(429, "the agent is busy; try again later");
        });
}

// Answers the request, unless a prediction has to start for it.
bool take_slot(const Exchange& exchange, const PredictionKey& key) {
    PredictionSlot& slot = prediction_slot();
    const std::lock_guard lock{slot.mutex};
    if (!slot.holder || io::now() - slot.asked_at > prediction_lease) {
        slot.lease_check.reset();
        slot.process.stop();
        slot.holder = key;
        slot.asked_at = io::now();
        return true;
    }
    if (slot.holder != key) {
        answer_waiting(exchange, "queued");
    } else if (const auto report = slot.process.take_report()) {
        slot.holder.reset();
        slot.process.stop();
        *report ? exchange.answer_printed(R"({"State":"done","Report":)" + **report + "}", {})
                : exchange.fail(report->error().code == Errc::invalid_argument ? 400 : 500,
                                report->error().message);
    } else {
        if (slot.process.is_started()) slot.asked_at = io::now();
        answer_waiting(exchange, "running", slot.process.progress());
    }
    return false;
}

void poll_prediction(const ExchangePtr& exchange, const PredictionKey& key) {
    if (!take_slot(*exchange, key)) return;
    auto request = exchange->envelope();
    request->mutable_autopilot_health();
    exchange->ask(std::move(request), [key](Exchange& one, const schema::Response& response) {
        schema::JsonValue health = autopilot_health_json(response.autopilot_health());
        health.set("Time", io::wall_now().value());
        take_snapshot_for(one, key, schema::print_json(health));
    });
}

// A report names jobs, nodes and volumes of all namespaces, so it needs a management token.
void predict(const ExchangePtr& exchange) {
    PredictionKey key{exchange->token(), exchange->region()};
    for (const auto& [name, value] : exchange->request().query) {
        if (std::ranges::find(prediction_options, name) == prediction_options.end()) continue;
        if (exchange->parameter(name) == nullptr || value.empty() ||
            value.size() > prediction_option_bytes_max || value.contains('\0'))
            return exchange->fail(400, name + " must have 1 to 256 bytes of text");
        key.options.push_back("--" + name + "=" + value);
    }
    exchange->work_if_allowed(exchange->access_check("management"), Exchange::Effort::by_size,
                              [key](const ExchangePtr& one) { poll_prediction(one, key); });
}

}  // namespace

Routes what_if_routes() {
    return {
        {on_get, "/v1/operator/what-if", predict, "management"},
    };
}

}  // namespace drover::agent
