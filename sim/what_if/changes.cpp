// See changes.hpp.
#include "sim/what_if/changes.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/writes/draft.hpp"
#include "engine/views/words.hpp"
#include "sim/cluster/machines.hpp"
#include "sim/scenario/reader/job_source.hpp"
#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"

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

Duration time_option(const std::string& flag, const std::string& text) {
    const auto time = drover::parse_duration(text);
    if (!time || *time < std::chrono::seconds{1} || *time > std::chrono::hours{168})
        reject(flag, text, "write a duration from 1s to 168h");
    return *time;
}

// A server's name is that of its machine, followed by its region.
std::string host_name(const schema::ServerInfo& server) {
    return server.name().substr(0, server.name().rfind('.'));
}

// The job is admitted with its secrets, because its removed blocks imply constraints.
void add_job_file(WhatIfCase& to, const std::string& file, const std::string& namespace_,
                  const Backup& backup, Scrubber& scrubber) {
    YAML::Node keys;
    keys["file"] = file;
    Section section{keys, "run"};
    const schema::Job job = parse_job_source(section, {}).job;
    auto request = std::make_shared<schema::Request>();
    request->set_namespace_(namespace_);
    const auto admitted = server::admit_job(backup.view, *request, job, scaled_count_max, {});
    if (!admitted) reject("run", job.id(), admitted.error().message);
    request->set_namespace_(admitted->job.namespace_());
    *request->mutable_register_job()->mutable_job() =
        *scrubber.job(std::make_shared<const schema::Job>(admitted->job));
    to.texts.push_back("job " + job.id() + " is run");
    to.requests.push_back(std::move(request));
}

class CaseBuilder {
public:
    CaseBuilder(const ImportedState& state, WhatIfCase& target) : state_{state}, case_{target} {}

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
        for (const auto& job : state_.view.jobs()) {
            if (job->namespace_() != namespace_) continue;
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
                return case_.texts.push_back(usual + " is scaled to " + std::to_string(count));
            }
        }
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
        for (const auto& server : state_.view.servers()) names.insert(server->datacenter());
        return names;
    }

private:
    void lose_machine(std::uint32_t node) {
        case_.lost_nodes.insert(node);
        lose_servers_if([&](auto& one) { return host_name(one) == state_.nodes[node]->name(); });
    }

    bool lose_servers_if(const std::function<bool(const schema::ServerInfo&)>& matches) {
        bool has_match = false;
        for (const auto& server : state_.view.servers()) {
            if (!matches(*server)) continue;
            case_.lost_servers.insert(static_cast<std::uint32_t>(server->raft_id() - 1));
            has_match = true;
        }
        return has_match;
    }

    const ImportedState& state_;
    WhatIfCase& case_;
};

std::vector<WhatIfCase> each_loss(const ImportedState& state, WhatIfCase base,
                                  const std::string& kind) {
    std::vector<WhatIfCase> cases;
    if (kind == "datacenter") {
        for (const std::string& name : CaseBuilder{state, base}.datacenters())
            CaseBuilder{state, cases.emplace_back(base)}.lose_datacenter(name);
        return cases;
    }
    if (kind != "node") reject("survive", kind, "write datacenter or node");
    for (std::uint32_t i = 0; i < state.nodes.size(); ++i) {
        if (state.nodes[i]->status() == "ready" && !base.lost_nodes.contains(i))
            CaseBuilder{state, cases.emplace_back(base)}.lose_node(i);
    }
    if (cases.empty()) reject("survive", kind, "the cluster has no ready node");
    return cases;
}

WhatIf resolve(const Backup& backup, const Question& question) {
    WhatIf result{{},
                  {},
                  time_option("drain-deadline", question.drain_deadline),
                  time_option("horizon", question.horizon)};
    WhatIfCase base;
    Scrubber scrubber;
    for (const auto& file : question.job_files)
        add_job_file(base, file, question.namespace_, backup, scrubber);
    result.state = import_state(backup, std::move(scrubber));
    CaseBuilder add{*result.state, base};
    for (const auto& text : question.scalings) add.scale(text, question.namespace_);
    for (const auto& text : question.new_nodes) add.add_nodes(text);
    for (const auto& name : question.lost_datacenters) add.lose_datacenter(name);
    for (const auto& name : question.lost_pools) add.lose_pool(name);
    for (const auto& name : question.lost_nodes) add.lose_node(add.find_node("lose-node", name));
    for (const auto& name : question.lost_servers) add.lose_server(name);
    for (const auto& name : question.drained_nodes) add.drain(name);
    if (question.survive.empty() && base.texts.empty())
        throw ReadingError{{}, "no change is named; add one, such as --survive=datacenter"};
    result.cases = question.survive.empty() ? std::vector{base}
                                            : each_loss(*result.state, base, question.survive);
    return result;
}

}  // namespace

Result<WhatIf> prepare_what_if(const Backup& backup, const Question& question) {
    try {
        return resolve(backup, question);
    } catch (const ReadingError& error) {
        return fail(Errc::invalid_argument, error.message);
    }
}

}  // namespace drover::sim
