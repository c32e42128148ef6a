// Collects metrics for scrapes and pushes them to statsd sinks. See metrics_exporter.hpp.
#include "agent/daemon/metrics_exporter.hpp"

#include <atomic>

#include "agent/client/gauges.hpp"
#include "agent/debug/own_process.hpp"
#include "agent/log/log.hpp"
#include "agent/metrics/formats.hpp"
#include "agent/metrics/process_metrics.hpp"
#include "agent/server/gauges.hpp"
#include "io/net/address.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/process.hpp"
#include "io/os/socket.hpp"
#include "io/runtime/buffer_bytes.hpp"
#include "io/runtime/clock.hpp"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent::metrics {
namespace {

constexpr std::size_t waiting_scrapes_max = 64;
constexpr std::size_t scrape_bytes = 1024;
constexpr Duration resolve_again_after = std::chrono::minutes{1};
constexpr Duration sink_send_timeout = std::chrono::milliseconds{200};

class DatagramSink {
public:
    DatagramSink(std::string key, std::string address, StatsdLines lines)
        : key_{std::move(key)}, address_{std::move(address)}, lines_{std::move(lines)} {}

    void send(const Report& report) {
        if (!socket_ || io::now() - resolved_at_ > resolve_again_after) connect();
        if (!socket_) return;
        const Instant give_up_at = io::now() + sink_send_timeout;
        for (const std::string& datagram : lines_.datagrams(report)) {
            // Wait for buffer space, because a Unix socket queues only about ten datagrams and one
            // push sends more.
            if (is_unix()) os::wait_until_writable(*socket_, give_up_at - io::now());
            if (os::send_now(*socket_, datagram.data(), datagram.size()) >= 0) continue;
            const int error = errno;
            // Reconnect on the next push, because a Unix socket stays broken after its server
            // restarts.
            if (is_unix() && error != EAGAIN) socket_.reset();
            return log_send_error(drivers::errno_text(error));
        }
    }

private:
    [[nodiscard]] bool is_unix() const { return address_.starts_with(unix_sink_scheme); }

    [[nodiscard]] Result<int> open_socket() const {
        if (is_unix()) return os::connect_unix_datagram(address_.substr(unix_sink_scheme.size()));
        return io::split_address(address_).and_then(
            [](const io::HostPort& where) { return os::connect_datagram(where.host, where.port); });
    }

    // If the name cannot be resolved now, its last address stays in use.
    void connect() {
        resolved_at_ = io::now();
        const auto opened = open_socket();
        if (!opened) return log_send_error(opened.error().message);
        socket_.reset(new int{*opened}, [](const int* socket) {
            os::close_socket(*socket);
            delete socket;
        });
    }

    void log_send_error(const std::string& reason) {
        if (std::exchange(last_error_, reason) == reason) return;
        log(LogLevel::warn, "telemetry",
            "metrics did not reach " + key_ + " " + address_ + ": " + reason +
                "; check the address and that its server is running");
    }

    std::string key_, address_, last_error_;
    StatsdLines lines_;
    std::shared_ptr<int> socket_;
    Instant resolved_at_;
};

std::string host_label(const Config& config, const Telemetry& telemetry) {
    if (telemetry.disable_hostname) return {};
    if (telemetry.use_node_name) return config.name;
    const std::string host = os::system_names().host;
    return host.empty() ? config.name : host;
}

// Reports the seconds until the certificates expire, which is negative after expiry. Only the first
// CA certificate is reported.
void gather_expiry(const io::Credentials& credentials, Report& to) {
    const std::vector<io::Certificate> certificates = credentials.certificates();
    const auto add = [&](const char* name, std::size_t position) {
        if (position >= certificates.size()) return;
        const std::chrono::duration<double> left = certificates[position].ends - io::wall_now();
        to.gauges.push_back({name, left.count()});
    };
    add("agent.tls.cert.expiration_seconds", 0);
    add("agent.tls.ca.expiration_seconds", 1);
}

// Applies the prefix filter and adds the label `host`. Adjacent metrics that shared their labels
// still do.
template <class Metric>
void prepare_for_export(std::vector<Metric>& metrics, const Telemetry& telemetry,
                        const std::string& host) {
    std::erase_if(metrics,
                  [&](const Metric& one) { return !telemetry.allows("nomad." + one.name); });
    if (host.empty()) return;
    LabelsPtr plain;
    std::shared_ptr<Labels> with_host;
    for (Metric& one : metrics) {
        if (!with_host || one.labels != plain) {
            plain = one.labels;
            with_host = std::make_shared<Labels>(plain ? *plain : Labels{});
            with_host->emplace_back("host", host);
        }
        one.labels = with_host;
    }
}

}  // namespace

struct Exporter::Impl {
    Impl(const Config& config, Sources configured)
        : telemetry{telemetry_of(config)},
          host{host_label(config, telemetry)},
          sources{std::move(configured)} {}

    std::shared_ptr<const Report> gather() {
        auto report = std::make_shared<Report>();
        const OwnMemory memory = own_memory();
        const auto add = [&report](const char* name, std::uint64_t value) {
            report->gauges.push_back({name, static_cast<double>(value)});
        };
        add("runtime.alloc_bytes", memory.anonymous);
        add("runtime.sys_bytes", memory.resident);
        add("runtime.num_goroutines", memory.threads);
        for (std::size_t i = 0; i < io::buffer_names.size(); ++i)
            add(("runtime.buffer_bytes." + std::string{io::buffer_names[i]}).c_str(),
                io::buffer_totals[i]);
        if (sources.http_connections)
            add("nomad.agent.http.connections", sources.http_connections());
        if (sources.credentials) gather_expiry(*sources.credentials, *report);
        if (sources.server != nullptr) gather_server(*sources.server, telemetry, *report);
        if (node) node->gather(*report);
        prepare_for_export(report->gauges, telemetry, host);
        prepare_for_export(report->recorded, telemetry, host);
        return report;
    }

    std::string text(MetricsForm form, Instant requested_at) {
        if (!shared || shared_at < requested_at) {
            shared_at = io::now();
            shared = gather();
        }
        const auto report = shared;
        if (--waiting == 0) shared.reset();
        if (form == MetricsForm::prometheus)
            return prometheus_text(*report) + process_metrics_text();
        const Intervals intervals{telemetry.in_memory_collection_interval};
        const Duration until_start = intervals.start_of(intervals.shown_at(shared_at)) - io::now();
        return json_text(*report, io::wall_now() + until_start, intervals.length,
                         form == MetricsForm::pretty_json);
    }

    void push() {
        const auto report = gather();
        for (DatagramSink& sink : sinks) sink.send(*report);
        is_pushing = false;
    }

    const Telemetry telemetry;
    const std::string host;
    const Sources sources;
    std::atomic<std::size_t> waiting{0};
    std::atomic<bool> is_pushing{false};
    // Only the worker thread uses these four members.
    std::optional<NodeGauges> node;
    std::vector<DatagramSink> sinks;
    std::shared_ptr<const Report> shared;
    Instant shared_at;
    io::WorkerPool worker{{.threads = 1, .queue_bytes_max = waiting_scrapes_max * scrape_bytes}};
    std::unique_ptr<Poller::Handle> pushing;
};

Exporter::Exporter(const Config& config, Poller& poller, Sources sources)
    : impl_{std::make_unique<Impl>(config, std::move(sources))} {
    const Telemetry& configured = impl_->telemetry;
    if (impl_->sources.client != nullptr)
        impl_->node.emplace(*impl_->sources.client, configured, impl_->sources.eligibility);
    if (!configured.statsd_address.empty())
        impl_->sinks.emplace_back("statsd_address", configured.statsd_address,
                                  StatsdLines{false, {}});
    if (!configured.datadog_address.empty()) {
        impl_->sinks.emplace_back("datadog_address", configured.datadog_address,
                                  StatsdLines{true, configured.datadog_tags});
    }
    if (impl_->sinks.empty()) return;
    impl_->pushing = poller.begin([impl = impl_.get()] {
        if (!impl->is_pushing.exchange(true)) impl->worker.deliver([impl] { impl->push(); });
        return std::optional{impl->telemetry.collection_interval};
    });
}

Exporter::~Exporter() { stop(); }

void Exporter::stop() {
    impl_->pushing.reset();
    impl_->worker.stop();
}

bool Exporter::scrape(MetricsForm form, std::function<void(std::string)> then) {
    ++impl_->waiting;
    const bool is_taken =
        impl_->worker.offer([impl = impl_.get(), form, requested_at = io::now(),
                             then = std::move(then)] { then(impl->text(form, requested_at)); },
                            scrape_bytes);
    if (!is_taken) --impl_->waiting;
    return is_taken;
}

}  // namespace drover::agent::metrics
