#include "engine/client/node/report_batch.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/fault_site.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/schema/wire/decoding.hpp"

namespace drover::client {
namespace {

constexpr Duration request_timeout = std::chrono::seconds{30};
// An acknowledged request moves the log's index, so only failed ones use up this many sequences.
constexpr std::uint64_t sequences_per_index = std::uint64_t{1} << 20;

// Whether the servers' copy says in every field of ours what we would say.
bool known(const schema::Allocation& report, const schema::Allocation& copy) {
    schema::Allocation theirs;
    theirs.set_id(report.id());
    theirs.set_namespace_(report.namespace_());
    theirs.set_node_id(report.node_id());
    theirs.set_job_id(report.job_id());
    theirs.set_task_group(report.task_group());
    theirs.set_client_status(copy.client_status());
    theirs.set_client_description(copy.client_description());
    *theirs.mutable_task_states() = copy.task_states();
    if (copy.has_deployment_status()) {
        *theirs.mutable_deployment_status() = copy.deployment_status();
    }
    schema::Allocation ours = report;
    ours.clear_network_status();
    ours.clear_deployment_id();
    if (report.service_report().sequence() == copy.service_sequence()) ours.clear_service_report();
    if (ours.has_deployment_status() && theirs.has_deployment_status()) {
        // Minted by the servers.
        ours.mutable_deployment_status()->set_modify_index(
            theirs.deployment_status().modify_index());
    }
    return ours.SerializeAsString() == theirs.SerializeAsString();
}

}  // namespace

schema::Allocation ReportBatch::Report::message() const {
    schema::Allocation report;
    ENSURE(schema::parse_repairing(bytes, report));  // written here
    return report;
}

void ReportBatch::refresh(Slot& slot, Instant now) {
    const bool told = !slot.repeated && slot.acknowledged && *slot.acknowledged == *slot.latest;
    if (told) {
        slot.waiting_since.reset();
        slot.urgent = false;
        return;
    }
    if (!slot.waiting_since) slot.waiting_since = now;
    const auto& status = slot.latest->client_status;
    slot.urgent =
        slot.acknowledged ? slot.acknowledged->client_status != status : status != "pending";
    if (slot.repeated) slot.urgent = true;
    const std::uint64_t sequence = slot.acknowledged ? slot.acknowledged->service_sequence : 0;
    if (slot.latest->service_sequence != sequence) slot.urgent = true;
    const bool told_before = slot.acknowledged && slot.acknowledged->judged;
    if (slot.latest->judged && !told_before) slot.urgent = true;
}

void ReportBatch::queue(const Uuid& id, const Slot& slot) {
    if (slot.waiting_since) {
        SOMETIMES("client.report_superseded");
        waiting_.insert(id);
    } else {
        waiting_.erase(id);
    }
    urgent_.set(id, slot.urgent ? slot.waiting_since : std::nullopt);
    lazy_.set(id, slot.urgent ? std::nullopt : slot.waiting_since);
}

void ReportBatch::offer(const Uuid& id, const schema::Allocation& report, Instant now) {
    auto& slot = slots_[id];
    Report told{report.SerializeAsString(), report.client_status(),
                report.deployment_status().has_healthy(), report.service_report().sequence()};
    told.has_ended = std::ranges::all_of(report.task_states(),
                                         [](const auto& task) { return task.state() == "dead"; });
    if (slot.latest && *slot.latest == told) return;
    slot.latest = std::make_shared<const Report>(std::move(told));
    refresh(slot, now);
    queue(id, slot);
}

void ReportBatch::offer_services(const Uuid& id, const schema::Allocation& report, Instant now) {
    const auto slot = slots_.find(id);
    if (slot == slots_.end() || !slot->second.latest || !report.has_service_report()) return;
    schema::Allocation latest = slot->second.latest->message();
    *latest.mutable_service_report() = report.service_report();
    offer(id, latest, now);
}

void ReportBatch::withdraw(const Uuid& id) {
    slots_.erase(id);
    queue(id, {});
}

bool ReportBatch::is_told(const Uuid& id) const {
    const auto found = slots_.find(id);
    return found != slots_.end() && found->second.acknowledged && !found->second.waiting_since;
}

bool ReportBatch::is_end_told(const Uuid& id) const {
    if (!is_told(id)) return false;
    const bool has_ended = slots_.at(id).acknowledged->has_ended;
    if (!has_ended) SOMETIMES("client.collection_meets_unreported_end");
    return has_ended;
}

void ReportBatch::count_anew() {
    for (auto& [id, slot] : slots_) {
        slot.acknowledged_index = 0;
        slot.contradicted.clear();
    }
}

void ReportBatch::registered_at(std::uint64_t index) {
    const std::uint64_t base = index * sequences_per_index;
    if (std::exchange(sequence_base_, base) != base) requests_sent_ = 0;
}

void ReportBatch::servers_believe(const schema::Allocation& allocation, std::uint64_t index,
                                  Instant now) {
    if (allocation.report_sequence() > sequence()) sequence_offset_ = allocation.report_sequence();
    const auto id = Uuid::from_raw(allocation.id());
    if (!id) return;
    const auto found = slots_.find(*id);
    if (found == slots_.end() || !found->second.latest) return;
    if (flight_ && flight_->reports.contains(*id)) return;  // it tells them in a moment
    auto& slot = found->second;
    if (index < slot.acknowledged_index) return;
    if (slot.compared == slot.latest && slot.compared_index == allocation.modify_index()) return;
    slot.compared = slot.latest;
    slot.compared_index = allocation.modify_index();
    if (known(slot.latest->message(), allocation)) {
        slot.acknowledged = slot.latest;
        slot.contradicted.clear();
    } else if (slot.acknowledged &&
               slot.acknowledged->client_status == allocation.client_status()) {
        slot.contradicted.clear();
    } else if (slot.acknowledged && slot.contradicted != allocation.client_status()) {
        SOMETIMES("client.servers_contradict_report");
        // Once per belief of theirs: if they insist, they have their reasons.
        slot.contradicted = allocation.client_status();
        slot.acknowledged.reset();
    }
    refresh(slot, now);
    queue(*id, slot);
}

void ReportBatch::repeat_contradicted(Instant now) {
    for (auto& [id, slot] : slots_) {
        if (std::exchange(slot.contradicted, {}).empty() || slot.waiting_since) continue;
        SOMETIMES("client.contradicted_report_repeated");
        slot.repeated = true;
        refresh(slot, now);
        queue(id, slot);
    }
}

void ReportBatch::repeat(Instant now) {
    for (auto& [id, slot] : slots_) {
        const auto& status = slot.latest->client_status;
        // The servers also write "lost", so that status does not show that they have our report.
        if (status != "pending" && status != "running" && status != "lost") continue;
        slot.repeated = true;
        refresh(slot, now);
        queue(id, slot);
    }
}

std::optional<Instant> ReportBatch::deadline(const Config& config) const {
    if (flight_ || waiting_.empty() || !allowed_) return std::nullopt;
    std::optional<Instant> due = urgent_.next();
    if (const auto since = lazy_.next()) {
        due = earlier(due, after(*since, config.report_interval_lazy));
    }
    // Not before there is something to tell: what failed last may have been taken back meanwhile.
    return std::max({*due, pace_.free_at(), retry_at_.value_or(*due)});
}

// What has not started yet will have more to tell in a moment: it does not join the others.
bool ReportBatch::goes_now(const Slot& slot, const Turn& turn) {
    return slot.urgent || slot.latest->client_status != "pending" ||
           turn.now >= after(*slot.waiting_since, turn.config.report_interval_lazy);
}

void ReportBatch::advance(Post& post, Turn& turn) {
    const auto due = deadline(turn.config);
    if (!due || turn.now < *due) return;
    schema::Request request;
    Flight flight;
    ++requests_sent_;
    for (const auto& id : waiting_) {
        if (flight.reports.size() >= std::max(turn.config.report_batch_max, 1U)) break;
        const Slot& slot = slots_.at(id);
        if (!goes_now(slot, turn)) continue;
        if (!flight.reports.empty() && is_forced(FaultSite::report_cut)) break;
        const auto& latest = slot.latest;
        auto& report = *request.mutable_update_allocations()->add_allocations();
        ENSURE(schema::parse_repairing(latest->bytes, report));
        report.set_report_sequence(sequence());
        flight.reports.emplace(id, latest);
    }
    pace_.leaves(turn.now, flight.reports.size(), turn.config.report_interval);
    flight.ticket = post.send(std::move(request), request_timeout, turn);
    flight_ = std::move(flight);
    retry_at_.reset();
}

ReportBatch::Outcome ReportBatch::on(const ResponseReceived& news, Turn& turn) {
    if (!flight_ || flight_->ticket != news.ticket) return Outcome::not_ours;
    const auto& response = *news.response;
    if (response.has_failure()) {
        SOMETIMES("client.report_rejected");
        failed(response.failure().message(), turn);
        if (says_outdated(response)) return Outcome::outdated;
        return says_node_unknown(response) ? Outcome::node_unknown : Outcome::refused;
    }
    for (const auto& [id, report] : flight_->reports) {
        const auto found = slots_.find(id);
        if (found == slots_.end()) continue;
        auto& slot = found->second;
        slot.acknowledged = report;
        slot.acknowledged_index = response.index();
        slot.waiting_since.reset();
        slot.repeated = false;
        refresh(slot, turn.now);
        queue(id, slot);
    }
    flight_.reset();
    failures_ = 0;
    return Outcome::taken;
}

bool ReportBatch::on(const RequestFailed& news, Turn& turn) {
    if (!flight_ || flight_->ticket != news.ticket) return false;
    failed(news.reason, turn);
    return true;
}

void ReportBatch::failed(const std::string& reason, Turn& turn) {
    flight_.reset();
    ++failures_;
    const Duration delay =
        retry_delay(turn.config.retry_first, turn.config.report_retry, failures_, turn.prng);
    retry_at_ = after(turn.now, delay);
    turn.report(Severity::warning, "reporting the allocations failed: " + reason);
}

}  // namespace drover::client
