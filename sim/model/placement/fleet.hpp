// The nodes of a cluster with their allocations and volumes, as the schema's plain messages.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <array>
#include "engine/schema/allocation.pb.h"
#include "engine/schema/csi.pb.h"
#include "engine/schema/host_volume.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/quota.pb.h"
#include "engine/schema/task.pb.h"

namespace drover::sim::model {

template <class Message>
using Shared = std::shared_ptr<const Message>;

// Returns null if the job has no such group.
[[nodiscard]] const schema::TaskGroup* find_group(const schema::Job& job, std::string_view name);
[[nodiscard]] bool is_same_job(const schema::Job& one, const schema::Job& other);
[[nodiscard]] inline bool is_per_node(const schema::Job& job) {
    return job.type().starts_with("sys");
}
[[nodiscard]] bool takes_work(const schema::Node& node);
[[nodiscard]] inline bool is_unreachable(std::string_view node_status) {
    return node_status == "down" || node_status == "disconnected";
}

// An allocation with its own version of the job.
struct Instance {
    Shared<schema::Allocation> row;
    Shared<schema::Job> job;

    const schema::Allocation* operator->() const { return row.get(); }
    [[nodiscard]] const schema::TaskGroup& group() const {
        return *find_group(*job, row->task_group());
    }
    [[nodiscard]] bool is(std::string_view client_status) const {
        return row->client_status() == client_status;
    }
    [[nodiscard]] bool is_wanted() const { return row->desired_status() == "run"; }
    [[nodiscard]] bool has_ended() const { return is("complete") || is("failed") || is("lost"); }
    [[nodiscard]] bool is_live() const { return is_wanted() && !has_ended(); }
    [[nodiscard]] bool is_canary() const { return row->deployment_status().canary(); }
    [[nodiscard]] bool is_surge() const { return !row->surge_for().empty(); }
    [[nodiscard]] bool is_healthy() const { return row->deployment_status().healthy(); }
    [[nodiscard]] bool must_migrate() const { return row->desired_transition().migrate(); }
    [[nodiscard]] std::string text() const { return row->name() + " on " + row->node_name(); }
};
using Instances = std::vector<Instance>;

struct Host {
    Shared<schema::Node> node;
    Instances live;
    bool has_stopping{};  // an allocation was told to stop, and has not ended yet
    std::vector<Shared<schema::HostVolume>> volumes;
    Shared<schema::CsiNode> plugins;  // may be null
    // In a large cluster, only a sample of the nodes is read. On the others, `live` has only the
    // allocations of the job in question, and the model does not know what fits.
    bool is_read{true};

    [[nodiscard]] const std::string& id() const { return node->id(); }
};

// The hosts in the order of their IDs. Copies share all hosts but those that they have edited,
// because the model copies the fleet for each change that it tries.
class Hosts {
    using Edits = std::map<std::size_t, Host>;  // by position

public:
    struct Iterator {
        using value_type = Host;
        using difference_type = std::ptrdiff_t;

        const Host& operator*() const {
            return is_edited() ? next_edit->second : (*hosts->shared_)[position];
        }
        Iterator& operator++() {
            if (is_edited()) ++next_edit;
            ++position;
            return *this;
        }
        Iterator operator++(int) { return std::exchange(*this, ++Iterator{*this}); }
        bool operator==(const Iterator& other) const { return position == other.position; }
        [[nodiscard]] bool is_edited() const {
            return next_edit != hosts->edits_.end() && next_edit->first == position;
        }

        const Hosts* hosts{};
        std::size_t position{};
        Edits::const_iterator next_edit{};
    };

    // `all` must be sorted by ID.
    explicit Hosts(std::vector<Host> all = {})
        : shared_{std::make_shared<std::vector<Host>>(std::move(all))} {}

    [[nodiscard]] Iterator begin() const { return {this, 0, edits_.begin()}; }
    [[nodiscard]] Iterator end() const { return {this, size(), edits_.end()}; }
    [[nodiscard]] std::size_t size() const { return shared_->size(); }
    // These return null for an unknown node. The first edit of a host gives it a new address.
    [[nodiscard]] const Host* find(const std::string& id) const;
    Host* edit(const std::string& id);

private:
    [[nodiscard]] std::optional<std::size_t> position_of(const std::string& id) const;

    Shared<std::vector<Host>> shared_;
    Edits edits_;
};

// The CPU and memory of some namespaces, in the whole region or in one node pool.
struct Allowance {
    std::string quota;
    std::vector<std::string> namespaces;
    schema::QuotaResources limit;
    std::array<std::int64_t, 2> stored{}, used{};  // before and after the changes of the fleet
};

// What an allocation of a namespace with a quota means for that quota.
struct QuotaClaim {
    Instance one;
    std::array<std::int64_t, 2> amounts{};
    bool is_live{};
    bool may_run{};            // it is not live, but has neither ended nor been given up
    bool holds_name{};         // it has ended, and nothing takes its place
    bool awaits_reschedule{};  // it is not stopped, nor batch work of an earlier version
    // Its replacement is due while the group has fewer other instances than this. 0 means never.
    std::int32_t due_below{};
};
using QuotaClaims = std::vector<QuotaClaim>;  // of one job, the oldest first

struct Fleet {
    Hosts hosts;
    std::vector<Shared<schema::HostVolumeClaim>> claims;
    std::vector<Shared<schema::CsiVolume>> csi_volumes;
    std::vector<Shared<schema::CsiAttachment>> attachments;
    std::vector<Allowance> allowances;
    std::map<std::pair<std::string, std::string>, Shared<QuotaClaims>> quota_claims;  // by job
    bool allows_overlap{};  // the default for groups
    std::uint32_t feature_level{};

    // Returns null for a node that was purged.
    [[nodiscard]] const Host* host_of(const Instance& instance) const;
    void add(const Instance& instance);
    void remove(const std::string& node_id, const std::string& allocation_id);
    [[nodiscard]] Fleet without(const Instance& instance) const;
};

// A request for one more allocation of a group.
struct PlacementRequest {
    const schema::Job& job;
    const schema::TaskGroup& group;
    std::string name;
    enum Role : std::uint8_t { holder, canary, surge } role{holder};
};
[[nodiscard]] inline PlacementRequest request_of(const Instance& one) {
    const PlacementRequest::Role role = one.is_surge()    ? PlacementRequest::surge
                                        : one.is_canary() ? PlacementRequest::canary
                                                          : PlacementRequest::holder;
    return {*one.job, one.group(), one->name(), role};
}

// The model answers `unknown` where a job uses something that it leaves out. README.md lists these.
struct Fit {
    enum Answer : std::uint8_t { no, unknown, yes };
    Answer answer{yes};
    std::string obstacle{};

    // Keeps the less favourable answer.
    void limit(Answer other, std::string_view what) {
        if (other < answer) *this = {other, std::string{what}};
    }
    void need(bool holds, std::string_view what) { limit(holds ? yes : no, what); }
};

}  // namespace drover::sim::model
