#include "engine/migration/snapshot_import.hpp"

#include <algorithm>
#include <charconv>

#include "engine/migration/job_rows.hpp"
#include "engine/migration/volumes.hpp"
#include "engine/scheduler/feasible/node_class.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/catalog.pb.h"
#include "engine/schema/csi.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/evaluation.pb.h"
#include "engine/schema/host_volume.pb.h"
#include "engine/schema/namespace.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/node_pool.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/schema/quota.pb.h"
#include "engine/schema/scaling.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/schema/submission.pb.h"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/rules/invariants.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"

namespace drover::migration {
namespace {

constexpr std::size_t state_bytes_max = std::size_t{2} << 30, bytes_per_row = 128;
constexpr std::int64_t first_enterprise_type = 65;

// Each of these completes a row from its record, and returns false if Drover does not store it.
bool complete(const google::protobuf::Message& /*row*/, const Json& /*record*/) { return true; }

bool complete(schema::Evaluation& row, const Json& /*record*/) {
    row.clear_class_eligibility();  // Drover computes other classes
    row.set_escaped_computed_class(status_of(row) == schema::EvaluationStatus::blocked);
    return row.type() != "_core";
}

bool complete(schema::PeriodicLaunch& row, const Json& record) {
    return read_record(Json::Object{{"JobID", member(record, "ID")}}, row).has_value();
}

bool complete(schema::JobScalingEvents& row, const Json& record) {
    Json::Object groups;
    for (const auto& [name, events] : members_of(member(record, "ScalingEvents")))
        groups.emplace_back(name, Json::Object{{"Events", events}});
    return read_record(Json::Object{{"Groups", std::move(groups)}}, row).has_value();
}

bool complete(const schema::NodePool& row, const Json& /*record*/) {
    return row.name() != "all" && row.name() != "default";
}

bool complete(schema::ServiceRegistration& row, const Json& /*record*/) {
    row.set_health(schema::ServiceRegistration::PASSING);  // until its node reports
    row.set_changed_index(row.modify_index());
    return true;
}

bool complete(schema::HostVolume& row, const Json& /*record*/) {
    row.set_is_registered(row.plugin_id().empty());
    row.mutable_operation()->set_id(row.id());
    row.mutable_operation()->set_is_done(true);
    return true;
}

bool complete(schema::CsiVolume& row, const Json& /*record*/) {
    row.set_uid(derived_id(row.namespace_(), row.id()).raw());
    std::vector<const google::protobuf::FieldDescriptor*> fields;
    schema::CsiVolume::GetReflection()->ListFields(row, &fields);
    for (const auto* const field : fields) {
        if (field->number() >= schema::CsiVolume::kAccessModeFieldNumber)
            schema::CsiVolume::GetReflection()->ClearField(&row, field);
    }
    return true;
}

// A monolith stands in both of a node's lists.
std::shared_ptr<schema::CsiNode> take_csi_plugins(schema::Node& node) {
    std::map<std::pair<std::string, std::string>, schema::CsiInfo> tasks;
    for (auto* const list :
         {node.mutable_csi_controller_plugins(), node.mutable_csi_node_plugins()}) {
        for (const schema::CsiInfoPair& one : *list)
            tasks[{one.key(), one.value().alloc_id()}].MergeFrom(one.value());
        list->Clear();
    }
    auto row = std::make_shared<schema::CsiNode>();
    row->set_id(node.id());
    row->set_create_index(node.create_index());
    row->set_modify_index(node.modify_index());
    for (auto& [key, info] : tasks) *row->add_plugins() = std::move(info);
    return row;
}

// The ID of a snapshot is its term, its index and the Unix time in milliseconds. Returns 0 for
// another form.
std::int64_t time_of(const Json& meta) {
    constexpr std::int64_t per_millisecond = 1'000'000;
    const std::string id = text_in(meta, "ID");
    std::int64_t milliseconds = 0;
    std::from_chars(id.data() + (id.rfind('-') + 1), id.data() + id.size(), milliseconds);
    return milliseconds > INT64_MAX / per_millisecond ? 0 : milliseconds * per_millisecond;
}

class Importer {
public:
    Importer(std::uint64_t index, const KeyConversion* keys)
        : keys_{keys}, write_{*tables_, index, changes_} {
        tables_->applied_index = index;
        write_.set_feature_level(state::hold_level);
    }

    Result<void> add(std::int64_t type, Json record) {
        using namespace state;
        static const std::map<std::int64_t, Result<void> (Importer::*)(Json&)> readers{
            {0, &Importer::add_node},
            {1, &Importer::add_job<Jobs>},
            {2, &Importer::add_index},
            {3, &Importer::add_row<Evaluations>},
            {4, &Importer::add_allocation},
            {6, &Importer::add_row<PeriodicLaunches>},
            {7, &Importer::add_row<JobSummaries>},
            {9, &Importer::add_job<JobVersions>},
            {10, &Importer::add_row<Deployments>},
            {11, &Importer::add_row<AclPolicies>},
            {12, &Importer::add_row<AclTokens>},
            {13, &Importer::add_settings},
            {17, &Importer::add_plugin},
            {18, &Importer::add_row<CsiVolumes>},
            {19, &Importer::add_row<ScalingEvents>},
            {21, &Importer::add_row<Services>},
            {22, &Importer::add_variable},
            {24, &Importer::add_key},
            {25, &Importer::add_row<AclRoles>},
            {26, &Importer::add_row<AuthMethods>},
            {27, &Importer::add_row<BindingRules>},
            {28, &Importer::add_row<NodePools>},
            {29, &Importer::add_row<JobSubmissions>},
            {30, &Importer::add_key},
            {31, &Importer::add_row<HostVolumes>},
            {64, &Importer::add_row<Namespaces>},
            {66, &Importer::add_row<Quotas>}};
        static const std::map<std::int64_t, const char*> unused{
            {5, "time table"},
            {8, "accessor of a legacy Vault token"},
            {14, "cluster ID"},
            {15, "accessor of a legacy Consul token"},
            {20, "event sink"}};
        // Scaling policies, the sizes of variables and the usage of quotas are derived.
        if (type == 16 || type == 23 || type == 67) return {};
        if (unused.contains(type)) return skip(unused.at(type));
        if (type >= first_enterprise_type && type <= INT8_MAX && !readers.contains(type))
            return skip("Nomad Enterprise's type " + std::to_string(type));
        if (!readers.contains(type))
            return fail(Errc::unsupported,
                        "its type " + std::to_string(type) + " is unknown; use a newer Drover");
        if (record.object() == nullptr) return fail(Errc::corrupt, "it is not a map");
        if (bytes_ > state_bytes_max)
            return fail(
                Errc::invalid_argument,
                "the state exceeds 2 GiB; run `nomad system gc`, and save another snapshot");
        return (this->*readers.at(type))(record);
    }

    Result<ImportedCluster> finish(const Json& meta) {
        for (auto& variable : variables_) {
            if (keys_ == nullptr) variable->clear_sealed();
            if (auto done = keys_ != nullptr ? keys_->convert_variable(*variable) : Result<void>{};
                !done)
                return tl::unexpected{done.error()};
            write_.put<state::Variables>(std::move(variable));
        }
        complete_job_rows(*tables_, write_);
        bind_volumes(write_);
        auto settings = state::effective_scheduler_configuration(state::borrowed_view(*tables_));
        settings.set_held(true);
        settings.set_held_since(time_of(meta));
        write_.set_scheduler_configuration(
            std::make_shared<schema::SchedulerConfiguration>(std::move(settings)));
        raft::SnapshotMeta position{raft::Index{write_.index()},
                                    raft::Term{static_cast<std::uint64_t>(number_in(meta, "Term"))},
                                    {}};
        for (const Json& server : items_of(member(member(meta, "Configuration"), "Servers"))) {
            if (number_in(server, "Suffrage") == 0) add_voter(server, position.conf);
        }
        tables_->freeze();
        if (const auto broken = state::broken_invariant(*tables_))
            return fail(Errc::corrupt, "its records contradict each other: " + *broken);
        for (const auto& [name, count] : dropped_) skipped_["the field " + name] = count;
        return ImportedCluster{state::StateView{tables_}, position, std::move(skipped_)};
    }

private:
    Result<void> skip(const std::string& what) {
        ++skipped_[what];
        return {};
    }

    void count(const google::protobuf::Message& row) {
        bytes_ += bytes_per_row + row.ByteSizeLong();
    }

    template <class Kind>
    Result<std::shared_ptr<typename Kind::Row>> read(const Json& record) {
        auto row = std::make_shared<typename Kind::Row>();
        if (auto done = read_record(record, *row, &dropped_); !done)
            return fail(Errc::corrupt, std::string{Kind::name} + ": " + done.error().message);
        if (!Kind::is_sound(*row))
            return fail(Errc::corrupt, std::string{Kind::name} + ": the ID is missing");
        count(*row);
        return row;
    }

    template <class Kind>
    Result<void> add_row(Json& record) {
        return read<Kind>(record).map([&](const auto& row) {
            if constexpr (std::is_same_v<Kind, state::CsiVolumes>)
                row->set_needs_attach(row->controller_required() &&
                                      !plugins_without_attach_.contains(row->plugin_id()));
            if (complete(*row, record)) write_.put<Kind>(row);
        });
    }

    template <class Kind>
    Result<void> add_job(Json& record) {
        return read_job(std::move(record), &dropped_).map([&](const state::JobPtr& job) {
            count(*job);
            region_ = job->region();
            write_.put<Kind>(job);
        });
    }

    Result<void> add_node(Json& record) {
        return read<state::Nodes>(record).map([&](const std::shared_ptr<schema::Node>& node) {
            auto& volumes = *node->mutable_host_volumes();
            const auto is_dynamic = [](const auto& one) { return !one.id().empty(); };
            volumes.erase(std::remove_if(volumes.begin(), volumes.end(), is_dynamic),
                          volumes.end());
            if (auto csi = take_csi_plugins(*node); !csi->plugins().empty())
                write_.put<state::CsiNodes>(std::move(csi));
            schema::set_attributes(*node, {{schema::csi_attribute, "1"}});
            if (node->has_drain_strategy()) node->set_scheduling_eligibility("ineligible");
            node->set_computed_class(scheduler::computed_class(*node));
            write_.put<state::Nodes>(node);
        });
    }

    // Each allocation embeds its job, which is converted only once.
    Result<void> add_allocation(Json& record) {
        const Json& embedded = member(record, "Job");
        if (embedded.is_null()) return skip("allocation without a job");
        const auto number = [&](const char* name) {
            return static_cast<std::uint64_t>(number_in(embedded, name));
        };
        const auto* const known = tables_->of<state::AllocationJobs>().find(
            {{text_in(embedded, "Namespace"), text_in(embedded, "ID")},
             number("CreateIndex"),
             number("Version")});
        const auto job = known != nullptr ? known->job : read_job(embedded, &dropped_);
        if (!job) return tl::unexpected{job.error()};
        if (known == nullptr) count(**job);
        return read_allocation(std::move(record), *job, &dropped_)
            .and_then([&](const schema::Allocation& row) -> Result<void> {
                if (tables_->of<state::Allocations>().contains(state::to_uuid(row.id())))
                    return fail(Errc::corrupt, "it repeats an allocation");
                count(row);
                write_.put_allocation(state::make_allocation_row(row, *job));
                return {};
            });
    }

    Result<void> add_index(Json& record) {
        if (text_in(record, "Key") != "acl_token_bootstrap") return {};
        Json row = Json::Object{{"ModifyIndex", member(record, "Value")}};
        return add_row<state::AclBootstraps>(row);
    }

    Result<void> add_settings(Json& record) {
        auto row = std::make_shared<schema::SchedulerConfiguration>();
        return read_record(std::move(record), *row, &dropped_).map([&] {
            if (row->scheduler_algorithm().empty()) row->set_scheduler_algorithm("binpack");
            write_.set_scheduler_configuration(row);
        });
    }

    Result<void> add_plugin(Json& record) {
        for (const auto& [node, info] : members_of(member(record, "Controllers"))) {
            if (truth_in(info, "Healthy") &&
                !truth_in(member(info, "ControllerInfo"), "SupportsAttachDetach"))
                plugins_without_attach_.insert(text_in(record, "ID"));
        }
        return {};
    }

    Result<void> add_variable(Json& record) {
        return read<state::Variables>(record).map(
            [&](const std::shared_ptr<schema::Variable>& row) {
                row->clear_items();
                row->set_sealed(text_in(record, "Data"));
                row->set_key_id(Uuid::from_text(text_in(record, "KeyID")).value_or(Uuid{}).raw());
                bytes_ += row->sealed().size();
                variables_.push_back(row);
            });
    }

    Result<void> add_key(Json& record) {
        if (keys_ == nullptr) return {};
        if (text_in(record, "KeyID").ends_with("[REDACTED]"))
            return fail(Errc::invalid_argument,
                        "the snapshot is redacted; save one without -redact");
        return read<state::RootKeys>(record).and_then(
            [&](const std::shared_ptr<schema::RootKey>& key) {
                if (key->state() == "deprecated") key->set_state("inactive");
                return keys_->convert_key(record, *key).map([&] {
                    write_.put<state::RootKeys>(key);
                });
            });
    }

    void add_voter(const Json& record, raft::ConfState& conf) {
        auto server = std::make_shared<schema::ServerInfo>();
        const std::string address = text_in(record, "Address");
        server->set_raft_id(conf.voters.size() + 1);
        server->set_id(
            Uuid::from_text(text_in(record, "ID")).value_or(derived_id("server", address)).raw());
        server->set_name(address.substr(0, address.rfind(':')) + "." + region_);
        server->set_address(address);
        server->set_region(region_);
        server->set_raft_protocol(3);
        server->set_level_min(state::oldest_level);
        server->set_level_max(state::hold_level);
        conf.voters.emplace(server->raft_id());
        write_.put<state::Servers>(std::move(server));
    }

    const KeyConversion* keys_;
    std::shared_ptr<state::Tables> tables_ = std::make_shared<state::Tables>();
    state::Changes changes_;
    state::TableWriter write_;
    std::vector<std::shared_ptr<schema::Variable>> variables_;  // they precede their keys
    std::set<std::string> plugins_without_attach_;
    std::map<std::string, std::int64_t> skipped_;
    DroppedFields dropped_;
    std::string region_{"global"};
    std::size_t bytes_{};
};

}  // namespace

std::string ImportedCluster::file() const {
    return server::snapshot_file({{}, view, meta, "Nomad"});
}

Result<ImportedCluster> import_snapshot(const Json& meta, ByteSource records,
                                        const KeyConversion* keys) {
    if (number_in(meta, "Version") != 1 || number_in(meta, "Index") <= 0 ||
        number_in(meta, "Term") <= 0)
        return fail(Errc::unsupported, "meta.json does not describe a snapshot of version 1");
    MessagePackReader reader{std::move(records)};
    if (reader.next() != Json{Json::Object{}})
        return fail(Errc::unsupported,
                    "state.bin is not Nomad's; it may be a snapshot of Consul or Vault");
    Importer importer{static_cast<std::uint64_t>(number_in(meta, "Index")), keys};
    for (std::uint64_t number = 1; !reader.is_at_end(); ++number) {
        const auto type = reader.next();
        const auto added = reader.next().and_then([&](Json record) {
            return importer.add(type->integer() != nullptr ? *type->integer() : -1,
                                std::move(record));
        });
        if (!added)
            return fail(added.error().code,
                        "record " + std::to_string(number) + ": " + added.error().message);
    }
    return importer.finish(meta);
}

}  // namespace drover::migration
