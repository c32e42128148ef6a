#include "engine/host/settings.hpp"

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/ensure.hpp"
#include "engine/base/match.hpp"
#include "engine/base/quoted.hpp"

namespace drover::host {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using WireZones = google::protobuf::RepeatedPtrField<wire::TimeZone>;

struct Setting {
    const char* field;
    // std::size_t is not std::uint64_t on every system.
    std::variant<bool*, std::int32_t*, std::uint32_t*, std::int64_t*, unsigned long*,
                 unsigned long long*, Duration*>
        member;
};

std::vector<Setting> settings_of(server::Config& config) {
    return {
        {"acl_enabled", &config.acl.enabled},
        {"acl_token_ttl_min", &config.acl.token_lifetime.shortest},
        {"acl_token_ttl_max", &config.acl.token_lifetime.longest},
        {"acl_expired_token_age", &config.acl.expired_token_age},
        {"acl_requires_introduction", &config.acl.requires_introduction},
        {"cleanup_dead_servers", &config.control.autopilot.cleanup_dead_servers},
        {"last_contact_threshold", &config.control.autopilot.last_contact_threshold},
        {"max_trailing_logs", &config.control.autopilot.max_trailing_logs},
        {"min_quorum", &config.control.autopilot.min_quorum},
        {"server_stabilization_time", &config.control.autopilot.server_stabilization_time},
        {"server_dead_after", &config.control.autopilot.dead_after},
        {"garbage_interval", &config.control.garbage_interval},
        {"job_garbage_age", &config.control.job_garbage_age},
        {"evaluation_garbage_age", &config.control.evaluation_garbage_age},
        {"batch_evaluation_garbage_age", &config.control.batch_evaluation_garbage_age},
        {"node_garbage_age", &config.control.node_garbage_age},
        {"deployment_garbage_age", &config.control.deployment_garbage_age},
        {"nodes_per_lane", &config.control.nodes_per_lane},
        {"plan_rejection_tracker", &config.control.leaves_out_refusing_nodes},
        {"plan_rejections_max", &config.control.refusals_max},
        {"plan_rejection_window", &config.control.refusal_window},
        {"tracked_job_versions", &config.tracked_job_versions},
        {"job_max_count", &config.job_max_count},
        {"job_default_priority", &config.job_bounds.default_priority},
        {"job_max_priority", &config.job_bounds.priority_max},
        {"job_max_source_bytes", &config.job_bounds.source_bytes_max},
        {"event_stream", &config.has_event_stream},
        {"event_buffer_size", &config.event_buffer_size},
        {"pre_vote", &config.raft.pre_vote},
        {"check_quorum", &config.raft.check_quorum},
        {"coalesce_appends", &config.raft.coalesce},
        {"apply_before_durable", &config.raft.apply_before_durable},
        {"snapshot_window_bytes", &config.snapshot_transfer.window_bytes},
    };
}

std::vector<Setting> settings_of(client::Config& config) {
    return {
        {"kill_timeout_max", &config.kill_timeout_max},
        {"migration_timeout", &config.data_patience},
        {"gc_max_allocations", &config.ended_max},
        {"gc_disk_percent", &config.disk_percent_max},
        {"gc_inode_percent", &config.inodes_percent_max},
        {"gc_parallel_destroys", &config.removed_at_once},
    };
}

const FieldDescriptor* field_of(const Message& message, const Setting& setting) {
    const FieldDescriptor* const field = message.GetDescriptor()->FindFieldByName(setting.field);
    ENSURE(field != nullptr);
    return field;
}

Result<void> read_one(const Message& from, const Setting& setting) {
    const auto& access = *from.GetReflection();
    const FieldDescriptor* const field = field_of(from, setting);
    if (!access.HasField(from, field)) return {};
    std::visit(Match{[&](bool* to) { *to = access.GetBool(from, field); },
                     [&](std::int32_t* to) { *to = access.GetInt32(from, field); },
                     [&](std::uint32_t* to) { *to = access.GetUInt32(from, field); },
                     [&](std::int64_t* to) { *to = access.GetInt64(from, field); },
                     [&](unsigned long* to) {
                         *to = static_cast<unsigned long>(access.GetUInt64(from, field));
                     },
                     [&](unsigned long long* to) { *to = access.GetUInt64(from, field); },
                     [&](Duration* to) { *to = Duration{access.GetInt64(from, field)}; }},
               setting.member);
    Duration* const* const duration = std::get_if<Duration*>(&setting.member);
    if (duration == nullptr || (**duration > Duration{} && **duration <= duration_max)) return {};
    return fail(Errc::invalid_argument,
                std::string{setting.field} + " is " + std::to_string((*duration)->count()) +
                    " nanoseconds: give more than 0 and at most a year, or leave it out");
}

void write_one(const Setting& setting, Message& out) {
    const auto& access = *out.GetReflection();
    const FieldDescriptor* const field = field_of(out, setting);
    std::visit(Match{[&](bool* value) { access.SetBool(&out, field, *value); },
                     [&](std::int32_t* value) { access.SetInt32(&out, field, *value); },
                     [&](std::uint32_t* value) { access.SetUInt32(&out, field, *value); },
                     [&](std::int64_t* value) { access.SetInt64(&out, field, *value); },
                     [&](unsigned long* value) { access.SetUInt64(&out, field, *value); },
                     [&](unsigned long long* value) { access.SetUInt64(&out, field, *value); },
                     [&](Duration* value) { access.SetInt64(&out, field, value->count()); }},
               setting.member);
}

template <class Config>
Result<void> read_all(const Message& from, Config& config) {
    for (const Setting& setting : settings_of(config)) {
        if (auto done = read_one(from, setting); !done) return done;
    }
    return {};
}

template <class Config>
void write_changed(Config config, Message& out) {
    Config defaults;
    const std::vector<Setting> given = settings_of(config);
    const std::vector<Setting> usual = settings_of(defaults);
    for (std::size_t i = 0; i < given.size(); ++i) {
        const auto is_usual = [&](auto* value) {
            return *value == *std::get<decltype(value)>(usual[i].member);
        };
        if (!std::visit(is_usual, given[i].member)) write_one(given[i], out);
    }
}

Result<void> read_zones(const WireZones& from, std::shared_ptr<const TimeZones>& out) {
    if (from.empty()) return {};
    constexpr std::int32_t offset_max_s = 24 * 3600;
    const auto is_possible = [](const TimeZoneChange& change) {
        return change.offset_s >= -offset_max_s && change.offset_s <= offset_max_s;
    };
    auto zones = std::make_shared<TimeZones>();
    for (const wire::TimeZone& one : from) {
        TimeZone zone;
        for (const auto& change : one.changes())
            zone.push_back({change.from_s(), change.offset_s()});
        if (zone.empty() || !std::ranges::is_sorted(zone, {}, &TimeZoneChange::from_s) ||
            !std::ranges::all_of(zone, is_possible)) {
            return fail(Errc::invalid_argument,
                        "time zone " + drover::quoted(one.name()) +
                            ": give at least one change, in the order of time, with offsets of "
                            "at most a day");
        }
        zones->insert_or_assign(one.name(), std::move(zone));
    }
    out = std::move(zones);
    return {};
}

void write_zones(const TimeZones* zones, WireZones& out) {
    if (zones == nullptr) return;
    for (const auto& [name, changes] : *zones) {
        wire::TimeZone& zone = *out.Add();
        zone.set_name(name);
        for (const TimeZoneChange& one : changes) {
            auto& change = *zone.add_changes();
            change.set_from_s(one.from_s);
            change.set_offset_s(one.offset_s);
        }
    }
}

}  // namespace

Result<void> read_settings(const wire::ServerConfig& from, server::Config& config) {
    if (from.has_first_scheduler_configuration()) {
        config.control.first_scheduler_configuration =
            std::make_shared<const schema::SchedulerConfiguration>(
                from.first_scheduler_configuration());
    }
    if (auto done = read_all(from.settings(), config); !done) return done;
    if (config.control.nodes_per_lane == 0 || config.snapshot_transfer.window_bytes == 0) {
        return fail(Errc::invalid_argument,
                    "nodes_per_lane or snapshot_window_bytes is 0: give more, or leave it out");
    }
    return read_zones(from.time_zones(), config.control.zones);
}

Result<void> read_settings(const wire::ClientConfig& from, client::Config& config) {
    config.own_root_drivers = {from.own_root_drivers().begin(), from.own_root_drivers().end()};
    for (const std::string& raw : from.crashes())
        config.crashes.push_back(Uuid::from_raw(raw).value_or(Uuid{}));
    config.confirms_cleanups = from.confirms_cleanups();
    config.runs_setup_steps = from.runs_setup_steps();
    config.csi_dir = from.csi_dir();
    for (const std::string& raw : from.found_directories()) {
        if (const auto id = Uuid::from_raw(raw)) config.found_directories.push_back(*id);
    }
    for (const std::string& raw : from.found_networks()) {
        if (const auto id = Uuid::from_raw(raw)) config.found_networks.push_back(*id);
    }
    if (auto done = read_all(from.settings(), config); !done) return done;
    return read_zones(from.time_zones(), config.zones);
}

void write_settings(const server::Config& config, wire::ServerConfig& out) {
    if (config.control.first_scheduler_configuration) {
        *out.mutable_first_scheduler_configuration() =
            *config.control.first_scheduler_configuration;
    }
    write_changed(config, *out.mutable_settings());
    write_zones(config.control.zones.get(), *out.mutable_time_zones());
}

void write_settings(const client::Config& config, wire::ClientConfig& out) {
    for (const std::string& driver : config.own_root_drivers) out.add_own_root_drivers(driver);
    for (const Uuid& allocation : config.crashes) out.add_crashes(allocation.raw());
    out.set_confirms_cleanups(config.confirms_cleanups);
    out.set_runs_setup_steps(config.runs_setup_steps);
    out.set_csi_dir(config.csi_dir);
    for (const Uuid& id : config.found_directories) out.add_found_directories(id.raw());
    for (const Uuid& id : config.found_networks) out.add_found_networks(id.raw());
    write_changed(config, *out.mutable_settings());
    write_zones(config.zones.get(), *out.mutable_time_zones());
}

}  // namespace drover::host
