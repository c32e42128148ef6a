#include "agent/cli/commands/operator/migration_review.hpp"

#include <iostream>

#include "agent/cli/commands/agent_files.hpp"
#include "agent/cli/simulator.hpp"
#include "agent/config/addresses.hpp"
#include "agent/config/release.hpp"
#include "agent/migration/nomad_keys.hpp"
#include "agent/migration/systemd_units.hpp"
#include "engine/base/strings.hpp"
#include "engine/migration/unit_settings.hpp"
#include "engine/schema/host_volume.pb.h"
#include "engine/server/snapshots/snapshot.hpp"
#include "io/disk/whole_file.hpp"
#include "io/nomad_snapshot/nomad_snapshot.hpp"

namespace drover::agent::cli {
namespace {

using migration::Findings;
using FindingKind = migration::Finding::Kind;

Result<Config> review_config(const std::string& paths, Findings& all) {
    const std::string subject = "configuration " + paths;
    auto config = merged_config(split<std::string>(paths, ','));
    if (!config) return config;
    const auto block = [&](bool applies, const std::string& text) {
        if (applies) all.insert({FindingKind::blocks, subject, text});
    };
    if (const auto valid = check(*config); !valid) block(true, valid.error().message);
    // The file may be that of another machine, on which an address template matches.
    if (const auto found = find_addresses(*config, {}, true); !found)
        block(found.error().code != Errc::not_found, found.error().message);
    const bool leaves = config->leave_on_interrupt || config->leave_on_terminate;
    block(
        leaves && config->client.enabled && config->client.drain_on_shutdown,
        "drain_on_shutdown stops the tasks with the agent; remove it, and end Nomad with SIGKILL");
    if (leaves && config->server.enabled)
        config->warnings.emplace_back(
            "a server that leaves closes the way back; end Nomad with SIGKILL, because of "
            "leave_on_interrupt or leave_on_terminate");
    for (const std::string& warning : config->warnings)
        all.insert({FindingKind::differs, subject, warning});
    all.insert({FindingKind::moves, subject, ""});
    return config;
}

// A snapshot lacks the claims, so only those with an allocation can be derived.
void review_claims(ApiClient& api, const state::StateView& view, Findings& all) {
    std::set<std::pair<std::string, std::string>> kept;
    for (const auto& claim : view.tables().of<state::VolumeClaims>().all())
        kept.emplace(claim->job_id(), state::to_uuid(claim->volume_id()).text());
    const Reply claims = api.list("/v1/volumes/claims", {{"namespace", "*"}})
                             .value_or(Reply{});  // older versions have none
    for (const auto& claim : migration::items_of(claims.json)) {
        const std::string job = migration::text_in(claim, "JobID"),
                          volume = migration::text_in(claim, "VolumeID");
        if (!kept.contains({job, volume}))
            all.insert(
                {FindingKind::blocks,
                 migration::job_subject({migration::text_in(claim, "Namespace"), job}),
                 "its claim on the sticky volume " + volume +
                     " has no allocation, and would be lost; run the job, or delete the claim"});
    }
}

void review_units(const std::vector<std::string>& files, Findings& all) {
    const auto own = unit_text("drover.service");
    if (const auto installed = files.empty() ? unit_text("nomad.service") : std::nullopt)
        all.merge(migration::compare_units("nomad.service", *installed, own));
    for (const std::string& file : files) {
        if (const auto text = io::read_whole_file(file, std::size_t{1} << 20)) {
            all.merge(migration::compare_units(file, *text, own));
        } else {
            all.insert({FindingKind::blocks, "unit " + file, text.error().message});
        }
    }
}

// Every job is evaluated, because the takeover of each node has that effect.
Result<Findings> with_simulated_release(const std::string& snapshot, Findings all) {
    const auto report = simulate(
        snapshot, {"what-if", "--release", "--evaluate", "--json", "--seeds=1", "--horizon=15m"});
    if (!report) return tl::unexpected{report.error()};
    for (const auto& one : migration::items_of(migration::member(*report, "cases"))) {
        for (const auto& effect : migration::items_of(migration::member(one, "release")))
            all.insert({migration::truth_in(effect, "ordered") ? FindingKind::ordered
                                                               : FindingKind::blocks,
                        migration::text_in(effect, "subject"), migration::text_in(effect, "text")});
        if (!migration::truth_in(one, "settled"))
            all.insert({FindingKind::differs, "simulation",
                        "the cluster is still busy after 15 minutes, and the rest is not judged"});
    }
    return all;
}

}  // namespace

Result<Findings> review_before_move(const Invocation& invocation) {
    Findings all;
    Config server;
    migration::Target target{{}, std::string{claimed_version}};
    std::vector<std::string> units, configurations;
    for (const std::string& path : invocation.arguments())
        (path.ends_with(".service") ? units : configurations).push_back(path);
    review_units(units, all);
    for (const std::string& paths : configurations) {
        const auto config = review_config(paths, all);
        if (!config)
            all.insert({FindingKind::blocks, "configuration " + paths, config.error().message});
        if (config && config->server.enabled) server = *config;
        if (config && config->client.enabled) target.clouds.insert(config->cloud);
    }
    if (configurations.empty())
        all.insert({FindingKind::differs, "configuration",
                    "it was not checked; name its files as arguments"});
    const std::string* const name = invocation.flags.value("snapshot");
    const auto file = name != nullptr ? io::read_whole_file(*name, std::size_t{2} << 30)
                                      : invocation.api->download("/v1/operator/snapshot");
    if (!file) return tl::unexpected{file.error()};
    if (!io::is_nomad_snapshot(*file))
        return fail(Errc::invalid_argument,
                    "this is not Nomad's state; for Drover, use `operator migrate status`");
    const migration::KeyConversion keys = key_conversion(server);
    auto cluster = io::read_nomad_snapshot(*file, &keys, std::cerr);
    if (!cluster) {
        all.insert({FindingKind::blocks, "keyring", cluster.error().message});
        cluster = io::read_nomad_snapshot(*file, nullptr, std::cerr);
    }
    if (!cluster) return tl::unexpected{cluster.error()};
    all.merge(migration::findings_of(*cluster, target));
    if (name == nullptr) review_claims(*invocation.api, cluster->view, all);
    return with_simulated_release(cluster->file(), std::move(all));
}

Result<Findings> review_before_release(ApiClient& api) {
    const auto file = api.download("/v1/operator/snapshot");
    const auto loaded =
        file.and_then([](const std::string& bytes) { return server::load_snapshot(bytes, {}); });
    if (!loaded) return tl::unexpected{loaded.error()};
    return with_simulated_release(
        *file, migration::findings_of_hold(loaded->state.view(), std::string{claimed_version}));
}

}  // namespace drover::agent::cli
