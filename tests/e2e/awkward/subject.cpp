#include "tests/e2e/awkward/subject.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <stdexcept>

#include "engine/base/percent_encoding.hpp"
#include "tests/e2e/awkward/values.hpp"
#include "tests/e2e/harness/texts.hpp"

namespace drover::agent::awkward {
namespace {

using cluster::eventually;
using cluster::items;
using cluster::Json;
using cluster::Machine;
using cluster::replaced;
using cluster::text;

constexpr std::uint64_t job_slots = 6;  // the mutated jobs rotate through this many job IDs
constexpr rlim_t agent_memory_max = rlim_t{4} << 30;

constexpr const char* agent_settings = R"(
acl { enabled = true }
limits { http_max_conns_per_client = 0 }
client {
  cpu_total_compute = 200000
  memory_total_mb   = 200000
  options           = { "driver.allowlist" = "raw_exec" }
}
plugin "raw_exec" {
  config { enabled = true }
}
)";

// The harness's readiness checks send no token, so they need an anonymous read policy.
constexpr const char* anonymous_policy = R"(
namespace "*" { policy = "read" }
node { policy = "read" }
agent { policy = "read" }
operator { policy = "read" }
)";

void require(bool holds, const std::string& what) {
    if (!holds) throw std::runtime_error{what};
}

std::string first_id(const Json& list) {
    return items(list).empty() ? "" : text(items(list).front(), {"ID"});
}

}  // namespace

TargetCluster::TargetCluster() : cluster{cluster::AsTheyCome{{}, agent_settings, 3, 1}} {}

void TargetCluster::bootstrap() {
    for (Machine* machine : cluster.machines()) start(*machine);
    token_ = text(call("PUT", "/v1/acl/bootstrap"), {"SecretID"});
    call("PUT", "/v1/acl/policy/anonymous",
         R"({"Name":"anonymous","Rules":)" + json_string(anonymous_policy) + "}");
    require(eventually([&] { return cluster.is_ready(); }), "the cluster does not get ready");
    names_["<job>"] = "web";
    names_["<unknown>"] = "0191e9b4-3df9-7000-8000-000000000000";
    names_["<server>"] = cluster.server(0).rpc();
    names_["<node>"] = first_id(call("GET", "/v1/nodes"));
    // Parse each job file first, then substitute the placeholders in the resulting JSON.
    const std::string service = parsed_job("service.nomad.hcl");
    const std::string periodic = parsed_job("periodic.nomad.hcl");
    names_["<a service>"] = replaced(service, "NAME", "service-<slot>");
    names_["<a periodic job>"] = replaced(periodic, "NAME", "periodic-<slot>");
    names_["<a version of web>"] = replaced(service, "NAME", "web");
    names_["<web>"] = replaced(names_["<a version of web>"], "<serial>", "first");
    names_["<nightly>"] = replaced(periodic, "NAME", "nightly");
    prepare();
}

void TargetCluster::start(Machine& machine) {
    machine.start();
    // Do not limit the memory of a sanitized build, which reserves terabytes of address space.
    if (cluster::program_is_sanitized()) return;
    const rlimit limit{agent_memory_max, agent_memory_max};
    ::prlimit(machine.pid(), RLIMIT_DATA, &limit, nullptr);
}

std::string TargetCluster::parsed_job(const std::string& file) {
    const std::string source =
        json_string(cluster::content_of(DROVER_SOURCE_DIR "/tests/e2e/awkward/" + file));
    names_.emplace("<source>", replaced(source, "SERIAL", "1"));
    const Json job = call("PUT", "/v1/jobs/parse", R"({"JobHCL":)" + source + "}");
    return replaced(schema::print_json(job), "SERIAL", "<serial>");
}

std::string TargetCluster::expand(std::string text) {
    if (!text.contains('<')) return text;
    for (const auto& [name, value] : names_) text = replaced(std::move(text), name, value);
    if (text.contains("<serial>")) ++serial_;
    text = replaced(std::move(text), "<serial>", std::to_string(serial_));
    return replaced(std::move(text), "<slot>", std::to_string(serial_ % job_slots));
}

RawResponse TargetCluster::send(const Machine& to, RawRequest request,
                                std::chrono::milliseconds timeout) {
    const auto add = [&](const char* name, const std::string& value) {
        if (std::ranges::count(request.headers, name, &Pairs::value_type::first) == 0)
            request.headers.emplace_back(name, value);
    };
    add("Host", "drover");
    if (!token_.empty()) add("X-Nomad-Token", token_);
    return send_raw(cluster.host_of(to).address(), request, timeout);
}

Json TargetCluster::call(const std::string& method, const std::string& target,
                         const std::string& body) {
    io::HttpResponse last;
    const bool is_done = eventually([&] {
        last = cluster.server(0).send(method, expand(target), expand(body), token_);
        return last.status == 200 || !exited_agent().empty();
    });
    require(exited_agent().empty(), exited_agent() + " has ended");
    require(is_done, method + " " + target + ": " + std::to_string(last.status) + " " + last.body);
    return schema::parse_json(last.body).value_or(Json{});
}

void TargetCluster::prepare() {
    call("PUT", "/v1/system/gc");  // otherwise thousands of replaced allocations slow every list
    call("PUT", "/v1/namespace", R"({"Name":"spare"})");
    call("PUT", "/v1/node/pools", R"({"Name":"spare"})");
    call("PUT", "/v1/var/spare", R"({"Items":{"key":"value"}})");
    call("PUT", "/v1/node/<node>/drain", R"({"DrainSpec":null,"MarkEligible":true})");
    call("PUT", "/v1/node/<node>/eligibility", R"({"Eligibility":"eligible"})");
    prepare_access();
    prepare_jobs();
}

void TargetCluster::prepare_access() {
    call("PUT", "/v1/acl/policy/spare", R"({"Name":"spare","Rules":"node { policy = \"read\" }"})");
    call("PUT", "/v1/acl/auth-method",
         R"({"Name":"spare","Type":"JWT","TokenLocality":"local","MaxTokenTTL":"1h",
             "Config":{"JWKSURL":"http://127.0.0.1:1/keys"}})");
    names_["<token>"] = text(
        call("PUT", "/v1/acl/token", R"({"Type":"client","Policies":["spare"]})"), {"AccessorID"});
    names_["<role>"] = text(
        call("PUT", "/v1/acl/role", R"({"Name":"role-<serial>","Policies":[{"Name":"spare"}]})"),
        {"ID"});
    names_["<rule>"] =
        text(call("PUT", "/v1/acl/binding-rule",
                  R"({"AuthMethod":"spare","BindType":"policy","BindName":"spare"})"),
             {"ID"});
}

void TargetCluster::prepare_jobs() {
    call("PUT", "/v1/jobs", R"({"Job":<nightly>})");
    call("PUT", "/v1/jobs",
         R"({"Job":{"ID":"encode","Type":"batch","ParameterizedJob":{"MetaOptional":["key"]},
             "TaskGroups":[{"Name":"group","Tasks":[{"Name":"main","Driver":"raw_exec",
             "DispatchPayload":{"File":"input"},"Resources":{"CPU":1,"MemoryMB":20},
             "Config":{"command":"/bin/true"}}]}]}})");
    call("PUT", "/v1/jobs", R"({"Job":<web>})");
    const bool runs = eventually([&] {
        const Json allocations = call("GET", "/v1/job/web/allocations");
        for (const Json& one : items(allocations)) {
            if (text(one, {"ClientStatus"}) != "running" || text(one, {"DesiredStatus"}) != "run")
                continue;
            names_["<alloc>"] = text(one, {"ID"});
            return true;
        }
        return false;
    });
    require(runs, "the job web does not run");
    names_["<eval>"] = first_id(call("GET", "/v1/job/web/evaluations"));
    names_["<deployment>"] = first_id(call("GET", "/v1/job/web/deployments"));
    names_["<version>"] = std::to_string(cluster::number(call("GET", "/v1/job/web"), {"Version"}));
}

// Gives up after 100 polls, because an evaluation may legitimately stay pending (if it is delayed,
// for example).
void TargetCluster::wait_for_evaluation(const std::string& id) {
    const RawRequest request = RawRequest::of("GET", "/v1/evaluation/" + id);
    for (int i = 0; i < 100; ++i) {
        const RawResponse answer = send(cluster.server(0), request);
        if (!answer.body.contains(R"("Status":"pending")")) return;
        cluster::pause_for(std::chrono::milliseconds{2});
    }
}

std::string TargetCluster::exited_agent() {
    for (Machine* machine : cluster.machines()) {
        if (!machine->runs()) return machine->name();
    }
    return {};
}

void TargetCluster::restart_every_agent() {
    for (Machine* machine : cluster.machines())
        require(machine->stop() == 0, machine->name() + " does not stop in order");
    for (Machine* machine : cluster.machines()) {
        std::string output;
        const int code =
            machine->offline({"operator", "fsck", machine->directory() / "data"}, output);
        require(code == 0, machine->name() + " has damaged data: " + output);
        start(*machine);
    }
    require(eventually([&] { return cluster.is_ready(); }), "the cluster does not come back");
}

void TargetCluster::save_and_restore_snapshot() {
    const std::string file = cluster.server(0).directory() / "awkward.snap";
    for (const char* verb : {"save", "restore"}) {
        std::string output;
        const int code = cluster.server(0).command(
            {"operator", "snapshot", verb, "-token=" + token_, file}, output);
        require(code == 0, std::string{"snapshot "} + verb + " fails: " + output);
    }
}

std::size_t TargetCluster::purge_every_job() {
    const Json jobs = call("GET", "/v1/jobs?namespace=*");
    for (const Json& job : items(jobs)) {
        call("DELETE", "/v1/job/" + percent_encoded(text(job, {"ID"})) +
                           "?purge=true&namespace=" + percent_encoded(text(job, {"Namespace"})));
    }
    return items(jobs).size();
}

}  // namespace drover::agent::awkward
