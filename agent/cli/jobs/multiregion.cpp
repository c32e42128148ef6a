#include "agent/cli/jobs/multiregion.hpp"

#include <algorithm>
#include <iostream>
#include <map>
#include <thread>

#include "agent/cli/jobs/narrow_token.hpp"
#include "agent/cli/jobs/waits.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr auto region_poll_interval = std::chrono::seconds{1};
// Regions learn of each other's progress within about a second, so after this many polls without a
// running deployment only an operator can help.
constexpr int stalled_polls_max = 10;

struct RegionState {
    std::string region;
    Result<JsonValue> job;
    JsonValue deployment{};  // of the job's current version; null if there is none

    [[nodiscard]] std::string status() const {
        return job ? text(deployment, "Status") : "unknown";
    }
    [[nodiscard]] std::string description() const {
        return job ? text(deployment, "StatusDescription") : job.error().message;
    }
    [[nodiscard]] std::string health() const {
        std::int64_t healthy = 0, desired = 0;
        for (const auto& [name, group] : object(deployment, "TaskGroups")) {
            healthy += integer(group, "HealthyAllocs");
            desired += integer(group, "DesiredTotal");
        }
        return desired == 0 ? "" : std::to_string(healthy) + "/" + std::to_string(desired);
    }
    [[nodiscard]] bool awaits_deployment() const {
        const auto deploys = [](const JsonValue& group) {
            return integer(group, "Count") > 0 && integer(at(group, "Update"), "MaxParallel") > 0;
        };
        return job && deployment.is_null() && text(*job, "Type") == "service" &&
               !truth(*job, "Stable") && !truth(*job, "Stop") &&
               std::ranges::any_of(list(*job, "TaskGroups"), deploys);
    }
};

RegionState state_in(ApiClient& api, const std::string& region, const JsonValue& job) {
    const std::string path = job_path(text(job, "ID"));
    Parameters parameters{{"region", region}};
    if (!text(job, "Namespace").empty())
        parameters.emplace_back("namespace", text(job, "Namespace"));
    const auto stored = api.get(path, parameters);
    if (!stored) return {region, tl::unexpected{stored.error()}};
    const auto latest = api.get(path + "/deployment", parameters);
    if (!latest) return {region, tl::unexpected{latest.error()}};
    const bool is_current = integer(latest->json, "JobVersion") == integer(stored->json, "Version");
    return {region, stored->json, is_current ? latest->json : JsonValue{}};
}

class RegionMonitor {
public:
    struct Round {
        bool is_running{}, is_waiting{};
    };

    void note(const RegionState& state, Round& round) {
        const std::string status = state.status();
        // A newer version means that the deployment was rolled back or replaced.
        if (state.job) {
            const std::int64_t version = integer(*state.job, "Version");
            has_failed_ |= versions_.try_emplace(state.region, version).first->second != version;
        }
        has_failed_ |= status == "failed" || status == "cancelled";
        round.is_running |= status == "running";
        round.is_waiting |= status == "pending" || status == "blocked" || status == "paused" ||
                            !state.job || state.awaits_deployment();
        std::string line = state.description();
        if (!state.health().empty()) line += " (" + state.health() + " healthy)";
        if (std::exchange(shown_[state.region], line) == line || line.empty()) return;
        std::cout << "    " << clock_text() << ": " << on_one_line(state.region + ": " + line)
                  << '\n'
                  << std::flush;
    }
    [[nodiscard]] bool has_failed() const { return has_failed_; }

private:
    std::map<std::string, std::int64_t> versions_;
    std::map<std::string, std::string> shown_;
    bool has_failed_{};
};

}  // namespace

std::vector<std::string> regions_of(ApiClient& api, const JsonValue& job) {
    std::vector<std::string> names;
    for (const JsonValue& region : list(at(job, "Multiregion"), "Regions"))
        names.push_back(text(region, "Name"));
    if (names.empty() || !text(job, "ParentID").empty()) return {};
    const auto joined = api.get("/v1/regions", {{"all", "true"}});
    if (joined && elements(joined->json).size() < 2) return {};
    return names;
}

std::string region_table(ApiClient& api, const JsonValue& job, bool verbose) {
    std::vector<Row> rows{
        {"Region", "Job Status", "Version", "Deployment", "Status", "Healthy", "Description"}};
    for (const std::string& region : regions_of(api, job)) {
        const RegionState state = state_in(api, region, job);
        rows.push_back({region, state.job ? text(*state.job, "Status") : "unknown",
                        state.job ? std::to_string(integer(*state.job, "Version")) : "",
                        short_id(text(state.deployment, "ID"), verbose), state.status(),
                        state.health(), state.description()});
    }
    return rows.size() == 1 ? "" : "\nMultiregion Deployment\n" + columns(rows);
}

int monitor_regions(ApiClient& api, const JsonValue& job, bool verbose) {
    const std::vector<std::string> regions = regions_of(api, job);
    std::cout << "==> " << clock_text() << ": Monitoring job \"" << on_one_line(text(job, "ID"))
              << "\" in its regions\n"
              << std::flush;
    RegionMonitor monitor;
    std::vector<WaitMonitor> waits;
    waits.reserve(regions.size());
    for (const std::string& region : regions) {
        Parameters scope{{"region", region}, {"job", text(job, "ID")}};
        if (const std::string name = text(job, "Namespace"); !name.empty())
            scope.emplace_back("namespace", name);
        waits.emplace_back(api, std::move(scope));
    }
    for (int stalled = 0;; std::this_thread::sleep_for(region_poll_interval)) {
        RegionMonitor::Round round;
        for (const std::string& region : regions) {
            const RegionState state = state_in(api, region, job);
            if (!state.job && is_refusal(state.job.error())) {
                std::cout << "The job is registered, but this token may not read it.\n";
                return 0;
            }
            monitor.note(state, round);
            // A region that does not answer would delay each round twice.
            if (state.job) waits[static_cast<std::size_t>(&region - regions.data())].poll();
        }
        stalled = round.is_running ? 0 : stalled + 1;
        if (round.is_running || (round.is_waiting && stalled < stalled_polls_max)) continue;
        std::cout << region_table(api, job, verbose);
        return monitor.has_failed() || round.is_waiting ? 2 : 0;
    }
}

}  // namespace drover::agent::cli
