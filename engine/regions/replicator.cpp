#include "engine/regions/replicator.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/regions/replication_plan.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::regions {
namespace {

using namespace std::chrono_literals;

constexpr Duration query_wait = 5s;
constexpr Duration overdue_after = query_wait + 2s;
constexpr Duration retry_interval = 1s;
// An update lists all keys of each changed table, so this pause limits the traffic to 1 MB/s.
constexpr Duration pause_per_byte = 1us;

std::string refusal_text(const Config& config, const schema::Response& response) {
    if (!schema::has_failed_with(response, Errc::permission_denied))
        return response.failure().message();
    return std::string{config.replication_token.empty()
                           ? "acl.replication_token is not set"
                           : "the authority refuses acl.replication_token"} +
           "; set it to a global management token on every server of region " +
           drover::quoted(config.region);
}

}  // namespace

void Replicator::step() {
    const schema::Region* const region = context_.region();
    if (!context_.leads || region == nullptr || !context_.is_replica()) return end_session();
    if (session_ && session_->write) return;
    // A restore, an operator or a late batch has changed the row.
    // A higher feature level may need objects that the earlier rounds have left out.
    const bool has_new_level =
        std::exchange(level_, context_.view->feature_level()) != context_.view->feature_level();
    if (!session_ || has_new_level || session_->region.modify_index() != region->modify_index())
        begin_session(*region);
    if (!session_->query && context_.now >= session_->next_query) query();
}

void Replicator::begin_session(const schema::Region& region) {
    end_session();
    const Duration age =
        region.has_source() ? context_.wall - WallTime{region.source().time_ns()} : 0s;
    session_ = std::make_unique<Session>(
        Session{region, context_.now - std::max<Duration>(age, 0s), context_.now});
}

void Replicator::end_session() {
    if (!session_) return;
    for (const auto& handle : {session_->query, session_->write}) {
        if (handle) forwarder_.cancel(*handle);
    }
    session_.reset();
}

void Replicator::query() {
    schema::Request request;
    request.mutable_authentication()->set_token(context_.config.replication_token);
    schema::Query& query = *request.mutable_query();
    query.set_min_index(session_->position);
    query.set_wait_ns(query_wait.count());
    *query.mutable_replication()->mutable_authority() = session_->region.authority();
    query.mutable_replication()->set_without_acl(!context_.config.acl_enabled);
    session_->query =
        forwarder_.send_to(session_->region.authority().region(), std::move(request),
                           [this](const ResponsePtr& response) { on_update(response); });
}

void Replicator::on_update(const ResponsePtr& response) {
    Session& session = *session_;
    session.query.reset();
    if (response->has_failure()) return retry_later(refusal_text(context_.config, *response));
    const schema::ReplicationUpdate& update = response->replication();
    const std::string& authority = session.region.authority().region();
    if (response->filtered() || update.region().name() != authority)
        return retry_later("the authority's response is incomplete");
    if (session.region.has_source() &&
        session.region.source().cluster_id() != update.region().cluster_id()) {
        return retry_later("region " + drover::quoted(authority) +
                           " is now another cluster; to replace this region's global objects with "
                           "its own, run `drover operator region set-authority -force " +
                           authority + "` here");
    }
    ReplicationPlan plan = plan_replication(*context_.view, update);
    if (std::string reason = reason_to_hold(session.region, update, plan); !reason.empty())
        return retry_later(std::move(reason));
    session.kept = std::move(plan.kept);
    session.batches = std::move(plan.batches);
    session.update = response;
    // A forwarded write that has changed nothing still waits for the position to advance.
    const bool must_write =
        session.needs_fence || update.position() < session.region.source().position() ||
        update.restore_index() != session.region.source().restore_index() ||
        (session.position != 0 && update.has_rows()) ||
        state::is_newer(update.region().authority(), session.region.authority());
    if (session.batches.empty() && must_write) session.batches.emplace_back();
    write_next_batch();
}

void Replicator::write_next_batch() {
    Session& session = *session_;
    if (session.batches.empty()) return end_round();
    schema::Request request;
    *request.mutable_change_region() = std::move(session.batches.front());
    session.batches.pop_front();
    schema::Region region = session.region;
    // What an unfinished first round has written is not the region's own.
    const bool accepts = region.accepts_any_state() || region.authority().epoch() == 0;
    region.set_accepts_any_state(accepts && !region.has_source() && !session.batches.empty());
    if (session.batches.empty()) {
        const schema::ReplicationUpdate& update = session.update->replication();
        region.mutable_source()->set_cluster_id(update.region().cluster_id());
        region.mutable_source()->set_position(update.position());
        region.mutable_source()->set_restore_index(update.restore_index());
        region.mutable_source()->set_time_ns(context_.wall.value());
        // A move takes effect with the last batch, so a new authority has all earlier writes.
        if (state::is_newer(update.region().authority(), region.authority())) {
            *region.mutable_authority() = update.region().authority();
            region.clear_source();
        }
    }
    *request.mutable_change_region()->mutable_region() = region;
    session.write =
        forwarder_.send_as_server(std::move(request), [this, region](const ResponsePtr& response) {
            session_->write.reset();
            session_->needs_fence = response->has_failure();
            if (response->has_failure()) return retry_later(response->failure().message());
            if (state::is_newer(region.authority(), session_->region.authority()))
                return end_session();
            session_->region = region;
            session_->region.set_modify_index(response->index());
            write_next_batch();
        });
}

void Replicator::end_round() {
    Session& session = *session_;
    const ResponsePtr response = std::exchange(session.update, nullptr);
    const schema::ReplicationUpdate& update = response->replication();
    if (!update.withheld().empty()) return retry_later(update.withheld());
    if (session.position == 0) {
        context_.report(Severity::info, "this region is in sync with the authoritative region " +
                                            drover::quoted(update.region().name()));
    }
    session.problem.clear();
    session.position = update.position();
    session.confirmed = context_.now;
    const Duration pause = pause_per_byte * static_cast<std::int64_t>(update.ByteSizeLong());
    session.next_query =
        context_.now + std::chrono::floor<std::chrono::seconds>(std::min<Duration>(pause, 2s));
}

void Replicator::retry_later(std::string problem) {
    Session& session = *session_;
    if (problem != session.problem)
        context_.report(Severity::warning, "replication is behind: " + problem);
    session.problem = std::move(problem);
    session.position = 0;
    session.batches.clear();
    session.update.reset();
    session.next_query = context_.now + retry_interval;
}

std::optional<schema::ReplicationStatus> Replicator::status() const {
    schema::ReplicationStatus status;
    if (context_.leads && context_.awaits_upgrade() &&
        context_.configured_authority().region() != context_.config.region) {
        status.set_problem(
            "replication needs feature level 4; run `drover operator upgrade finalize` here");
        return status;
    }
    if (!session_) return std::nullopt;
    status.set_index(std::max(session_->position, session_->region.source().position()));
    status.set_problem(session_->problem);
    for (const std::string& name : session_->kept) status.add_kept(name);
    const Duration age = context_.now - session_->confirmed;
    if (!session_->problem.empty() || (session_->position != 0 && age > overdue_after)) {
        status.set_lag(Duration{std::chrono::ceil<std::chrono::seconds>(age)}.count());
    } else if (session_->position == 0) {
        status.set_problem("the first round is not complete yet");
    }
    return status;
}

}  // namespace drover::regions
