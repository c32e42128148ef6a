// Versions of a job: comparing them, going back to one, and saying that one is stable.
#include <algorithm>
#include <utility>

#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/numbers.hpp"
#include "engine/schema/diff/diff.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/body.hpp"

namespace drover::agent {
namespace {

using schema::JsonValue;

void answer_written(Exchange& one, const schema::Response& response) {
    one.answer(job_written(response), &response);
}

// A version or an index: answers the request where the member is something else.
bool read_number(Exchange& exchange, const JsonValue& value, const std::string& name,
                 std::uint64_t& number) {
    if (value.integer() == nullptr || *value.integer() < 0) {
        exchange.fail(400, name + " must be a whole number, 0 or more");
        return false;
    }
    number = static_cast<std::uint64_t>(*value.integer());
    return true;
}

// The JobID and JobVersion that revert and stable name.
std::optional<std::uint64_t> read_version(Exchange& exchange, const JsonValue& body,
                                          const std::string& id) {
    const JsonValue* const job = member_of(body, "JobID");
    if (job == nullptr || job->text() == nullptr || job->text()->empty()) {
        exchange.fail(400, "JobID is missing; name the job of the path, \"" + id + "\"");
        return std::nullopt;
    }
    if (*job->text() != id) {
        exchange.fail(400, "JobID is \"" + *job->text() + "\", but the path names \"" + id +
                               "\"; use the path of the job that you mean");
        return std::nullopt;
    }
    const JsonValue* const version = member_of(body, "JobVersion");
    std::uint64_t number = 0;
    if (version == nullptr) {
        exchange.fail(400, "JobVersion is missing; give a version that the job still has");
        return std::nullopt;
    }
    if (!read_number(exchange, *version, "JobVersion", number)) return std::nullopt;
    return number;
}

void revert(const ExchangePtr& exchange, const std::string& id) {
    const auto body = exchange->body();
    if (!body) return;
    const auto version = read_version(*exchange, *body, id);
    if (!version) return;
    auto request = exchange->envelope();
    auto& revert = *request->mutable_revert_job();
    revert.set_job_id(id);
    revert.set_version(*version);
    if (const JsonValue* const prior = member_of(*body, "EnforcePriorVersion")) {
        std::uint64_t number = 0;
        if (!read_number(*exchange, *prior, "EnforcePriorVersion", number)) return;
        revert.set_enforce_prior_version(true);
        revert.set_prior_version(number);
    }
    exchange->ask(std::move(request), answer_written);
}

void set_stability(const ExchangePtr& exchange, const std::string& id) {
    const auto body = exchange->body();
    if (!body) return;
    const auto version = read_version(*exchange, *body, id);
    if (!version) return;
    const JsonValue* const stable = member_of(*body, "Stable");
    if (stable == nullptr || stable->boolean() == nullptr) {
        return exchange->fail(400, "Stable must be true or false");
    }
    auto request = exchange->envelope();
    auto& change = *request->mutable_set_job_stability();
    change.set_job_id(id);
    change.set_version(*version);
    change.set_stable(*stable->boolean());
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(JsonValue::Object{{"JobModifyIndex", response.job_written().job_modify_index()},
                                     {"Index", response.index()}},
                   &response);
    });
}

// The version that all are compared with; without one, each is compared with the one before it.
struct DiffBase {
    std::string tag;  // it wins over the number
    std::optional<std::uint64_t> version;

    [[nodiscard]] bool is_named() const { return !tag.empty() || version; }
    [[nodiscard]] bool is(const schema::Job& job) const {
        return tag.empty() ? job.version() == version : job.version_tag().name() == tag;
    }
    [[nodiscard]] std::string described() const {
        return tag.empty() ? "version " + std::to_string(version.value_or(0))
                           : "tag \"" + tag + "\"";
    }
};

void answer_versions(Exchange& exchange, bool diffs, const DiffBase& base,
                     const schema::Response& response) {
    std::vector<const schema::Job*> versions;
    for (const auto& job : response.jobs().jobs()) versions.push_back(&job);
    if (versions.empty()) return exchange.fail(404, "job versions not found");
    std::ranges::sort(versions, std::greater<>{}, &schema::Job::version);
    const auto named =
        std::ranges::find_if(versions, [&](const auto* job) { return base.is(*job); });
    if (diffs && base.is_named() && named == versions.end())
        return exchange.fail(500, base.described() + " not found");
    JsonValue::Array list, differences;
    for (std::size_t i = 0; i < versions.size(); ++i) {
        list.push_back(stored_job_json(*versions[i]));
        if (!diffs || (!base.is_named() && i + 1 == versions.size())) continue;
        const schema::Job* const before = base.is_named() ? *named : versions[i + 1];
        differences.push_back(schema::to_json_value(schema::diff_jobs(before, versions[i])));
    }
    JsonValue json = JsonValue::Object{
        {"Versions", std::move(list)},
        {"Diffs", diffs ? JsonValue{std::move(differences)} : JsonValue{}}};
    add_query_meta(json, response);
    exchange.answer(json, &response);
}

void list_job_versions(const ExchangePtr& exchange, const std::string& id) {
    const auto diffs = exchange->truth("diffs");
    if (!diffs) return;
    const std::string version = exchange->text("diff_version");
    const DiffBase base{exchange->text("diff_tag"), parse_number<std::uint64_t>(version)};
    if (!version.empty() && !base.version) {
        return exchange->fail(500, "Failed to parse value of \"diff_version\" (" + version +
                                       ") as a uint64: invalid syntax");
    }
    auto request = exchange->envelope();
    request->mutable_query()->set_job_versions(id);
    exchange->query(std::move(request),
                    [diffs = *diffs, base](Exchange& one, const schema::Response& response) {
                        answer_versions(one, diffs, base, response);
                    });
}

}  // namespace

Routes job_version_routes() {
    return {
        {on_get, "/v1/job/{id+}/versions", list_job_versions, "read-job",
         in_member("Versions", array_of<schema::Job>())},
        {on_write, "/v1/job/{id+}/revert", revert, "revert-job", free_form, job_write_body()},
        {on_write, "/v1/job/{id+}/stable", set_stability, "stable-job", free_form,
         job_write_body()},
    };
}

}  // namespace drover::agent
