#include "sim/checks/tasks/call_pacing.hpp"

#include "engine/base/match.hpp"
#include "engine/schema/host_volume.pb.h"
#include "engine/schema/task.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// The shortest back-off is that of a CSI call.
constexpr Duration pause_min = std::chrono::milliseconds{100};
// An update from the servers may request the same call just after it has failed.
constexpr int hasty_retries_max = 3;

std::string identity_subject(const client::TaskKey& key, const std::string& name) {
    if (key.task.empty()) return "the node's identity";
    return "identity " + name + " of task " + key.task + " in allocation " + key.allocation.text();
}

std::string volume_subject(const Uuid& volume) { return "the plugin of volume " + volume.text(); }

std::string data_subject(const Uuid& allocation) {
    return "the data of allocation " + allocation.text();
}

// The other calls of a controller are for operators, who may ask for the same thing in turn.
bool is_retried_by_node(const client::CallCsiPlugin& call) {
    return call.method.contains(".Node/") || call.method.contains("ublishVolume");
}

}  // namespace

void CallPacing::ended(const std::string& subject, bool has_failed, Instant now) {
    if (has_failed) {
        failures_[subject].at = now;
    } else {
        failures_.erase(subject);
    }
}

// A stored identity is loaded after a failure, and may have expired. So only a pause clears one.
void CallPacing::take(const client::Input& input, Instant now) {
    std::visit(Match{[&](const client::IdentityFetchFailed& one) {
                         ended(identity_subject(one.key, one.name), true, now);
                     },
                     // An operator's request does not wait for the back-off.
                     [&](const client::NodeIdentityAsked&) {
                         const auto failure = failures_.find(identity_subject({}, ""));
                         if (failure != failures_.end()) failure->second.hasty_retries = 0;
                     },
                     [&](const client::VolumePluginEnded& one) {
                         ended(volume_subject(one.volume), !one.error.empty(), now);
                     },
                     [&](const client::DataFetchFailed& one) {
                         ended(data_subject(one.allocation), !one.for_good, now);
                     },
                     [&](const client::CsiCallEnded& one) {
                         if (const auto call = open_csi_calls_.extract(one.call))
                             ended(call.mapped(), !one.status.ok(), now);
                     },
                     [](const auto&) {}},
               input);
}

std::string CallPacing::subject_of(const client::Effect& effect) {
    if (const auto* const fetch = std::get_if<client::FetchIdentity>(&effect);
        fetch != nullptr && fetch->kind != client::FetchIdentity::Kind::load)
        return identity_subject(fetch->key, fetch->identity ? fetch->identity->name() : "");
    if (const auto* const run = std::get_if<client::RunVolumePlugin>(&effect))
        return volume_subject(state::to_uuid(run->volume->id()));
    if (const auto* const fetch = std::get_if<client::FetchData>(&effect))
        return data_subject(fetch->allocation);
    const auto* const call = std::get_if<client::CallCsiPlugin>(&effect);
    if (call == nullptr || !is_retried_by_node(*call)) return {};
    return open_csi_calls_[call->call] =
               call->method + " with the request " + std::to_string(fingerprint(call->request));
}

void CallPacing::judge(World& world, const NodeProcess& node, const AgentStep& step, Instant now) {
    for (const client::Input& input : step.inputs) take(input, now);
    for (const client::Effect& effect : step.effects) {
        const auto failure = failures_.find(subject_of(effect));
        if (failure == failures_.end()) continue;
        world.judge("pacing");
        auto& [at, hasty_retries] = failure->second;
        hasty_retries = now - at < pause_min ? hasty_retries + 1 : 0;
        if (hasty_retries > hasty_retries_max)
            world.fail("pacing", node.name() + " retries without a back-off: " + failure->first);
    }
}

}  // namespace drover::sim
