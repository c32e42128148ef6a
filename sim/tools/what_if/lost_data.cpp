#include "sim/tools/what_if/lost_data.hpp"

#include "engine/schema/host_volume.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/state/rules/group_index.hpp"

namespace drover::sim {
namespace {

struct DataOnNode {
    std::map<std::string, state::JobKey> written_volumes;  // a job that writes to each
    std::set<state::JobKey> kept_disks;
};

// A system job has its own data on each node, and needs none on a node that is gone.
DataOnNode data_on(const state::StateView& view, const schema::Node& node) {
    DataOnNode data;
    for (const auto& row : view.allocations_on(state::to_uuid(node.id()))) {
        if (row->terminal() || row->job->type().starts_with("sys")) continue;
        const schema::TaskGroup& group = *state::indexed_group(row->job, row->body.task_group());
        if (group.ephemeral_disk().sticky() || group.ephemeral_disk().migrate())
            data.kept_disks.insert(state::job_of(*row));
        const std::string name{row->body.name()};
        for (const schema::VolumeRequest& volume : group.volumes()) {
            if (volume.type() == "csi" || volume.read_only()) continue;
            const std::size_t index =
                volume.per_alloc() ? std::min(name.rfind('['), name.size()) : name.size();
            data.written_volumes.emplace(volume.source() + name.substr(index), state::job_of(*row));
        }
    }
    return data;
}

// A directory of the same name on a remaining node may be the same network file system.
bool may_be_shared(const CaseRecord& record, const std::string& volume) {
    const auto& nodes = record.what_if.state->nodes;
    for (std::uint32_t i = 0; i < nodes.size(); ++i) {
        const auto is_named = [&](const auto& one) { return one.name() == volume; };
        if (!record.changes.lost_nodes.contains(i) &&
            std::ranges::any_of(nodes[i]->host_volumes(), is_named))
            return true;
    }
    return false;
}

std::string moved_text(const state::JobKey& job, const std::string& volume,
                       const schema::Node& node) {
    return "The job " + job_label(job) + " leaves its host volume " + volume + " on " +
           node.name() + ", and finds its data only if the other nodes share it.";
}

void judge_lost_node(const CaseRecord& record, const schema::Node& node, WhatIfOutcome& outcome) {
    const DataOnNode data = data_on(record.before, node);
    for (const auto& [volume, job] : data.written_volumes) {
        const std::string what =
            "The host volume " + volume + " of " + job_label(job) + " on " + node.name();
        outcome.lost_data.push_back(what);
        if (may_be_shared(record, volume)) {
            outcome.doubts.push_back(moved_text(job, volume, node));
        } else {
            outcome.failures.push_back(what + " is lost.");
        }
    }
    std::set<std::string> others;
    for (const auto& volume : node.host_volumes()) {
        if (!may_be_shared(record, volume.name())) others.insert(volume.name());
    }
    for (const auto& volume : record.before.tables().of<state::HostVolumes>().all()) {
        if (volume->node_id() == node.id()) others.insert(volume->name());
    }
    for (const std::string& name : others) {
        if (!data.written_volumes.contains(name))
            outcome.lost_data.push_back("The host volume " + name + " on " + node.name());
    }
    for (const state::JobKey& job : data.kept_disks)
        outcome.lost_data.push_back("The ephemeral disk of " + job_label(job) + " on " +
                                    node.name());
}

}  // namespace

void judge_lost_data(const CaseRecord& record, WhatIfOutcome& outcome) {
    const auto& nodes = record.what_if.state->nodes;
    for (const std::uint32_t number : record.changes.lost_nodes)
        judge_lost_node(record, *nodes[number], outcome);
    for (const std::uint32_t number : record.changes.drained_nodes) {
        for (const auto& [volume, job] : data_on(record.before, *nodes[number]).written_volumes) {
            if (record.instances.of(job).has_new)
                outcome.doubts.push_back(moved_text(job, volume, *nodes[number]));
        }
    }
}

}  // namespace drover::sim
