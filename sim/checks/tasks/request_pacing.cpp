#include "sim/checks/tasks/request_pacing.hpp"

#include "engine/schema/request.pb.h"
#include "engine/state/features.hpp"
#include "sim/model/access/messages.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

// A restore, a changed address or a step of the clock calls for a few requests at once.
constexpr int burst_max = 12;
// A report is also repeated if the servers list something else.
constexpr int repetitions_max = 4;
constexpr Duration repetition_gap = 12s;
constexpr Duration retry_gap = 500ms, poll_gap = 2s, heartbeat_retry_max = 20s;

bool is_heartbeat(const schema::Request& request) {
    return request.has_update_node_status() || request.has_register_node();
}

// A predecessor on another node ends without a new index for this node's allocations.
bool changes_waits(const schema::Request& request, const schema::Response& response) {
    const auto& now = response.allocations().waits();
    return std::ranges::any_of(request.query().node_work().waits(), [&](const auto& was) {
        return std::ranges::none_of(now, [&](const schema::StartWait& one) {
            return one.allocation_id() == was.allocation_id() && one.holder_id() == was.holder_id();
        });
    });
}

}  // namespace

void RequestPacing::judge(World& world, const NodeProcess& node, const AgentStep& step,
                          Instant now) {
    for (const client::Input& input : step.inputs) {
        if (const auto* const answer = std::get_if<client::ResponseReceived>(&input))
            ended(answer->ticket, answer->response.get(), now);
        if (const auto* const failure = std::get_if<client::RequestFailed>(&input))
            ended(failure->ticket, nullptr, now);
    }
    for (const client::Effect& effect : step.effects) {
        if (std::holds_alternative<client::DestroyGround>(effect)) full_lists_ = 0;
        const auto* const request = std::get_if<client::SendRequest>(&effect);
        if (request == nullptr) continue;
        world.judge("pacing");
        if (const char* const fault = sent(*request, now))
            world.fail("pacing",
                       node.name() + " " + fault + ": " +
                           model::access::in_words(model::access::kind_of(*request->request)));
    }
    if (now > std::max(heartbeat_due_, registration_due_))
        world.fail("pacing", node.name() + " is late with its heartbeat");
}

void RequestPacing::clock_stepped_ahead() {
    full_lists_ = 0;
    for (auto& [name, stream] : streams_) {
        if (!stream.is_failing && is_heartbeat(*stream.request)) stream.next_gap = {};
    }
}

// A new catalog epoch says that the servers may have dropped the node's services.
bool RequestPacing::calls_for_reports(const schema::Response& response) {
    const std::uint64_t epoch = response.node_written().catalog_epoch();
    return response.has_failure() ||
           (response.has_allocations() && !response.allocations().changes_only()) ||
           (response.has_node_written() && (std::exchange(catalog_epoch_, epoch) != epoch ||
                                            response.node_written().status() != "ready"));
}

bool RequestPacing::calls_for_full_list(const schema::Response& response) {
    const std::uint64_t index = response.allocations().origin().restore_index();
    return response.has_failure() ||
           (response.has_allocations() && std::exchange(restore_index_, index) != index);
}

void RequestPacing::ended(client::Ticket ticket, const schema::Response* response, Instant now) {
    if (response == nullptr || calls_for_reports(*response)) reported_.clear();
    if (response == nullptr || calls_for_full_list(*response)) full_lists_ = 0;
    if (response != nullptr && static_cast<Errc>(response->failure().code()) == Errc::not_found)
        registration_due_ = now + heartbeat_retry_max;
    for (auto& [name, stream] : streams_) {
        if (stream.ticket != ticket) continue;
        if (response != nullptr && response->upgrade_status().level() >= state::jobs_apart_level)
            knows_final_level_ = true;
        const bool has_failed = response == nullptr || response->has_failure();
        const Duration ttl{has_failed ? 0 : response->node_written().heartbeat_ttl_ns()};
        if (is_heartbeat(*stream.request))
            heartbeat_due_ = now + (has_failed ? heartbeat_retry_max : std::max<Duration>(ttl, 1s));
        if (has_failed != stream.is_failing) stream.booked_until = now;
        stream.is_failing = has_failed;
        if (has_failed) {
            stream.next_gap = retry_gap;
        } else if (stream.request->has_query()) {
            const bool is_same =
                std::exchange(stream.index, response->index()) == response->index();
            stream.next_gap = is_same && !changes_waits(*stream.request, *response) ? poll_gap : 0s;
        } else {
            stream.next_gap = stream.request->has_update_node_status() ? ttl / 4 : 0s;
        }
    }
}

bool RequestPacing::repeats_needlessly(const schema::Request& request, Instant now) {
    const auto is_needless = [&](const std::string& subject, const auto& report) {
        const std::uint64_t hash = std::hash<std::string>{}(report.SerializeAsString());
        Content& last = reported_[subject];
        const bool repeats = hash == last.hash && now - last.sent_at < repetition_gap;
        last = {hash, now, repeats ? last.repetitions + 1 : 0};
        return last.repetitions > repetitions_max;
    };
    if (request.has_report_csi()) return is_needless("csi", request.report_csi());
    if (request.has_report_host_volumes())
        return is_needless("host volumes", request.report_host_volumes());
    return std::ranges::any_of(request.update_allocations().allocations(),
                               [&](schema::Allocation report) {
                                   report.clear_report_sequence();
                                   report.clear_modify_time();
                                   report.mutable_service_report()->clear_sequence();
                                   return is_needless(report.id(), report);
                               });
}

const char* RequestPacing::sent(const client::SendRequest& effect, Instant now) {
    const schema::Request& request = *effect.request;
    if (is_heartbeat(request)) heartbeat_due_ = task_model::never;
    if (request.has_update_allocations() && request.update_allocations().allocations().empty())
        return "sends an empty report";
    if (request.body_case() == schema::Request::BODY_NOT_SET ||
        (request.has_query() && request.query().kind_case() == schema::Query::KIND_NOT_SET))
        return "sends an empty request";
    if (request.query().min_index() != 0 && request.query().wait_ns() == 0)
        return "sends a blocking query without a wait";
    if (request.query().has_upgrade_status() && knows_final_level_)
        return "asks for a feature level that it knows";
    if (request.has_register_node()) {
        reported_.clear();
        full_lists_ = 0;
    }
    if (repeats_needlessly(request, now))
        return "repeats a report that the servers have acknowledged";
    // Several migrations may look up one node, and each of them also reads its own predecessor.
    if (request.query().has_node()) return nullptr;
    const Subject subject{is_heartbeat(request) ? 0 : request.body_case(),
                          request.query().kind_case(), request.query().allocation()};
    Stream& stream = streams_[subject];
    const schema::Query& query = request.query();
    if (query.has_node_work() && !stream.is_failing &&
        (query.node_work().known_index() != query.min_index() ||
         (query.min_index() == 0 && ++full_lists_ > burst_max)))
        return "asks for all of its allocations instead of the changes";
    stream.request = effect.request;
    stream.ticket = effect.ticket;
    const Duration gap = std::exchange(stream.next_gap, {});
    stream.booked_until = gap == 0s ? now : std::max(stream.booked_until, now) + gap;
    if (stream.booked_until - now <= burst_max * gap) return nullptr;
    return stream.is_failing ? "retries without a back-off" : "polls the servers";
}

}  // namespace drover::sim
