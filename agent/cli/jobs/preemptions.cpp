// See preemptions.hpp.
#include "agent/cli/jobs/preemptions.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr std::size_t shown_max = 10;  // more are summed up

std::string by_job(const JsonValue::Array& preempted) {
    std::map<std::tuple<std::string, std::string, std::string>, int> jobs;
    for (const auto& one : preempted) {
        ++jobs[{text(one, "JobID"), text(one, "Namespace"), text(one, "JobType")}];
    }
    std::vector<Row> rows{{"Job ID", "Namespace", "Job Type", "Preemptions"}};
    for (const auto& [job, count] : jobs) {
        rows.push_back(
            {std::get<0>(job), std::get<1>(job), std::get<2>(job), std::to_string(count)});
    }
    return columns(rows);
}

struct Preempted {
    std::string preempted, preempted_job, by, by_job;
};

std::vector<Preempted> found_in(const JsonValue& allocations) {
    std::vector<Preempted> found;
    if (allocations.array() == nullptr) return found;
    for (const auto& one : *allocations.array()) {
        const std::string id = text(one, "ID"), job = text(one, "JobID");
        const std::string by = text(one, "PreemptedByAllocation");
        if (!by.empty()) found.push_back({id, job, by, {}});
        for (const auto& other : list(one, "PreemptedAllocations")) {
            if (other.text() != nullptr) found.push_back({*other.text(), {}, id, job});
        }
    }
    return found;
}

}  // namespace

std::string would_preempt(const JsonValue& plan, bool verbose) {
    const auto& preempted = list(at(plan, "Annotations"), "PreemptedAllocs");
    if (preempted.empty()) return {};
    if (preempted.size() > shown_max && !verbose) return "Preemptions:\n" + by_job(preempted);
    std::vector<Row> rows{{"Alloc ID", "Job ID", "Task Group"}};
    for (const auto& one : preempted) {
        rows.push_back(
            {short_id(text(one, "ID"), verbose), text(one, "JobID"), text(one, "TaskGroup")});
    }
    return "Preemptions:\n" + columns(rows);
}

JobOf ask_for_jobs(ApiClient& api) {
    return [&api](const std::string& allocation) {
        const auto reply = api.get("/v1/allocation/" + allocation);
        return reply ? text(reply->json, "JobID") : std::string{};
    };
}

std::string preemptions_of(const JsonValue& allocations, const JobOf& job_of, bool verbose) {
    const std::vector<Preempted> found = found_in(allocations);
    if (found.empty()) return {};
    std::vector<Row> rows{{"Preempted", "Of Job", "By", "Of Job"}};
    for (const Preempted& one : found) {
        if (rows.size() > shown_max && !verbose) break;
        rows.push_back({short_id(one.preempted, verbose),
                        one.preempted_job.empty() ? job_of(one.preempted) : one.preempted_job,
                        short_id(one.by, verbose),
                        one.by_job.empty() ? job_of(one.by) : one.by_job});
    }
    std::string text = "Preemptions\n" + columns(rows);
    const std::size_t left = found.size() - (rows.size() - 1);
    if (left > 0) text += "and " + std::to_string(left) + " more, which -verbose shows\n";
    return text;
}

std::string allocation_and_job(const std::string& id, const JobOf& job_of, bool verbose) {
    const std::string job = job_of(id);
    return short_id(id, verbose) + (job.empty() ? "" : " (job " + job + ")");
}

}  // namespace drover::agent::cli
