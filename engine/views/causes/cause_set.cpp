#include "engine/views/causes/cause_set.hpp"

#include <algorithm>

#include "engine/views/causes/words.hpp"

namespace drover::views {

Cause make_cause(Cause::Severity severity, Cause::Kind kind, std::string_view text) {
    Cause cause;
    cause.set_severity(severity);
    cause.set_kind(kind);
    cause.set_text(one_sentence(text));
    return cause;
}

Cause make_cause(Cause::Severity severity, Cause::Kind kind, schema::Wait wait) {
    Cause cause = make_cause(severity, kind, wait.reason());
    *cause.mutable_wait() = std::move(wait);
    return cause;
}

void CauseSet::add_wait(schema::Wait wait) {
    if (!keeps_waits_) return;
    wait.set_reason(one_sentence(wait.reason()));
    waits_.push_back(std::move(wait));
}

void CauseSet::add(Cause cause, std::vector<Uuid> nodes) {
    if (cause.has_wait() && keeps_waits_) add_wait(cause.wait());
    fold(std::move(cause), std::move(nodes));
}

void CauseSet::fold(Cause cause, std::vector<Uuid> nodes) {
    std::string key = cause.text();
    // Each promotion is a separate decision.
    if (cause.kind() == Cause::PROMOTION) key += cause.namespace_() + '/' + cause.job_id();
    const auto [found, is_new] =
        entries_.try_emplace({cause.severity(), cause.kind(), std::move(key)});
    Entry& entry = found->second;
    if (is_new) {
        entry = {std::move(cause), std::move(nodes)};
        return;
    }
    entry.nodes.insert(entry.nodes.end(), nodes.begin(), nodes.end());
    entry.cause.set_jobs(entry.cause.jobs() + cause.jobs());
    entry.cause.set_allocations(entry.cause.allocations() + cause.allocations());
    if (cause.retry_at() != 0 &&
        (entry.cause.retry_at() == 0 || cause.retry_at() < entry.cause.retry_at()))
        entry.cause.set_retry_at(cause.retry_at());
}

void CauseSet::merge(CauseSet other) {
    for (auto& [key, entry] : other.entries_) fold(std::move(entry.cause), std::move(entry.nodes));
    std::ranges::move(other.waits_, std::back_inserter(waits_));
}

void CauseSet::assign_to(const schema::Job& job) {
    for (auto& [key, entry] : entries_) {
        entry.cause.set_namespace_(job.namespace_());
        entry.cause.set_job_id(job.id());
        entry.cause.set_jobs(1);
    }
}

std::int64_t CauseSet::problem_count() const {
    return std::ranges::count_if(
        entries_, [](const auto& one) { return one.second.cause.severity() != Cause::UPDATING; });
}

std::vector<Cause> CauseSet::sorted(std::size_t limit) const {
    std::vector<const Entry*> order;
    order.reserve(entries_.size());
    for (const auto& [key, entry] : entries_) order.push_back(&entry);
    std::ranges::stable_sort(order, {}, [](const Entry* one) {
        return std::tuple{one->cause.severity(), one->cause.kind(), -one->cause.allocations()};
    });
    order.resize(std::min(order.size(), limit));
    std::vector<Cause> causes;
    for (const Entry* const entry : order) {
        std::vector<Uuid> nodes = entry->nodes;
        std::ranges::sort(nodes);
        causes.emplace_back(entry->cause)
            .set_nodes(std::ssize(nodes) - std::ssize(std::ranges::unique(nodes)));
    }
    return causes;
}

}  // namespace drover::views
