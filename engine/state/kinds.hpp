// Describes every kind of stored object: its table's number and name, the feature level that
// introduced it, its row type, its key and its traits. Tables, changes, digests, snapshots,
// restores, events, search, import, replication, ACL filters, views and the offline tools all
// iterate over these descriptions.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "engine/state/features.hpp"
#include "engine/state/kind_traits.hpp"
#include "engine/state/types.hpp"

namespace drover::schema {
class AclAuthMethod;
class AclBindingRule;
class AclBootstrap;
class AclPolicy;
class AclRole;
class AclToken;
class AutopilotConfiguration;
class CsiAttachment;
class CsiNode;
class CsiOperation;
class CsiVolume;
class HostVolume;
class HostVolumeClaim;
class JobSubmission;
class Move;
class OneTimeToken;
class QuotaSpec;
class Region;
class RestorationPiece;
class RootKey;
class ServiceRegistration;
class UnconfirmedNode;
class Variable;
}  // namespace drover::schema

namespace drover::state {

// The replicated tables, in the order of the snapshot. Numbers and names are part of snapshots:
// append, never renumber.
enum class Table : std::uint8_t {
    nodes = 0,
    jobs = 1,
    job_versions = 2,
    job_summaries = 3,
    evaluations = 4,
    allocations = 5,
    allocation_jobs = 6,  // the jobs that stored allocations were placed for
    deployments = 7,
    servers = 8,
    settings = 9,  // has no rows; covers the feature level and scheduler configuration
    periodic_launches = 10,
    node_pools = 11,      // excludes the built-in pools (names.hpp)
    namespaces = 12,      // excludes the built-in namespace unless it was modified
    scaling_events = 13,  // one row per job
    restoration_pieces = 14,
    job_submissions = 15,  // the source text of job versions
    acl_policies = 16,
    acl_roles = 17,
    acl_tokens = 18,
    one_time_tokens = 19,
    acl_bootstrap = 20,
    auth_methods = 21,
    binding_rules = 22,
    variables = 23,
    root_keys = 24,
    services = 25,
    autopilot = 26,
    region = 27,
    host_volumes = 28,
    volume_claims = 29,
    csi_volumes = 30,
    csi_attachments = 31,
    csi_nodes = 32,
    csi_operations = 33,
    unconfirmed_nodes = 34,
    quotas = 35,
    moves = 36,  // of the latest rebalance
};

// ---- row keys

struct ById {
    using Key = Uuid;
    static Key key(const auto& row) { return to_uuid(row.id()); }
    static bool is_sound(const auto& row) { return Uuid::from_raw(row.id()).has_value(); }
};

struct ByName {
    using Key = std::string;
    static Key key(const auto& row) { return row.name(); }
    static bool is_sound(const auto&) { return true; }
};

// The key of tables with one row per job.
struct ByJob {
    using Key = JobKey;
    static Key key(const auto& row) { return {row.namespace_(), row.job_id()}; }
    static bool is_sound(const auto&) { return true; }
};

// A row with its cached hash. Replacing the row removes that hash from the digest, and recomputing
// it would double the cost of a write. `hash` is empty if hashing was deferred and the digest does
// not include the row yet. A HashedRow can be used like its pointer.
template <class Message>
struct HashedRow {
    using Pointer = std::shared_ptr<const Message>;
    Pointer row;
    std::optional<Digest> hash;

    operator const Pointer&() const { return row; }
    const Message& operator*() const { return *row; }
    const Message* operator->() const { return row.get(); }
};

template <Table Number, class Message, class FoundBy>
struct Kind : FoundBy {
    static constexpr Table table = Number;
    static constexpr std::uint32_t since = oldest_level;  // the level that introduced the table
    // The right that lets a caller see a row: a capability in the row's namespace, "SCOPE:read" or
    // "management". If it is empty, the rule is an overload of AclFilter::allows().
    static constexpr std::string_view visible_with{};
    static constexpr Replication replication{};
    using Row = Message;
    using Pointer = std::shared_ptr<const Message>;
    using Stored = HashedRow<Message>;
};

// ---- the kinds

struct Nodes : Kind<Table::nodes, schema::Node, ById> {
    static constexpr std::string_view name = "nodes";
    static constexpr std::string_view visible_with = "node:read";
    static constexpr KindTraits traits{EventTopic{"Node", "", "NodeDeregistration"},
                                       SearchedAs{"nodes"}, Import::rewritten};
};

struct JobItself : ByJob {
    static Key key(const auto& row) { return {row.namespace_(), row.id()}; }
};
struct Jobs : Kind<Table::jobs, schema::Job, JobItself> {
    static constexpr std::string_view name = "jobs";
    static constexpr KindTraits traits{EventTopic{"Job", "", "JobBatchDeregistered"},
                                       SearchedAs{"jobs"}, Import::rewritten};
};

struct VersionOfJob : ByJob {
    using Key = JobVersionKey;
    static Key key(const auto& row) { return {{row.namespace_(), row.id()}, row.version()}; }
};
struct JobVersions : Kind<Table::job_versions, schema::Job, VersionOfJob> {
    static constexpr std::string_view name = "job_versions";
    static constexpr KindTraits traits{no_events, no_search, Import::rewritten};
};

struct JobSummaries : Kind<Table::job_summaries, schema::JobSummary, ByJob> {
    static constexpr std::string_view name = "job_summaries";
    static constexpr KindTraits traits{no_events, no_search, Import::copied};
};

struct Evaluations : Kind<Table::evaluations, schema::Evaluation, ById> {
    static constexpr std::string_view name = "evaluations";
    static constexpr std::string_view visible_with = "read-job";
    static constexpr KindTraits traits{EventTopic{"Evaluation"}, SearchedAs{"evals"},
                                       Import::rewritten};
};

// Allocations are stored packed and without their jobs, which are in the AllocationJobs table.
struct Allocations {
    static constexpr Table table = Table::allocations;
    static constexpr std::uint32_t since = oldest_level;
    static constexpr std::string_view name = "allocations";
    static constexpr KindTraits traits{EventTopic{"Allocation"}, SearchedAs{"allocs"},
                                       Import::rewritten};
    using Key = Uuid;
    using Pointer = AllocationPtr;
    using Stored = AllocationPtr;  // hashing is cheap, so no hash is cached
};

struct AllocationJob {
    JobPtr job;
    Digest hash;
    std::uint64_t allocations{};  // how many stored allocations refer to it
};
struct AllocationJobs {
    static constexpr Table table = Table::allocation_jobs;
    static constexpr std::uint32_t since = oldest_level;
    static constexpr std::string_view name = "allocation_jobs";
    static constexpr KindTraits traits{no_events, no_search, Import::rewritten};
    using Key = AllocationJobKey;
    using Pointer = JobPtr;
    using Stored = AllocationJob;
};

struct Deployments : Kind<Table::deployments, schema::Deployment, ById> {
    static constexpr std::string_view name = "deployments";
    static constexpr std::string_view visible_with = "read-job";
    static constexpr KindTraits traits{EventTopic{"Deployment"}, SearchedAs{"deployment"},
                                       Import::copied};
};

struct ByRaftId {
    using Key = std::uint64_t;
    static Key key(const auto& row) { return row.raft_id(); }
    static bool is_sound(const auto&) { return true; }
};
struct Servers : Kind<Table::servers, schema::ServerInfo, ByRaftId> {
    static constexpr std::string_view name = "servers";
    static constexpr KindTraits traits{no_events, no_search, Import::rewritten};
};

struct PeriodicLaunches : Kind<Table::periodic_launches, schema::PeriodicLaunch, ByJob> {
    static constexpr std::uint32_t since = release_0_2_level;
    static constexpr std::string_view name = "periodic_launches";
    static constexpr KindTraits traits{no_events, no_search, Import::copied};
};

struct NodePools : Kind<Table::node_pools, schema::NodePool, ByName> {
    static constexpr std::uint32_t since = release_0_2_level;
    static constexpr std::string_view name = "node_pools";
    static constexpr Replication replication{.position = 3};
    static constexpr KindTraits traits{
        EventTopic{"NodePool", "NodePoolUpserted", "NodePoolDeleted"}, SearchedAs{"node_pools"},
        Import::copied};
};

struct Namespaces : Kind<Table::namespaces, schema::Namespace, ByName> {
    static constexpr std::uint32_t since = release_0_2_level;
    static constexpr std::string_view name = "namespaces";
    static constexpr Replication replication{.position = 2};
    static constexpr KindTraits traits{no_events, SearchedAs{"namespaces"}, Import::copied};
};

struct ScalingEvents : Kind<Table::scaling_events, schema::JobScalingEvents, ByJob> {
    static constexpr std::uint32_t since = release_0_2_level;
    static constexpr std::string_view name = "scaling_events";
    static constexpr KindTraits traits{no_events, no_search, Import::omitted};
};

// The key of a chunk of a snapshot being restored. Chunks are kept until the last one arrives.
struct PieceOfRestoration {
    using Key = std::uint32_t;
    static Key key(const auto& row) { return row.number(); }
    static bool is_sound(const auto&) { return true; }
};
struct RestorationPieces
    : Kind<Table::restoration_pieces, schema::RestorationPiece, PieceOfRestoration> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "restoration_pieces";
    static constexpr KindTraits traits{no_events, no_search, Import::omitted};
};

// The key of a job version's source text, which is deleted together with the version.
struct SourceOfVersion {
    using Key = JobVersionKey;
    static Key key(const auto& row) { return {{row.namespace_(), row.job_id()}, row.version()}; }
    static bool is_sound(const auto&) { return true; }
};
struct JobSubmissions : Kind<Table::job_submissions, schema::JobSubmission, SourceOfVersion> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "job_submissions";
    static constexpr KindTraits traits{no_events, no_search, Import::omitted};
};

struct AclPolicies : Kind<Table::acl_policies, schema::AclPolicy, ByName> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "acl_policies";
    static constexpr Replication replication{.position = 4, .is_acl = true};
    static constexpr KindTraits traits{
        EventTopic{"ACLPolicy", "ACLPolicyUpserted", "ACLPolicyDeleted"}, no_search,
        Import::omitted};
};

struct AclRoles : Kind<Table::acl_roles, schema::AclRole, ById> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "acl_roles";
    static constexpr Replication replication{.position = 5, .is_acl = true};
    static constexpr KindTraits traits{EventTopic{"ACLRole", "ACLRoleUpserted", "ACLRoleDeleted"},
                                       no_search, Import::omitted};
};

struct ByAccessor {
    using Key = Uuid;
    static Key key(const auto& row) { return to_uuid(row.accessor_id()); }
    static bool is_sound(const auto& row) { return Uuid::from_raw(row.accessor_id()).has_value(); }
};
struct AclTokens : Kind<Table::acl_tokens, schema::AclToken, ByAccessor> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "acl_tokens";
    static constexpr Replication replication{.position = 6, .is_acl = true};
    static constexpr KindTraits traits{
        EventTopic{"ACLToken", "ACLTokenUpserted", "ACLTokenDeleted"}, no_search, Import::omitted};
};

struct ByOneTimeSecret : ByName {
    static Key key(const auto& row) { return row.one_time_secret_id(); }
};
struct OneTimeTokens : Kind<Table::one_time_tokens, schema::OneTimeToken, ByOneTimeSecret> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "one_time_tokens";
    static constexpr KindTraits traits{no_events, no_search, Import::omitted};
};

struct OnlyRow {
    using Key = std::uint32_t;
    static constexpr Key only = 0;
    static Key key(const auto&) { return only; }
    static bool is_sound(const auto&) { return true; }
};
struct AclBootstraps : Kind<Table::acl_bootstrap, schema::AclBootstrap, OnlyRow> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "acl_bootstrap";
    static constexpr KindTraits traits{no_events, no_search, Import::omitted};
};

struct AuthMethods : Kind<Table::auth_methods, schema::AclAuthMethod, ByName> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "auth_methods";
    static constexpr Replication replication{.position = 7, .is_acl = true};
    static constexpr KindTraits traits{
        EventTopic{"ACLAuthMethod", "ACLAuthMethodUpserted", "ACLAuthMethodDeleted"}, no_search,
        Import::omitted};
};

struct BindingRules : Kind<Table::binding_rules, schema::AclBindingRule, ById> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "binding_rules";
    static constexpr std::string_view visible_with = "management";
    static constexpr Replication replication{.position = 8, .is_acl = true};
    static constexpr KindTraits traits{
        EventTopic{"ACLBindingRule", "ACLBindingRuleUpserted", "ACLBindingRuleDeleted"}, no_search,
        Import::omitted};
};

// Variables reuse JobKey, with the path as the ID.
struct ByPath : ByJob {
    static Key key(const auto& row) { return {row.namespace_(), row.path()}; }
};
struct Variables : Kind<Table::variables, schema::Variable, ByPath> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "variables";
    static constexpr KindTraits traits{EventTopic{"Variable", "VariableUpdated", "VariableUpdated"},
                                       SearchedAs{"vars"}, Import::omitted};
};

struct RootKeys : Kind<Table::root_keys, schema::RootKey, ById> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "root_keys";
    static constexpr KindTraits traits{no_events, no_search, Import::omitted};
};

struct InstanceKey {
    JobKey service;  // the service name is stored as the ID
    std::string id;
    friend auto operator<=>(const InstanceKey&, const InstanceKey&) = default;
};
struct ByService {
    using Key = InstanceKey;
    static Key key(const auto& row) { return {{row.namespace_(), row.service_name()}, row.id()}; }
    static bool is_sound(const auto& row) { return Uuid::from_raw(row.alloc_id()).has_value(); }
};
struct Services : Kind<Table::services, schema::ServiceRegistration, ByService> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "services";
    static constexpr KindTraits traits{
        EventTopic{"Service", "ServiceRegistration", "ServiceDeregistration"}, no_search,
        Import::omitted};
};

struct AutopilotSettings : Kind<Table::autopilot, schema::AutopilotConfiguration, OnlyRow> {
    static constexpr std::uint32_t since = release_0_3_level;
    static constexpr std::string_view name = "autopilot";
    static constexpr KindTraits traits{no_events, no_search, Import::copied};
};

struct OwnRegion : Kind<Table::region, schema::Region, OnlyRow> {
    static constexpr std::uint32_t since = release_0_4_level;
    static constexpr std::string_view name = "region";
    static constexpr KindTraits traits{no_events, no_search, Import::omitted};
};

struct HostVolumes : Kind<Table::host_volumes, schema::HostVolume, ById> {
    static constexpr std::uint32_t since = release_0_4_level;
    static constexpr std::string_view name = "host_volumes";
    static constexpr std::string_view visible_with = "host-volume-read";
    static constexpr KindTraits traits{
        EventTopic{"HostVolume", "HostVolumeRegistered", "HostVolumeDeleted"},
        SearchedAs{"host_volumes"}, Import::copied};
};

struct VolumeClaims : Kind<Table::volume_claims, schema::HostVolumeClaim, ById> {
    static constexpr std::uint32_t since = release_0_4_level;
    static constexpr std::string_view name = "volume_claims";
    static constexpr std::string_view visible_with = "host-volume-read";
    static constexpr KindTraits traits{no_events, no_search, Import::copied};
};

struct ByVolumeAndNode : ByJob {
    using Key = std::pair<JobKey, Uuid>;
    static Key key(const auto& row) {
        return {{row.namespace_(), row.volume_id()}, to_uuid(row.node_id())};
    }
};

struct CsiAttachments : Kind<Table::csi_attachments, schema::CsiAttachment, ByVolumeAndNode> {
    static constexpr std::uint32_t since = release_0_4_level;
    static constexpr std::string_view name = "csi_attachments";
    static constexpr std::string_view visible_with = "csi-read-volume";
    static constexpr KindTraits traits{EventTopic{"CSIVolume", "CSIVolumeClaim", "CSIVolumeClaim"},
                                       no_search, Import::copied};
};

struct CsiVolumes : Kind<Table::csi_volumes, schema::CsiVolume, JobItself> {
    static constexpr std::uint32_t since = release_0_4_level;
    static constexpr std::string_view name = "csi_volumes";
    // A list has only stubs. The readers of whole volumes also check csi-read-volume.
    static constexpr std::string_view visible_with = "csi-list-volume";
    static constexpr KindTraits traits{
        EventTopic{"CSIVolume", "CSIVolumeRegistered", "CSIVolumeDeregistered"},
        SearchedAs{"volumes"}, Import::copied};
};

struct CsiNodes : Kind<Table::csi_nodes, schema::CsiNode, ById> {
    static constexpr std::uint32_t since = release_0_4_level;
    static constexpr std::string_view name = "csi_nodes";
    static constexpr std::string_view visible_with = "plugin:read";
    static constexpr KindTraits traits{
        EventTopic{"CSIPlugin", "CSIPluginUpdated", "CSIPluginUpdated"}, SearchedAs{"plugins"},
        Import::copied};
};

struct CsiOperations : Kind<Table::csi_operations, schema::CsiOperation, ById> {
    static constexpr std::uint32_t since = release_0_4_level;
    static constexpr std::string_view name = "csi_operations";
    static constexpr KindTraits traits{no_events, no_search, Import::omitted};
};

struct UnconfirmedNodes : Kind<Table::unconfirmed_nodes, schema::UnconfirmedNode, ById> {
    static constexpr std::uint32_t since = release_0_5_level;
    static constexpr std::string_view name = "unconfirmed_nodes";
    static constexpr KindTraits traits{no_events, no_search, Import::omitted};
};

struct Quotas : Kind<Table::quotas, schema::QuotaSpec, ByName> {
    static constexpr std::uint32_t since = release_0_5_level;
    static constexpr std::string_view name = "quotas";
    static constexpr std::string_view visible_with = "quota:read";
    static constexpr Replication replication{.position = 1};
    static constexpr KindTraits traits{no_events, SearchedAs{"quotas"}, Import::copied};
};

struct Moves : Kind<Table::moves, schema::Move, ById> {
    static constexpr std::uint32_t since = release_0_5_level;
    static constexpr std::string_view name = "moves";
    static constexpr std::string_view visible_with = "read-job";
    static constexpr KindTraits traits{no_events, no_search, Import::copied};
};

template <class... Each>
struct KindList {};

// The kinds in table-number order, which is also the order of a snapshot's sections.
using Kinds =
    KindList<Nodes, Jobs, JobVersions, JobSummaries, Evaluations, Allocations, AllocationJobs,
             Deployments, Servers, PeriodicLaunches, NodePools, Namespaces, ScalingEvents,
             RestorationPieces, JobSubmissions, AclPolicies, AclRoles, AclTokens, OneTimeTokens,
             AclBootstraps, AuthMethods, BindingRules, Variables, RootKeys, Services,
             AutopilotSettings, OwnRegion, HostVolumes, VolumeClaims, CsiVolumes, CsiAttachments,
             CsiNodes, CsiOperations, UnconfirmedNodes, Quotas, Moves>;

// A subject is a group of related kinds. It defines three tables: NAME_appliers() in apply/,
// NAME_reads() in query/reads/, and NAME_writes() in engine/server/writes/.
#define DROVER_SUBJECTS(SUBJECT) \
    SUBJECT(job)                 \
    SUBJECT(allocation)          \
    SUBJECT(evaluation)          \
    SUBJECT(node)                \
    SUBJECT(name)                \
    SUBJECT(scaling)             \
    SUBJECT(cluster)             \
    SUBJECT(acl)                 \
    SUBJECT(variable)            \
    SUBJECT(service)             \
    SUBJECT(region)              \
    SUBJECT(host_volume)         \
    SUBJECT(csi)                 \
    SUBJECT(quota)               \
    SUBJECT(rebalance)

// A plain kind stores its rows as unmodified messages. Only Allocations and AllocationJobs do not.
template <class Kind>
concept Plain = requires { typename Kind::Row; };

// Calls `visit(kind)` with a value of each kind's type.
template <class Visit>
constexpr void for_each_kind(Visit&& visit) {
    [&]<class... Each>(KindList<Each...>) { (visit(Each{}), ...); }(Kinds{});
}
template <class Visit>
constexpr void for_each_plain_kind(Visit&& visit) {
    for_each_kind([&](auto kind) {
        if constexpr (Plain<decltype(kind)>) visit(kind);
    });
}

// Table::settings has no kind.
inline constexpr std::size_t table_count = []<class... Each>(KindList<Each...>) {
    return sizeof...(Each) + 1;
}(Kinds{});

struct TableFacts {
    std::string_view name;
    std::uint32_t since{};
};
// Indexed by table number.
inline constexpr std::array<TableFacts, table_count> table_facts = [] {
    std::array<TableFacts, table_count> facts{};
    facts[static_cast<std::size_t>(Table::settings)] = {"settings", oldest_level};
    for_each_kind(
        [&](auto kind) { facts[static_cast<std::size_t>(kind.table)] = {kind.name, kind.since}; });
    return facts;
}();
static_assert(std::ranges::none_of(table_facts, [](const auto& one) { return one.name.empty(); }));

template <template <class Kind> class List, class Kind>
struct KindMember {
    List<Kind> list{};
};

// Holds one `List<Kind>` for each kind. Base classes compile much faster than a std::tuple.
template <template <class Kind> class List, class All = Kinds>
class PerKind;
template <template <class Kind> class List, class... Each>
class PerKind<List, KindList<Each...>> : KindMember<List, Each>... {
public:
    template <class Kind>
    [[nodiscard]] List<Kind>& of() {
        return static_cast<KindMember<List, Kind>&>(*this).list;
    }
    template <class Kind>
    [[nodiscard]] const List<Kind>& of() const {
        return static_cast<const KindMember<List, Kind>&>(*this).list;
    }
};

}  // namespace drover::state
