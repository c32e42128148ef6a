#include "sim/tools/what_if/changes.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/release.hpp"
#include "engine/jobspec/multiregion.hpp"
#include "engine/schema/catalog.pb.h"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/writes/draft.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "engine/views/causes/words.hpp"
#include "sim/scenario/reader/job_source.hpp"
#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"
#include "sim/tools/what_if/rollback.hpp"
#include "sim/world/machines.hpp"

namespace drover::sim {
namespace {

constexpr std::uint64_t new_nodes_max = 10'000, scaled_count_max = 50'000;

[[noreturn]] void reject(const std::string& flag, const std::string& value,
                         const std::string& why) {
    throw ReadingError{{}, flag + " " + drover::quoted(value) + ": " + why};
}

[[noreturn]] void reject_name(const std::string& flag, const std::string& name,
                              const std::string& what, const std::set<std::string>& known) {
    constexpr std::size_t listed_max = 8;
    reject(flag, name,
           "there is no such " + what +
               (known.empty() || known.size() > listed_max
                    ? suggest(name, {known.begin(), known.end()})
                    : "; choose from " + views::listed(known)));
}

std::pair<std::string, std::int64_t> name_and_count(const std::string& flag,
                                                    const std::string& text, std::uint64_t most) {
    const std::size_t sign = text.rfind('=');
    const auto count = parse_count(sign == text.npos ? "" : text.substr(sign + 1));
    if (!count || *count > most)
        reject(flag, text, "write NAME=COUNT, with a count from 0 to " + std::to_string(most));
    return {text.substr(0, sign), *count};
}

Duration time_option(const std::string& flag, const std::string& text,
                     Duration least = std::chrono::seconds{1}) {
    const auto time = drover::parse_duration(text);
    if (!time || *time < least || *time > std::chrono::hours{168})
        reject(flag, text, "write a duration from " + duration_text(least) + " to 168h");
    return *time;
}

Duration deadline_option(const std::string& text) {
    if (text == "none") return {};
    return text == "force" ? Duration{-1} : time_option("drain-deadline", text);
}

// A server's name is that of its machine, followed by its region.
std::string host_name(const schema::ServerInfo& server) {
    return server.name().substr(0, server.name().rfind('.'));
}

// Returns nothing if the job does not run in this region.
std::optional<schema::Job> share_of_region(schema::Job job, const WhatIf& what_if, WhatIfCase& to) {
    if (!jobspec::is_multiregion(job)) return job;
    const std::string& name = what_if.voters.front()->region();
    const schema::MultiregionRegion* const region = jobspec::find_region(job, name);
    // A cluster without other regions ignores the block.
    if (what_if.live.is_federated == false &&
        (region == nullptr || job.multiregion().regions_size() > 1)) {
        to.assumptions.push_back("No other region has joined, so the multiregion block of " +
                                 job.id() + " has no effect.");
        return job;
    }
    to.assumptions.push_back("Only the share of region " + name + " in " + job.id() +
                             " is judged; ask each other region with -region.");
    if (region == nullptr) return std::nullopt;
    schema::Job share = jobspec::job_for_region(job, *region);
    share.clear_multiregion();
    return share;
}

// The job is admitted with its secrets, because its removed blocks imply constraints.
state::JobPtr read_admitted_job(const std::string& file, const std::string& namespace_,
                                const Backup& backup, const WhatIf& what_if, WhatIfCase& to) {
    YAML::Node keys;
    keys["file"] = file;
    Section section{keys, "run"};
    const schema::Job written = parse_job_source(section, {}).job;
    to.texts.push_back("job " + written.id() + " is run");
    const auto job = share_of_region(written, what_if, to);
    if (!job) return nullptr;
    server::Config config;
    what_if.live.configure(config);
    schema::Request request;
    request.set_namespace_(namespace_);
    const auto admitted =
        server::admit_job(backup.view, request, *job, config.job_max_count, config.job_bounds);
    if (!admitted) reject("run", job->id(), admitted.error().message);
    to.changed_jobs.insert(state::key_of(admitted->job));
    return std::make_shared<const schema::Job>(admitted->job);
}

void keep_time_zones(const schema::Job& original, schema::Job& copy) {
    if (original.has_periodic())
        copy.mutable_periodic()->set_time_zone(original.periodic().time_zone());
}

FailureMode assumed_failure(const Question& question) {
    const std::string& text = question.assumed_broken;
    if (text.empty()) return FailureMode::none;
    if (text != "crashes" && text != "unhealthy")
        reject("assume-broken", text, "write crashes or unhealthy");
    if (question.job_files.empty())
        reject("assume-broken", text, "name the job file of the new version with --run");
    return text == "crashes" ? FailureMode::crashes : FailureMode::fails_checks;
}

// Returns the request that registers the simulated copy of a job file.
server::RequestPtr registration_of(const state::JobPtr& job, const state::StateView& view,
                                   Scrubber& scrubber, WhatIfCase& to) {
    auto request = std::make_shared<schema::Request>();
    request->set_namespace_(job->namespace_());
    schema::Job& copy = *request->mutable_register_job()->mutable_job();
    copy = *scrubber.job(job);
    if (to.broken_as == FailureMode::none) return request;
    const state::JobKey key = state::key_of(*job);
    if (!job->type().ends_with("batch") && break_new_groups(view, job, to.broken_as, copy))
        to.broken_jobs.insert(key);
    return request;
}

// Fills in `state` and `jobs`, and adds the job files to the case.
void import_cluster(Backup backup, const Question& question, WhatIf& what_if, WhatIfCase& base) {
    const WallTime changed_at = latest_change(backup.view);
    const WallTime now = std::clamp(what_if.live.time.value_or(changed_at), changed_at,
                                    changed_at + std::chrono::years{10});
    const TaskBehaviour behaviour{backup.view, now};
    what_if.stuck = behaviour.stuck();
    Scrubber scrubber{[&](const state::JobPtr& original, schema::Job& copy) {
        behaviour.apply(original, copy);
        if (what_if.live.zones) keep_time_zones(*original, copy);
    }};
    for (const state::JobPtr& job : backup.view.jobs()) {
        if (!job->stop())
            what_if.jobs[state::key_of(*job)] = facts_of_job(backup.view, job, behaviour);
    }
    for (const auto& one : backup.view.tables().of<state::Services>().all())
        what_if.catalog.insert({one->namespace_(), one->service_name()});
    base.broken_as = assumed_failure(question);
    scrubber.dependencies.learn(backup.view, backup.is_imported);
    std::vector<state::JobPtr> jobs;
    for (const std::string& file : question.job_files) {
        state::JobPtr job = read_admitted_job(file, question.namespace_, backup, what_if, base);
        if (!job) continue;
        const auto is_same = [&](const auto& one) {
            return state::key_of(*one) == state::key_of(*job);
        };
        if (std::ranges::any_of(jobs, is_same))
            base.assumptions.push_back("The file " + file + " replaces the job " + job->id() +
                                       " of an earlier file at once.");
        scrubber.dependencies.learn(*jobs.emplace_back(std::move(job)));
    }
    for (const state::JobPtr& job : jobs) {
        what_if.jobs[state::key_of(*job)] = facts_of_job(backup.view, job, behaviour);
        base.requests.push_back(registration_of(job, backup.view, scrubber, base));
    }
    if (base.broken_as != FailureMode::none && base.broken_jobs.empty())
        reject("assume-broken", question.assumed_broken,
               "the job file replaces no task of a service or system job, so there is no new "
               "version to roll back; change a task, such as its image");
    if (!base.broken_jobs.empty())
        base.texts.push_back("the new version " + std::string{base.broken_as == FailureMode::crashes
                                                                  ? "crashes"
                                                                  : "never becomes healthy"});
    auto& voters = backup.meta.conf.voters;
    voters.erase(std::next(voters.begin()), voters.end());
    ImportedState state = *import_state(backup, std::move(scrubber), question.releases);
    state.time = now;
    state.configure_server = [live = what_if.live](server::Config& config) {
        live.configure(config);
    };
    what_if.state = std::make_shared<const ImportedState>(std::move(state));
}

class CaseBuilder {
public:
    CaseBuilder(const WhatIf& what_if, WhatIfCase& target)
        : state_{*what_if.state}, voters_{what_if.voters}, case_{target} {}

    void lose_datacenter(const std::string& name) {
        if (const auto known = datacenters(); !known.contains(name))
            reject_name("lose-datacenter", name, "datacenter", known);
        lose_servers_if([&](const auto& server) { return server.datacenter() == name; });
        for (std::uint32_t i = 0; i < state_.nodes.size(); ++i) {
            if (state_.nodes[i]->datacenter() == name) case_.lost_nodes.insert(i);
        }
        case_.texts.push_back("datacenter " + name + " is lost");
    }

    void lose_pool(const std::string& name) {
        std::set<std::string> known;
        for (std::uint32_t i = 0; i < state_.nodes.size(); ++i) {
            known.insert(state_.nodes[i]->node_pool());
            if (state_.nodes[i]->node_pool() == name) lose_machine(i);
        }
        if (!known.contains(name)) reject_name("lose-pool", name, "pool with nodes", known);
        case_.texts.push_back("pool " + name + " is lost");
    }

    void lose_node(std::uint32_t node) {
        lose_machine(node);
        note_if_down(node);
        case_.texts.push_back("node " + state_.nodes[node]->name() + " is lost");
    }

    void lose_server(const std::string& name) {
        std::set<std::string> known;
        const bool exists = lose_servers_if([&](const auto& server) {
            known.insert(server.name());
            return server.name() == name || host_name(server) == name;
        });
        if (!exists) reject_name("lose-server", name, "server", known);
        case_.texts.push_back("server " + name + " is lost");
    }

    void drain(const std::string& name) {
        const std::uint32_t node = find_node("drain", name);
        case_.drained_nodes.insert(node);
        note_if_down(node);
        case_.texts.push_back("node " + state_.nodes[node]->name() + " is drained");
    }

    void add_nodes(const std::string& text) {
        const auto [name, count] =
            name_and_count("add-nodes", text, new_nodes_max - case_.new_nodes.size());
        const schema::Node& model = *state_.nodes[find_node("add-nodes", name)];
        for (std::int64_t i = 0; i < count; ++i) {
            Prng prng{case_.new_nodes.size()};
            auto node = fingerprint_of(model);
            node->set_id(Uuid::mint(state_.time, prng).raw());
            node->set_name("new-" + std::to_string(case_.new_nodes.size() + 1));
            schema::set_attributes(*node, {{"unique.hostname", node->name()}});
            case_.new_nodes.push_back(std::move(node));
        }
        case_.texts.push_back(views::counted(count, "node") + " like " + model.name() +
                              (count == 1 ? " is added" : " are added"));
    }

    void scale(const std::string& text, const std::string& namespace_) {
        const auto [name, count] = name_and_count("scale", text, scaled_count_max);
        std::set<std::string> known;
        std::string other_namespace;
        for (const auto& job : state_.view.jobs()) {
            if (job->namespace_() != namespace_) {
                if (job->id() == name) other_namespace = job->namespace_();
                continue;
            }
            for (const schema::TaskGroup& group : job->task_groups()) {
                const std::string full = job->id() + "/" + group.name();
                const std::string& usual = job->task_groups_size() == 1 ? job->id() : full;
                known.insert(usual);
                if (name != usual && name != full) continue;
                auto request = std::make_shared<schema::Request>();
                request->set_namespace_(namespace_);
                request->mutable_scale_job()->set_job_id(job->id());
                request->mutable_scale_job()->set_group(group.name());
                request->mutable_scale_job()->set_count(count);
                case_.requests.push_back(std::move(request));
                case_.changed_jobs.insert(state::key_of(*job));
                return case_.texts.push_back(usual + " is scaled to " + std::to_string(count));
            }
        }
        if (!other_namespace.empty())
            reject("scale", name,
                   "that job is in another namespace; add --namespace " + other_namespace);
        reject_name("scale", name, "JOB or JOB/GROUP in namespace " + namespace_, known);
    }

    [[nodiscard]] std::uint32_t find_node(const std::string& flag, const std::string& name) const {
        std::vector<std::uint32_t> by_name, by_id;
        std::set<std::string> known;
        for (std::uint32_t i = 0; i < state_.nodes.size(); ++i) {
            const schema::Node& node = *state_.nodes[i];
            known.insert(node.name());
            if (node.name() == name) by_name.push_back(i);
            if (name.size() > 1 && state::to_uuid(node.id()).text().starts_with(name))
                by_id.push_back(i);
        }
        const auto& found = by_name.empty() ? by_id : by_name;
        if (found.empty()) reject_name(flag, name, "node", known);
        if (found.size() > 1) reject(flag, name, "several nodes match; write the node's full ID");
        return found.front();
    }

    [[nodiscard]] std::set<std::string> datacenters() const {
        std::set<std::string> names;
        for (const auto& node : state_.nodes) names.insert(node->datacenter());
        for (const auto& server : voters_) names.insert(server->datacenter());
        names.erase("");
        return names;
    }

private:
    void note_if_down(std::uint32_t number) {
        const schema::Node& node = *state_.nodes[number];
        if (node.status() == "down" || node.status() == "disconnected")
            case_.assumptions.push_back("The node " + node.name() + " is " + node.status() +
                                        " already.");
    }

    void lose_machine(std::uint32_t node) {
        case_.lost_nodes.insert(node);
        lose_servers_if([&](auto& one) { return host_name(one) == state_.nodes[node]->name(); });
    }

    bool lose_servers_if(const std::function<bool(const schema::ServerInfo&)>& matches) {
        bool has_match = false;
        for (const auto& server : voters_) {
            if (!matches(*server)) continue;
            case_.lost_servers.insert(state::to_uuid(server->id()).text());
            has_match = true;
        }
        return has_match;
    }

    const ImportedState& state_;
    const std::vector<state::ServerPtr>& voters_;
    WhatIfCase& case_;
};

std::vector<WhatIfCase> each_loss(const WhatIf& what_if, WhatIfCase base, const std::string& kind) {
    std::vector<WhatIfCase> cases;
    if (kind == "datacenter") {
        for (const std::string& name : CaseBuilder{what_if, base}.datacenters())
            CaseBuilder{what_if, cases.emplace_back(base)}.lose_datacenter(name);
        return cases;
    }
    if (kind == "server") {
        for (const auto& server : what_if.voters)
            CaseBuilder{what_if, cases.emplace_back(base)}.lose_server(server->name());
        return cases;
    }
    if (kind != "node") reject("survive", kind, "write server, datacenter or node");
    const ImportedState& state = *what_if.state;
    for (std::uint32_t i = 0; i < state.nodes.size(); ++i) {
        if (state.nodes[i]->status() == "ready" && !base.lost_nodes.contains(i))
            CaseBuilder{what_if, cases.emplace_back(base)}.lose_node(i);
    }
    if (cases.empty()) reject("survive", kind, "the cluster has no ready node");
    return cases;
}

void evaluate_all(const state::StateView& view, WhatIfCase& changes) {
    changes.texts.emplace_back("every job is evaluated");
    for (const state::JobPtr& job : view.jobs()) {
        const bool is_parent =
            job->has_periodic() || (job->has_parameterized_job() && !job->dispatched());
        if (job->status() == "dead" || is_parent) continue;
        auto request = std::make_shared<schema::Request>();
        request->set_namespace_(job->namespace_());
        request->mutable_evaluate_job()->set_job_id(job->id());
        changes.requests.push_back(std::move(request));
    }
}

void release(const state::StateView& view, WhatIfCase& changes) {
    if (!state::is_held(view)) reject("release", "", "the cluster is not held");
    changes.texts.emplace_back("the cluster is released");
    changes.releases = true;
    auto request = std::make_shared<schema::Request>();
    auto& settings = *request->mutable_set_scheduler_configuration()->mutable_configuration();
    settings = *view.scheduler_configuration();
    settings.set_held(false);
    changes.requests.push_back(std::move(request));
}

unsigned usual_seeds(const ImportedState& state) {
    const std::size_t size =
        std::max(state.nodes.size(), state.view.tables().of<state::Allocations>().size() / 20);
    return size <= 20 ? 16 : size <= 500 ? 5 : 1;
}

WhatIf resolve(const Backup& backup, const Question& question, const LiveFacts& live) {
    WhatIf result;
    result.live = live;
    result.drain_deadline = deadline_option(question.drain_deadline);
    // A drain is followed to its deadline.
    result.horizon = question.horizon.empty()
                         ? std::max<Duration>(result.drain_deadline, std::chrono::hours{1}) +
                               std::chrono::hours{1}
                         : time_option("horizon", question.horizon);
    result.max_outage = time_option("max-outage", question.max_outage, {});
    result.ignores_system_jobs = question.ignores_system_jobs;
    for (const raft::RaftId id : backup.meta.conf.voters)
        result.voters.push_back(live.located(backup.view.server(id.value())));
    std::ranges::sort(result.voters, {}, [](const auto& one) { return one->name(); });
    WhatIfCase base;
    if (!backup.release.empty() && backup.release != own_release)
        base.assumptions.push_back("The cluster runs " + backup.release +
                                   ", but the simulation follows the rules of " +
                                   std::string{own_release} + ".");
    import_cluster(backup, question, result, base);
    result.seeds = question.seeds != 0 ? question.seeds : usual_seeds(*result.state);
    if (question.releases) release(result.state->view, base);
    if (question.evaluates_all) evaluate_all(result.state->view, base);
    CaseBuilder add{result, base};
    for (const auto& text : question.scalings) add.scale(text, question.namespace_);
    for (const auto& text : question.new_nodes) add.add_nodes(text);
    for (const auto& name : question.lost_datacenters) add.lose_datacenter(name);
    for (const auto& name : question.lost_pools) add.lose_pool(name);
    for (const auto& name : question.lost_nodes) add.lose_node(add.find_node("lose-node", name));
    for (const auto& name : question.lost_servers) add.lose_server(name);
    for (const auto& name : question.drained_nodes) add.drain(name);
    base.rebalance_goals = question.rebalance_goals;
    if (!base.rebalance_goals.empty()) base.texts.emplace_back("the cluster is rebalanced");
    if (question.survive.empty() && base.texts.empty())
        throw ReadingError{{}, "no change is named; add one, such as --survive=datacenter"};
    result.cases =
        question.survive.empty() ? std::vector{base} : each_loss(result, base, question.survive);
    return result;
}

}  // namespace

Result<WhatIf> prepare_what_if(const Backup& backup, const Question& question,
                               const LiveFacts& live) {
    try {
        return resolve(backup, question, live);
    } catch (const ReadingError& error) {
        return fail(Errc::invalid_argument, error.message);
    }
}

}  // namespace drover::sim
