// Compares the fingerprints of all servers' key files. See key_file_survey.hpp.
#include "agent/server/keyring/key_file_survey.hpp"

#include <vector>

#include "agent/rpc/identity_calls.hpp"
#include "agent/server/keyring/root_key.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::secrets {
namespace {

constexpr Duration slow_survey = std::chrono::seconds{1};
constexpr Duration slow_survey_reuse = std::chrono::seconds{3};

// Describes what is wrong with a server's key file. Returns "" if it matches this server's file.
std::string key_file_problem(const BlockingRequests::Answer& answer, const std::string& own) {
    if (answer && (*answer)->host_answer().empty()) return "has no key_file";
    if (answer) return (*answer)->host_answer() == own ? "" : "has another key in its key_file";
    if (answer.error().code == Errc::internal) return "cannot read its key_file";
    return answer.error().code == Errc::unsupported ? "runs an earlier release" : "does not answer";
}

}  // namespace

Result<KeyFileReport> KeyFileSurvey::run() {
    const Instant begun = io::now();
    {
        const std::lock_guard lock{mutex_};
        if (begun < reuse_until_) return last_;
    }
    auto report = ask_servers();
    if (report && !report->problems.empty() && io::now() - begun >= slow_survey) {
        const std::lock_guard lock{mutex_};
        last_ = *report;
        reuse_until_ = io::now() + slow_survey_reuse;
    }
    return report;
}

Result<KeyFileReport> KeyFileSurvey::ask_servers() {
    const auto own = key_file_fingerprint(protection_);
    if (!own) return tl::unexpected{own.error()};
    schema::Request request;
    request.mutable_query()->mutable_list_servers();
    const auto listed = requests_.as_server(std::move(request));
    if (!listed) return tl::unexpected{listed.error()};
    std::vector<std::uint64_t> raft_ids;
    std::vector<std::string> names;
    for (const schema::ServerInfo& server : (*listed)->servers().servers()) {
        if (server.departure() != schema::STAYS) continue;
        raft_ids.push_back(server.raft_id());
        names.push_back(server.name());
    }
    schema::Request call;
    call.mutable_host_call()->set_name(key_file_call);
    const auto answers = requests_.of_servers(raft_ids, std::move(call));
    KeyFileReport report;
    for (std::size_t i = 0; i < answers.size(); ++i) {
        const std::string problem = key_file_problem(answers[i], *own);
        if (problem.empty()) continue;
        report.problems += (report.problems.empty() ? "" : ", ") + names[i] + " " + problem;
        report.is_lacking = report.is_lacking || answers[i].has_value();
    }
    return report;
}

}  // namespace drover::agent::secrets
