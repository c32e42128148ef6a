// The routes that inspect this agent, or the one that `node_id` or `server_id` names: metrics, log
// monitors, host data, profiles and node metadata.
#include "agent/api/routes/agents/inspection_routes.hpp"

#include <algorithm>
#include <cctype>
#include <mutex>

#include "agent/api/routing/router.hpp"
#include "agent/config/telemetry.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/text.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/views/feeds.hpp"
#include "io/runtime/background.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

constexpr std::size_t whole_answer_bytes_max = std::size_t{32} << 20;
// Metadata changes are sent in a stream's opening message, which must fit into one frame.
constexpr std::size_t meta_changes_bytes_max = std::size_t{32} << 10;
constexpr std::size_t inspected_name_max = 256;
constexpr const char* plain_text_type = "text/plain; charset=utf-8";

enum class InspectionForm : std::uint8_t { frames, lines, json, bytes };

io::HttpFields without_sniffing(io::HttpFields headers) {
    headers.emplace_back("X-Content-Type-Options", "nosniff");
    return headers;
}

bool is_of_log(const DebugRequest& debug_request) {
    return debug_request.kind == DebugRequest::Kind::monitor ||
           debug_request.kind == DebugRequest::Kind::log_file;
}

void fail_inspection(const Exchange& exchange, const DebugRequest& debug_request,
                     const Error& error) {
    if (error.message.starts_with(unknown_server_text))
        return exchange.fail(is_of_log(debug_request) ? 400 : 500, error.message);
    if (debug_request.node && error.message.contains(" is not connected"))
        return exchange.fail(404, "No path to node");
    // Release 0.2.0 treats every stream from another agent as a request about an allocation.
    if (error.message == "this node does not hold the allocation")
        return exchange.fail(501, "that agent runs an earlier release; upgrade it to use this");
    exchange.fail(views::status_of(error), error.message);
}

// The headers are sent with the first chunk. A monitor sends that chunk once it has subscribed to
// the log, so a caller that has received the headers misses no line.
class InspectionAnswer : public std::enable_shared_from_this<InspectionAnswer> {
public:
    InspectionAnswer(ExchangePtr exchange, DebugRequest debug_request, InspectionForm form)
        : exchange_{std::move(exchange)}, debug_request_{std::move(debug_request)}, form_{form} {}

    void start() {
        exchange_->responder().on_disconnect([weak = weak_from_this()] {
            const auto self = weak.lock();
            if (!self) return;
            const std::lock_guard lock{self->mutex_};
            self->close();
        });
        const auto self = shared_from_this();
        auto reading =
            inspector_of(*exchange_)
                .inspect(debug_request_,
                         {[self](const FileChunk& chunk) { return self->take(chunk.bytes); },
                          [self](const std::optional<Error>& error) { self->end(error); }});
        const std::lock_guard lock{mutex_};
        reading_ = std::move(reading);
        if (is_over_) close();
    }

private:
    ChunkResult take(const std::string& bytes) {
        const std::lock_guard lock{mutex_};
        if (is_over_) return ChunkResult::never;
        if (form_ == InspectionForm::json || form_ == InspectionForm::bytes) {
            whole_ += bytes;
            if (whole_.size() <= whole_answer_bytes_max) return ChunkResult::yes;
            exchange_->fail(500, "the other agent's response is larger than 32 MiB");
            close();
            return ChunkResult::never;
        }
        const bool is_framed = form_ == InspectionForm::frames;
        if (!body_) {
            const char* const type = is_framed ? "application/json" : "text/plain";
            body_.emplace(
                exchange_->responder().stream(200, without_sniffing({{"Content-Type", type}})));
        }
        if (bytes.empty() && !is_framed) return ChunkResult::yes;
        const auto written = body_->write(!is_framed      ? bytes
                                          : bytes.empty() ? "{}"
                                                          : frame_of(bytes));
        if (written) return ChunkResult::yes;
        return written.error().code == Errc::overloaded ? ChunkResult::later : ChunkResult::never;
    }

    static std::string frame_of(const std::string& bytes) {
        return R"({"Data":")" + base64_encoded(bytes) + R"(","File":"log"})";
    }

    void end(const std::optional<Error>& error) {
        const std::lock_guard lock{mutex_};
        if (is_over_) return;
        if (body_) {
            if (!error) body_->finish();  // on error, abort so that the body looks incomplete
        } else if (error) {
            fail_inspection(*exchange_, debug_request_, *error);
        } else if (form_ != InspectionForm::json) {
            exchange_->responder().respond({200, headers_of_profile(), std::move(whole_)});
        } else if (const auto json = schema::parse_json(whole_)) {
            exchange_->answer(*json);
        } else {
            exchange_->fail(500, "the other agent's response is not JSON");
        }
        close();
    }

    [[nodiscard]] io::HttpFields headers_of_profile() const {
        if (debug_request_.other_form || debug_request_.subject == "cmdline")
            return without_sniffing({{"Content-Type", plain_text_type}});
        const std::string file = percent_encoded(debug_request_.subject);
        return without_sniffing({{"Content-Type", "application/octet-stream"},
                                 {"Content-Disposition", "attachment; filename=\"" + file + "\""}});
    }

    // A stream must not be destroyed by its own callback, and this thread must not wait for it.
    void close() {
        is_over_ = true;
        body_.reset();
        if (reading_) io::destroy_in_background(std::move(reading_));
    }

    const ExchangePtr exchange_;
    const DebugRequest debug_request_;
    const InspectionForm form_;
    std::mutex mutex_;  // guards the members below
    bool is_over_{};
    std::optional<io::HttpBody> body_;
    std::string whole_;
    std::unique_ptr<FileStream> reading_;
};

void inspect_agent(const ExchangePtr& exchange, DebugRequest debug_request, InspectionForm form,
                   const std::string& node) {
    const bool is_of_meta = debug_request.kind == DebugRequest::Kind::read_meta ||
                            debug_request.kind == DebugRequest::Kind::change_meta;
    if (!is_of_meta)
        debug_request.server = clean_text(exchange->text("server_id"), inspected_name_max);
    if (!node.empty() && !debug_request.server.empty()) {
        return exchange->fail(400, debug_request.kind == DebugRequest::Kind::host
                                       ? "Can only forward to either client node or server"
                                       : "Cannot target node and server simultaneously");
    }
    debug_request.region = exchange->other_region();
    debug_request.token = exchange->token();
    debug_request.node = Uuid::from_text(node);
    const std::string unknown = "Unknown node " + (is_of_meta ? node : "\"" + node + "\"");
    const bool is_named = !node.empty();
    exchange->require_even_without_leader(required_capability(debug_request), [=](Exchange& one) {
        const auto begin = [exchange, debug_request, form] {
            std::make_shared<InspectionAnswer>(exchange, debug_request, form)->start();
        };
        if (debug_request.node)
            return unless_node_is_unknown(exchange, *debug_request.node, unknown, begin);
        if (is_named) return one.fail(404, unknown);
        if (is_of_meta && !one.backend().config().client.enabled)
            return one.fail(400, "No local Node and node_id not provided");
        begin();
    });
}

// Parses a boolean parameter. Returns nullopt after sending an error response.
std::optional<bool> option_of(const Exchange& exchange, const char* name,
                              const std::string& shown) {
    const std::string text = exchange.text(name);
    if (text.empty()) return false;
    if (const auto truth = parse_truth(text)) return truth;
    exchange.fail(
        400, "Unknown " + shown + ": strconv.ParseBool: parsing \"" + text + "\": invalid syntax");
    return std::nullopt;
}

// Returns why the log export request is invalid, or "" if it is valid.
std::string log_export_error(const Exchange& exchange, bool on_disk, bool follows) {
    const std::string since = exchange.text("logs_since");
    if (!since.empty() && !parse_duration(since))
        return "Unknown value for logs-since: time: invalid duration \"" + since + "\"";
    const bool of_journal = !exchange.text("service_name").empty();
    if (of_journal && on_disk) return "Cannot target journald and nomad log file simultaneously";
    if (of_journal) {
        return "service_name: Drover does not read the journal. Run journalctl on the agent's "
               "machine, or set log_file there and ask with on_disk=true";
    }
    if (!on_disk) return "Either -service-name or -on-disk must be set";
    return follows ? "Cannot follow log file" : "";
}

// Finds a member case-insensitively, as Go's JSON decoder does.
const JsonValue* member_in_any_case(const JsonValue& body, std::string_view name) {
    if (body.object() == nullptr) return nullptr;
    for (const auto& [key, value] : *body.object()) {
        const auto lower = [](unsigned char c) { return std::tolower(c); };
        if (std::ranges::equal(key, name, {}, lower, lower)) return &value;
    }
    return nullptr;
}

void show_metrics(const ExchangePtr& exchange) {
    const bool for_prometheus = exchange->text("format") == "prometheus";
    if (for_prometheus && !*telemetry_of(exchange->backend().config()).prometheus_metrics)
        return exchange->fail(415, "Prometheus is not enabled");
    const MetricsForm form = for_prometheus             ? MetricsForm::prometheus
                             : exchange->wants_pretty() ? MetricsForm::pretty_json
                                                        : MetricsForm::json;
    const auto answer = [exchange, for_prometheus](std::string text) {
        const char* const type =
            for_prometheus ? "text/plain; version=0.0.4; charset=utf-8" : "application/json";
        exchange->responder().respond(
            {200, without_sniffing({{"Content-Type", type}}), std::move(text)});
    };
    if (!inspector_of(*exchange).render_metrics(form, answer))
        exchange->fail(429,
                       "too many requests for metrics are queued on this agent; try again later");
}

void monitor_log(const ExchangePtr& exchange) {
    const auto is_plain = option_of(*exchange, "plain", "option for plain");
    if (!is_plain) return;
    const auto as_json = option_of(*exchange, "log_json", "option for log json");
    if (!as_json) return;
    DebugRequest debug_request{DebugRequest::Kind::monitor};
    debug_request.other_form = *as_json;
    debug_request.subject = clean_text(exchange->text("log_level"), inspected_name_max);
    if (debug_request.subject.empty()) debug_request.subject = "INFO";
    inspect_agent(exchange, std::move(debug_request),
                  *is_plain ? InspectionForm::lines : InspectionForm::frames,
                  exchange->text("node_id"));
}

void export_log(const ExchangePtr& exchange) {
    const auto is_plain = option_of(*exchange, "plain", "option for plain");
    if (!is_plain) return;
    const auto on_disk = option_of(*exchange, "on_disk", "value for on-disk");
    const auto follows = option_of(*exchange, "follow", "option for follow");
    if (!on_disk || !follows) return;
    const std::string problem = log_export_error(*exchange, *on_disk, *follows);
    if (!problem.empty()) return exchange->fail(400, problem);
    inspect_agent(exchange, {DebugRequest::Kind::log_file},
                  *is_plain ? InspectionForm::lines : InspectionForm::frames,
                  exchange->text("node_id"));
}

void show_host(const ExchangePtr& exchange) {
    inspect_agent(exchange, {DebugRequest::Kind::host}, InspectionForm::json,
                  exchange->text("node_id"));
}

void take_profile(const ExchangePtr& exchange, const std::string& profile) {
    // As in Go's pprof, a value that is not a number counts as 0.
    const auto number = [&](const char* name) {
        return std::strtoll(exchange->text(name).c_str(), nullptr, 10);
    };
    const long long seconds = std::max(number("seconds"), 1LL);
    if (seconds > profile_seconds_max)
        return exchange->fail(
            400, "seconds: the limit for one profile is 600; request several profiles");
    DebugRequest debug_request{DebugRequest::Kind::profile};
    debug_request.subject = clean_text(profile, inspected_name_max);
    debug_request.seconds = static_cast<std::uint32_t>(seconds);
    debug_request.other_form = number("debug") != 0;
    inspect_agent(exchange, std::move(debug_request), InspectionForm::bytes,
                  exchange->text("node_id"));
}

// The paths below /debug/pprof exist only with `enable_debug`.
void take_debug_profile(const ExchangePtr& exchange, const std::string& profile) {
    if (!exchange->backend().config().enable_debug ||
        !exchange->request().path.starts_with("/debug/pprof/"))
        return answer_unknown_path(*exchange);
    profile.empty() ? exchange->fail(404, "Invalid method") : take_profile(exchange, profile);
}

void show_node_meta(const ExchangePtr& exchange) {
    inspect_agent(exchange, {DebugRequest::Kind::read_meta}, InspectionForm::json,
                  exchange->text("node_id"));
}

void change_node_meta(const ExchangePtr& exchange) {
    std::string node = exchange->text("node_id");
    const auto body = exchange->body();
    if (!body) return;
    const JsonValue* const id = member_in_any_case(*body, "NodeID");
    if (node.empty() && id != nullptr && id->text() != nullptr) node = *id->text();
    DebugRequest debug_request{DebugRequest::Kind::change_meta};
    if (const JsonValue* const meta = member_in_any_case(*body, "Meta"))
        debug_request.subject = schema::print_json(*meta);
    if (debug_request.subject.size() > meta_changes_bytes_max)
        return exchange->fail(400, "Meta: one request may change 32 KiB; send several");
    inspect_agent(exchange, std::move(debug_request), InspectionForm::json, node);
}

}  // namespace

void unless_node_is_unknown(const ExchangePtr& exchange, const Uuid& node, std::string unknown,
                            std::function<void()> then) {
    if (exchange->backend().facts().node_id == node.text()) return then();
    auto request = exchange->envelope();
    request->set_consistency(schema::STALE);
    request->mutable_query()->set_node(node.raw());
    exchange->consult(std::move(request), [unknown = std::move(unknown), then = std::move(then)](
                                              Exchange& one, const schema::Response& response) {
        if (!has_failed_with(response, Errc::not_found)) return then();
        one.fail(404, unknown);
    });
}

Routes inspection_routes() {
    return {
        {on_get, "/v1/metrics", show_metrics, anyone},
        {on_any, "/v1/agent/monitor", monitor_log, "agent:read", raw_bytes},
        {on_any, "/v1/agent/monitor/export", export_log, "agent:read", raw_bytes},
        {on_get, "/v1/agent/host", show_host, "agent:read"},
        {on_any, "/v1/agent/pprof/{profile}", take_profile, "agent:write", raw_bytes},
        {on_any, "/debug/pprof/{profile}", take_debug_profile, "agent:write", raw_bytes},
        {on_any, "/debug/*", take_debug_profile},
        {on_get, "/v1/client/metadata", show_node_meta, "node:read"},
        {on_post, "/v1/client/metadata", change_node_meta, "node:write", free_form, large_body()},
    };
}

}  // namespace drover::agent
